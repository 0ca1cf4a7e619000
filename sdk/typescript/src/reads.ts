// Carries the requests that change nothing on the bus over to the gateway that follows a lost one.
import { CallError, GatewayError } from './errors.js';
import type { Abortable } from './types.js';
import { deferred, onAbort, within } from './waiting.js';
import type { Fields } from './wire.js';

export const READ_METHODS = /^(page|present|conversations\.turns|jobs\.(wait|content|search|stats|step)|\w+\.(get|list))$/;

type Params = Abortable & Fields;

/** Lets a wait for a result, and a read with a time-out, go on for all their time. Any other read is repeated as a new request. */
export class Reads {
  readonly #waiters = new Set<(isResumed: true) => void>();
  #mayAsk = false;
  #resumptions = 0;
  #hasEnded = false;

  resume(): void {
    this.#resumptions++;
    this.#mayAsk = true;
    for (const wake of this.#waiters) wake(true);
  }

  pause(): void {
    this.#mayAsk = false;
  }

  /** Lets each read fail with the reason for which the bus has ended. */
  end(): void {
    this.#hasEnded = true;
    this.resume();
  }

  async ask<T>(method: string, params: Params, request: (params: Params) => Promise<T>): Promise<T> {
    const timeoutMs = Number(params.timeoutMs);
    const deadline = timeoutMs > 0 ? performance.now() + timeoutMs : Number.POSITIVE_INFINITY;
    for (let isFirst = true; ; isFirst = false) {
      const isLate = !(isFirst && this.#mayAsk);
      while (!this.#mayAsk && (timeoutMs > 0 || method === 'jobs.wait')) await this.#untilResumed(deadline, params.signal);
      const [wasPaused, resumptions] = [!this.#mayAsk, this.#resumptions];
      const leftMs = Math.max(1, Math.ceil(deadline - performance.now()));
      try {
        return await request(isLate && timeoutMs > 0 ? { ...params, timeoutMs: leftMs } : params);
      } catch (error) {
        const isLoss = error instanceof GatewayError && error.code !== 'gateway-incompatible' && !params.signal?.aborted;
        const hadGateway = !wasPaused || resumptions !== this.#resumptions;
        if (!isLoss || this.#hasEnded || !hadGateway) throw error;
      }
    }
  }

  /** Resolves when a gateway has connected, or the bus has ended. */
  async resumed(signal: AbortSignal | undefined): Promise<true> {
    if (this.#mayAsk) return true;
    const { promise, resolve, reject } = deferred<true>();
    this.#waiters.add(resolve);
    return await promise.finally(onAbort(signal, reject)).finally(() => this.#waiters.delete(resolve));
  }

  async #untilResumed(deadline: number, given: AbortSignal | undefined): Promise<void> {
    if (await within(deadline - performance.now(), given, (signal) => this.resumed(signal))) return;
    throw new CallError('deadline', 'The gateway was lost, and no other has connected within the time-out: try again', { ran: 'unknown' });
  }
}
