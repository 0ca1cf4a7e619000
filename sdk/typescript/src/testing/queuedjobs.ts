// The jobs of a fake queue: what it stores of a submission, and how it runs them.
import { randomBytes } from 'node:crypto';
import { millisOf } from '../durations.js';
import { CallError, RetryAfterError } from '../errors.js';
import type { AskedQuestion } from '../flows.js';
import type { WithJson } from '../json.js';
import { labelsOf } from '../labels.js';
import { MAX_ATTEMPTS } from '../run/tries.js';
import { resultIn } from '../tasks/arguments.js';
import type { TaskDefinition } from '../tasks/definition.js';
import type { Content, JobPhase, JobRequest } from '../types.js';
import { FakeJob, type JobOwner, owners } from './fakes.js';
import { EndlessWait, type SpawnedChild } from './flows.js';

const [ATTEMPTS, BACKOFF_MS, MAX_BACKOFF_MS] = [5, 1000, 3_600_000];
/** Delays take no time, so a task that submits itself again would run for ever. */
const MAX_ROUNDS = 1000;

/** A job of a fake queue. Its fields follow its state. */
export interface QueuedJob {
  readonly id: string;
  /** The name of its task, which is its service. */
  readonly task: string;
  /** Its arguments. It is empty if the content is no JSON. */
  readonly args: Readonly<Record<string, unknown>>;
  readonly key: string | undefined;
  readonly group: string | undefined;
  readonly tenant: string | undefined;
  readonly tags: Readonly<Record<string, string>>;
  /** Its delay or its debounce. */
  readonly delayMs: number;
  readonly priority: number;
  /** Is `delayed` while it waits for an answer, a signal or a child that does. */
  readonly phase: JobPhase;
  readonly attempts: number;
  /** The result as JSON gives it back, once the job is done. */
  readonly result: unknown;
  /** What the last failed attempt has thrown. */
  readonly error: unknown;
}

export type Submitted = Omit<JobRequest, 'body'> & Content;

export class StoredJob implements QueuedJob {
  readonly id: string;
  readonly task: string;
  readonly args: Readonly<Record<string, unknown>>;
  readonly key: string | undefined;
  readonly group: string | undefined;
  readonly tenant: string | undefined;
  readonly tags: Readonly<Record<string, string>>;
  readonly delayMs: number;
  readonly priority: number;
  phase: JobPhase;
  attempts = 0;
  result: unknown;
  error: unknown;
  readonly #state: JobState;

  constructor(request: Submitted, parent?: StoredJob, id = randomBytes(16).toString('hex')) {
    const { tenant = parent?.tenant, tags } = labelsOf(request);
    this.id = id;
    this.task = request.service;
    this.args = argumentsIn(request);
    this.key = request.key;
    this.group = request.group;
    this.tenant = tenant;
    this.tags = { ...parent?.tags, ...tags };
    this.delayMs = request.debounceMs ?? request.delayMs ?? Math.max(0, Number(request.at ?? 0) - Date.now());
    this.priority = request.priority ?? 0;
    this.phase = this.delayMs > 0 ? 'delayed' : 'waiting';
    const fake = new FakeJob({ type: request.type, data: request.data }, { id, headers: { ...request.headers }, tenant, tags: this.tags });
    Object.assign(fake, { service: this.task });
    const [submittedAt, maxAttempts] = [new Date(), request.attempts ?? ATTEMPTS];
    this.#state = { request, parent, fake, submittedAt, maxAttempts, hasNews: true, questions: [], failingMs: 0, steps: 0 };
  }

  /** What only the queue needs. It is no field, so that a job prints and compares well. */
  get state(): JobState {
    return this.#state;
  }

  get isOpen(): boolean {
    return this.phase === 'waiting' || this.phase === 'delayed' || this.phase === 'running';
  }

  /** Lets the next drain run this job again, through the parents that wait for it. */
  wake(): void {
    this.#state.hasNews = true;
    this.#state.parent?.wake();
  }
}

interface JobState {
  readonly request: Submitted;
  readonly parent: StoredJob | undefined;
  readonly fake: FakeJob;
  readonly submittedAt: Date;
  maxAttempts: number;
  /** Whether a run could get further than the last one. */
  hasNews: boolean;
  /** The sum of its backoffs since it has stored the last of its `steps`. */
  failingMs: number;
  steps: number;
  /** The questions for whose answers it waits. */
  questions: AskedQuestion[];
  isCancelling?: boolean;
  isForgotten?: boolean;
  hasSignal?: boolean;
  replacedBy?: StoredJob;
  content?: WithJson<Content>;
  running?: Promise<void> | undefined;
}

function argumentsIn({ text }: Content): Record<string, unknown> {
  try {
    return Object(JSON.parse(text));
  } catch {
    return {};
  }
}

/** Runs jobs one at a time in the order of their submission, whatever their delays, priorities and limits are. */
export class QueuedJobs {
  /** All jobs by their ids, with the children and those that were replaced. */
  readonly all = new Map<string, StoredJob>();
  readonly #tasks: ReadonlyMap<string, TaskDefinition>;
  readonly #keys = new Map<string, StoredJob>();
  readonly #groups = new Map<string, StoredJob[]>();
  #passesTimeouts = false;

  constructor(tasks: ReadonlyMap<string, TaskDefinition>) {
    this.#tasks = tasks;
  }

  submit(request: Submitted): { job: StoredJob; duplicate: boolean } {
    const { service, key, ifBusy } = request;
    const holder = key === undefined ? undefined : this.#keys.get(`${service} ${key}`);
    const last = this.#openInGroup(request).at(-1);
    if (holder && holder.phase !== 'cancelled') return { job: holder, duplicate: true };
    if (last && ifBusy === 'skip') return { job: last, duplicate: true };
    const job = this.#add(new StoredJob(request));
    if (key !== undefined) this.#keys.set(`${service} ${key}`, job);
    if (last && replaces(request) && replaces(last.state.request) && last.attempts === 0 && !last.state.hasSignal) {
      last.phase = 'cancelled';
      last.state.replacedBy = job;
    }
    return { job, duplicate: false };
  }

  /** Cancels a job and its children. One that has started ends in the next drain, after its undos. */
  cancel(job: StoredJob): boolean {
    if (!job.isOpen) return false;
    for (const child of job.state.fake.spawned) this.cancel(this.#childOf(job, child));
    if (job.attempts === 0) job.phase = 'cancelled';
    job.state.isCancelling = true;
    job.state.fake.cancel();
    job.wake();
    return true;
  }

  /** Drops a failed job, and frees its key. */
  forget(job: StoredJob): boolean {
    if (job.phase !== 'failed') return false;
    if (job.key !== undefined) this.#keys.delete(`${job.task} ${job.key}`);
    job.state.isForgotten = true;
    return true;
  }

  /** Runs all that can run, and returns the jobs that have failed meanwhile without a parent to hear of it. */
  async drain(passesTimeouts: boolean): Promise<StoredJob[]> {
    const failed: StoredJob[] = [];
    const before = this.#passesTimeouts;
    this.#passesTimeouts ||= passesTimeouts;
    if (passesTimeouts) for (const job of this.all.values()) job.wake();
    try {
      for (let round = 0; round < MAX_ROUNDS; round++) {
        let hasRun = false;
        for (const job of [...this.all.values()]) {
          if (!this.#canRun(job)) continue;
          hasRun = true;
          await this.#run(job);
          if (job.phase === 'failed' && !job.state.parent?.isOpen) failed.push(job);
        }
        if (!hasRun) return failed;
      }
      throw new RangeError(`The jobs have submitted further ones for ${MAX_ROUNDS} rounds: delays take no time here, so end that chain`);
    } finally {
      this.#passesTimeouts = before;
    }
  }

  #add(job: StoredJob): StoredJob {
    this.all.set(job.id, job);
    if (job.group !== undefined) this.#openInGroup(job.state.request).push(job);
    return job;
  }

  #openInGroup({ service, group }: Submitted): StoredJob[] {
    if (group === undefined) return [];
    const open = this.#groups.get(`${service} ${group}`)?.filter(({ isOpen }) => isOpen) ?? [];
    this.#groups.set(`${service} ${group}`, open);
    return open;
  }

  #childOf(parent: StoredJob, child: SpawnedChild): StoredJob {
    return this.all.get(child.id) ?? this.#add(new StoredJob(child, parent, child.id));
  }

  #canRun(job: StoredJob): boolean {
    const { hasNews, parent, request, isCancelling } = job.state;
    if (!job.isOpen || job.phase === 'running' || !hasNews || !this.#tasks.has(job.task)) return false;
    if (parent?.phase === 'running') return false; // it runs its children itself
    return isCancelling || (this.#openInGroup(request)[0] ?? job) === job;
  }

  #run(job: StoredJob): Promise<void> {
    job.state.running ??= this.#attempt(job).finally(() => {
      job.state.running = undefined;
    });
    return job.state.running;
  }

  async #attempt(job: StoredJob): Promise<void> {
    const { state } = job;
    const { handle } = this.#tasks.get(job.task) as TaskDefinition;
    owners.set(state.fake, this.#ownerOf(job));
    job.phase = 'running';
    if (job.attempts === 0) this.#beginAttempt(job);
    state.hasNews = false;
    state.questions = [];
    try {
      state.content = await state.fake.run(handle);
      job.result = resultIn(state.content);
      job.phase = 'done';
    } catch (error) {
      if (error instanceof EndlessWait) job.phase = 'delayed';
      else [job.phase, job.error] = [state.isCancelling ? 'cancelled' : 'failed', error];
    }
    const children = state.fake.spawned.map((child) => this.#childOf(job, child));
    if (job.phase === 'failed') for (const child of children) this.cancel(child);
    if (!job.isOpen) state.parent?.wake();
  }

  #ownerOf(job: StoredJob): JobOwner {
    return {
      passesTimeouts: this.#passesTimeouts,
      retries: (error) => this.#retries(job, error),
      noteOpen(questions) {
        job.state.questions = questions;
      },
      runChild: (child) => (this.#tasks.has(child.service) ? this.#resultOf(this.#childOf(job, child)) : undefined),
    };
  }

  async #resultOf(child: StoredJob): Promise<WithJson<Content>> {
    if (child.isOpen && child.state.hasNews) await this.#run(child);
    if (child.isOpen) throw new EndlessWait();
    if (child.state.content) return child.state.content;
    throw child.error ?? new CallError('cancelled', 'The job was cancelled');
  }

  #retries(job: StoredJob, error: unknown): boolean {
    const { state } = job;
    job.error = error;
    if (state.fake.isLastAttempt) return false;
    const steps = Object.keys(state.fake.steps).length;
    const firstMs = state.request.backoffMs ?? this.#tasks.get(job.task)?.workOptions.backoffMs ?? BACKOFF_MS;
    const delayMs = error instanceof RetryAfterError ? error.delayMs : Math.min(firstMs * 2 ** (job.attempts - 1), MAX_BACKOFF_MS);
    state.failingMs = (steps > state.steps ? 0 : state.failingMs) + delayMs;
    state.steps = steps;
    this.#beginAttempt(job);
    return true;
  }

  #beginAttempt(job: StoredJob): void {
    const { request, fake, failingMs } = job.state;
    const worker = this.#tasks.get(job.task)?.workOptions ?? {};
    const { attempts, retryFor } = request.attempts === undefined ? worker : { attempts: request.attempts, retryFor: undefined };
    const limit = Math.min(attempts ?? (retryFor ? MAX_ATTEMPTS : ATTEMPTS), MAX_ATTEMPTS);
    const isOver = retryFor !== undefined && failingMs >= millisOf('retryFor', retryFor);
    job.attempts++;
    job.state.maxAttempts = limit;
    Object.assign(fake, { attempt: job.attempts, isLastAttempt: isOver || job.attempts >= limit });
  }
}

function replaces({ ifBusy, debounceMs }: Submitted): boolean {
  return ifBusy === 'replace' || debounceMs !== undefined;
}
