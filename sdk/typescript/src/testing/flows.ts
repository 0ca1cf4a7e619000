import { Buffer } from 'node:buffer';
import { randomBytes } from 'node:crypto';
import { withChunks } from '../contents.js';
import { CallError, PermanentError, UnibusError } from '../errors.js';
import type { ChildOutcome, FlowStore, NamedRequest, SignalOptions, WaitOptions } from '../flows.js';
import type { WithJson } from '../json.js';
import type { Poll } from '../run/host.js';
import type { Body, ChildJob, ChildRequest, Content, JobRequest, JobSignal } from '../types.js';
import { contentOf, ENDPOINT, smallContentOf } from './content.js';
import type { FakeHost } from './host.js';

const MAX_CHILDREN = 100_000;

/** A child of a fake job, with its content and its options. */
export type SpawnedChild = ChildJob & Omit<ChildRequest, 'body'> & WithJson<Content>;

/** Gives the result of a child, or nothing if its service has no handler. */
type ChildRunner = (child: SpawnedChild) => Promise<WithJson<Content>> | undefined;

/** A queue stores the deadlines and decisions of waits as steps. Their limit ends a handler that waits again after each time-out. */
export type StepBudget = { countAsStep(wait: string): void };

/** Ends a run whose handler waits for something that the test has not provided. */
export class EndlessWait extends Error {}

/** Keeps the children, signals and output of a fake job. */
export class FakeFlows implements FlowStore {
  readonly children = new Map<string, SpawnedChild>();
  readonly emitted: WithJson<Content>[] = [];
  /** The signals, each with its tick. */
  readonly #signals = new Map<WithJson<JobSignal>, number>();
  readonly #heard = new Set<WithJson<JobSignal>>();
  readonly #outcomes = new Map<string, ChildOutcome>();
  /** The tick at which each child has ended, or nothing if it stays open. */
  readonly #ends = new Map<string, Promise<number | undefined>>();
  readonly #joins = new Set<string>();
  /** The names of the children that the handler has begun to join. */
  readonly #joined = new Set<string>();
  readonly #host: FakeHost;
  readonly #submitter: string;
  readonly #budget: StepBudget;
  readonly #run: ChildRunner;

  constructor(submitter: string, host: FakeHost, budget: StepBudget, run: ChildRunner) {
    this.#host = host;
    this.#budget = budget;
    this.#submitter = submitter;
    this.#run = run;
  }

  async emit(body: Body): Promise<void> {
    this.emitted.push(smallContentOf('A part of output', body));
  }

  async spawn(_name: string, requests: NamedRequest[]): Promise<Poll<ChildJob[]>> {
    const count = this.children.size + requests.filter(({ name }) => !this.children.has(name)).length;
    if (count > MAX_CHILDREN) throw new PermanentError('too-many-children', `A job has at most ${MAX_CHILDREN} children`);
    return { value: requests.map((request) => ({ name: request.name, id: (this.children.get(request.name) ?? this.#add(request)).id })) };
  }

  #add({ body = new Uint8Array(), ...request }: NamedRequest & Partial<JobRequest>): SpawnedChild {
    if (request.key !== undefined) throw new PermanentError('invalid-child', 'A child has no key: its name makes it unique');
    if ((request.ifBusy ?? 'wait') !== 'wait' || request.debounceMs !== undefined) {
      throw new PermanentError('invalid-child', 'A child cannot skip, replace or debounce, since its parent needs its own result');
    }
    const child = Object.assign(contentOf(body), request, { id: randomBytes(16).toString('hex') });
    this.children.set(child.name, child);
    return child;
  }

  async join(name: string, names: string[], { timeoutMs }: WaitOptions): Promise<Poll<ChildOutcome[]>> {
    const children = names.map((each) => this.#childNamed(each));
    if (timeoutMs !== undefined) this.#budget.countAsStep(name);
    this.#joins.add(name);
    for (const each of names) this.#joined.add(each);
    const poll = this.#host.poll(name, { timeoutMs, providedAt: () => this.#endOf(children) }, () => this.#outcomesOf(children, timeoutMs));
    if (poll === 'pending') return poll;
    await this.#endOf(children); // a changed handler may join further children under this name
    return { ...poll, value: this.#outcomesOf(children, timeoutMs) };
  }

  #childNamed(name: string): SpawnedChild {
    const child = this.children.get(name);
    if (!child) throw new PermanentError('child-unknown', `This job has not spawned a child named '${name}'`);
    return child;
  }

  /** Runs each child once, and gives the tick at which the last has ended. */
  async #endOf(children: SpawnedChild[]): Promise<number | undefined> {
    let last = 0;
    for (const child of children) {
      if (!this.#ends.has(child.name)) this.#ends.set(child.name, this.#settle(child));
      last = Math.max(last, (await this.#ends.get(child.name)) ?? Number.POSITIVE_INFINITY);
    }
    return Number.isFinite(last) ? last : undefined;
  }

  async #settle(child: SpawnedChild): Promise<number | undefined> {
    const { name, id } = child;
    const outcome = await this.#run(child)?.then(
      (content) => ({ name, id, result: withChunks(Object.assign(content, { worker: ENDPOINT, attempt: 1 })) }),
      (cause) => {
        if (cause instanceof EndlessWait) return undefined;
        const code = cause instanceof CallError ? cause.code : 'failed';
        return { name, id, error: new CallError(code, `The child '${name}' has failed as ${code}`, { cause }) };
      },
    );
    if (outcome) this.#outcomes.set(name, outcome);
    return outcome && this.#host.tick();
  }

  #outcomesOf(children: SpawnedChild[], timeoutMs: number | undefined): ChildOutcome[] {
    return children.map(({ name, id, service }) => {
      const outcome = this.#outcomes.get(name);
      if (!outcome && timeoutMs === undefined) {
        throw new EndlessWait(`The job would wait for ever: give the option children a handler for '${service}' that ends`);
      }
      return outcome ?? { name, id, error: new CallError('deadline', `The child '${name}' was open at the time-out`, { ran: 'unknown' }) };
    });
  }

  /** Runs the children for which a job waits after its handler has succeeded, and throws the first failure. An open one holds nothing up. */
  async awaitUnjoined(): Promise<void> {
    const isDelayed = ({ delayMs, at }: SpawnedChild) => Boolean(delayMs) || (at?.getTime() ?? 0) > Date.now();
    const awaited = [...this.children.values()].filter((child) => !this.#joined.has(child.name) && !isDelayed(child));
    await this.#endOf(awaited);
    const error = awaited.map(({ name }) => this.#outcomes.get(name)?.error).find(Boolean);
    if (error) throw new PermanentError(error.code, `The handler has returned without a join. ${error.message}`);
  }

  /** Lets the children that have stayed open run again. */
  resumeOpen(): void {
    for (const name of this.#ends.keys()) if (!this.#outcomes.has(name)) this.#ends.delete(name);
  }

  /** Forgets the children that are not done, as the retry of their parent does. */
  keepOnlyDone(): void {
    for (const name of this.children.keys()) {
      if (this.#outcomes.get(name)?.result) continue;
      this.children.delete(name);
      this.#outcomes.delete(name);
      this.#ends.delete(name);
    }
    for (const name of this.#joins) this.#host.forget(name);
    this.#joins.clear();
  }

  addSignal(signal: WithJson<JobSignal>): boolean {
    const first = [...this.#signals.keys()].find(({ name, sender }) => name === signal.name && sender === signal.sender);
    if (!first) this.#signals.set(signal, this.#host.tick());
    else if (first.type !== signal.type || Buffer.compare(first.data, signal.data) !== 0) {
      throw new UnibusError(
        'signal-repeated',
        `The job has the signal '${first.name}' of this sender with other content: use another name`,
      );
    }
    return !first;
  }

  async waitForSignal(name: string, signalName: string, options: SignalOptions): Promise<Poll<WithJson<JobSignal> | undefined>> {
    const { allow = [this.#submitter], timeoutMs } = options;
    if (allow.length === 0) throw new UnibusError('invalid-params', 'Nobody could send the signal: allow at least one member');
    const find = () => [...this.#signals].find(([signal]) => signal.name === signalName && allow.includes(signal.sender)) ?? [];
    return this.#host.poll(name, { timeoutMs, providedAt: () => find()[1] }, () => {
      const [heard] = find();
      if (!heard && timeoutMs === undefined) {
        throw new EndlessWait(`The job would wait for ever: call sendSignal('${signalName}') before run, for a sender that it accepts`);
      }
      if (heard && this.#heard.has(heard)) {
        throw new PermanentError('signal-name-reused', `An earlier wait has got the signal '${signalName}': give each turn its own name`);
      }
      if (!heard) this.#budget.countAsStep(`deadline of ${name}`);
      this.#budget.countAsStep(name);
      if (heard) this.#heard.add(heard);
      return heard;
    });
  }
}
