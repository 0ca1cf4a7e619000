// What the page knows of a queue, and what it does there. The gateway searches, so the page holds only one page of jobs.

import { Output } from './output.js';
import { Poll } from './poll.js';

/** @import { Room } from './room.js' */
/** @import { Content, Ending, Job, JobContent, JobSelection, Obstacle, QueueHealth, QueueStats, Schedule, Story } from './types.js' */
/** @typedef {{ phase: string, service: string, text: string, offset: number, depth: number }} Filter */

export const PAGE_JOBS = 25;
/** The numbers of done and cancelled jobs that a search looks at. */
export const DEPTHS = { usual: 1_000, most: 10_000 };
const SLOW_MS = 5_000;
const STORY_MS = 500;

/**
 * Returns what changes when the story of a job does.
 * @param {Job | undefined} job
 */
const versionOf = (job) => JSON.stringify({ ...job, progress: undefined });

/** @param {Job | undefined} job */
export const mayHaveObstacle = (job) => job?.phase === 'waiting' || job?.waits_for === 'children';

export class Queue {
  /** @type {Filter} */ filter = { phase: '', service: '', text: '', offset: 0, depth: DEPTHS.usual };
  /** @type {Poll<object, QueueStats>} */ stats;
  /** @type {Poll<object, { jobs: Job[], more: boolean, partial: boolean, depth: number }>} */ found;
  /** @type {Poll<object, { endings: Ending[] }>} */ chart;
  /** @type {Poll<object, { schedules: Schedule[] }>} */ schedules;
  /** @type {Poll<object, QueueHealth>} */ health;
  /** @type {Poll<object, { services: string[] }>} */ managed;
  /** @type {Poll<object, Job>} */ job;
  /** @type {Poll<object, { obstacle?: Obstacle }>} */ obstacle;
  /** @type {Poll<string, Story & { id: string, version: string }>} */ story;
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
    this.health = poll('queue.health');
    this.managed = poll('queue.managed');
    this.job = poll('jobs.get');
    this.obstacle = poll('queue.obstacle');
    this.story = new Poll(async (id) => ({ id, version: versionOf(this.job.value), ...(await room.ask('queue.story', { id })) }), changed);
    this.content = poll('jobs.content');
    this.result = poll('jobs.wait');
    this.#room = room;
    this.#changed = changed;
  }

  /**
   * Returns the number of jobs of the chosen service, or of all services.
   * @param {'failed' | 'running' | 'waiting' | 'delayed' | 'done_total' | 'cancelled_total'} field
   */
  count(field) {
    const chosen = this.stats.value?.services.filter(({ service }) => !this.filter.service || service === this.filter.service);
    return chosen?.reduce((sum, service) => sum + service[field], 0);
  }

  /**
   * Returns whether the page's own member may cancel, retry or forget a job.
   * @param {Job} job
   * @param {string} me
   */
  mayChange({ submitter, service }, me) {
    return submitter === me || this.#room.isOwner(me) || Boolean(this.managed.value?.services.includes(service));
  }

  refreshOverview() {
    this.stats.refresh({});
    this.found.refresh({ ...this.filter, limit: PAGE_JOBS }, this.filter.depth > DEPTHS.usual ? Infinity : undefined);
    this.schedules.refresh({}, SLOW_MS);
    if (this.found.isAnswered) this.chart.refresh({}, SLOW_MS);
    if (this.chart.isAnswered) this.health.refresh({}, SLOW_MS);
  }

  /** @param {string} id */
  refreshJob(id) {
    this.job.refresh({ id });
    if (!this.job.isAnswered || !this.job.value) return; // or the gateway would search the log for an old job twice
    this.output ??= new Output(this.#room, id, this.#changed);
    if (this.output.id === id) this.output.refresh(this.job.value);
    if (this.story.problem || this.story.value?.version !== versionOf(this.job.value)) this.story.refresh(this.job.value.id, STORY_MS);
    if (mayHaveObstacle(this.job.value)) this.obstacle.refresh({ id: this.job.value.id });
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

  outdate() {
    for (const poll of [this.stats, this.found, this.chart, this.health, this.job]) poll.outdate();
  }

  /**
   * Counts the jobs for a change, and changes none.
   * @param {'retry' | 'cancel' | 'forget'} change
   * @param {{ phase: string, service: string }} scope
   * @returns {Promise<JobSelection>}
   */
  select(change, scope) {
    return this.#room.ask('queue.select', { change, ...scope });
  }

  /**
   * @param {JobSelection} jobs
   * @returns {Promise<number>} the number of jobs that were changed
   */
  async apply({ selection }) {
    return (await this.#room.ask('queue.apply', { selection }).finally(() => this.outdate())).changed;
  }

  /**
   * @param {'retry' | 'cancel' | 'forget'} action
   * @param {string} id
   */
  async change(action, id) {
    const { changed } = await this.#room.ask(`jobs.${action}`, { id });
    this.outdate();
    if (!changed) throw new Error(action === 'cancel' ? 'The job has already ended.' : 'The job is no longer failed.');
  }

  /**
   * @param {string} id
   * @param {string} name
   * @param {string} text
   */
  async signal(id, name, text) {
    const { changed } = await this.#room.ask('jobs.signal', { id, name, text }).catch((error) => {
      if (error?.code !== 'signal-repeated') throw error;
      return { changed: false };
    });
    this.outdate();
    if (!changed) throw new Error('This text was not sent. You have answered before, and only your first answer counts.');
  }
}
