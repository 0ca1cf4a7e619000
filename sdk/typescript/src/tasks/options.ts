// Checks the options of apps and tasks, since plain JavaScript would ignore a misspelt one.
import type { ConnectOptions } from '../bus.js';
import { isRecord } from '../labels.js';
import type { TimeoutOptions } from '../types.js';
import type { RunOptions, TaskJobOptions, TaskOptions, TaskSpawnOptions } from './types.js';

type Kind = 'number' | 'string' | 'boolean' | 'array' | 'selector' | 'other';
/** The kind of each option of a type. The compiler keeps the two alike. */
type Kinds<Options> = Readonly<Record<keyof Options, Kind>>;

const KINDS: Record<Kind, [fits: (value: unknown) => boolean, words: string]> = {
  number: [(value) => typeof value === 'number' && !Number.isNaN(value), 'a number'],
  string: [(value) => typeof value === 'string', 'a string'],
  boolean: [(value) => typeof value === 'boolean', 'true or false'],
  array: [(value) => Array.isArray(value) && value.every((each) => typeof each === 'string'), 'an array of strings'],
  selector: [
    (value) => typeof value === 'string' || typeof value === 'function',
    'the name of an argument, or a function of the arguments',
  ],
  other: [() => true, ''],
};

export const APP: Kinds<Omit<ConnectOptions, 'signal' | 'restartGateway'>> = {
  profile: 'string',
  identity: 'string',
  url: 'string',
  ca: 'string',
  state: 'string',
  executable: 'string',
  args: 'array',
  env: 'other',
  log: 'other',
  onError: 'other',
  wait: 'boolean',
  hook: 'other',
  waitForNodeMs: 'number',
};

export const RUN: Kinds<RunOptions> = { concurrency: 'number', metrics: 'string', drainMs: 'number', only: 'array', signal: 'other' };

const RETRIES = { attempts: 'number', backoffMs: 'number', timeLimitMs: 'number', leaseMs: 'number', priority: 'number' } as const;
const BURSTS = { debounceMs: 'number', maxDelayMs: 'number', ifBusy: 'string' } as const;

export const TASK: Kinds<TaskOptions<unknown> & { input: unknown }> = {
  input: 'other',
  retryFor: 'other',
  ...RETRIES,
  concurrency: 'number',
  rateLimit: 'other',
  tenant: 'selector',
  tenantConcurrency: 'number',
  tenantRate: 'other',
  key: 'selector',
  group: 'selector',
  tags: 'array',
  ...BURSTS,
  cron: 'string',
  zone: 'string',
  errorDetails: 'boolean',
  parkAtOnce: 'boolean',
  dropOldResults: 'boolean',
  description: 'string',
};

const CHILD: Kinds<Omit<TaskSpawnOptions, 'name'>> = {
  delayMs: 'number',
  at: 'other',
  ...RETRIES,
  group: 'string',
  tenant: 'other',
  tags: 'other',
  headers: 'other',
  inlineLimit: 'number',
  rerunExpired: 'boolean',
};

export const SPAWN: Kinds<TaskSpawnOptions> = { name: 'string', ...CHILD };
export const REQUEST: Kinds<TaskJobOptions> = { key: 'string', ...CHILD, ...BURSTS };
export const SUBMIT_ALL: Kinds<Omit<TaskJobOptions, 'key'> & TimeoutOptions> = {
  ...CHILD,
  ...BURSTS,
  timeoutMs: 'number',
  signal: 'other',
};
export const SUBMIT: Kinds<TaskJobOptions & TimeoutOptions> = { key: 'string', ...SUBMIT_ALL };

/** What to write in place of the options of other libraries, and of those that stand in the wrong place. */
const ADVICE: [names: string[], advice: string][] = [
  [['jobId', 'idempotencyKey'], 'write key, which gives the same job for the same text'],
  [['key'], 'give a key to submit, or to one entry of submitAll with task.request(args, { key }). A child is unique by its name'],
  [['delay', 'delayMs', 'countdown'], 'give delayMs to submit, in milliseconds'],
  [['backoff'], 'write backoffMs: 1000, the first delay, which then doubles. For a fixed delay, throw a RetryAfterError'],
  [['retries', 'maxRetries', 'maxAttempts'], "write attempts, which counts the first one too, or give the task retryFor: '24h'"],
  [['retryForMs'], "give the task retryFor: '24h'"],
  [['repeat', 'pattern', 'every', 'schedule', 'tz', 'timezone'], "give the task cron: '30 2 * * *' and zone: 'Europe/Berlin'"],
  [['limiter'], 'give the task rateLimit: { starts: 10, periodMs: 1000 }'],
  [['removeOnComplete', 'removeOnFail', 'keepJobs'], "leave it out, since a queue drops ended jobs by itself, after its '--history'"],
  [['deduplication', 'debounce'], "write debounceMs to run only the last job of a burst, or ifBusy: 'skip' to keep the first"],
  [['timeout', 'timeoutMs'], 'write timeLimitMs to limit the handler, or give timeoutMs to submit to limit the submission'],
  [['lockDuration'], 'write leaseMs'],
  [['lifo'], 'write priority, where a higher number starts first'],
  [['parent', 'children'], "call task.spawn(job, args) in the parent's handler"],
  [['schema'], 'give the task input: schema'],
  [['connection', 'redis', 'prefix'], "leave it out, since an app connects with the profile that 'unibus join' has made"],
  [['defaultJobOptions'], 'give those options to app.task'],
  [['restartGateway', 'autorun'], 'leave it out'],
];

/** Refuses unknown options and values of the wrong kind. `place` names the call, as in `The task 'email'`. */
export function checkOptions(place: string, options: object | undefined, kinds: Readonly<Record<string, Kind>>): void {
  if (options === undefined) return;
  if (!isRecord(options)) throw new TypeError(`${place} takes its options as an object`);
  for (const [name, value] of Object.entries(options)) {
    if (!Object.hasOwn(kinds, name)) throw new TypeError(`${place} has no option ${name}: ${adviceOn(name, Object.keys(kinds))}`);
    const [fits, words] = KINDS[kinds[name] as Kind];
    if (value !== undefined && !fits(value)) throw new TypeError(`${place} needs ${words} as its option ${name}`);
  }
}

function adviceOn(name: string, known: string[]): string {
  const advice = ADVICE.find(([names]) => names.includes(name))?.[1];
  if (advice) return advice;
  if (Object.hasOwn(TASK, name)) return 'give it to app.task';
  const meant = known.find((each) => [folded(each), folded(each.replace(/Ms$/, ''))].some((word) => isNear(word, folded(name))));
  if (meant) return `write ${meant}${meant.endsWith('Ms') ? ', in milliseconds' : ''}`;
  return `it takes ${known.join(', ')}`;
}

function folded(name: string): string {
  return name.replace(/[_-]/g, '').toLowerCase();
}

/** Returns whether two words are the same after at most one letter is dropped from each, which covers the usual slips. */
function isNear(one: string, other: string): boolean {
  const variants = (word: string) => [word, ...Array.from(word, (_, index) => word.slice(0, index) + word.slice(index + 1))];
  return variants(one).some((variant) => variant.length > 2 && variants(other).includes(variant));
}
