// Turns an error into data of a bounded size, without the credentials that hang on it.
import { Buffer } from 'node:buffer';
import { types } from 'node:util';
import { CallError, PermanentError, RetryAfterError } from '../errors.js';
import { placesOf } from '../places.js';
import { chainOf, isField, type StoredClass, storeClass } from './errorclasses.js';

export const MAX_BYTES = 4096;
export const KEPT_HEADER = /retry-after|rate-?limit|request-?id|^content-type$/i;

const CREDENTIAL =
  /(passw(or)?d|secret|authorization|cookies?|credentials?|(api|access|private|secret).?key|(access|refresh|auth|api).?token)$/i;
const NESTED = /(request|response|config|options|settings|session|headers|^env)$|request.?(body|data)/i;
const SECRET =
  /auth(?!or(?!i[sz]))|token|secret|passw|pwd|credential|cookie|signature|dsn|(api|access|private).?key|request.?(body|data)|header/i;
const CONTEXT = /request|config|options|settings|session|client|conn|pool|agent|socket|^_*(req|env)$/i;
const IN_TEXT =
  /(?<=:\/\/)[^/\s@'"]+(?=@)|([?&][\w-]{0,40}(?:key|token|secret|password|sig|signature|credential)=|(?:secret|password|token|api_?key)['"]: ?['"])[^&\s'"]+/gi;
/** What even a shallow object keeps, and the only getters of an object that are called. Others may change something. */
const WELL_KNOWN = ['name', 'message', 'code', 'type', 'method', 'url', 'ok', 'status', 'statusCode', 'statusText', 'headers'];
const OWN_CLASSES: unknown[] = [CallError.prototype, PermanentError.prototype, RetryAfterError.prototype];
const OWN_FIELDS = ['code', 'message', 'ran', 'delayMs'];
const MESSAGE_LENGTH = 500;
const OWN_DEPTH = 16;

export type StoredFields = Record<string, StoredValue>;

/** JSON's own values stand for themselves. An object without a tag is a value that was left out. */
export type StoredValue = null | boolean | number | string | StoredValue[] | TaggedValue;

export interface TaggedValue {
  type?: 'undefined' | 'number' | 'bigint' | 'date' | 'bytes' | 'url' | 'function';
  text?: string;
  error?: StoredError;
  set?: StoredValue[];
  /** The entries of a `Map`. */
  map?: StoredValue[];
  /** All fields of a plain object. */
  object?: StoredFields;
  /** Some fields of any other. */
  part?: StoredFields;
  headers?: StoredFields;
}

export interface StoredError extends Partial<StoredClass> {
  /** What was thrown in place of an error. */
  thrown?: StoredValue;
  code?: string;
  message?: string;
  permanent?: boolean;
  delay_ms?: number;
  ran?: CallError['ran'];
  fields?: StoredFields;
  /** The fields that are not enumerable, or that its class has given it. */
  hidden?: StoredFields;
  /** Those under the keys of `Symbol.for`, by which some libraries know their errors. */
  symbols?: StoredFields;
  at?: string[];
}

export interface Limits {
  depth: number;
  length: number;
  items: number;
}

/** The stand-ins of a restored error, which may be stored again as a part of an outer step's error. */
export const remnants = new WeakMap<object, TaggedValue>();

const TOO_LARGE = new RangeError('The limits are too wide for this error, or a field is not plain');

/** Writes one error within some limits, which spare its plain fields of up to `fieldBytes`. Without limits it writes only classes. */
export class ErrorWriter {
  readonly #isBare: boolean;
  readonly #limits: Limits;
  readonly #fieldBytes: number;
  readonly #isExact: boolean;
  #values = 0;

  constructor(limits: Limits | undefined, fieldBytes = 0, isExact = false) {
    this.#fieldBytes = fieldBytes;
    this.#isExact = isExact;
    this.#isBare = !limits;
    this.#limits = limits ?? { depth: 0, length: 100, items: 4 };
  }

  thrown(value: unknown): StoredError {
    if (isError(value)) return this.#error(value, 0);
    return { thrown: this.#field(this.#isBare ? undefined : value, 'message', this.#limits.length, this.#limits.depth + 1, 0) };
  }

  #error(error: Error, level: number): StoredError {
    const length = Math.max(this.#limits.length, level === 0 ? MESSAGE_LENGTH : 0);
    const isExact = OWN_CLASSES.includes(Object.getPrototypeOf(error));
    const data: StoredError = { ...(!isExact && storeClass(error)), ...(error instanceof CallError && ownParts(error, length)) };
    const at = level === 0 ? placesOf(error) : [];
    if (at.length > 0) data.at = at;
    const depth = Math.max(this.#limits.depth - level, 0);
    for (const [key, isEnumerable] of keysOf(error)) {
      const name = typeof key === 'string' ? key : Symbol.keyFor(key);
      if (name === undefined || name === 'stack' || name === '__proto__') continue;
      if (data.code !== undefined && (OWN_FIELDS.includes(name) || (isExact && name === 'name'))) continue;
      const value = read(error, key);
      if (typeof value === 'function' && (typeof key === 'symbol' || name === 'toString' || name === 'toJSON')) continue; // a log calls those
      if (this.#isBare && name !== 'name' && !(typeof key === 'symbol' && value === true)) continue;
      const group = typeof key === 'symbol' ? 'symbols' : isEnumerable ? 'fields' : 'hidden';
      data[group] = { ...data[group], [name]: this.#field(value, name, length, depth, level) };
    }
    return data;
  }

  /** Writes a plain field unchanged if it fits, and any other with the care that an object of a library needs. */
  #field(value: unknown, name: string, length: number, depth: number, level: number): StoredValue {
    if (name === 'message' && typeof value === 'string') return safeMessage(value, length);
    if (name === 'errors' && Array.isArray(value) && value.every(isError)) {
      return value.slice(0, this.#limits.items).map((each) => this.#value(each, '', 0, level));
    }
    if (++this.#values > MAX_BYTES / 4) throw TOO_LARGE;
    try {
      const data = new ErrorWriter({ depth: 0, length: MAX_BYTES, items: MAX_BYTES }, 0, true).#value(value, name, OWN_DEPTH, level);
      if (Buffer.byteLength(JSON.stringify(data)) <= this.#fieldBytes) return data;
    } catch {
      // it is too large, or not plain
    }
    return this.#value(value, name, depth, level);
  }

  #isSecret(name: string): boolean {
    return (this.#isExact ? CREDENTIAL : SECRET).test(name);
  }

  #keeps(text: string): boolean {
    return text.length <= this.#limits.length && (this.#isExact || text.search(IN_TEXT) < 0);
  }

  #value(value: unknown, name: string, depth: number, level: number): StoredValue {
    if (++this.#values > MAX_BYTES / 4) throw TOO_LARGE;
    try {
      return typeof value === 'object' && value !== null ? this.#object(value, name, depth, level) : this.#primitive(value, name);
    } catch (error) {
      if (error === TOO_LARGE) throw error;
      return {}; // the program's own code has thrown
    }
  }

  #primitive(value: unknown, name: string): StoredValue {
    if (value === null || typeof value === 'boolean' || Number.isFinite(value)) return value as null | boolean | number;
    if (typeof value === 'string') return (value && this.#isSecret(name)) || !this.#keeps(value) ? {} : value;
    const type = typeof value;
    if (type === 'number' || type === 'bigint') return { type, text: String(value) };
    return type === 'undefined' || type === 'function' ? { type } : {};
  }

  #object(value: object, name: string, depth: number, level: number): StoredValue {
    const { items } = this.#limits;
    const remnant = remnants.get(value);
    if (remnant) return depth > 0 ? remnant : {};
    if (this.#isExact && (isError(value) || NESTED.test(name))) throw TOO_LARGE;
    if (isError(value)) return level <= this.#limits.depth ? { error: this.#error(value, level + 1) } : {};
    if (/headers$/i.test(name))
      return { headers: Object.fromEntries(keptHeaders(value).map(([key, each]) => [key, this.#primitive(each, '')])) };
    if (this.#isSecret(name)) return {};
    if (types.isDate(value)) return { type: 'date', text: String(value.getTime()) };
    if (value instanceof URL) return this.#keeps(value.href) ? { type: 'url', text: value.href } : {};
    if (types.isUint8Array(value)) {
      const text = Buffer.from(value.subarray(0, MAX_BYTES + 1)).toString('latin1');
      return this.#keeps(text) ? { type: 'bytes', text } : {};
    }
    if (this.#isExact && types.isMap(value) && depth > 0) {
      return { map: [...value].map(([key, each]) => [this.#value(key, '', 0, level), this.#value(each, String(key), depth - 1, level)]) };
    }
    if (Array.isArray(value) || types.isSet(value)) {
      if ((Array.isArray(value) ? value.length : value.size) > (depth > 0 ? items : 0)) return {};
      const written = [...value].map((each) => this.#value(each, '', depth - 1, level));
      return Array.isArray(value) ? written : { set: written };
    }
    const fields = (keys: string[]) => Object.fromEntries(keys.map((key) => [key, this.#value(read(value, key), key, depth - 1, level)]));
    const simple = (keys: string[]) => keys.filter((key) => key in value && Object(read(value, key)) !== read(value, key));
    const prototype = Object.getPrototypeOf(value);
    const isPlain = prototype === null || Object.getPrototypeOf(prototype) === null;
    if (this.#isExact && !isPlain) throw TOO_LARGE;
    if (!this.#isExact && CONTEXT.test(name)) return { part: fields(simple(['method', 'url'])) };
    const keys = Object.keys(value);
    if (depth <= 0 || keys.length > items) return { part: fields(simple(WELL_KNOWN)) };
    if (isPlain) return { object: fields(keys) };
    return { part: fields([...keys.filter((key) => !key.startsWith('_')), ...WELL_KNOWN.filter((key) => key in value)]) };
  }
}

function isError(value: unknown): value is Error {
  return value instanceof Error || types.isNativeError(value);
}

/** Returns the form that all languages share. */
function ownParts(error: CallError, length: number): StoredError {
  return {
    code: String(error.code).slice(0, 64),
    message: safeMessage(String(error.message), length),
    ...(error instanceof PermanentError && { permanent: true }),
    ...(error instanceof RetryAfterError && { delay_ms: error.delayMs }),
    ...(error.ran !== 'yes' && { ran: error.ran }),
  };
}

/** Returns whether each key is enumerable. The getters of the class count, since they may read private fields, which nobody can restore. */
function keysOf(error: Error): Map<string | symbol, boolean> {
  const keys = new Map(Reflect.ownKeys(error).map((key) => [key, Object.prototype.propertyIsEnumerable.call(error, key)]));
  for (const prototype of chainOf(Object.getPrototypeOf(error))) {
    for (const key of Reflect.ownKeys(prototype)) {
      const isConstant = typeof key === 'string' && /^[A-Z0-9_]+$/.test(key); // as the 25 of DOMException
      if (!keys.has(key) && !isConstant && isField(prototype, key)) keys.set(key, false);
    }
  }
  return keys;
}

function read(value: object, key: string | symbol): unknown {
  try {
    return Reflect.get(value, key);
  } catch {
    return undefined;
  }
}

function keptHeaders(value: object): [string, string][] {
  const entries = value instanceof Map || !Object.keys(value).length ? [...(Object(value).entries?.() ?? [])] : Object.entries(value);
  return entries.filter(([name]) => KEPT_HEADER.test(name)).map(([name, each]) => [name.toLowerCase(), String(each)]);
}

function safeMessage(text: string, length: number): string {
  return cut(
    cut(text, 4 * MAX_BYTES).replace(IN_TEXT, (_, name = '') => `${name}***`),
    length,
  );
}

function cut(text: string, length: number): string {
  return text.length <= length ? text : `${text.slice(0, Math.floor(length * 0.75))}[...]${text.slice(5 - Math.floor(length / 4))}`;
}
