// Answers the requests of the library for a fake queue, so that a test runs the same code as a program does.
import { Buffer } from 'node:buffer';
import { readFileSync } from 'node:fs';
import { CallError, GatewayError, UnibusError } from '../errors.js';
import type { AskedQuestion } from '../flows.js';
import { nameOf } from '../incoming.js';
import type { JobSearchOptions } from '../jobsearch.js';
import type { Transport } from '../transport.js';
import type { Body, JobPhase } from '../types.js';
import { deferred, ignore } from '../waiting.js';
import { decode, encode, type Fields } from '../wire.js';
import { BYTES, contentOf, ENDPOINT } from './content.js';
import { heard } from './questions.js';
import type { QueuedJobs, StoredJob, Submitted } from './queuedjobs.js';

const MANY = 2 ** 30;
const LIMITS = { lineBytes: MANY, requests: 2 * MANY, requestBytes: MANY, streams: MANY, waitingCalls: MANY, waitingBytes: MANY };
const HELLO = { protocol: 1, version: 'fake', endpoint: ENDPOINT, limits: encode({ ...LIMITS, waitingResults: MANY }) };
const STATES: Partial<Record<JobPhase, string>> = { delayed: 'waiting', cancelled: 'failed' };

export class QueueGateway implements Transport {
  readonly recovery = '';
  readonly #subject: string;
  readonly #jobs: QueuedJobs;
  readonly #ended = deferred<GatewayError>();
  #onLine: (line: string) => void = ignore;

  constructor(subject: string, jobs: QueuedJobs) {
    this.#subject = subject;
    this.#jobs = jobs;
  }

  get ended(): Promise<GatewayError> {
    return this.#ended.promise;
  }

  start(onLine: (line: string) => void): void {
    this.#onLine = onLine;
  }

  writeHello(line: string): void {
    this.write(line);
  }

  write(lines: string): void {
    for (const line of lines.split('\n')) {
      const { id, method, params } = JSON.parse(line);
      if (id === undefined) continue;
      this.#answer(method, params).then(
        (result) => this.#onLine(JSON.stringify({ id, result })),
        (error) => this.#onLine(JSON.stringify({ id, error: wireErrorOf(error) })),
      );
    }
  }

  async stop(): Promise<void> {
    this.#ended.resolve(new GatewayError('closed', 'The fake queue is closed'));
  }

  async #answer(method: string, params: Fields): Promise<Fields> {
    switch (method) {
      case 'hello':
        return HELLO;
      case 'rooms.join':
        return encode({ roomId: 'fake', subject: this.#subject, role: 'owner', encrypted: true, queue: true, flows: true });
      case 'jobs.submit':
        return this.#submit(params);
      case 'jobs.submit_all':
        return { jobs: (params.jobs as Fields[]).map((job) => this.#submit(job)) };
      case 'jobs.get':
        return fieldsOf(this.#job(params.id));
      case 'jobs.wait':
        return await this.#resultOf(this.#job(params.id));
      case 'jobs.cancel':
        return { changed: this.#jobs.cancel(this.#job(params.id)) };
      case 'jobs.forget':
        return { changed: this.#jobs.forget(this.#job(params.id)) };
      case 'jobs.signal':
        return { changed: signal(this.#job(params.id), String(params.name), bodyOf(params)) };
      case 'jobs.list':
        return {
          jobs: this.#found({ phases: ['waiting', 'delayed', 'running', 'failed'], ...params }).slice(0, Number(params.limit ?? MANY)),
        };
      case 'jobs.search':
        return this.#search(params);
      case 'questions.list':
        return { questions: (params.job ? [this.#job(params.job)] : [...this.#jobs.all.values()]).flatMap(questionsOf) };
      case 'questions.answer':
        return answer(this.#job(params.job), params);
      default:
        throw notFaked(method);
    }
  }

  #job(id: unknown): StoredJob {
    const job = this.#jobs.all.get(String(id));
    if (!job || job.state.isForgotten) throw new UnibusError('job-not-found', `The fake queue has no job ${id}`);
    return job;
  }

  #submit(params: Fields): Fields {
    const { text: _text, data: _data, type: _type, at, ...options } = params;
    const request = { ...decode<Submitted>(options), ...contentOf(bodyOf(params)), at: at ? new Date(String(at)) : undefined };
    const { key, group, debounceMs, ifBusy = 'wait' } = request;
    if ((debounceMs !== undefined || ifBusy !== 'wait') && (key !== undefined || group === undefined)) {
      throw new UnibusError('invalid-params', 'A job that debounces, skips or replaces needs a group, and can have no key');
    }
    if (debounceMs !== undefined && (request.delayMs !== undefined || at)) {
      throw new UnibusError('invalid-params', "A debounce is the job's delay, so it goes with neither delayMs nor at");
    }
    const { job, duplicate } = this.#jobs.submit(request);
    return { ...fieldsOf(job), ...(duplicate && { duplicate }) };
  }

  async #resultOf(first: StoredJob): Promise<Fields> {
    if (successorOf(first).isOpen) await this.#jobs.drain(false);
    const job = successorOf(first);
    await job.state.running;
    const { content } = job.state;
    if (content) return { type: content.type, text: content.text, worker: ENDPOINT, attempt: job.attempts };
    if (job.isOpen) throw new CallError('deadline', 'The job stays open: give it its answer or its signal first', { ran: 'unknown' });
    throw new CallError(codeOf(job), job.error instanceof CallError ? job.error.message : `The job has ended with ${nameOf(job.error)}`);
  }

  #search({ after, limit, error, since, until, ...filters }: Fields): Fields {
    if (error ?? since ?? until) throw notFaked('search by error or time');
    const all = this.#found(filters).reverse();
    const start = after ? all.findIndex(({ id }) => id === after) + 1 : 0;
    const jobs = all.slice(start, start + Number(limit)).map((job) => ({ ...job, cursor: job.id }));
    return { jobs, next: start + jobs.length < all.length ? jobs.at(-1)?.cursor : undefined };
  }

  #found(filters: Fields): Fields[] {
    const { service, key, group, tenant, tags = {}, phases } = filters as JobSearchOptions & { group?: string };
    const fits = (job: StoredJob) =>
      !job.state.isForgotten &&
      Object.entries({ task: service, key, group, tenant }).every(([name, value]) => value === undefined || value === Object(job)[name]) &&
      Object.entries(tags).every(([name, value]) => job.tags[name] === value) &&
      (phases?.includes(job.phase) ?? true);
    return [...this.#jobs.all.values()].filter(fits).map(fieldsOf);
  }
}

function successorOf(job: StoredJob): StoredJob {
  let last = job;
  while (last.state.replacedBy) last = last.state.replacedBy;
  return last;
}

function bodyOf({ type, text, data, path }: Fields): Body {
  if (typeof text === 'string') return { type: String(type ?? 'text/plain'), text };
  return { type: String(type ?? BYTES), data: path ? readFileSync(String(path)) : Buffer.from(String(data ?? ''), 'base64url') };
}

function fieldsOf(job: StoredJob): Fields {
  const { id, task, key, group, tenant, tags, phase, priority, attempts, isOpen, state } = job;
  return encode({
    ...{ id, service: task, key, group, tenant, phase, priority, attempts, submitter: ENDPOINT, parent: state.parent?.id },
    state: STATES[phase] ?? phase,
    tags: Object.keys(tags).length > 0 ? tags : undefined,
    submittedAt: state.submittedAt,
    maxAttempts: state.maxAttempts,
    error: isOpen || phase === 'done' ? undefined : codeOf(job),
    cancelling: (isOpen && state.isCancelling) || undefined,
    replacedBy: state.replacedBy?.id,
    progress: state.fake.reports.at(-1),
  });
}

function codeOf({ phase, error, state }: StoredJob): string {
  if (phase === 'cancelled') return state.replacedBy ? 'replaced' : 'cancelled';
  return error instanceof CallError && error.ran === 'yes' ? error.code : 'failed';
}

function signal(job: StoredJob, name: string, body: Body): boolean {
  if (!job.isOpen) throw new UnibusError('job-ended', 'The job has ended, so it takes no signal');
  job.state.hasSignal = true;
  job.wake();
  return job.state.fake.sendSignal(name, body);
}

function questionsOf(job: StoredJob): Fields[] {
  const { questions, submittedAt: askedAt } = job.state;
  const describe = (question: AskedQuestion) => {
    const { name, text, choices = [], allow = [] } = question;
    return encode({ id: idOf(job, question), job: job.id, service: job.task, name, text, choices, allow, askedAt, mayAnswer: true });
  };
  return job.isOpen ? questions.map(describe) : [];
}

function idOf(job: StoredJob, question: AskedQuestion): string {
  return `${job.id}-${job.state.fake.asked.indexOf(question)}`;
}

function answer(job: StoredJob, params: Fields): Fields {
  const { state } = job;
  const given = params as { text: string; comment?: string; question?: string };
  const question = state.questions.find((each) => given.question === undefined || given.question === idOf(job, each));
  if (!question || !job.isOpen) throw new UnibusError('question-closed', 'The job has no such open question: drain the queue first');
  if (given.question === undefined && state.fake.asked.length > 1) {
    throw new UnibusError('question-not-named', 'The job has asked more than one question: give the id of this one as the option question');
  }
  heard({ ...given, sender: ENDPOINT }, question);
  state.fake.answer(question.name, given.text, given);
  state.questions = state.questions.filter((each) => each !== question);
  job.wake();
  return { changed: true };
}

function notFaked(what: string): UnibusError {
  return new UnibusError('not-faked', `A FakeQueue has no ${what}: test that with a TestBus`);
}

function wireErrorOf(error: unknown): Fields {
  const { message, code = 'internal', ran } = Object(error);
  return { message, data: { code, ran } };
}
