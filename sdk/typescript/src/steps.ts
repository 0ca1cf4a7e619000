// The steps, sleeps and progress of one run of a job's handler.

import { JobSleep } from './errors.js';
import { JSON_TYPE } from './json.js';
import type { Body, Content } from './types.js';
import { ignore } from './waiting.js';
import { isObject } from './wire.js';

/** What a handler can store in a queue. In a room with history, these methods reject as `room-not-a-queue`. */
export interface JobSteps {
  /** Reports how far the job is, in at most 256 bytes. The queue stores at most one report a second. It need not be awaited. */
  progress(text: string): Promise<void>;
  /**
   * Gives the stored value of a step, or calls `work` and stores its value. Each step needs its own name, also in a loop.
   * The value is a `Uint8Array`, a JSON value or `undefined`. Others, such as a `Date`, would not come back the same, and are refused.
   */
  step<T>(name: string, work: () => T | PromiseLike<T>): Promise<T extends Uint8Array ? Uint8Array : T>;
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

export function stepsOf(queue: StepStore, run: AbortController): JobSteps {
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
    async step(name, work) {
      if (typeof work !== 'function') throw new TypeError(`The step '${name}' needs a function, not its result: write () => ...`);
      const stored = await whileRunning(() => queue.find(name));
      if (stored) return decodeStep(stored);
      const value = encodeStep(name, await work());
      return decodeStep(await whileRunning(() => queue.store(name, value)));
    },
    async sleep(name, durationMs) {
      if (!Number.isFinite(durationMs) || durationMs < 0) throw new RangeError(`The sleep '${name}' cannot last ${durationMs} ms`);
      const isAsleep = await whileRunning(() => queue.beginSleep(name, Math.ceil(durationMs)));
      if (isAsleep) run.abort(new JobSleep('The job sleeps: let this error end the handler'));
      run.signal.throwIfAborted();
    },
  };
}

export function encodeStep(name: string, value: unknown): Body {
  // Only JSON can hold half of a surrogate pair.
  if (value instanceof Uint8Array || (typeof value === 'string' && !/\p{Surrogate}/u.test(value))) return value;
  const text = JSON.stringify(value, function (this: Record<string, unknown>, key) {
    const part = this[key];
    if (survivesJson(part)) return part;
    const kind = typeof part === 'number' ? part : Object(part).constructor?.name;
    throw new TypeError(`The step '${name}' must return a Uint8Array or a JSON value, and JSON has no ${kind}: convert it`);
  });
  return { type: JSON_TYPE, text: text ?? '' };
}

function survivesJson(value: unknown): boolean {
  if (typeof value === 'number') return Number.isFinite(value);
  if (!isObject(value)) return !['function', 'symbol', 'bigint'].includes(typeof value);
  // Does not compare with Object.prototype, which differs between the contexts of a test runner.
  return Array.isArray(value) || Object.getPrototypeOf(Object.getPrototypeOf(value) ?? value) === null;
}

export function decodeStep<T>(stored: Content): T {
  if (stored.type === JSON_TYPE) return (stored.data.length > 0 ? JSON.parse(stored.text) : undefined) as T;
  return (stored.type === 'text/plain' ? stored.text : stored.data.slice()) as T;
}
