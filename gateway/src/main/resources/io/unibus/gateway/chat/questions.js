// The open questions of a queue, and what this person replies. Nothing here touches the document.

import { GatewayError } from './gateway.js';
import { Poll } from './poll.js';

/** @import { Room } from './room.js' */
/** @import { Question } from './types.js' */

/** The number of closed questions that may stay only to keep the others in their places. */
const MAX_PLACEHOLDERS = 25;
const CLOSED = 'Your answer does not count: the question was answered already, has changed, or has ended.';
const REPEATED = 'This was not sent. You have answered before, and only your first answer counts.';

/** The reply to exactly one question. A changed question has another id, and so another reply. */
export class Reply {
  /** @type {'unsent' | 'sending' | 'stored'} */ state = 'unsent';
  /** @type {string | undefined} */ choice;
  isOpen = true;
  problem = '';
  #key;

  /** @param {Question} question */
  constructor(question) {
    this.question = question;
    this.#key = `unibus-draft-${question.id}`;
    this.draft = sessionStorage.getItem(this.#key) ?? '';
  }

  get isTouched() {
    return this.state !== 'unsent' || Boolean(this.draft || this.problem);
  }

  get canSend() {
    return this.isOpen && this.state === 'unsent';
  }

  /** @param {string} draft the comment or the free text, which outlives a reload of the tab */
  saveDraft(draft) {
    this.draft = draft;
    sessionStorage.setItem(this.#key, draft);
  }

  dropSavedDraft() {
    sessionStorage.removeItem(this.#key);
  }
}

export class Questions {
  /** @type {Reply[]} in the order in which they were first listed, so that a new one moves no other */ replies = [];
  /** @type {string | null} the job that is shown */ job = null;
  /** True while the person is at the list, which must then not close its gaps. */
  isInUse = false;
  total = 0;
  /** The number that this member may answer. */
  mine = 0;
  /** @type {Poll<string | null, void>} */ poll;
  #room;
  #changed;

  /**
   * @param {Room} room
   * @param {() => void} changed
   */
  constructor(room, changed) {
    this.poll = new Poll(() => this.#load(), changed);
    this.#room = room;
    this.#changed = changed;
  }

  async refresh() {
    if (this.#room.isUsable && this.#room.info.queue) await this.poll.refresh(this.job);
  }

  async #load() {
    const jobs = this.replies.filter((reply) => reply.isTouched).map((reply) => reply.question.job);
    /** @type {{ questions: Question[], total: number, mine: number }} */
    const { questions, total, mine } = await this.#room.ask('queue.questions', { jobs: jobs.concat(this.job ?? []) });
    const listed = new Map(questions.map((question) => [question.id, question]));
    for (const reply of this.replies) {
      reply.question = listed.get(reply.question.id) ?? reply.question;
      reply.isOpen = listed.delete(reply.question.id);
    }
    let places = this.isInUse ? MAX_PLACEHOLDERS : 0;
    const kept = this.replies.filter((reply) => reply.isOpen || reply.isTouched || (reply.question.may_answer && places-- > 0));
    this.replies = [...kept, ...[...listed.values()].map((question) => new Reply(question))];
    this.total = total;
    this.mine = mine;
  }

  /**
   * @param {Reply} reply
   * @param {string} draft
   */
  edit(reply, draft) {
    reply.saveDraft(draft);
    this.#changed();
  }

  /** @param {Reply} reply */
  async askAgain({ question }) {
    await this.#room.ask('questions.ask_again', { job: question.job, question: question.id });
    this.poll.outdate();
  }

  clearClosed() {
    for (const reply of this.replies) if (!reply.isOpen) reply.dropSavedDraft();
    this.replies = this.replies.filter((reply) => reply.isOpen || reply.state === 'sending');
    this.#changed();
  }

  /**
   * @param {Reply} reply
   * @param {string} [choice] without it, the draft is the answer
   */
  async send(reply, choice) {
    const { job, id } = reply.question;
    const answer = choice === undefined ? { text: reply.draft } : { text: choice, comment: reply.draft };
    Object.assign(reply, { state: 'sending', problem: '' });
    this.#changed();
    try {
      const { changed } = await this.#room.ask('questions.answer', { job, question: id, ...answer });
      if (!changed) throw new Error(REPEATED);
      Object.assign(reply, { state: 'stored', choice });
      reply.dropSavedDraft();
    } catch (thrown) {
      const { code, message } = GatewayError.of(thrown);
      Object.assign(reply, { state: 'unsent', problem: code === 'question-closed' ? CLOSED : message });
    }
    this.poll.outdate();
    this.#changed();
  }
}
