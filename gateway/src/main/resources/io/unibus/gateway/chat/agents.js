// The conversations with the agents of a queue. Each message is a job of the conversation's group. Nothing here touches the document.

import { GatewayError } from './gateway.js';
import { Poll } from './poll.js';
import { Turn } from './turn.js';

/** @import { Room } from './room.js' */
/** @import { ConversationInfo, Job, Service, TurnRecord } from './types.js' */

const PAGE_TURNS = 20;
const ANSWERING_MS = 500;
const LIST_MS = 5_000;
/** A person waits this long for another worker if one is lost. */
const LEASE_MS = 15_000;

/** @param {string} prefix */
export const randomName = (prefix) => `${prefix}-${crypto.randomUUID().slice(-12)}`;

/** @param {Service} service */
export const isAgent = ({ takes_jobs, description }) => takes_jobs && description === 'agent';

export class Agents {
  isShown = false;
  /** @type {Conversation | undefined} */ conversation;
  /** @type {Poll<object, { unanswered: Job[], conversations: ConversationInfo[], more: boolean }>} */ list;
  #room;
  #changed;

  /**
   * @param {Room} room
   * @param {() => void} changed
   */
  constructor(room, changed) {
    this.list = new Poll(() => room.ask('queue.conversations'), changed);
    this.#room = room;
    this.#changed = changed;
  }

  /** @param {URLSearchParams | undefined} route none while another room is shown */
  follow(route) {
    this.isShown = route?.get('view') === 'agents';
    const [service, group] = this.isShown ? [route?.get('service'), route?.get('group')] : [];
    if (this.conversation?.service === (service || undefined) && this.conversation?.group === (group || undefined)) return;
    if (this.conversation) this.list.outdate();
    this.conversation?.close();
    this.conversation = service && group ? new Conversation(this.#room, service, group, this.#changed) : undefined;
  }

  refresh() {
    if (this.conversation) this.conversation.refresh();
    else this.list.refresh({}, LIST_MS);
  }
}

export class Conversation {
  /** @type {Turn[]} oldest first */ turns = [];
  /** @type {Poll<number, void>} */ poll;
  /** @type {{ text: string, key: string }} the key makes it safe to send the same text again after a failure */ draft;
  hasOlder = false;
  isSending = false;
  problem = '';
  #count = PAGE_TURNS;
  #draftName;
  #room;
  #changed;

  /**
   * @param {Room} room
   * @param {string} service
   * @param {string} group
   * @param {() => void} changed
   */
  constructor(room, service, group, changed) {
    this.service = service;
    this.group = group;
    this.poll = new Poll((count) => this.#load(count), changed);
    this.#draftName = `unibus-message-${[room.info.room_id, service, group]}`;
    this.draft = JSON.parse(sessionStorage.getItem(this.#draftName) ?? 'null') ?? { text: '', key: '' };
    this.#room = room;
    this.#changed = changed;
  }

  /** The turn that the others wait for. */
  get active() {
    return this.turns.find((turn) => turn.isOpen);
  }

  refresh() {
    const { active } = this;
    this.poll.refresh(this.#count, active && !active.asks ? ANSWERING_MS : undefined);
    for (const turn of this.turns) turn.refresh(turn === active);
  }

  /** @param {number} count */
  async #load(count) {
    /** @type {{ turns: TurnRecord[], jobs: Job[] }} */
    const { turns, jobs } = await this.#room.ask('queue.conversation', { service: this.service, group: this.group, count: count + 1 });
    const known = new Map(this.turns.map((turn) => [turn.id, turn]));
    /** @type {(id: string, record?: TurnRecord) => Turn} */
    const turnOf = (id, record) =>
      Object.assign(known.get(id) ?? new Turn(this.#room, id, this.#changed), { record, job: jobs.find((job) => job.id === id) });
    const all = turns.map((record) => turnOf(record.job, record));
    for (const { id } of jobs.filter((job) => !turns.some((record) => record.job === job.id))) {
      const turn = turnOf(id);
      const later = all.findIndex((other) => other.at > turn.at && !(turn.isOpen && other.record));
      all.splice(later < 0 ? all.length : later, 0, turn);
    }
    this.turns = all.filter((turn, index) => turn.isOpen || index >= all.length - count);
    this.hasOlder = this.turns.length < all.length;
    for (const turn of known.values()) if (!this.turns.includes(turn)) turn.close();
  }

  loadOlder() {
    this.#count += PAGE_TURNS;
    this.#changed();
  }

  /** @param {string} text */
  edit(text) {
    this.draft = { text, key: randomName('message') };
    sessionStorage.setItem(this.#draftName, JSON.stringify(this.draft));
  }

  /** @param {Turn | undefined} asking is stopped, or "do not refund" would reach the agent only after the approval */
  async send(asking) {
    if (this.isSending || !this.draft.text.trim()) return;
    this.isSending = true;
    await this.#act(async () => {
      await this.#room.ask('jobs.submit', { service: this.service, group: this.group, ...this.draft, lease_ms: LEASE_MS });
      this.edit('');
      if (asking) await this.#room.ask('jobs.cancel', { id: asking.id });
    });
    this.isSending = false;
  }

  /**
   * @param {'cancel' | 'retry'} action
   * @param {Turn} turn
   */
  change(action, { id }) {
    return this.#act(() => this.#room.ask(`jobs.${action}`, { id }));
  }

  /** @param {() => Promise<unknown>} action */
  async #act(action) {
    this.problem = '';
    this.#changed();
    await action().catch((thrown) => {
      this.problem = GatewayError.of(thrown).message;
    });
    this.poll.outdate();
    this.#room.questions.poll.outdate();
    this.#changed();
  }

  close() {
    for (const turn of this.turns) turn.close();
  }
}
