// Stores the error of a step as data, and makes it anew in a replay. Other members write that data, so reading it imports nothing, and
// calls no constructor of a program. docs/internals/stored-errors.md has the format.
import { Buffer } from 'node:buffer';
import { CallError, PermanentError, RetryAfterError } from '../errors.js';
import { restoreClass, type StoredClass } from './errorclasses.js';
import {
  ErrorWriter,
  KEPT_HEADER,
  type Limits,
  MAX_BYTES,
  remnants,
  type StoredError,
  type StoredFields,
  type StoredValue,
  type TaggedValue,
} from './errorwriter.js';

const LIMITS: Limits[] = [
  { depth: 4, length: 2048, items: 50 },
  { depth: 4, length: 1000, items: 50 },
  { depth: 3, length: 300, items: 50 },
  { depth: 2, length: 200, items: 50 },
  { depth: 1, length: 200, items: 20 },
  { depth: 0, length: 100, items: 4 },
];
const TRIES = [MAX_BYTES, 1000, 300, 0].flatMap((fieldBytes) => LIMITS.map((limits) => ({ limits, fieldBytes })));
/** Promises and loggers ask any object for these. */
const PROBES = ['then', 'toJSON', 'constructor', 'name', 'message', 'stack', 'cause', 'errors'];

/** A stored error cannot be thrown again. Its message says why, and what to do. */
export class UnrestorableError extends Error {
  override name = 'UnrestorableError';
}

/** Returns a JSON object of at most 4 KiB, with as much of whatever was thrown as fits. It never throws. */
export function freeze(error: unknown): string {
  for (const { limits, fieldBytes } of [...TRIES, { limits: undefined, fieldBytes: 0 }]) {
    try {
      const text = JSON.stringify(new ErrorWriter(limits, fieldBytes).thrown(error));
      if (Buffer.byteLength(text) <= MAX_BYTES) return text;
    } catch {
      // narrower limits read less of it
    }
  }
  return '{"unstored":true}';
}

/** Returns what a step has thrown, or throws an {@link UnrestorableError}. A use of what was not stored throws the result of `onMissing`. */
export function thaw(text: string, onMissing: (reason: string) => unknown): unknown {
  try {
    if (text.length > MAX_BYTES) throw new RangeError('too long');
    return new ErrorReader(onMissing).thrown(JSON.parse(text));
  } catch (error) {
    throw error instanceof UnrestorableError ? error : new UnrestorableError('its data is malformed', { cause: error });
  }
}

class ErrorReader {
  readonly #onMissing: (reason: string) => unknown;

  constructor(onMissing: (reason: string) => unknown) {
    this.#onMissing = onMissing;
  }

  thrown(data: StoredError): unknown {
    return data.thrown === undefined ? this.#error(data) : this.#value(data.thrown, 'error');
  }

  #error(data: StoredError): Error {
    const own = data.code === undefined ? undefined : ownError(data);
    const path = String(data.js?.[0] ?? 'error');
    const error = data.js ? restoreClass(classOf(data, data.js), (method) => this.#refuse(`${path}.${method}()`)) : own;
    if (!error) {
      throw new UnrestorableError(
        'unstored' in data
          ? 'its worker could not store it: catch it inside the step'
          : 'a worker in another language has stored it: let such a worker run this job',
      );
    }
    if (own && own !== error) {
      for (const [key, value] of Object.entries(own)) define(error, key, value, true);
      define(error, 'message', own.message, false);
    }
    for (const [key, value] of this.#entries(data.fields, path)) define(error, key, value, true);
    for (const [key, value] of this.#entries(data.hidden, path)) define(error, key, value, false);
    for (const [key, value] of this.#entries(data.symbols, path)) define(error, Symbol.for(key), value, false);
    const head = ['name', 'message'].map((key) => Reflect.get(error, key)).filter((each) => each && typeof each === 'string');
    define(error, 'stack', [head.join(': '), ...(data.at ?? []).slice(0, 5)].join('\n    at '), false);
    return error;
  }

  #entries(fields: StoredFields | undefined, path: string): [string, unknown][] {
    return Object.entries(fields ?? {}).map(([key, value]) => [key, this.#value(value, `${path}.${key}`)]);
  }

  #value(data: StoredValue, path: string): unknown {
    if (typeof data !== 'object' || data === null) return data;
    if (Array.isArray(data)) return data.map((each, index) => this.#value(each, `${path}[${index}]`));
    if (data.error) return this.#error(data.error);
    if (data.set) return new Set(data.set.map((each) => this.#value(each, path)));
    if (data.map) return new Map(this.#value(data.map, path) as [unknown, unknown][]);
    if (data.object) return Object.fromEntries(this.#entries(data.object, path));
    if (data.headers) return this.#headers(data, Object.fromEntries(this.#entries(data.headers, path)), path);
    const text = String(data.text);
    switch (data.type) {
      case 'undefined':
        return undefined;
      case 'number':
        return Number(text);
      case 'bigint':
        return BigInt(text);
      case 'date':
        return new Date(Number(text));
      case 'bytes':
        return Buffer.from(text, 'latin1');
      case 'url':
        return new URL(text);
      case 'function':
        return () => this.#refuse(`${path}()`);
      default:
        return this.#remnant(data, Object.fromEntries(this.#entries(data.part, path)), path, (key) => PROBES.includes(key));
    }
  }

  /** Answers for the few headers that are known to hold no credentials. */
  #headers(data: TaggedValue, kept: Record<string, unknown>, path: string): object {
    const fields = { ...kept };
    const get = (name: string) => (KEPT_HEADER.test(name) ? (kept[name.toLowerCase()] ?? null) : this.#refuse(`${path}.${name}`));
    define(fields, 'get', get, false);
    define(fields, 'has', (name: string) => get(name) !== null, false);
    return this.#remnant(data, fields, path, (key) => PROBES.includes(key) || KEPT_HEADER.test(key));
  }

  /** Stands for an object, such as a response, or for a value that was left out. It lets no handler go on with what it lacks. */
  #remnant(data: TaggedValue, fields: object, path: string, isAbsent: (key: string) => boolean): object {
    const print = (hint?: string) => (hint === 'number' ? this.#refuse(path) : `<${path} of a stored error>`);
    for (const key of [Symbol.toPrimitive, 'toString']) define(fields, key, print, false);
    const check = (key: string | symbol) => {
      const isKnown = typeof key === 'symbol' ? key !== Symbol.iterator : key in fields || isAbsent(key);
      if (!isKnown) this.#refuse(typeof key === 'symbol' ? path : `${path}.${key}`);
      return key;
    };
    const remnant = new Proxy(fields, { get: (_, key) => Reflect.get(fields, check(key)), has: (_, key) => check(key) in fields });
    remnants.set(remnant, data);
    return remnant;
  }

  #refuse(path: string): never {
    throw this.#onMissing(
      `the handler uses ${path}, which was not stored: read it inside the step, and until the open jobs have ended, keep the catch with a default value`,
    );
  }
}

function classOf({ source, methods = [], detached }: StoredError, js: string[]): StoredClass {
  return {
    js: js.map(String),
    ...(source !== undefined && { source: String(source) }),
    ...(methods.length > 0 && { methods: methods.map(String) }),
    ...(detached && { detached: true }),
  };
}

function ownError({ code, message, permanent, delay_ms: delayMs, ran = 'yes' }: StoredError): CallError {
  if (delayMs !== undefined) return new RetryAfterError(String(code), String(message), delayMs);
  return new (permanent ? PermanentError : CallError)(String(code), String(message), { ran });
}

/** Calls no setter of the class. */
function define(target: object, key: string | symbol, value: unknown, enumerable: boolean): void {
  if (key !== '__proto__') Object.defineProperty(target, key, { value, enumerable, writable: true, configurable: true });
}
