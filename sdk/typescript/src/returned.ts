// Encodes what handlers and steps return.
import { PermanentError } from './errors.js';
import { isPlain, JSON_TYPE } from './json.js';
import type { Body, JobBody } from './types.js';
import { isObject, isTypedBody } from './wire.js';

const jsonResults = new WeakMap<object, string>();

/** Returns what a handler has returned or yielded, as JSON unless it is a body. */
export function replyOf(value: unknown): Body {
  if (typeof value === 'string' || value instanceof Uint8Array) return value;
  return isTypedBody(value) ? value : { type: JSON_TYPE, text: storable('The handler', value, true) };
}

/** Gives a text the type of JSON if the job's handler returns it. So the result of an agent's handler is always a string. */
export function markAsJson(job: object, text: string): string {
  jsonResults.set(job, text);
  return text;
}

export function resultOf(job: object, value: unknown): JobBody | undefined {
  if (value === undefined || value === null) return undefined;
  if (typeof value === 'string' && value === jsonResults.get(job)) return { type: JSON_TYPE, text: value };
  return value instanceof URL ? value : replyOf(value);
}

/** Returns a value as JSON, or fails permanently if something of it would be lost. With `converts`, `toJSON` applies, as for a `Date`. */
export function storable(who: string, value: unknown, converts: boolean): string {
  try {
    const text = JSON.stringify(value, function (this: Record<string, unknown>, key, converted) {
      const part = converts ? converted : this[key];
      if (survivesJson(part)) return part;
      const kind = Object(part).constructor?.name || Object(part)[Symbol.toStringTag];
      throw new TypeError(`JSON has no ${typeof part === 'number' ? part : kind}`);
    });
    return text ?? '';
  } catch (cause) {
    throw new PermanentError('invalid-value', `${who} must return a Uint8Array or a JSON value: ${Object(cause).message}`, { cause });
  }
}

function survivesJson(value: unknown): boolean {
  if (typeof value === 'number') return Number.isFinite(value);
  if (!isObject(value)) return !['function', 'symbol', 'bigint'].includes(typeof value);
  return isPlain(value);
}
