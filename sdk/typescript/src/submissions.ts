// Bounds the time of a submission, and says after its failure whether the queue may have the job.
import { GatewayError, UnibusError } from './errors.js';
import type { Abortable, TimeoutOptions } from './types.js';
import { ignore, LONGEST_TIMER_MS, onAbort } from './waiting.js';
import type { Fields } from './wire.js';
import { ON_WRITTEN } from './writeorder.js';

/** How long the gateway may take to answer after the time-out. It knows better whether it has sent the job. */
const VERDICT_MS = 1000;
/** The answers of a gateway that do not rule out that the queue has the job. */
const UNCERTAIN = new Set(['outcome-unknown', 'cancelled', 'closed', 'deadline', 'internal']);

type Request = <T>(method: string, params: Abortable & Fields) => Promise<T>;

/** One call of `submit` or `submitAll`. */
export class Submission {
  /** Aborts with the caller's signal, and at the time-out. */
  readonly signal: AbortSignal | undefined;
  readonly #given: AbortSignal | undefined;
  readonly #deadline: number | undefined;
  readonly #stopListening = ignore;
  #timer: NodeJS.Timeout | undefined;
  /** Whether the gateway has a request that it has not confirmed. */
  #isWritten = false;

  /** Runs the work of a submission at once. */
  static async run<T>(options: TimeoutOptions | undefined, work: (submission: Submission) => Promise<T>): Promise<T> {
    const submission = new Submission(options);
    try {
      return await work(submission);
    } catch (error) {
      throw submission.judged(error);
    } finally {
      clearTimeout(submission.#timer);
      submission.#stopListening();
    }
  }

  private constructor({ signal, timeoutMs }: TimeoutOptions = {}) {
    this.signal = this.#given = signal;
    const limitMs = limitOf(timeoutMs);
    if (limitMs === undefined) return;
    const abort = new AbortController();
    const giveUp = () => abort.abort(this.#isWritten ? outcomeUnknown(limitMs) : notSent(limitMs));
    const expire = () => {
      if (this.#isWritten) this.#timer = setTimeout(giveUp, VERDICT_MS);
      else giveUp();
    };
    this.signal = abort.signal;
    this.#deadline = performance.now() + limitMs;
    this.#timer = setTimeout(expire, limitMs);
    this.#stopListening = onAbort(signal, (reason) => abort.abort(reason));
  }

  get isTimed(): boolean {
    return this.#deadline !== undefined;
  }

  /** Makes a request with the time that is left. */
  async request<T>(method: string, params: Fields, send: Request): Promise<T> {
    const timeoutMs = this.#deadline && Math.max(1, Math.ceil(this.#deadline - performance.now()));
    const onWritten = () => {
      this.#isWritten = true;
    };
    const result = await send<T>(method, { ...params, signal: this.signal, timeoutMs, [ON_WRITTEN]: onWritten });
    this.#isWritten = false;
    return result;
  }

  /** Gives an error of unibus its `mayBeStored`. The reason of the caller's signal stays as it is. */
  judged(error: unknown): unknown {
    if (!(error instanceof UnibusError) || error === this.#given?.reason || error.mayBeStored !== undefined) return error;
    if (!(error instanceof GatewayError)) return Object.assign(error, { mayBeStored: this.#isWritten && UNCERTAIN.has(error.code) });
    // All requests of a lost gateway get the same error.
    return Object.assign(new GatewayError(error.code, error.message, { cause: error.cause }), { mayBeStored: this.#isWritten });
  }
}

/** Returns the time-out as a timer takes it, or nothing if there is none. */
export function limitOf(timeoutMs: number | undefined): number | undefined {
  if (timeoutMs === undefined || timeoutMs === 0 || timeoutMs === Number.POSITIVE_INFINITY) return undefined;
  if (!(typeof timeoutMs === 'number' && timeoutMs > 0)) {
    throw new RangeError(`The option timeoutMs must be a number of milliseconds, or 0 for no limit, not ${timeoutMs}`);
  }
  return Math.min(Math.ceil(timeoutMs), LONGEST_TIMER_MS);
}

export function notSent(timeoutMs: number): UnibusError {
  const message = `The job was not sent within ${timeoutMs} ms, and is not stored: check the node, or give a longer timeoutMs`;
  return Object.assign(new UnibusError('not-sent', message), { mayBeStored: false });
}

function outcomeUnknown(timeoutMs: number): UnibusError {
  const message = `The job was not confirmed within ${timeoutMs} ms, and may be stored: a job with a key is safe to submit again`;
  return Object.assign(new UnibusError('outcome-unknown', message), { mayBeStored: true });
}
