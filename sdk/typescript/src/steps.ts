// The steps, sleeps and progress of one run of a job's handler.

import { Buffer } from 'node:buffer';
import { RECORD_BYTES } from './contents.js';
import { CallError, JobSleep, PermanentError, RetryAfterError } from './errors.js';
import { failureText, isRefusal, keptError, wrongArgument } from './failures.js';
import { JSON_TYPE } from './json.js';
import { type StepRun, storedName } from './run.js';
import { check, type Schema } from './schema.js';
import type { Body, Content } from './types.js';
import { storable } from './values.js';
import { ignore } from './waiting.js';
import { decode, encodeBody } from './wire.js';

export interface StepOptions {
  /**
   * Stores an error of the work too, unless it is a {@link RetryAfterError}, so that a replay does not try it again.
   * Each run then gets a {@link PermanentError} with the same code and message, which all members can read.
   */
  keepFailure?: boolean | undefined;
  /** A step with a schema gives what that schema reads. */
  type?: undefined;
}

type AnyStepOptions<T> = { type?: Schema<T> | undefined; keepFailure?: boolean | undefined };

/** What a handler can store in a queue. In a room with history, these methods reject as `room-not-a-queue`. */
export interface JobSteps {
  /** Reports how far the job is, in at most 256 bytes. The queue stores at most one report a second. It need not be awaited. */
  progress(text: string): Promise<void>;
  /**
   * Gives the stored value of a step, or calls `work` and stores its value. Each further use of a name is a new step.
   * The value is a `Uint8Array`, a JSON value or `undefined`. Others, such as a `Date`, would not come back the same, and are refused.
   */
  step<T>(name: string, work: () => T | PromiseLike<T>, options?: StepOptions): Promise<T extends Uint8Array ? Uint8Array : T>;
  /** Runs a step, and gives its stored value as a schema reads it. */
  step<T>(name: string, work: () => unknown, options?: { type: Schema<T>; keepFailure?: boolean | undefined }): Promise<T>;
  /**
   * Frees the worker for a time, at no cost of an attempt: it aborts the job's signal, and rejects with a {@link JobSleep}.
   * After that time the handler runs again from its beginning, and this method resolves. So put the work before it into steps.
   */
  sleep(name: string, durationMs: number): Promise<void>;
}

/** The queue, or a fake of it. */
export interface StepStore {
  progress(text: string): Promise<unknown>;
  find(name: string): Promise<Content | undefined>;
  store(name: string, value: Body): Promise<Content>;
  /** Gives false if that sleep is over. */
  beginSleep(name: string, durationMs: number): Promise<boolean>;
}

export function stepsOf(queue: StepStore, steps: StepRun): JobSteps {
  const run = steps.abort;
  const whileRunning = async <T>(action: () => Promise<T>): Promise<T> => {
    run.signal.throwIfAborted();
    return await action();
  };
  const { failures } = steps;
  const replay = async (key: string) => {
    const stored = await whileRunning(() => queue.find(key));
    const note = stored && (await whileRunning(() => queue.find(storedName(key, 0))));
    if (note) steps.skipInner(note.text);
    return stored;
  };
  const keep = (name: string, key: string, error: unknown) => {
    const [failed, text, counts] = [storedName(key, 'failed'), failureText(error), steps.innerCounts(name)];
    if (counts) failures.unstored.set(storedName(failed, 0), counts);
    failures.unstored.set(failed, text);
    return keptError(text);
  };
  const store = async (name: string, key: string, value: unknown, type: Schema<unknown> | undefined) => {
    const body = encodeStep(name, value, type !== undefined);
    // A stored value that does not fit would also fail each retry.
    if (type) await readStep(name, decode({ type: typeof body === 'string' ? 'text/plain' : '', ...encodeBody(body) }), type);
    const counts = steps.innerCounts(name);
    if (counts) await whileRunning(() => queue.store(storedName(key, 0), counts));
    return await whileRunning(() => queue.store(key, body));
  };
  /** Gives the stored value or the kept failure. Both count as a use of the name. */
  const outcomeOf = async (name: string, key: string, work: () => unknown, { type, keepFailure }: AnyStepOptions<unknown>) => {
    await failures.store();
    const stored = await replay(key);
    if (stored) return stored;
    const failure = await replay(storedName(key, 'failed'));
    if (failure) return keptError(failure.text);
    let value: unknown;
    try {
      value = await work();
    } catch (error) {
      if (!keepFailure || run.signal.aborted || failures.fatal || error instanceof RetryAfterError) throw error;
      const kept = keep(name, key, error);
      await failures.store();
      return kept;
    }
    return await store(name, key, value, type).catch((error) => {
      if (!isRefusal(error) || failures.fatal || !failures.hasHandler) throw error;
      failures.warn(key, error);
      return keep(name, key, error);
    });
  };
  return {
    progress(text) {
      const reported = whileRunning(() => queue.progress(text)).then(ignore);
      reported.catch(ignore);
      return reported;
    },
    async step<T>(name: string, work: () => unknown, options: AnyStepOptions<T> = {}) {
      if (typeof work !== 'function')
        throw wrongArgument(new TypeError(`The step '${name}' needs a function, not its result: write () => ...`));
      const result = await steps.step(name, async (key) => {
        const outcome = await outcomeOf(name, key, work, options);
        return outcome instanceof PermanentError ? outcome : await readStep(name, outcome, options.type);
      });
      if (result instanceof PermanentError) throw result;
      return result;
    },
    async sleep(name, durationMs) {
      if (!Number.isFinite(durationMs) || durationMs < 0)
        throw wrongArgument(new RangeError(`The sleep '${name}' cannot last ${durationMs} ms`));
      await steps.pause(name, 'sleep', async (key) => {
        const isAsleep = await whileRunning(() => queue.beginSleep(key, Math.ceil(durationMs)));
        if (isAsleep) run.abort(new JobSleep('The job sleeps: let this error end the handler'));
        run.signal.throwIfAborted();
      });
    },
  };
}

async function readStep<T>(name: string, stored: Content, type: Schema<T> | undefined): Promise<T> {
  return type ? await check(type, decodeStep(stored), `The value of the step '${name}'`) : decodeStep<T>(stored);
}

export function encodeStep(name: string, value: unknown, isTyped = false): Body {
  // Only JSON can hold half of a surrogate pair.
  const isPlain = value instanceof Uint8Array || (typeof value === 'string' && !/\p{Surrogate}/u.test(value));
  const text = isPlain ? '' : storable(`The step '${name}'`, value, isTyped);
  if (Buffer.byteLength(isPlain ? value : text) > RECORD_BYTES) {
    throw new CallError('too-large', `The step '${name}' has more than ${RECORD_BYTES} bytes: store it as a file, and use its id`);
  }
  return isPlain ? value : { type: JSON_TYPE, text };
}

export function decodeStep<T>(stored: Content): T {
  if (stored.type === JSON_TYPE) return (stored.data.length > 0 ? JSON.parse(stored.text) : undefined) as T;
  return (stored.type === 'text/plain' ? stored.text : stored.data.slice()) as T;
}
