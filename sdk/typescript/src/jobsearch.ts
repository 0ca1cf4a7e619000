// The search for jobs, which asks the gateway for one page after another.
import { type JobFields, type JobRoom, jobOf, type SubmittedJob } from './jobs.js';
import { labelsOf } from './labels.js';
import type { Abortable, JobLabel, JobPhase } from './types.js';

const FIRST_PAGE = 100;
const LATER_PAGES = 1000;
const OPTIONS = ['key', 'tags', 'tenant', 'service', 'phases', 'error', 'since', 'until', 'after', 'limit', 'signal'];

/** The filters of a search. A job must match all that are given. */
export interface JobSearchOptions extends Abortable {
  key?: string | undefined;
  /** Tags that the job has, among any others. */
  tags?: Readonly<Record<string, JobLabel>> | undefined;
  tenant?: JobLabel | undefined;
  service?: string | undefined;
  /** The phases of which the job is in one. */
  phases?: readonly JobPhase[] | undefined;
  /** A part of the code or the message of one of its errors, in any case. */
  error?: string | undefined;
  /** The earliest time. A job's time is its end, or its submission while it is open. */
  since?: Date | undefined;
  /** A time that the job's is before. */
  until?: Date | undefined;
  /** The `cursor` of an earlier search. */
  after?: string | undefined;
  /** The most jobs; by default all. */
  limit?: number | undefined;
}

/** The jobs that a search finds, newest first, for one reader. It reads on only as you iterate, and needs no closing. */
export interface JobSearch extends AsyncIterable<SubmittedJob> {
  /** The place of the last job that you got. Give it to a search with the same filters as `after`, to go on from there. */
  readonly cursor: string | undefined;
  /** Read it after the loop. It says so if the queue has lost jobs early that this search might have found. */
  readonly loss: string | undefined;
}

type Page = { jobs: (JobFields & { cursor: string })[]; next?: string; loss?: string };

export function searchJobs(room: JobRoom, log: (line: string) => void, options: JobSearchOptions = {}): JobSearch {
  check(options);
  const { since, until, limit = Number.POSITIVE_INFINITY } = options;
  const filters = { ...options, ...labelsOf(options), since: since?.toJSON(), until: until?.toJSON() };
  let page: Page | undefined;
  let left = limit;
  const search = {
    cursor: options.after,
    loss: undefined as string | undefined,
    async *[Symbol.asyncIterator]() {
      while (left > 0) {
        if (!page || (page.jobs.length === 0 && page.next)) page = await fetchPage(page ? LATER_PAGES : FIRST_PAGE);
        const found = page.jobs.shift();
        if (!found) return;
        const { cursor, ...fields } = found;
        search.cursor = cursor;
        left--;
        yield jobOf(room, fields);
      }
    },
  };
  const fetchPage = async (size: number): Promise<Page> => {
    const fetched = await room.request<Page>('jobs.search', { ...filters, after: search.cursor, limit: Math.min(size, left) });
    search.loss = fetched.loss ?? search.loss;
    if (search.loss && !fetched.next) log(`A search for jobs may be incomplete: ${search.loss}`);
    return fetched;
  };
  return search;
}

/** Refuses what the gateway would ignore, since the search would then find the jobs of other customers too. */
function check(options: JobSearchOptions): void {
  const unknown = Object.keys(options).find((name) => !OPTIONS.includes(name));
  if (unknown) throw new TypeError(`A search has no option ${unknown}: it takes ${OPTIONS.join(', ')}`);
  for (const name of ['since', 'until'] as const) {
    const time = options[name];
    if (time !== undefined && !(time instanceof Date && Number.isFinite(Number(time)))) {
      throw new TypeError(`The option ${name} must be a valid Date, not ${time}`);
    }
  }
  if (!((options.limit ?? 0) >= 0)) throw new RangeError(`The option limit cannot be ${options.limit}`);
}
