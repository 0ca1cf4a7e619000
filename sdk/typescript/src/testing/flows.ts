import { randomBytes } from 'node:crypto';
import { withChunks } from '../contents.js';
import { CallError, PermanentError, UnibusError } from '../errors.js';
import type { ChildOutcome, FlowStore, NamedRequest, SignalOptions, WaitOptions } from '../flows.js';
import type { WithJson } from '../json.js';
import type { Body, ChildJob, ChildRequest, Content, JobSignal } from '../types.js';
import { contentOf, ENDPOINT, smallContentOf } from './content.js';

const MAX_CHILDREN = 1000;

/** A child of a fake job, with its content and its options. */
export type SpawnedChild = ChildJob & Omit<ChildRequest, 'body'> & WithJson<Content>;

/** Gives the result of a child, or nothing if its service has no handler. */
type ChildRunner = (child: SpawnedChild) => Promise<WithJson<Content>> | undefined;

/** A queue stores the deadlines and decisions of waits as steps. Their limit ends a handler that waits again after each time-out. */
export type StepBudget = { countAsStep(wait: string): void };

/** Ends a run whose handler waits for something that the test has not provided. */
export class EndlessWait extends Error {}

/** Keeps the children, signals and output of a fake job. Each wait ends the handler once, so that a test sees what a replay repeats. */
export class FakeFlows implements FlowStore {
  readonly children = new Map<string, SpawnedChild>();
  readonly emitted: WithJson<Content>[] = [];
  readonly #signals: WithJson<JobSignal>[] = [];
  readonly #outcomes = new Map<string, ChildOutcome>();
  readonly #open = new Set<string>();
  readonly #joins = new Set<string>();
  readonly #answers = new Map<string, WithJson<JobSignal> | undefined>();
  readonly #submitter: string;
  readonly #budget: StepBudget;
  readonly #run: ChildRunner;

  constructor(submitter: string, budget: StepBudget, run: ChildRunner) {
    this.#budget = budget;
    this.#submitter = submitter;
    this.#run = run;
  }

  async emit(body: Body): Promise<void> {
    this.emitted.push(smallContentOf('A part of output', body));
  }

  async spawn(requests: NamedRequest[]): Promise<ChildJob[]> {
    return requests.map((request) => ({ name: request.name, id: (this.children.get(request.name) ?? this.#add(request)).id }));
  }

  #add({ body = new Uint8Array(), ...request }: NamedRequest & { key?: string }): SpawnedChild {
    if (request.key !== undefined) throw new PermanentError('invalid-child', 'A child has no key: its name makes it unique');
    if (this.children.size >= MAX_CHILDREN) throw new PermanentError('too-many-children', `A job has at most ${MAX_CHILDREN} children`);
    const child = Object.assign(contentOf(body), request, { id: randomBytes(16).toString('hex') });
    this.children.set(child.name, child);
    return child;
  }

  async join(name: string, children: string[], options: WaitOptions): Promise<ChildOutcome[] | 'asleep'> {
    const outcomes: ChildOutcome[] = [];
    for (const child of children) outcomes.push(this.#outcomes.get(child) ?? (await this.#settle(child, options)));
    if (this.#joins.has(name)) return outcomes;
    if (options.timeoutMs !== undefined) this.#budget.countAsStep(name);
    this.#joins.add(name);
    return 'asleep';
  }

  async #settle(name: string, { timeoutMs }: WaitOptions): Promise<ChildOutcome> {
    const child = this.children.get(name);
    if (!child) throw new PermanentError('child-unknown', `This job has not spawned a child named '${name}'`);
    const { id, service } = child;
    const running = this.#open.has(name) ? undefined : this.#run(child);
    const outcome = await running?.then(
      (content) => ({ name, id, result: withChunks(Object.assign(content, { worker: ENDPOINT, attempt: 1 })) }),
      (cause) => {
        if (cause instanceof EndlessWait) return undefined;
        const code = cause instanceof CallError ? cause.code : 'failed';
        return { name, id, error: new CallError(code, `The child '${name}' has failed as ${code}`, { cause }) };
      },
    );
    if (outcome) {
      this.#outcomes.set(name, outcome);
      return outcome;
    }
    this.#open.add(name);
    if (timeoutMs === undefined) {
      throw new EndlessWait(`The job would wait for ever: give the option children a handler for '${service}' that ends`);
    }
    return { name, id, error: new CallError('deadline', `The child '${name}' was open at the time-out`, { ran: 'unknown' }) };
  }

  /** Forgets the children that are not done, as the retry of their parent does. */
  keepOnlyDone(): void {
    for (const name of this.children.keys()) {
      if (this.#outcomes.get(name)?.result) continue;
      this.children.delete(name);
      this.#outcomes.delete(name);
    }
    this.#open.clear();
    this.#joins.clear();
  }

  addSignal(signal: WithJson<JobSignal>): boolean {
    const isFirst = !this.#signals.some(({ name, sender }) => name === signal.name && sender === signal.sender);
    if (isFirst) this.#signals.push(signal);
    return isFirst;
  }

  async waitForSignal(name: string, signalName: string, options: SignalOptions): Promise<WithJson<JobSignal> | undefined | 'asleep'> {
    const { allow = [this.#submitter], timeoutMs } = options;
    if (allow.length === 0) throw new UnibusError('invalid-params', 'Nobody could send the signal: allow at least one member');
    if (this.#answers.has(name)) return this.#answers.get(name);
    const heard = this.#signals.find((signal) => signal.name === signalName && allow.includes(signal.sender));
    if (!heard && timeoutMs === undefined) {
      throw new EndlessWait(`The job would wait for ever: call sendSignal('${signalName}') before run, for a sender that it hears`);
    }
    if (heard && [...this.#answers.values()].includes(heard)) {
      throw new PermanentError('signal-name-reused', `An earlier wait has got the signal '${signalName}': give each turn its own name`);
    }
    if (!heard) this.#budget.countAsStep(`deadline of ${name}`);
    this.#budget.countAsStep(name);
    this.#answers.set(name, heard);
    return 'asleep';
  }
}
