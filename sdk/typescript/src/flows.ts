// The children, signals, questions and live output of one run of a job's handler.
import { type CallError, JobSleep, PermanentError } from './errors.js';
import { wrongArgument } from './failures.js';
import type { WithJson } from './json.js';
import type { PartSource, PauseKind, StepRun } from './run.js';
import type { Body, ChildJob, ChildRequest, JobAnswer, JobBody, JobResult, JobSignal, LargeContent } from './types.js';
import { ignore } from './waiting.js';

export type ChildResult = WithJson<JobResult> & LargeContent;

/** The result or the error of a child. An error has the child's own code, `cancelled`, or `deadline` if it was open at the time-out. */
export type ChildOutcome = ChildJob &
  ({ readonly result: ChildResult; readonly error?: undefined } | { readonly result?: undefined; readonly error: CallError });

export interface WaitOptions {
  /** Counts from the first run of the handler that reaches the wait. There is none by default, and 0 has passed at once. */
  timeoutMs?: number | undefined;
}

export interface SignalOptions extends WaitOptions {
  /** The endpoints that are heard. By default, these are the room's owners and the submitter of the topmost job. */
  allow?: readonly string[] | undefined;
}

/**
 * How a handler works with other jobs and with people. All methods but `emit` need an upgraded queue, and can end the handler with a
 * {@link JobSleep}, as `sleep` does. A job waits for one thing at a time: two waits at once fail it as `step-overlap`.
 */
export interface JobFlows {
  /** Shows at most 64 KiB to those who follow the job's `output`. It never waits for them, and stores nothing. */
  emit(body: Body): Promise<void>;
  /** Starts a child once, however often the handler runs. It is named like a step. It is cancelled when this job ends, so join it. */
  spawn(name: string, service: string, body?: JobBody, options?: Omit<ChildRequest, 'service' | 'body'>): Promise<ChildJob>;
  /** Starts many children with few writes. Those of a `Map` or an object are named `name[key]`, and others `name[0]` and so on. */
  spawnAll(
    name: string,
    requests: Iterable<ChildRequest> | ReadonlyMap<string, ChildRequest> | Readonly<Record<string, ChildRequest>>,
  ): Promise<ChildJob[]>;
  /** Frees the worker until all these children have ended. Gives their results in order, or the first error as a {@link PermanentError}. */
  join<const C extends readonly ChildJob[]>(children: C, options?: WaitOptions): Promise<Each<C, ChildResult>>;
  /** Joins children, and gives their errors too. Those that are open at the time-out go on. */
  joinSettled<const C extends readonly ChildJob[]>(children: C, options?: WaitOptions): Promise<Each<C, ChildOutcome>>;
  /** Frees the worker until a signal of this name has come. An earlier one counts. A name serves once, so number the turns of a talk. */
  waitForSignal(name: string, options?: Omit<SignalOptions, 'timeoutMs'> & { timeoutMs?: undefined }): Promise<WithJson<JobSignal>>;
  /** Waits for a signal, and gives `undefined` after the time-out. Each later run of the handler gets the same answer. */
  waitForSignal(name: string, options?: SignalOptions): Promise<WithJson<JobSignal> | undefined>;
}

export interface AskOptions extends WaitOptions {
  /** The possible answers. Without them, the answer is free text. */
  choices?: readonly string[] | undefined;
  /** The names or endpoints of the members who are heard. By default, these are the room's owners. */
  allow?: readonly string[] | undefined;
}

/** How a handler in an upgraded queue asks a person. Several questions at once take turns. */
export interface JobQuestions {
  /**
   * Frees the worker as `sleep` does, until a person has answered.
   * A changed question is asked again, so make its text from the job's content and from steps.
   */
  ask(name: string, text: string, options?: Omit<AskOptions, 'timeoutMs'> & { timeoutMs?: undefined }): Promise<JobAnswer>;
  /** Asks a person, and gives `undefined` after the time-out, which counts from the question's turn. */
  ask(name: string, text: string, options?: AskOptions): Promise<JobAnswer | undefined>;
}

/** What a handler has given to `ask`. */
export type AskedQuestion = AskOptions & { name: string; text: string };

type Each<C, T> = { -readonly [I in keyof C]: T };

export type NamedRequest = ChildRequest & { name: string };

/** The queue, or a fake of it. It takes names as they are stored. */
export interface FlowStore {
  emit(body: Body, source: PartSource): Promise<void>;
  spawn(children: NamedRequest[]): Promise<ChildJob[] | 'asleep'>;
  join(name: string, children: string[], options: WaitOptions): Promise<ChildOutcome[] | 'asleep'>;
  waitForSignal(name: string, signalName: string, options: SignalOptions): Promise<WithJson<JobSignal> | undefined | 'asleep'>;
}

/** The questions in a queue, or in a fake of it. */
export interface QuestionStore {
  /** Gives the stored names of the job's questions so far. */
  askedNames(): Promise<string[]>;
  ask(name: string, question: AskedQuestion): Promise<JobAnswer | undefined | 'asleep'>;
}

export function refuse(error: unknown): never {
  throw wrongArgument(error);
}

export function flowsOf(queue: FlowStore, questions: QuestionStore, currentRun: () => StepRun): JobFlows & JobQuestions {
  const pause = <T>(name: string, kind: PauseKind | 'question', action: (stored: string) => Promise<T | 'asleep'>): Promise<T> => {
    const run = currentRun();
    const body = async (stored: string) => {
      const answer = await action(stored);
      if (answer === 'asleep') run.abort.abort(new JobSleep('The job waits: let this error end the handler'));
      run.abort.signal.throwIfAborted();
      return answer as T;
    };
    return kind === 'question' ? run.ask(name, () => questions.askedNames(), body) : run.pause(name, kind, body);
  };
  const emit = async (body: Body) => {
    currentRun().abort.signal.throwIfAborted();
    await queue.emit(body, currentRun().emittingStep()).catch(refuse);
  };
  const joinSettled = async (children: readonly ChildJob[], options?: WaitOptions) => {
    const names = children.map(({ name }) => name);
    if (names.some((name) => typeof name !== 'string'))
      throw wrongArgument(new TypeError('A join takes the children that spawn gives: await each spawn'));
    const wait = checked(options);
    return names.length === 0 ? [] : await pause(`join ${names[0]}`, 'wait', (stored) => queue.join(stored, names, wait));
  };
  const waitForSignal = async (name: string, options?: SignalOptions) => {
    const wait = { ...checked(options), allow: options?.allow };
    return await pause(`signal ${name}`, 'wait', (stored) => queue.waitForSignal(stored, name, wait));
  };
  const ask = async (name: string, text: string, options: AskOptions = {}) => {
    const { choices, allow } = options;
    if (Array.isArray(options) || ![[name, text], choices ?? [], allow ?? []].every(isStrings)) {
      throw wrongArgument(
        new TypeError(`The question '${name}' needs strings as its name and text, and arrays of them in { choices, allow }`),
      );
    }
    if (allow?.length === 0) throw wrongArgument(new RangeError(`Nobody could answer '${name}': allow a member, or leave out allow`));
    const question = { name, text, ...(choices && { choices: [...choices] }), ...(allow && { allow: [...allow] }), ...checked(options) };
    return await pause(`ask ${name}`, 'question', (stored) => questions.ask(stored, question));
  };
  return {
    emit(body) {
      const emitted = emit(body);
      emitted.catch(ignore); // a callback for tokens may be unable to await it
      return emitted;
    },
    async spawn(name, service, body, options) {
      const [child] = await pause(name, 'spawn', (stored) => queue.spawn([{ ...options, service, body, name: stored }]));
      return child as ChildJob;
    },
    async spawnAll(name, requests) {
      const jobs = keyed(requests);
      return await pause(name, 'spawn', (stored) => queue.spawn(jobs.map(([key, job]) => ({ ...job, name: `${stored}[${key}]` }))));
    },
    join: async (children, options) => (await joinSettled(children, options)).map(resultOrThrow) as Each<typeof children, ChildResult>,
    joinSettled: async (children, options) => (await joinSettled(children, options)) as Each<typeof children, ChildOutcome>,
    waitForSignal: waitForSignal as JobFlows['waitForSignal'],
    ask(name, text, options) {
      const answer = ask(name, text, options);
      answer.catch(ignore); // an earlier question may end the handler before it awaits this one
      return answer as Promise<JobAnswer>;
    },
  };
}

function isStrings(list: unknown): boolean {
  return Array.isArray(list) && list.every((each) => typeof each === 'string');
}

/** Copies each request, since a generator may yield one object again and again. */
function keyed(requests: Parameters<JobFlows['spawnAll']>[1]): [string | number, ChildRequest][] {
  if (requests instanceof Promise) throw wrongArgument(new TypeError('spawnAll needs the requests, not a promise: await it'));
  const entries: Iterable<ChildRequest | [string, ChildRequest]> = Symbol.iterator in requests ? requests : Object.entries(requests);
  return Array.from(entries, (entry, index) => (Array.isArray(entry) ? [entry[0], { ...entry[1] }] : [index, { ...entry }]));
}

function resultOrThrow({ result, error }: ChildOutcome): ChildResult {
  if (error) throw new PermanentError(error.code, error.message, { cause: error });
  return result;
}

/** Refuses what JSON would turn into null, since the job would then wait for ever. */
function checked({ timeoutMs }: WaitOptions = {}): WaitOptions {
  if (timeoutMs === undefined) return {};
  if (!Number.isFinite(timeoutMs) || timeoutMs < 0) throw wrongArgument(new RangeError(`The option timeoutMs cannot be ${timeoutMs}`));
  return { timeoutMs: Math.ceil(timeoutMs) };
}
