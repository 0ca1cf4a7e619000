import { readFileSync } from 'node:fs';
import { CallError } from '../errors.js';
import type { WithJson } from '../json.js';
import type { Body, Content, JobBody } from '../types.js';
import { decode, encodeBody } from '../wire.js';

export const ENDPOINT = 'UBMGMZTGMZTGMZTGMZTGMZTGMZTGMZTGMZTGMZTGMZTGMZTGMZTGNGPY';
export const BYTES = 'application/octet-stream';
const SMALL_BYTES = 64 << 10;

/** Returns a body as its receiver gets it. */
export function contentOf(body: JobBody): WithJson<Content> {
  if (body instanceof URL) return contentOf(readFileSync(body));
  return decode({ type: typeof body === 'string' ? 'text/plain' : BYTES, ...encodeBody(body) });
}

/** Returns a signal, a value or a part of output, within the limit of a queue. */
export function smallContentOf(what: string, body: Body): WithJson<Content> {
  const content = contentOf(body);
  if (content.data.length > SMALL_BYTES) throw new CallError('too-large', `${what} has at most 64 KiB: split it, or store a file`);
  return content;
}
