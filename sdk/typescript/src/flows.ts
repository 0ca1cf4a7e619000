// The children, signals, questions and live output of one run of a job's handler.
import { type CallError, PermanentError } from './errors.js';
import { wrongArgument } from './failures.js';
import type { WithJson } from './json.js';
import type { Poll } from './run/host.js';
import type { PartSource, StepRun } from './run/run.js';
import { listSnapshots, snapshotJob } from './snapshots.js';
import type { Body, ChildJob, ChildRequest, JobAnswer, JobBody, JobResult, JobSignal, LargeContent } from './types.js';
import { handled } from './waiting.js';

export type ChildResult = WithJson<JobResult> & LargeContent;

/** The result or the error of a child. An error has the child's own code, `cancelled`, or `deadline` if it was open at the time-out. */
export type ChildOutcome = ChildJob &
  ({ readonly result: ChildResult; readonly error?: undefined } | { readonly result?: undefined; readonly error: CallError });

export interface WaitOptions {
  /** Counts from the first run of the handler that reaches the wait. There is none by default, and 0 has passed at once. */
  timeoutMs?: number | undefined;
}

export interface SignalOptions extends WaitOptions {
  /** The endpoints that are accepted. By default, these are the managers of the service and the submitter of the root job. */
  allow?: readonly string[] | undefined;
}

/**
 * How a handler works with other jobs and with people. All methods but `emit` can end the handler with a
 * `JobSleep`, as `sleep` does. Waits combine freely, as with `Promise.all` or `Promise.race`, and a replay has the same winner.
 */
export interface JobFlows {
  /** Shows at most 64 KiB to those who follow the job's `output`. It never waits for them, and stores nothing. */
  emit(body: Body): Promise<void>;
  /**
   * Starts a child once, however often the handler runs. It is named like a step.
   * If the handler succeeds without joining it, the job waits for the child and fails with it, unless the child has a delay.
   */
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
  /** The names or endpoints of the members who are accepted. By default, these are the room's owners. */
  allow?: readonly string[] | undefined;
}

/** How a handler asks a person. Questions side by side are open together. */
export interface JobQuestions {
  /**
   * Frees the worker as `sleep` does, until a person has answered.
   * A changed question is asked again, so make its text from the job's content and from steps.
   */
  ask(name: string, text: string, options?: Omit<AskOptions, 'timeoutMs'> & { timeoutMs?: undefined }): Promise<JobAnswer>;
  /** Asks a person, and gives `undefined` after the time-out. Among questions alone, that counts from the end of the earlier ones. */
  ask(name: string, text: string, options?: AskOptions): Promise<JobAnswer | undefined>;
}

/** What a handler has given to `ask`. */
export type AskedQuestion = AskOptions & { name: string; text: string };

type Each<C, T> = { -readonly [I in keyof C]: T };

export type NamedRequest = ChildRequest & { name: string };

/** The queue, or a fake of it. It takes names as they are stored. */
export interface FlowStore {
  emit(body: Body, source: PartSource): Promise<void>;
  spawn(name: string, children: NamedRequest[]): Promise<Poll<ChildJob[]>>;
  join(name: string, children: string[], options: WaitOptions): Promise<Poll<ChildOutcome[]>>;
  waitForSignal(name: string, signalName: string, options: SignalOptions): Promise<Poll<WithJson<JobSignal> | undefined>>;
}

/** The questions in a queue, or in a fake of it. */
export interface QuestionStore {
  ask(name: string, question: AskedQuestion, inTurn: boolean): Promise<Poll<JobAnswer | undefined>>;
  /** Gives the question that an earlier run has last asked under a stored name. */
  find(name: string): Promise<AskedQuestion | undefined>;
}

export function refuse(error: unknown): never {
  throw wrongArgument(error);
}

export function flowsOf(
  queue: FlowStore,
  questions: QuestionStore,
  currentRun: () => StepRun,
): JobFlows & JobQuestions & { withdraw(name: string): Promise<boolean> } {
  const emit = async (body: Body) => {
    const run = currentRun();
    if (run.abort.signal.aborted) await run.refuseReport();
    const source = run.emittingStep();
    await run.output.emit(body, source.stepTry, (whole) => queue.emit(whole, source)).catch(refuse);
  };
  const joinSettled = async (children: readonly ChildJob[], options?: WaitOptions) => {
    const names = children.map(({ name }) => name);
    if (names.some((name) => typeof name !== 'string'))
      throw wrongArgument(new TypeError('A join takes the children that spawn gives: await each spawn'));
    const wait = checked(options);
    if (names.length === 0) return [];
    const run = currentRun();
    const name = run.firstNoted(names.map((each) => `join ${each}`)) ?? `join ${names[0]}`; // a replay may give them in another order
    return await run.wait(name, 'join', (stored) => queue.join(stored, names, wait));
  };
  const waitForSignal = async (name: string, options?: SignalOptions) => {
    const wait = { ...checked(options), allow: Array.isArray(options?.allow) ? [...options.allow] : options?.allow };
    return await currentRun().wait(`signal ${name}`, 'signal', (stored) => queue.waitForSignal(stored, name, wait));
  };
  const ask = async (name: string, text: string, options: AskOptions = {}) => {
    const question = questionOf(name, text, options);
    const run = currentRun();
    return await run.wait(`ask ${name}`, 'question', (stored) => questions.ask(stored, question, run.asksInTurn));
  };
  return {
    emit: (body) => handled(emit(body)), // a callback for tokens may be unable to await it
    async spawn(name, service, body, options) {
      const job = snapshotJob({ ...options, service, body });
      const [child] = await currentRun().wait(name, 'spawn', (stored) => queue.spawn(stored, [{ ...job, name: stored }]));
      return child as ChildJob;
    },
    async spawnAll(name, requests) {
      const jobs = keyed(requests);
      return await currentRun().wait(name, 'spawn', (stored) =>
        queue.spawn(
          stored,
          jobs.map(([key, job]) => ({ ...job, name: `${stored}[${key}]` })),
        ),
      );
    },
    // A wait may fail while the handler still awaits another.
    join: (children, options) =>
      handled(joinSettled(children, options).then((all) => all.map(resultOrThrow) as Each<typeof children, ChildResult>)),
    joinSettled: (children, options) => handled(joinSettled(children, options)) as Promise<Each<typeof children, ChildOutcome>>,
    waitForSignal: (name, options) => handled(waitForSignal(name, options)) as Promise<WithJson<JobSignal>>,
    ask: (name, text, options) => handled(ask(name, text, options)) as Promise<JobAnswer>,
    async withdraw(name) {
      if (typeof name !== 'string') throw wrongArgument(new TypeError('withdraw takes the name of a question'));
      return await currentRun().withdraw(`ask ${name}`, new PermanentError('question-withdrawn', `The question '${name}' was withdrawn`));
    },
  };
}

/** Checks and copies the arguments of `ask`. */
export function questionOf(name: string, text: string, options: AskOptions): AskedQuestion {
  const { choices, allow } = options;
  if (Array.isArray(options) || ![[name, text], choices ?? [], allow ?? []].every(isStrings)) {
    throw wrongArgument(
      new TypeError(`The question '${name}' needs strings as its name and text, and arrays of them in { choices, allow }`),
    );
  }
  if (allow?.length === 0) throw wrongArgument(new RangeError(`Nobody could answer '${name}': allow a member, or leave out allow`));
  return { name, text, ...(choices && { choices: [...choices] }), ...(allow && { allow: [...allow] }), ...checked(options) };
}

function isStrings(list: unknown): boolean {
  return Array.isArray(list) && list.every((each) => typeof each === 'string');
}

/** Copies each request, since a generator may yield one object again and again. */
function keyed(requests: Parameters<JobFlows['spawnAll']>[1]): [string | number, ChildRequest][] {
  if (requests instanceof Promise) throw wrongArgument(new TypeError('spawnAll needs the requests, not a promise: await it'));
  const entries: Iterable<ChildRequest | [string, ChildRequest]> = Symbol.iterator in requests ? requests : Object.entries(requests);
  const snapshot = listSnapshots();
  return Array.from(entries, (entry, index) => (Array.isArray(entry) ? [entry[0], snapshot(entry[1])] : [index, snapshot(entry)]));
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
