// Translates between the values of the gateway's protocol and those of this library.

import { Buffer } from 'node:buffer';
import { CallError, PermanentError, UnibusError } from './errors.js';
import { withJson } from './json.js';
import type { Body, Content } from './types.js';

export type Fields = Record<string, unknown>;

export interface WireError {
  message: string;
  data?: { code?: string; ran?: CallError['ran']; status?: number; accepted?: Fields[]; permanent?: boolean };
}

const LONGEST_KEEP_MS = 3650 * 86_400_000;
/** What `Infinity` stands for in these options. JSON would turn it into null, and the default would then drop work or data early. */
const LARGEST: Readonly<Fields> = { attempts: 1000, keepMs: LONGEST_KEEP_MS, maxAgeMs: LONGEST_KEEP_MS };

const TIME_NAME = /^(tick|since)$|_(at|until)$/;

const utf8 = new TextEncoder();
const snakeCase = cached((name) => name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`));
const camelCase = cached((name) => name.replace(/_([a-z])/g, (_, letter: string) => letter.toUpperCase()));

/** Converts each name once. The names are those of the protocol, so they are few. */
function cached(convert: (name: string) => string): (name: string) => string {
  const known = new Map<string, string>();
  return (name) => {
    if (!known.has(name)) known.set(name, convert(name));
    return known.get(name) as string;
  };
}

/** Gives params the protocol's names, and leaves out the `AbortSignal`. The protocol's own `signal` is given as `signalName`. */
export function encode(params: object): Fields {
  const fields: Fields = {};
  for (const [name, value] of Object.entries(params)) {
    if (name === 'signal') continue;
    fields[name === 'signalName' ? 'signal' : snakeCase(name)] = encodeField(name, value);
  }
  return fields;
}

function encodeField(name: string, value: unknown): unknown {
  if (value === Infinity) return LARGEST[name] ?? null;
  return name === 'history' && isObject(value) ? encode(value) : value;
}

export function encodeBody(body: Body | undefined): Fields {
  if (body === undefined) return {};
  if (typeof body === 'string') return { text: body };
  if (body instanceof Uint8Array) return { data: view(body).toString('base64url') };
  if (isTypedBody(body)) {
    if ('data' in body && body.data instanceof Uint8Array) return { type: body.type, ...encodeBody(body.data) };
    if ('text' in body && typeof body.text === 'string') return { type: body.type, text: body.text };
  }
  throw new TypeError('A body is a string, a Uint8Array, { type, text } or { type, data }, without other keys; for JSON, give json(value)');
}

/** Returns whether an object is a body with a type. Only received content, which has both text and bytes, may have further keys. */
export function isTypedBody(value: unknown): value is Exclude<Body, string | Uint8Array> {
  if (!isObject(value) || typeof value.type !== 'string') return false;
  const hasOnly = (field: string) => Object.keys(value).every((key) => key === 'type' || key === field || value[key] === undefined);
  return value.data instanceof Uint8Array ? 'text' in value || hasOnly('data') : typeof value.text === 'string' && hasOnly('text');
}

/** Gives fields their names in camel case, and makes times, errors and content what the types promise. */
export function decode<T>(fields: Fields): T {
  const result: Fields = {};
  for (const [name, value] of Object.entries(fields)) {
    result[camelCase(name)] = decodeField(name, value);
  }
  if (!('type' in fields)) return result as T; // the text of a question or an answer is no content
  const { text, data } = fields;
  if (typeof text === 'string') return withJson(Object.assign(result, { text, data: utf8.encode(text) })) as T;
  if (typeof data === 'string') return withJson(withBytes(result, new Uint8Array(Buffer.from(data, 'base64url')))) as T;
  return result as T;
}

function decodeField(name: string, value: unknown): unknown {
  if (Array.isArray(value)) return value.map((element) => decodeField(name, element));
  if (typeof value === 'string' && TIME_NAME.test(name)) return new Date(value);
  if (!isObject(value) || name === 'headers' || name === 'tags') return value;
  return name === 'error' ? decodeError(value as unknown as WireError) : decode(value);
}

function withBytes(fields: Fields, data: Uint8Array): Omit<Content, 'type'> {
  // Binary content is seldom read as text, so it is decoded on demand.
  return {
    ...fields,
    data,
    get text() {
      return view(data).toString();
    },
  };
}

export function decodeError({ message, data: { code = 'internal', ran, status, accepted, permanent } = {} }: WireError): UnibusError {
  if (permanent) return new PermanentError(code, message);
  const error = ran ? new CallError(code, message, { ran }) : new UnibusError(code, message);
  return Object.assign(error, status && { status }, accepted && { accepted });
}

export function isObject(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null;
}

function view(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
