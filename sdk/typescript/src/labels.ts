// Turns tenants and tags into the texts that a queue stores.
import type { SubmitOptions } from './types.js';
import { isObject } from './wire.js';

/** Returns the tenant and the tags that are given. Refuses what JSON would drop or round, since a search would then find other jobs. */
export function labelsOf({ tenant, tags }: Pick<SubmitOptions, 'tenant' | 'tags'>): { tenant?: string; tags?: Record<string, string> } {
  const labels = tenant === undefined || tenant === null ? {} : { tenant: labelOf('A tenant', tenant) };
  if (tags === undefined || tags === null) return labels;
  if (!isRecord(tags)) throw new TypeError('Tags are an object of names and values, such as { order: 4711 }');
  return { ...labels, tags: Object.fromEntries(Object.entries(tags).map(([name, value]) => [name, labelOf(`The tag '${name}'`, value)])) };
}

/** Returns false for an array or a `Map`, whose entries are no properties. */
export function isRecord(value: unknown): boolean {
  return isObject(value) && !(Symbol.iterator in value);
}

export function labelOf(what: string, value: unknown): string {
  if (typeof value === 'string' || typeof value === 'bigint' || Number.isSafeInteger(value)) return String(value);
  throw new TypeError(
    `${what} must be a string or a safe integer, not ${typeof value === 'number' || !value ? value : `this ${typeof value}`}`,
  );
}
