// What the page knows of a queue, and what it does there. The gateway searches, so the page holds only one page of jobs.

import { route } from './dom.js';
import { changesFor, filterOf, paramsOf } from './job-filter.js';
import { Output } from './output.js';
import { Poll } from './poll.js';

/** @import { Change, Filter } from './job-filter.js' */
/** @import { Room } from './room.js' */
/** @import { Content, Ending, Job, JobContent, JobPage, JobSelection, Obstacle, Preview } from './types.js' */
/** @import { QueueHealth, QueueStats, Schedule, Story } from './types.js' */

const SLOW_MS = 5_000;
const STORY_MS = 500;
const NO_EFFECT = {
  retry: 'The job is no longer failed.',
  forget: 'The job is no longer failed, or was archived with its parent.',
  cancel: 'The job has already ended.',
  run_now: 'The job is no longer delayed, or its handler sleeps and would only sleep again.',
};

/**
 * Returns what changes when the story of a job does.
 * @param {Job | undefined} job
 */
const versionOf = (job) => JSON.stringify({ ...job, progress: undefined });

/** @param {Job | undefined} job */
export const mayHaveObstacle = (job) => job?.phase === 'waiting' || job?.waits_for === 'children';

export class Queue {
  /** @type {Filter} */ filter = {};
  /** @type {{ next: string, count: number }[]} the pages of the search before the one that is shown */ passed = [];
  showsAllFailures = false;
  /** @type {Poll<object, QueueStats>} */ stats;
  /** @type {Poll<{ filter: Filter, after?: string }, JobPage>} */ found;
  /** @type {Poll<Filter, Preview & { filter: Filter }>} */ preview;
  /** @type {Poll<object, { endings: Ending[] }>} */ chart;
  /** @type {Poll<object, { schedules: Schedule[] }>} */ schedules;
  /** @type {Poll<object, QueueHealth>} */ health;
  /** @type {Poll<object, { services: string[], bus: string }>} */ managed;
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
    this.found = new Poll(
      async ({ filter, after }) => room.ask('queue.search', { ...paramsOf(filter), after, folds_children: !this.isFiltered }),
      changed,
    );
    this.preview = new Poll(
      async (filter) => ({ filter, ...(await room.ask('queue.preview', { ...paramsOf(filter), changes: this.#changesFor(filter) })) }),
      changed,
    );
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

  get isFiltered() {
    return Object.keys(this.filter).length > 0;
  }

  /**
   * Leaves out the change that a queue lacks until it is upgraded.
   * @param {Filter} filter
   */
  #changesFor(filter) {
    return changesFor(filter).filter((change) => change !== 'run-now' || !this.stats.value?.upgrade_advice);
  }

  /** The words that name the queue and its bus, once that is known. */
  get place() {
    return this.managed.value && `the queue ${this.#room.info.subject} on the bus at ${this.managed.value.bus}`;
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
    return submitter === me || this.#room.isOwner(me) || this.manages(service);
  }

  /** @param {string} service */
  manages(service) {
    return Boolean(this.managed.value?.services.includes(service));
  }

  refreshOverview() {
    this.stats.refresh({});
    this.found.refresh({ filter: this.filter, after: this.passed.at(-1)?.next });
    if (this.stats.isAnswered) this.preview.refresh(this.filter);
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

  showAllFailures() {
    this.showsAllFailures = true;
    this.#changed();
  }

  /** @param {URLSearchParams} address that of the page, while it lists the jobs of this queue */
  follow(address) {
    this.#take(filterOf((name) => address.get(name)));
  }

  /** @param {Filter} filter */
  #take(filter) {
    if (JSON.stringify(filter) !== JSON.stringify(this.filter)) this.passed = [];
    this.filter = filter;
  }

  /** @param {Filter} filter */
  routeOf(filter) {
    return { room: this.#room.info.room_id, ...filter };
  }

  /**
   * Lists the jobs that a filter selects.
   * @param {Filter} filter
   * @param {boolean} [replacesAddress] whether the browser's history forgets the present filter
   */
  go(filter, replacesAddress = false) {
    this.#take(filter);
    if (replacesAddress) location.replace(route(this.routeOf(filter)));
    else location.hash = route(this.routeOf(filter));
  }

  /** @param {Filter} change an empty value removes its filter */
  search(change) {
    this.go(filterOf((name) => change[name] ?? this.filter[name]));
  }

  /** @param {'previous' | 'next'} direction */
  turnPage(direction) {
    const { next, jobs = [] } = this.found.value ?? {};
    if (direction === 'previous') this.passed.pop();
    else if (next && next !== this.passed.at(-1)?.next) this.passed.push({ next, count: jobs.length });
    this.#changed();
  }

  outdate() {
    for (const poll of [this.stats, this.found, this.preview, this.chart, this.health, this.job]) poll.outdate();
  }

  /**
   * Counts the jobs for a change, and changes none.
   * @param {Change} change
   * @param {Filter} filter
   * @returns {Promise<JobSelection>}
   */
  select(change, filter) {
    return this.#room.ask('queue.select', { change, ...paramsOf(filter) });
  }

  /**
   * @param {JobSelection} jobs
   * @returns {Promise<number>} the number of jobs that were changed
   */
  async apply({ selection }) {
    return (await this.#room.ask('queue.apply', { selection }).finally(() => this.outdate())).changed;
  }

  /**
   * @param {keyof typeof NO_EFFECT} action
   * @param {string} id
   */
  async change(action, id) {
    const { changed } = await this.#room.ask(`jobs.${action}`, { id });
    this.outdate();
    if (!changed) throw new Error(NO_EFFECT[action]);
  }

  /**
   * @param {string} service
   * @param {boolean} isPaused
   */
  async setPaused(service, isPaused) {
    await this.#room.ask(isPaused ? 'jobs.pause' : 'jobs.resume', { service });
    this.outdate();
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
