// The steps, sleeps and progress of one run of a job's handler.

import { Buffer } from 'node:buffer';
import { RECORD_BYTES } from './contents.js';
import { CallError, JobSleep } from './errors.js';
import { JSON_TYPE } from './json.js';
import { type StepRun, storedName } from './run.js';
import { check, type Schema } from './schema.js';
import type { Body, Content } from './types.js';
import { storable } from './values.js';
import { ignore } from './waiting.js';
import { decode, encodeBody } from './wire.js';

/** What a handler can store in a queue. In a room with history, these methods reject as `room-not-a-queue`. */
export interface JobSteps {
  /** Reports how far the job is, in at most 256 bytes. The queue stores at most one report a second. It need not be awaited. */
  progress(text: string): Promise<void>;
  /**
   * Gives the stored value of a step, or calls `work` and stores its value. Each further use of a name is a new step.
   * The value is a `Uint8Array`, a JSON value or `undefined`. Others, such as a `Date`, would not come back the same, and are refused.
   */
  step<T>(name: string, work: () => T | PromiseLike<T>): Promise<T extends Uint8Array ? Uint8Array : T>;
  /** Runs a step, and gives its stored value as a schema reads it. */
  step<T>(name: string, work: () => unknown, options?: { type: Schema<T> }): Promise<T>;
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
  return {
    progress(text) {
      const reported = whileRunning(() => queue.progress(text)).then(ignore);
      reported.catch(ignore);
      return reported;
    },
    async step<T>(name: string, work: () => unknown, { type }: { type?: Schema<T> } = {}) {
      if (typeof work !== 'function') throw new TypeError(`The step '${name}' needs a function, not its result: write () => ...`);
      const read = (stored: Content) => (type ? check(type, decodeStep(stored), `The value of the step '${name}'`) : decodeStep<T>(stored));
      return await steps.step(name, async (key) => {
        const stored = await whileRunning(() => queue.find(key));
        if (stored) {
          const note = await whileRunning(() => queue.find(storedName(key, 0)));
          if (note) steps.skipInner(note.text);
          return await read(stored);
        }
        const value = encodeStep(name, await work(), type !== undefined);
        // A stored value that does not fit would also fail each retry.
        if (type) await read(decode({ type: typeof value === 'string' ? 'text/plain' : '', ...encodeBody(value) }));
        const counts = steps.innerCounts(name);
        if (counts) await whileRunning(() => queue.store(storedName(key, 0), counts));
        return await read(await whileRunning(() => queue.store(key, value)));
      });
    },
    async sleep(name, durationMs) {
      if (!Number.isFinite(durationMs) || durationMs < 0) throw new RangeError(`The sleep '${name}' cannot last ${durationMs} ms`);
      await steps.pause(name, 'sleep', async (key) => {
        const isAsleep = await whileRunning(() => queue.beginSleep(key, Math.ceil(durationMs)));
        if (isAsleep) run.abort(new JobSleep('The job sleeps: let this error end the handler'));
        run.signal.throwIfAborted();
      });
    },
  };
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
