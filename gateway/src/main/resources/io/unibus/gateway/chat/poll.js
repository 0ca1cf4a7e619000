// Keeps the answer to a question fresh, with one request at a time.

import { GatewayError } from './gateway.js';

const LEAST_REST_MS = 2_000;
const MAX_REST_MS = 60_000;
/** A slow question is asked less often. */
const REST_FACTOR = 5;

/** @template Question, Value */
export class Poll {
  /** @type {Value | undefined} the last answer, perhaps to an earlier question */ value;
  problem = '';
  #wanted = '';
  #answered = '';
  #dueAt = 0;
  #isAsking = false;
  #isOutdated = false;
  #ask;
  #changed;

  /**
   * @param {(question: Question) => Promise<Value>} ask
   * @param {() => void} changed
   */
  constructor(ask, changed) {
    this.#ask = ask;
    this.#changed = changed;
  }

  /** True if the value or the problem belongs to the latest question. */
  get isAnswered() {
    return this.#answered !== '' && this.#answered === this.#wanted;
  }

  /** Makes the next refresh ask at once. */
  outdate() {
    this.#isOutdated = true;
  }

  /**
   * Asks if the question is new, or the answer is old.
   * @param {Question} question
   * @param {number} [restMillis]
   */
  async refresh(question, restMillis = LEAST_REST_MS) {
    const key = JSON.stringify([question]);
    const start = performance.now();
    this.#wanted = key;
    if (this.#isAsking || (this.isAnswered && !this.#isOutdated && start < this.#dueAt)) return;
    this.#isAsking = true;
    this.#isOutdated = false;
    try {
      this.value = await this.#ask(question);
      this.problem = '';
    } catch (thrown) {
      if (key !== this.#answered) this.value = undefined;
      this.problem = GatewayError.of(thrown).message;
    }
    const end = performance.now();
    this.#dueAt = end + Math.max(this.problem ? LEAST_REST_MS : restMillis, Math.min(MAX_REST_MS, REST_FACTOR * (end - start)));
    this.#answered = key;
    this.#isAsking = false;
    this.#changed();
  }
}
