// Follows the live output of one job, and keeps its end. Nothing here touches the document.

import { bytesOf, kindOf } from './content.js';
import { GatewayError, RETRY_MS } from './gateway.js';

/** @import { Room } from './room.js' */
/** @import { Job, OutputPart } from './types.js' */
/** @typedef {{ isMark: boolean, text: string }} Passage the handler's text, or a remark of the page */

const KEPT_CHARACTERS = 100_000;
const KEPT_PASSAGES = 200;

export class Output {
  /** @type {Passage[]} */ passages = [];
  isCut = false;
  problem = '';
  #size = 0;
  #decoder = new TextDecoder();
  #closed = new AbortController();
  #dueAt = 0;
  /** @type {string | undefined} the end of the job that was followed, which a retry undoes */ #endedAt;
  #room;
  #changed;

  /**
   * @param {Room} room
   * @param {string} id
   * @param {() => void} changed
   */
  constructor(room, id, changed) {
    this.id = id;
    this.#room = room;
    this.#changed = changed;
  }

  /**
   * Follows the job, unless that is under way or complete.
   * @param {Job} job
   */
  async refresh(job) {
    if (performance.now() < this.#dueAt) return;
    if (job.ended_at && this.#dueAt > 0 && !this.problem) {
      this.#endedAt ??= job.ended_at;
      if (this.#endedAt === job.ended_at) return;
    }
    this.#endedAt = job.ended_at;
    this.#dueAt = Infinity;
    let isFirst = true;
    const onItem = (/** @type {OutputPart} */ part) => {
      if (isFirst) this.#clear(); // a new stream begins with all that the worker has kept
      isFirst = false;
      this.#add(part);
      this.#trim();
      this.#changed();
    };
    const onOpen = () => {
      this.problem = '';
    };
    try {
      await this.#room.ask('jobs.output', { id: this.id }, { onOpen, onItem, signal: this.#closed.signal });
    } catch (thrown) {
      this.problem = GatewayError.of(thrown).message;
    }
    this.#dueAt = performance.now() + RETRY_MS;
  }

  close() {
    this.#closed.abort();
  }

  #clear() {
    this.passages = [];
    this.isCut = false;
    this.#size = 0;
    this.#decoder = new TextDecoder();
  }

  /** @param {OutputPart} part */
  #add(part) {
    if (part.restarted) {
      this.#clear();
      this.#mark(`The output has started again, in attempt ${part.attempt}.`);
    }
    if (part.gap) this.#mark('Some output is missing here.');
    const text = this.#decoder.decode(bytesOf(part), { stream: true }); // a part may end within a character
    if (part.text === undefined && kindOf(part.type, text) === 'bytes') this.#mark('A part that is not text is left out.');
    else this.#append({ isMark: false, text });
  }

  /** @param {string} text */
  #mark(text) {
    this.#decoder = new TextDecoder();
    this.#append({ isMark: true, text });
  }

  /** @param {Passage} passage */
  #append(passage) {
    const last = this.passages.at(-1);
    if (last && !last.isMark && !passage.isMark) last.text += passage.text;
    else this.passages.push(passage);
    this.#size += passage.text.length;
  }

  #trim() {
    for (let first = this.passages[0]; first; first = this.passages[0]) {
      const excess = this.passages.length > KEPT_PASSAGES ? Infinity : this.#size - KEPT_CHARACTERS;
      if (excess <= 0) return;
      const rest = first.isMark ? '' : first.text.slice(excess);
      this.#size -= first.text.length - rest.length;
      this.isCut = true;
      if (rest) this.passages[0] = { isMark: false, text: rest };
      else this.passages.shift();
    }
  }
}
