import { deferred } from '../waiting.js';
import { realTimers } from './clock.js';

/** This is more than a job has steps, so only a loop that catches every error gets here. */
export const MAX_REFUSALS = 2000;

/** Counts the calls that a run refuses since it is over, and gives up a handler that does not stop making them. */
export class Refusals {
  readonly #onGiveUp: () => void;
  readonly #givenUp = deferred<never>();
  #count = 0;
  #reportsInTurn = 0;
  #isGivenUp = false;

  constructor(onGiveUp: () => void) {
    this.#onGiveUp = onGiveUp;
  }

  get isGivenUp(): boolean {
    return this.#isGivenUp;
  }

  /** Rejects with the error of the refusal at which the handler is given up. */
  get givenUp(): Promise<never> {
    return this.#givenUp.promise;
  }

  count(error: unknown): void {
    if (++this.#count > MAX_REFUSALS) this.#giveUp(error);
  }

  /** Counts a progress or an emit, but only within one turn of the event loop. Work that outlives its run may make any number of them. */
  countReport(error: unknown): void {
    if (this.#reportsInTurn === 0) realTimers.setImmediate(() => (this.#reportsInTurn = 0));
    if (++this.#reportsInTurn > MAX_REFUSALS) this.#giveUp(error);
  }

  #giveUp(error: unknown): void {
    if (this.#isGivenUp) return;
    this.#isGivenUp = true;
    this.#givenUp.reject(error);
    this.#onGiveUp();
  }
}
