import { types } from 'node:util';
import { parseJson, type Schema } from './schema.js';

/** Received content that can also be read as JSON. */
export type WithJson<T> = T & {
  /** Parses the text, whatever its media type, or throws a `SyntaxError`. Only a schema checks that the value is a `V`. */
  json<V = unknown>(type?: Schema<V>): V;
};

export const JSON_TYPE = 'application/json';

/**
 * Makes a body of a value, as `JSON.stringify` writes it.
 * Throws a `TypeError` for `undefined`, `NaN`, and an object whose content would be dropped, such as a `Map`, a `Blob` or an `Error`.
 */
export function json(value: unknown): { type: string; text: string } {
  const text: string | undefined = JSON.stringify(value, refuseLoss);
  if (text === undefined) throw new TypeError(`JSON has no ${typeof value}: give another value, such as null`);
  return { type: JSON_TYPE, text };
}

function refuseLoss(_key: string, value: unknown): unknown {
  if (typeof value === 'number' && !Number.isFinite(value)) throw new TypeError(`JSON has no ${value}: convert it`);
  if (typeof value === 'object' && value !== null && hidesContent(value)) {
    throw new TypeError(`JSON has no ${value.constructor?.name || 'such object'}: convert it`);
  }
  return value;
}

/** Returns whether the content of an object is not in its own fields, which are all that JSON gets. */
function hidesContent(value: object): boolean {
  if (isPlain(value) || types.isTypedArray(value) || types.isBoxedPrimitive(value)) return false;
  return value instanceof Map || value instanceof Set || types.isNativeError(value) || Object.keys(value).length === 0;
}

/** Does not compare with `Object.prototype`, which differs between the contexts of a test runner. */
export function isPlain(value: object): boolean {
  return Array.isArray(value) || Object.getPrototypeOf(Object.getPrototypeOf(value) ?? value) === null;
}

/** Adds `json`, which is not enumerable, so that content can still be compared, cloned and posted to a thread. */
export function withJson<T extends { readonly text: string }>(content: T): WithJson<T> {
  return Object.defineProperty(content, 'json', {
    value: (type?: Schema<unknown>) => parseJson(content.text, type),
    writable: true,
  }) as WithJson<T>;
}
