// Submitted jobs, and the submission of many at once.
import { BulkSubmitError, UnibusError } from './errors.js';
import type { Abortable, Job, JobRequest } from './types.js';
import { decode, encode, encodeBody, type Fields } from './wire.js';

const BATCH_JOBS = 1000;
const BATCH_CHARACTERS = 1 << 20;

export type RoomRequest = <T>(method: string, params: Abortable & Fields) => Promise<T>;
export type JobFields = Omit<Job, 'result' | 'content' | 'cancel' | 'retry' | 'forget'>;
export type Change = { changed: boolean };

export function jobOf(request: RoomRequest, fields: JobFields): Job {
  const { id } = fields;
  return {
    ...fields,
    result: (options) => request('jobs.wait', { ...options, id }),
    content: (options) => request('jobs.content', { ...options, id }),
    cancel: async (options) => (await request<Change>('jobs.cancel', { ...options, id })).changed,
    retry: async (options) => (await request<Change>('jobs.retry', { ...options, id })).changed,
    forget: async (options) => (await request<Change>('jobs.forget', { ...options, id })).changed,
  };
}

/** Returns the params of a job. Refuses what JSON would turn into null, since the job would then run without that option. */
export function jobParams({ body, ...options }: JobRequest): Fields {
  const params: Fields = { ...options, ...encodeBody(body) };
  for (const name of ['delayMs', 'at', 'priority', 'timeLimitMs', 'backoffMs'] as const) {
    const value = options[name];
    if (typeof value !== 'number' && !(value instanceof Date)) continue;
    if (!Number.isFinite(Number(value))) throw new RangeError(`The option ${name} cannot be ${value}`);
    if (typeof value === 'number' && name.endsWith('Ms')) params[name] = Math.ceil(value);
  }
  return params;
}

export async function submitAll(request: RoomRequest, requests: Iterable<JobRequest>, options?: Abortable): Promise<Job[]> {
  const batches = inBatches(requests); // first, so that a TypeError leaves nothing stored
  const accepted: Job[] = [];
  const accept = (jobs: JobFields[]) => accepted.push(...jobs.map((job) => jobOf(request, job)));
  try {
    for (const jobs of batches) accept((await request<{ jobs: JobFields[] }>('jobs.submit_all', { ...options, jobs })).jobs);
  } catch (cause) {
    const reason: UnibusError & { accepted?: Fields[] } =
      cause instanceof UnibusError ? cause : new UnibusError('cancelled', String(cause));
    accept((reason.accepted ?? []).map(decode<JobFields>));
    throw new BulkSubmitError(reason.code, `Only the first ${accepted.length} jobs were accepted: ${reason.message}`, accepted, { cause });
  }
  return accepted;
}

function inBatches(requests: Iterable<JobRequest>): Fields[][] {
  const batches: Fields[][] = [];
  let total = 0;
  for (const request of requests) {
    const job = encode(jobParams(request));
    const size = JSON.stringify(job).length;
    const last = batches.at(-1);
    if (last && last.length < BATCH_JOBS && total + size <= BATCH_CHARACTERS) {
      last.push(job);
      total += size;
    } else {
      batches.push([job]);
      total = size;
    }
  }
  return batches;
}
