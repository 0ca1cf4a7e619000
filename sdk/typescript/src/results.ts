import { Budget } from './budget.js';
import { CallError, UnibusError } from './errors.js';
import type { Abortable } from './types.js';
import { deferred, onAbort, within } from './waiting.js';
import type { Fields } from './wire.js';

const TURN_MS = 2000;

type Params = Abortable & Fields;

/** Lets waits for results stay in the gateway while it has space. Further ones take turns there, so that none depends on the end of another. */
export class ResultWaits {
  readonly #request: (params: Params) => Promise<Fields>;
  readonly #turns: Budget;
  #free: number;

  constructor(limit: number, request: (params: Params) => Promise<Fields>) {
    this.#request = request;
    this.#free = limit / 2; // a cancelled wait still counts in the gateway for a moment
    this.#turns = new Budget(limit / 8, 0);
  }

  async wait(params: Params): Promise<Fields> {
    const { timeoutMs, signal, ...job } = params;
    const result =
      (this.#free > 0 ? await this.#stay(params) : undefined) ??
      (await within(Number(timeoutMs) || Number.POSITIVE_INFINITY, signal, (limited) => this.#takeTurns({ ...job, signal: limited })));
    if (!result) throw new CallError('deadline', 'The job has no result yet, and goes on: wait again', { ran: 'unknown' });
    return result;
  }

  async #takeTurns(params: Params): Promise<Fields> {
    let result: Fields | undefined;
    while (!result) {
      const turn = deferred();
      const claim = { bytes: 0, start: turn.resolve };
      const stopListening = onAbort(params.signal, turn.reject);
      this.#turns.add(claim);
      try {
        await turn.promise;
        if (this.#free <= 0) result = await within(TURN_MS, params.signal, (signal) => this.#ask({ ...params, signal }));
      } finally {
        stopListening();
        this.#turns.remove(claim);
      }
      if (this.#free > 0) result ??= await this.#stay(params);
    }
    return result;
  }

  async #stay(params: Params): Promise<Fields | undefined> {
    this.#free--;
    try {
      return await this.#ask(params);
    } finally {
      this.#free++;
    }
  }

  /** Gives nothing if the gateway has no space after all. */
  async #ask(params: Params): Promise<Fields | undefined> {
    try {
      return await this.#request(params);
    } catch (error) {
      if (!(error instanceof UnibusError) || error instanceof CallError || error.code !== 'overloaded') throw error;
    }
    // A time-out that the gateway was to keep would stand still in this pause.
    if (!params.timeoutMs) await within(TURN_MS, params.signal, (signal) => new Promise((_, reject) => onAbort(signal, reject)));
    return undefined;
  }
}
