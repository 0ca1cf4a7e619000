// Encodes what handlers and steps return.
import { PermanentError } from './errors.js';
import { JSON_TYPE } from './json.js';
import type { Body, JobBody } from './types.js';
import { isObject } from './wire.js';

const jsonResults = new WeakMap<object, string>();

/** Returns what a handler has returned or yielded, as JSON unless it is a body. */
export function replyOf(value: unknown): Body {
  if (typeof value === 'string' || value instanceof Uint8Array) return value;
  return isBody(value) ? value : { type: JSON_TYPE, text: storable('The handler', value, true) };
}

/** Further keys make an object a JSON value, unless it has bytes, as all received content does, or names a media type. */
function isBody(value: unknown): value is Body {
  if (!isObject(value) || typeof value.type !== 'string') return false;
  if (value.data instanceof Uint8Array) return true;
  const hasNoMore = Object.keys(value).every((key) => key === 'type' || key === 'text' || value[key] === undefined);
  return typeof value.text === 'string' && (hasNoMore || value.type.includes('/'));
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
  // Does not compare with Object.prototype, which differs between the contexts of a test runner.
  return Array.isArray(value) || Object.getPrototypeOf(Object.getPrototypeOf(value) ?? value) === null;
}
