// One message to an agent with its answer. The stored turn outlives the job, and the job comes before it. Nothing here touches the document.

import { Output } from './output.js';
import { Poll } from './poll.js';

/** @import { Room } from './room.js' */
/** @import { Content, Job, Obstacle, Story, TurnRecord } from './types.js' */

/** The end of the name of the step that holds a question. */
const QUESTION_STEP = / ↻[0-9a-f]{32}$/;

export class Turn {
  /** @type {TurnRecord | undefined} */ record;
  /** @type {Job | undefined} */ job;
  /** @type {Poll<unknown, Content>} */ content;
  /** @type {Poll<unknown, Content>} */ result;
  /** @type {Poll<unknown, Story>} */ story;
  /** @type {Poll<unknown, { obstacle?: Obstacle }>} */ obstacle;
  #output;
  #room;

  /**
   * @param {Room} room
   * @param {string} id
   * @param {() => void} changed
   */
  constructor(room, id, changed) {
    const poll = (/** @type {string} */ method, params = {}) => new Poll(() => room.ask(method, { id, ...params }), changed);
    this.id = id;
    this.content = poll('jobs.content', { takes_files: true });
    this.result = poll('jobs.wait', { takes_files: true });
    this.story = poll('queue.story');
    this.obstacle = poll('queue.obstacle');
    this.#output = new Output(room, id, changed);
    this.#room = room;
  }

  get at() {
    return Date.parse(this.job?.submitted_at ?? this.record?.begun_at ?? '');
  }

  get isOpen() {
    return this.job ? !this.job.ended_at : this.record?.state === 'open';
  }

  get asks() {
    return this.isOpen && this.#room.questions.replies.some((reply) => reply.canSend && reply.question.job === this.id);
  }

  /** The live output beyond the text that is stored. */
  get liveText() {
    if (this.job?.phase === 'done' || this.record?.state === 'finished') return '';
    const live = this.#output.passages.map(({ isMark, text }) => (isMark ? '' : text)).join('');
    const kept = this.record?.text ?? '';
    return live.startsWith(kept) ? live.slice(kept.length).replace(/^\n\n/, '') : '';
  }

  /** Why a part of it could not be read. */
  get problem() {
    return (this.job && (this.story.problem || (!this.record && (this.content.problem || this.result.problem)))) || '';
  }

  /** @param {string} member */
  mayBeChangedBy(member) {
    return this.job ? this.#room.queue.mayChange(this.job, member) : this.#room.isOwner(member);
  }

  /** @param {boolean} isActive */
  refresh(isActive) {
    const { job, record } = this;
    if (!job) return;
    if (isActive) this.#output.refresh(job);
    if (isActive && job.phase === 'waiting') this.obstacle.refresh(job.steps?.length);
    if (!record) this.content.refresh(null, Infinity);
    if (!record && job.phase === 'done') this.result.refresh(null, Infinity);
    if (job.steps?.some((step) => QUESTION_STEP.test(step))) this.story.refresh([job.phase, job.steps.length], Infinity);
  }

  close() {
    this.#output.close();
  }
}
