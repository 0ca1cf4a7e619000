// What the page knows of a queue, and what it does there. The gateway searches, so the page holds only one page of jobs.

import { Output } from './output.js';
import { Poll } from './poll.js';

/** @import { Room } from './room.js' */
/** @import { Content, Ending, Job, JobContent, QueueStats, Schedule } from './types.js' */
/** @typedef {{ phase: string, service: string, text: string, offset: number, depth: number }} Filter */

export const PAGE_JOBS = 25;
/** The numbers of done and cancelled jobs that a search looks at. */
export const DEPTHS = { usual: 1_000, most: 10_000 };
const SLOW_MS = 5_000;

export class Queue {
  /** @type {Filter} */ filter = { phase: '', service: '', text: '', offset: 0, depth: DEPTHS.usual };
  /** @type {Poll<object, QueueStats>} */ stats;
  /** @type {Poll<object, { jobs: Job[], more: boolean, partial: boolean, depth: number }>} */ found;
  /** @type {Poll<object, { endings: Ending[] }>} */ chart;
  /** @type {Poll<object, { schedules: Schedule[] }>} */ schedules;
  /** @type {Poll<object, Job>} */ job;
  /** @type {Poll<object, JobContent>} */ content;
  /** @type {Poll<object, Content>} */ result;
  /** @type {Output | undefined} that of the job that is shown */ output;
  /** @type {Set<string>} the parents whose rows list their children */ unfolded = new Set();
  #room;
  #changed;

  /**
   * @param {Room} room
   * @param {() => void} changed
   */
  constructor(room, changed) {
    const poll = (/** @type {string} */ method) => new Poll((/** @type {object} */ params) => room.ask(method, params), changed);
    this.stats = poll('jobs.stats');
    this.found = poll('queue.search');
    this.chart = poll('queue.endings');
    this.schedules = poll('schedules.list');
    this.job = poll('jobs.get');
    this.content = poll('jobs.content');
    this.result = poll('jobs.wait');
    this.#room = room;
    this.#changed = changed;
  }

  refreshOverview() {
    this.stats.refresh({});
    this.found.refresh({ ...this.filter, limit: PAGE_JOBS }, this.filter.depth > DEPTHS.usual ? Infinity : undefined);
    this.schedules.refresh({}, SLOW_MS);
    if (this.found.isAnswered) this.chart.refresh({}, SLOW_MS);
  }

  /** @param {string} id */
  refreshJob(id) {
    this.job.refresh({ id });
    if (!this.job.isAnswered || !this.job.value) return; // or the gateway would search the log for an old job twice
    this.output ??= new Output(this.#room, id, this.#changed);
    if (this.output.id === id) this.output.refresh(this.job.value);
    this.content.refresh({ id, takes_files: true }, Infinity);
    if (this.job.value.state === 'done') this.result.refresh({ id, takes_files: true }, Infinity);
  }

  /** @param {string | null} id the only job whose output may still be followed */
  keepOutputOf(id) {
    if (this.output?.id === id) return;
    this.output?.close();
    this.output = undefined;
  }

  /** @param {string} id */
  toggleFold(id) {
    if (!this.unfolded.delete(id)) this.unfolded.add(id);
    this.#changed();
  }

  /** @param {Partial<Filter>} change the search begins again, unless this says where */
  search(change) {
    this.filter = { ...this.filter, offset: 0, depth: DEPTHS.usual, ...change };
    this.#changed();
  }

  /**
   * @param {'retry' | 'cancel' | 'forget'} action
   * @param {string} id
   */
  async change(action, id) {
    const { changed } = await this.#room.ask(`jobs.${action}`, { id });
    for (const poll of [this.stats, this.found, this.chart, this.job]) poll.outdate();
    if (!changed) throw new Error(action === 'cancel' ? 'The job has already ended.' : 'The job is no longer failed.');
  }

  /**
   * @param {string} id
   * @param {string} name
   * @param {string} text
   */
  async signal(id, name, text) {
    const { changed } = await this.#room.ask('jobs.signal', { id, name, text });
    for (const poll of [this.stats, this.found, this.job]) poll.outdate();
    if (!changed) throw new Error('This text was not sent. You have answered before, and only your first answer counts.');
  }
}
