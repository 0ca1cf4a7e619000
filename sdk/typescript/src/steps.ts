// The steps, sleeps and progress of one run of a job's handler.

import { PermanentError, RetryAfterError } from './errors.js';
import { wrongArgument } from './failures.js';
import { StepPromise, type StepUse } from './run/awaits.js';
import type { Poll } from './run/host.js';
import type { RunOperation } from './run/operation.js';
import type { StepRun, ValueStore } from './run/run.js';
import { type FailedTry, isWorthAnotherTry, MAX_ATTEMPTS, StepTries } from './run/tries.js';
import type { Schema } from './schema.js';
import { findOutcome, storeFailure, storeValue } from './stepvalues.js';
import { deferred, handled, ignore, LONGEST_TIMER_MS, onAbort } from './waiting.js';

export interface StepOptions<T = unknown> {
  /**
   * How often the work is tried, from 1 to 1,000; 1 by default. The handler gets only the last error, or a {@link PermanentError} at once.
   * The pauses in between are like sleeps, and use up neither the job's attempts nor more than a few of its steps.
   */
  attempts?: number | undefined;
  /** The first pause between two tries; 1,000 by default. It doubles up to an hour, unless a {@link RetryAfterError} gives its own. */
  backoffMs?: number | undefined;
  /** Says that the step rests on no other, and no other on it. It then makes no error final, and a replay may add it or leave it out. */
  independent?: boolean | undefined;
  /**
   * Stores the last error of the work as its value is, unless it is a {@link RetryAfterError}.
   * Each run then gets a {@link PermanentError} with the same code and message, which all members can read.
   */
  keepFailure?: boolean | undefined;
  /** Gives up a try after this time. The last keeps a {@link PermanentError} with the code `step-timeout`. The work may contain no wait. */
  timeoutMs?: number | undefined;
  /** A step with a schema gives what that schema reads. */
  type?: undefined;
  /**
   * Takes the step's effect back after a cancel or the final failure of the job. The undos of finished steps run in reverse.
   * Each is a step with the same `attempts`, and can use no steps, children or waits. Use its argument, since the step may not return first.
   * A cancel lets the work of such a step finish. Inside another step, it fails as `invalid-undo`.
   */
  undo?: ((value: T) => unknown) | undefined;
}

type AnyStepOptions<T> = Omit<StepOptions<T>, 'type'> & { type?: Schema<T> | undefined };

/** What a handler can store in its queue. */
export interface JobSteps {
  /** Reports how far the job is, in at most 256 bytes. The queue stores at most one report a second. It need not be awaited. */
  progress(text: string): Promise<void>;
  /** Runs a step with a time-out. Its work gets a signal, which aborts at that time and with the job's signal. */
  step<T>(
    name: string,
    work: (signal: AbortSignal) => T | PromiseLike<T>,
    options: StepOptions<T> & { timeoutMs: number },
  ): Promise<T extends Uint8Array ? Uint8Array : T>;
  /** Runs a step with a time-out, and gives its stored value as a schema reads it. */
  step<T>(
    name: string,
    work: (signal: AbortSignal) => unknown,
    options: {
      type: Schema<T>;
      attempts?: number | undefined;
      backoffMs?: number | undefined;
      independent?: boolean | undefined;
      keepFailure?: boolean | undefined;
      timeoutMs: number;
      undo?: ((value: T) => unknown) | undefined;
    },
  ): Promise<T>;
  /**
   * Gives the stored value of a step, or calls `work` and stores its value. Each further use of a name is a new step.
   * The value is a `Uint8Array`, a JSON value or `undefined`. Others, such as a `Date`, would not come back the same, and are refused.
   *
   * An error that the handler lets pass fails the attempt, and the step is tried again.
   * An error after which another step has run is final, and each replay throws it again.
   */
  step<T>(name: string, work: () => T | PromiseLike<T>, options?: StepOptions<T>): Promise<T extends Uint8Array ? Uint8Array : T>;
  /** Runs a step, and gives its stored value as a schema reads it. */
  step<T>(
    name: string,
    work: () => unknown,
    options?: {
      type: Schema<T>;
      attempts?: number | undefined;
      backoffMs?: number | undefined;
      independent?: boolean | undefined;
      keepFailure?: boolean | undefined;
      timeoutMs?: number | undefined;
      undo?: ((value: T) => unknown) | undefined;
    },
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
  const step = async <T>(name: string, work: Work, options: AnyStepOptions<T>, use: StepUse) => {
    if (typeof work !== 'function')
      throw wrongArgument(new TypeError(`The step '${name}' needs a function, not its result: write () => ...`));
    checkOptions(options);
    const { undo, type, attempts, backoffMs } = options;
    const [run, tries] = [currentRun(), new StepTries(options.attempts, options.backoffMs)];
    const tryOnce = async (step: RunOperation) => {
      const found = await findOutcome(run, step, options.type);
      if (!found) return await newOutcome(run, step, work, options, tries);
      return found instanceof PermanentError ? found : found.value;
    };
    return await run.step<T>(name, tryOnce, {
      tries,
      use,
      undo: undo && { undo, type, attempts, backoffMs },
      isIndependent: Boolean(options.independent),
      keepsFailure: Boolean(options.keepFailure),
    });
  };
  return {
    progress: (text) => handled(progress(text)),
    sleep: (name, durationMs) => handled(sleep(name, durationMs)),
    step<T>(name: string, work: Work, options: AnyStepOptions<T> = {}) {
      const use = { isAwaited: false };
      return new StepPromise(step(name, work, options, use), use);
    },
  };
}

function isDuration(ms: number): boolean {
  return Number.isFinite(ms) && ms >= 0;
}

function checkOptions<T>({ attempts = 1, backoffMs = 0, timeoutMs = 0, undo = ignore }: AnyStepOptions<T>): void {
  if (typeof undo !== 'function') throw wrongArgument(new TypeError('The option undo needs a function, not its result: write () => ...'));
  if (!isDuration(timeoutMs)) throw wrongArgument(new RangeError(`The option timeoutMs cannot be ${timeoutMs}`));
  if (!isDuration(backoffMs)) throw wrongArgument(new RangeError(`The option backoffMs cannot be ${backoffMs}`));
  if (!Number.isInteger(attempts) || attempts < 1 || attempts > MAX_ATTEMPTS)
    throw wrongArgument(new RangeError(`A step has 1 to ${MAX_ATTEMPTS} attempts, not ${attempts}`));
}

async function newOutcome<T>(
  run: StepRun,
  step: RunOperation,
  work: Work,
  { type, timeoutMs }: AnyStepOptions<T>,
  tries: StepTries,
): Promise<T | PermanentError | FailedTry> {
  const { failures, abort } = run;
  let value: unknown;
  try {
    value = await (timeoutMs === undefined ? work() : workInTime(step, work, timeoutMs, abort.signal));
  } catch (error) {
    const failed = tries.hasNext && (step.timeout?.aborted || isWorthAnotherTry(error)) && (await run.endTry(step, tries, error));
    if (failed) return failed;
    const isKept = step.timeout?.aborted || (step.keepsFailure && !(error instanceof RetryAfterError));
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
