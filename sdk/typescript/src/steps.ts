// The steps, sleeps and progress of one run of a job's handler.

import { PermanentError, RetryAfterError } from './errors.js';
import { wrongArgument } from './failures.js';
import type { Poll } from './run/host.js';
import type { RunOperation } from './run/operation.js';
import type { StepRun, ValueStore } from './run/run.js';
import type { Schema } from './schema.js';
import { findOutcome, storeFailure, storeValue } from './stepvalues.js';
import { deferred, handled, LONGEST_TIMER_MS, onAbort } from './waiting.js';

export interface StepOptions {
  /**
   * Stores an error of the work too, unless it is a {@link RetryAfterError}, so that a replay does not try it again.
   * Each run then gets a {@link PermanentError} with the same code and message, which all members can read.
   */
  keepFailure?: boolean | undefined;
  /** Gives up the work after this time, and keeps a {@link PermanentError} with the code `step-timeout`. The work may contain no wait. */
  timeoutMs?: number | undefined;
  /** A step with a schema gives what that schema reads. */
  type?: undefined;
}

type AnyStepOptions<T> = { type?: Schema<T> | undefined; keepFailure?: boolean | undefined; timeoutMs?: number | undefined };

/** What a handler can store in its queue. */
export interface JobSteps {
  /** Reports how far the job is, in at most 256 bytes. The queue stores at most one report a second. It need not be awaited. */
  progress(text: string): Promise<void>;
  /** Runs a step with a time-out. Its work gets a signal, which aborts at that time and with the job's signal. */
  step<T>(
    name: string,
    work: (signal: AbortSignal) => T | PromiseLike<T>,
    options: StepOptions & { timeoutMs: number },
  ): Promise<T extends Uint8Array ? Uint8Array : T>;
  /** Runs a step with a time-out, and gives its stored value as a schema reads it. */
  step<T>(
    name: string,
    work: (signal: AbortSignal) => unknown,
    options: { type: Schema<T>; keepFailure?: boolean | undefined; timeoutMs: number },
  ): Promise<T>;
  /**
   * Gives the stored value of a step, or calls `work` and stores its value. Each further use of a name is a new step.
   * The value is a `Uint8Array`, a JSON value or `undefined`. Others, such as a `Date`, would not come back the same, and are refused.
   */
  step<T>(name: string, work: () => T | PromiseLike<T>, options?: StepOptions): Promise<T extends Uint8Array ? Uint8Array : T>;
  /** Runs a step, and gives its stored value as a schema reads it. */
  step<T>(
    name: string,
    work: () => unknown,
    options?: { type: Schema<T>; keepFailure?: boolean | undefined; timeoutMs?: number | undefined },
  ): Promise<T>;
  /**
   * Waits for a time, and frees the worker's slot at no cost of an attempt. After 5 s in which the handler only waits, or at once with
   * `parkAtOnce`, the job's signal aborts and its waits reject with a `JobSleep`. Let that error pass.
   * Later the handler runs again from its beginning, so put its work into steps.
   */
  sleep(name: string, durationMs: number): Promise<void>;
}

/** The queue, or a fake of it. */
export interface StepStore extends ValueStore {
  progress(text: string): Promise<unknown>;
  sleep(name: string, durationMs: number): Promise<Poll<void>>;
}

type Work = (...signal: AbortSignal[]) => unknown;

export function stepsOf(queue: StepStore, currentRun: () => StepRun): JobSteps {
  const progress = async (text: string) => {
    const run = currentRun();
    await (run.abort.signal.aborted ? run.refuseReport() : queue.progress(text));
  };
  const sleep = async (name: string, durationMs: number) => {
    if (!isDuration(durationMs)) throw wrongArgument(new RangeError(`The sleep '${name}' cannot last ${durationMs} ms`));
    await currentRun().wait(name, 'sleep', (stored) => queue.sleep(stored, Math.ceil(durationMs)));
  };
  return {
    progress: (text) => handled(progress(text)),
    sleep: (name, durationMs) => handled(sleep(name, durationMs)),
    async step<T>(name: string, work: Work, options: AnyStepOptions<T> = {}) {
      if (typeof work !== 'function')
        throw wrongArgument(new TypeError(`The step '${name}' needs a function, not its result: write () => ...`));
      if (options.timeoutMs !== undefined && !isDuration(options.timeoutMs))
        throw wrongArgument(new RangeError(`The option timeoutMs cannot be ${options.timeoutMs}`));
      const run = currentRun();
      return await run.step<T>(name, async (step) => {
        const found = await findOutcome(run, step, options.type);
        if (!found) return await newOutcome(run, step, work, options);
        return found instanceof PermanentError ? found : found.value;
      });
    },
  };
}

function isDuration(ms: number): boolean {
  return Number.isFinite(ms) && ms >= 0;
}

async function newOutcome<T>(run: StepRun, step: RunOperation, work: Work, options: AnyStepOptions<T>): Promise<T | PermanentError> {
  const { type, keepFailure = false, timeoutMs } = options;
  const { failures, abort } = run;
  step.keepsFailure = keepFailure;
  let value: unknown;
  try {
    value = await (timeoutMs === undefined ? work() : workInTime(step, work, timeoutMs, abort.signal));
  } catch (error) {
    const isKept = step.timeout?.aborted || (keepFailure && !(error instanceof RetryAfterError));
    const isFinal = isKept && !abort.signal.aborted && !failures.fatal;
    run.endWork(step, { isFinal });
    if (!isFinal) {
      failures.noteThrower(error, step.stored);
      throw error;
    }
    return await storeFailure(run, step, error);
  }
  run.endWork(step, { isFinal: true });
  return await storeValue(run, step, value, type);
}

async function workInTime(step: RunOperation, work: Work, timeoutMs: number, ofJob: AbortSignal): Promise<unknown> {
  const [abort, expired] = [new AbortController(), deferred<never>()];
  step.timeout = abort.signal;
  const expire = () => {
    const error = new PermanentError('step-timeout', `The step '${step.name}' has not ended within ${timeoutMs} ms`);
    expired.reject(error);
    abort.abort(error);
  };
  const timer = setTimeout(expire, Math.min(timeoutMs, LONGEST_TIMER_MS));
  const stopListening = onAbort(ofJob, (reason) => abort.abort(reason));
  try {
    return await Promise.race([expired.promise, work(abort.signal)]);
  } finally {
    clearTimeout(timer);
    stopListening();
  }
}
