// Copies the arguments of a write that is encoded only later, since its caller may change them at once.
import { Buffer } from 'node:buffer';
import { isRecord } from './labels.js';
import type { JobRequest } from './types.js';
import { isObject, isTypedBody } from './wire.js';

/** Copies a body. Anything else stays as it is, so that its encoding refuses it. */
export function snapshotBody<B>(body: B, copy = (bytes: Uint8Array): Uint8Array => Buffer.from(bytes)): B {
  if (body instanceof Uint8Array) return copy(body) as B;
  if (body instanceof URL) return new URL(body) as B;
  if (!isObject(body) || !isTypedBody(body as unknown)) return body;
  const { type, data } = body;
  return (data instanceof Uint8Array ? { type, data: copy(data) } : { type, text: body.text }) as B;
}

export function snapshotJob<J extends Partial<JobRequest>>(job: J, copy?: (bytes: Uint8Array) => Uint8Array): J {
  const snapshot = { ...job };
  if (snapshot.body) snapshot.body = snapshotBody(snapshot.body, copy);
  if (snapshot.at instanceof Date) snapshot.at = new Date(snapshot.at);
  if (isObject(snapshot.headers) && !Array.isArray(snapshot.headers)) snapshot.headers = { ...snapshot.headers };
  if (isRecord(snapshot.tags)) snapshot.tags = { ...snapshot.tags };
  return snapshot;
}

/** Returns a function that copies the jobs of one list. Those with the same unchanged buffer share a copy. */
export function listSnapshots(): <J extends Partial<JobRequest>>(job: J) => J {
  const copies = new WeakMap<Uint8Array, Buffer>();
  const copy = (bytes: Uint8Array) => {
    const last = copies.get(bytes);
    const current = last?.equals(bytes) ? last : Buffer.from(bytes);
    copies.set(bytes, current);
    return current;
  };
  return (job) => snapshotJob(job, copy);
}
