// The steps, sleeps and progress of one run of a job's handler.

import { Buffer } from 'node:buffer';
import { LOADED_BYTES } from './contents.js';
import { CallError, PermanentError, RetryAfterError } from './errors.js';
import { failureText, isRefusal, keptError, wrongArgument } from './failures.js';
import { JSON_TYPE } from './json.js';
import { storable } from './returned.js';
import type { Poll } from './run/host.js';
import { storedName } from './run/names.js';
import type { RunOperation } from './run/operation.js';
import type { StepRun, ValueStore } from './run/run.js';
import { check, type Schema } from './schema.js';
import { snapshotBody } from './snapshots.js';
import type { Body, Content } from './types.js';
import { deferred, handled, LONGEST_TIMER_MS, onAbort } from './waiting.js';
import { decode, encodeBody } from './wire.js';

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
        const outcome = (await storedOutcome(run, step)) ?? (await newOutcome(run, step, work, options));
        return outcome instanceof PermanentError ? outcome : await readStep(name, outcome, options.type);
      });
    },
  };
}

function isDuration(ms: number): boolean {
  return Number.isFinite(ms) && ms >= 0;
}

/** Gives the stored value or the kept failure. */
async function storedOutcome(run: StepRun, step: RunOperation): Promise<Content | PermanentError | undefined> {
  for (const name of [step.stored, storedName(step.stored, 'failed')]) {
    const stored = await run.find(name);
    if (!stored) continue;
    const note = await run.find(storedName(name, 0));
    if (note) run.counts.skipInside(step, note.text);
    return name === step.stored ? stored : keptError(stored.text);
  }
  return undefined;
}

async function newOutcome(
  run: StepRun,
  step: RunOperation,
  work: Work,
  options: AnyStepOptions<unknown>,
): Promise<Content | PermanentError> {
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
    const kept = keep(run, step, error);
    await failures.store();
    return kept;
  }
  run.endWork(step, { isFinal: true });
  return await store(run, step, value, type).catch((error) => {
    if (!isRefusal(error) || failures.fatal || !failures.hasHandler) throw error;
    failures.warn(step.stored, error);
    return keep(run, step, error);
  });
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

function keep({ counts, failures }: StepRun, step: RunOperation, error: unknown): PermanentError {
  const [failed, text, note] = [storedName(step.stored, 'failed'), failureText(error), counts.inside(step)];
  if (note) failures.unstored.set(storedName(failed, 0), note);
  failures.unstored.set(failed, text);
  return keptError(text);
}

async function store(run: StepRun, step: RunOperation, value: unknown, type: Schema<unknown> | undefined): Promise<Content> {
  const body = snapshotBody(encodeStep(step.name, value, type !== undefined));
  // A stored value that does not fit would also fail each retry.
  if (type) await readStep(step.name, decode({ type: typeof body === 'string' ? 'text/plain' : '', ...encodeBody(body) }), type);
  const note = run.counts.inside(step);
  if (note) await run.store(storedName(step.stored, 0), note);
  return await run.store(step.stored, body);
}

async function readStep<T>(name: string, stored: Content, type: Schema<T> | undefined): Promise<T> {
  return type ? await check(type, decodeStep(stored), `The value of the step '${name}'`) : decodeStep<T>(stored);
}

export function encodeStep(name: string, value: unknown, isTyped = false): Body {
  // Only JSON can hold half of a surrogate pair.
  const isPlain = value instanceof Uint8Array || (typeof value === 'string' && !/\p{Surrogate}/u.test(value));
  const text = isPlain ? '' : storable(`The step '${name}'`, value, isTyped);
  if (Buffer.byteLength(isPlain ? value : text) > LOADED_BYTES) {
    throw new CallError('too-large', `The step '${name}' has more than ${LOADED_BYTES} bytes: store it as a file, and use its id`);
  }
  return isPlain ? value : { type: JSON_TYPE, text };
}

export function decodeStep<T>(stored: Content): T {
  if (stored.type === JSON_TYPE) return (stored.data.length > 0 ? JSON.parse(stored.text) : undefined) as T;
  return (stored.type === 'text/plain' ? stored.text : stored.data.slice()) as T;
}
