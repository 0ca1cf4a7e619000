import { AsyncLocalStorage, AsyncResource } from 'node:async_hooks';
import { CallError, GatewayError, JobSleep, PermanentError } from '../errors.js';
import { StepFailures } from '../failures.js';
import type { Body, Content } from '../types.js';
import { deferred, ignore, onAbort } from '../waiting.js';
import { realTimers } from './clock.js';
import type { History, Poll, RunHost } from './host.js';
import { MAX_NAME, NameCounts, storedName } from './names.js';
import { RunNotes } from './notes.js';
import { type OperationKind, type Outcome, RunOperation } from './operation.js';
import { RunOrder } from './order.js';
import { OutputJoiner } from './output.js';
import { RunPast } from './past.js';
import { MAX_REFUSALS, Refusals } from './refusals.js';
import { excuse } from './rejections.js';
import { KeptRetries } from './retries.js';
import type { RunWarnings } from './warnings.js';

const FINISH_MS = 60_000;
/** A replay may not repeat these errors, so the work would follow its fallback. */
const FATAL = ['child-changed', 'question-changed', 'invalid-question'];

/** The step that emits a part, as the gateway takes it. */
export type PartSource = { step?: string | undefined; stepTry?: number | undefined };

/** The values of steps in the queue, or in a fake of it. */
export interface ValueStore {
  find(name: string): Promise<Content | undefined>;
  /**
   * Gives the value that counts, and may give the names that the job has gained, in their order.
   * If it still has work to do after the queue's answer, it passes those names to `gain` first, so that they keep that order.
   */
  store(name: string, value: Body, gain: (steps: string[]) => void): Promise<Content & { steps?: string[] }>;
}

const enclosing = new AsyncLocalStorage<{ run: StepRun; steps: readonly RunOperation[] }>();

export function nextTurn(): Promise<void> {
  return new Promise((resolve) => realTimers.setImmediate(resolve));
}

/** One call of a handler. It names the operations, and finds or stores their values. */
export class StepRun {
  readonly abort: AbortController;
  readonly failures = new StepFailures();
  readonly counts = new NameCounts();
  readonly output = new OutputJoiner();
  /** Is false if the handler knows its result without its stored steps. */
  expectsReplay = true;
  readonly #host: RunHost;
  readonly #values: ValueStore;
  readonly #warnings: RunWarnings;
  readonly #past: RunPast;
  readonly #notes: RunNotes;
  readonly #order: RunOrder;
  readonly #retries: KeptRetries;
  readonly #refusals = new Refusals(() => this.#warnings.givenUp(MAX_REFUSALS));
  #firstReplayedTimeout: RunOperation | undefined;
  #begun = 0;
  #asksInTurn = true;
  #isEnded = false;
  /** Is true once the run parks, except in the turn of its {@link JobSleep}. What begins then is a reaction, such as an undo. */
  #isLate = false;

  constructor(abort: AbortController, host: RunHost, history: History, values: ValueStore, warnings: RunWarnings) {
    this.abort = abort;
    this.#host = host;
    this.#values = values;
    this.#warnings = warnings;
    this.#past = new RunPast(history);
    this.#notes = new RunNotes(host, this.#past);
    this.#retries = new KeptRetries(this.#notes);
    this.#order = new RunOrder(host, this.#past, this.#notes, {
      closing: (operation, outcome) => this.#close(operation, outcome),
      skipping: (ids) => warnings.changedCode(ids),
      timedOut: (step, isReplayed) => {
        this.#retries.timeOut(step);
        if (isReplayed) this.#firstReplayedTimeout ??= step;
      },
      blocked: (rival, head) => warnings.blockedOutcome(rival, head),
      park: (waits) => this.#park(waits),
      fail: (error) => this.fail(error),
    });
  }

  /** Is true until a question and a wait of another kind have been open together. */
  get asksInTurn(): boolean {
    return this.#asksInTurn;
  }

  /** The last line of the error of a failed attempt. It is set once the run has replayed a native time-out. */
  get advice(): string | undefined {
    return (
      this.#firstReplayedTimeout &&
      `A native time-out of an earlier run counts as the outcome of the step '${this.#firstReplayedTimeout.stored}'. ` +
        "Put the time-out inside the step's work, where it is an ordinary failure that each attempt tries again."
    );
  }

  /** Runs a handler, and then lets its steps finish. */
  async around<T>(handler: () => T): Promise<Awaited<T>> {
    this.failures.hasHandler = true;
    try {
      const result = await this.#callAndFinish(handler);
      if (this.failures.fatal) throw this.failures.fatal;
      return result;
    } catch (error) {
      if (!this.abort.signal.aborted) await this.#retries.forgetCausesOf(error);
      throw this.failures.fatal ?? error;
    }
  }

  /** Begins a step, whose body gives its value or its kept failure. */
  step<T>(name: string, body: (step: RunOperation) => Promise<T | PermanentError>): Promise<T> {
    return this.#begin(name, 'step', async (step) => {
      const keep = this.#past.keepOf(step.id);
      if (keep?.counts) this.counts.skipInside(step, keep.counts);
      if (keep) throw this.#retries.replay(step, keep.error ?? '');
      const value = await enclosing.run({ run: this, steps: [...step.outer, step] }, body, step);
      return value instanceof PermanentError ? { kind: 'end', error: value } : { kind: 'end', value };
    });
  }

  /** Begins a wait or a spawn. */
  wait<T>(name: string, kind: Exclude<OperationKind, 'step'>, poll: (stored: string) => Promise<Poll<T>>): Promise<T> {
    return this.#begin(name, kind, async (operation) => {
      if (operation.isWait) this.#warnings.waiting();
      this.#notes.send();
      const answer = await poll(operation.stored).catch((error) => {
        if (error instanceof CallError && FATAL.includes(error.code)) this.fail(new PermanentError(error.code, error.message));
        throw error;
      });
      return answer === 'pending' ? answer : { kind: 'end', ...answer };
    });
  }

  /** Cancels the open question of a name with an error. Gives false if there is none. */
  async withdraw(name: string, error: PermanentError): Promise<boolean> {
    try {
      this.#checkRunning(this.#outer());
    } catch (error) {
      return await this.refuse(error);
    }
    const question = this.#order.open.find((operation) => operation.kind === 'question' && operation.name === name);
    if (!question || this.#isEnded) return false;
    if (this.#past.mustEnd(question.id)) {
      this.fail(
        new CallError('replay-diverged', `'${name}' is withdrawn, but has ended in an earlier run: let no native timer decide that`),
      );
      throw this.failures.fatal;
    }
    question.result.reject(this.#excused(error));
    await this.#cancel(question);
    return true;
  }

  /** Ends the work of a step, and closes the waits inside it. If the step is to be stored, a replay would never begin them. */
  endWork(step: RunOperation, { isFinal }: { isFinal: boolean }): void {
    for (const wait of this.#order.open.filter((operation) => operation.isWait && operation.outer.includes(step))) {
      if (isFinal) void this.#cancel(wait);
      else this.#order.drop(wait);
    }
    step.isOver = true;
    this.output.endStep(step.number);
    if (step.refusal) throw step.refusal;
    if (isFinal && this.#isLate) this.#warnings.lateResult(`the value of '${step.stored}'`);
  }

  /** Asks the queue only for a name that may be stored, or that it will refuse. */
  async find(name: string): Promise<Content | undefined> {
    this.abort.signal.throwIfAborted();
    const isValid = typeof name === 'string' && name.length > 0 && name.length <= MAX_NAME && !/\p{Surrogate}/u.test(name);
    return isValid && this.#past.lacks(name) ? undefined : await this.#values.find(name);
  }

  async store(name: string, value: Body): Promise<Content> {
    this.abort.signal.throwIfAborted();
    this.#notes.send();
    const stored = await this.#values.store(name, value, (steps) => this.#past.addSteps(steps));
    this.#past.addSteps([...(stored.steps ?? []), name]);
    return stored;
  }

  /** Returns true if an earlier run has gone on to the next try of the calling step. The caller must then fail without its work. */
  skipRetriedWork(): boolean {
    const step = this.#outer().at(-1);
    if (!step || !this.#past.wasRetried(step.id)) return false;
    this.#past.voidInside(step.id);
    return true;
  }

  /** Rejects a progress or an emit after the job's signal has aborted, unless the handler is given up. */
  refuseReport(): Promise<never> {
    const { reason } = this.abort.signal;
    if (this.failures.hasHandler) this.#refusals.countReport(reason);
    return this.#refusals.isGivenUp ? this.#abandonCaller() : Promise.reject(reason);
  }

  /** Logs a clause about the handler. */
  warn(clause: string): void {
    this.#warnings.tell(clause);
  }

  emittingStep(): PartSource {
    const step = this.#outer().findLast(({ isOver }) => !isOver);
    return { step: step?.stored, stepTry: step?.number };
  }

  async #begin<T>(name: string, kind: OperationKind, body: (operation: RunOperation) => Promise<Outcome | 'pending'>): Promise<T> {
    const outer = this.#outer();
    if (this.#isLate && !this.#refusals.isGivenUp) this.#warnings.lateOperation(name);
    try {
      this.#checkRunning(outer);
    } catch (error) {
      return await this.refuse(error);
    }
    this.#checkOverlap(name, kind, outer);
    if (this.#begun++ === 0) onAbort(this.abort.signal, (reason) => this.#order.stop(this.#excused(reason)));
    const count = this.counts.next(name);
    if (count > 1) this.#warnings.repeatedName(name);
    const stored = storedName(name, count);
    const caller = new AsyncResource('unibus.operation'); // keeps the trace of the branch, though another may cause the start
    const perform = () => caller.runInAsyncScope(() => this.#perform(operation, body));
    const operation: RunOperation = new RunOperation({
      kind,
      name,
      count,
      stored,
      id: this.#past.nextId(stored),
      number: this.#begun,
      outer,
      perform,
    });
    if (!operation.isWait) this.#retries.goOnWith(name);
    else this.#asksInTurn &&= !this.#order.open.some((other) => other.isWait && (other.kind === 'question') !== (kind === 'question'));
    this.#retries.begin(operation);
    this.#order.begin(operation);
    try {
      return (await operation.result.promise) as T;
    } catch (error) {
      if (this.failures.fatal) this.#spoil(outer);
      throw error;
    }
  }

  /** Rejects a call that cannot begin, unless the handler is given up. */
  async refuse(error: unknown): Promise<never> {
    const isOver = this.abort.signal.aborted || this.failures.fatal || this.#isEnded;
    if (isOver && this.failures.hasHandler) this.#refusals.count(error);
    if (this.#refusals.isGivenUp) return await this.#abandonCaller();
    if (!this.abort.signal.aborted) await nextTurn(); // a branch that tries again and again must not hold the loop
    throw error;
  }

  /** Returns a promise that never settles. So the steps around the caller cannot finish, and the run does not wait for them. */
  #abandonCaller(): Promise<never> {
    this.#order.abandon(this.#outer());
    return new Promise(ignore);
  }

  async #perform(operation: RunOperation, body: (operation: RunOperation) => Promise<Outcome | 'pending'>): Promise<Outcome | 'pending'> {
    try {
      return await body(operation);
    } catch (error) {
      return { kind: 'fail', error: error === this.abort.signal.reason ? this.#excused(error) : error };
    }
  }

  #close(operation: RunOperation, outcome: Outcome): void {
    if (!this.#isEnded) this.#retries.answer(operation);
    if ('error' in outcome) this.#retries.add(operation, outcome.error, this.counts.inside(operation));
    if (outcome.kind === 'end') {
      this.counts.count(operation);
      this.#warnings.stepEnded(operation);
    } else if (operation.kind === 'step') {
      this.counts.fail(operation);
      if (!operation.keepsFailure && !this.#past.keepOf(operation.id)) this.#warnings.stepFailed(operation);
    }
  }

  #cancel(wait: RunOperation): Promise<void> {
    this.counts.count(wait);
    return this.#order.cancel(wait);
  }

  async #park(waits: RunOperation[]): Promise<void> {
    this.#isLate = true;
    this.#warnings.waiting();
    this.#notes.send();
    await this.#host.park(waits.map(({ stored }) => stored));
    this.#isLate = false;
    this.abort.abort(new JobSleep('The job waits: let this error end the handler'));
    realTimers.setImmediate(() => {
      this.#isLate = true;
    });
  }

  /** Fails the attempt, whoever catches the error. */
  fail(error: unknown): void {
    if (this.abort.signal.aborted || this.failures.fatal) return;
    this.failures.fatal = this.#excused(error);
    this.#order.stop(this.failures.fatal);
  }

  async #callAndFinish<T>(handler: () => T): Promise<Awaited<T>> {
    try {
      const result = await Promise.race([handler(), this.#refusals.givenUp]);
      if (this.#isLate) this.#warnings.lateResult('its result');
      const unused = this.expectsReplay && !this.abort.signal.aborted && this.#past.unusedStep();
      if (unused) this.#warnings.unusedStep(unused);
      return result;
    } finally {
      this.#isEnded = true;
      const finishing = this.#begun > 0 && this.#order.finish();
      if (finishing) await this.#awaitSteps(finishing);
      this.output.end();
    }
  }

  async #awaitSteps(finishing: Promise<void>): Promise<void> {
    const givenUp = deferred();
    const timer = setTimeout(() => {
      this.#warnings.lostSteps(FINISH_MS);
      givenUp.resolve();
    }, FINISH_MS);
    // The next gateway could bring the same job back, while its steps still run here.
    onAbort(this.abort.signal, (reason) => (reason instanceof GatewayError ? timer.unref() : givenUp.resolve()));
    await Promise.race([finishing, givenUp.promise]);
    clearTimeout(timer);
  }

  #checkRunning(outer: readonly RunOperation[]): void {
    if (this.abort.signal.aborted) throw this.#excused(this.abort.signal.reason);
    if (this.failures.fatal) throw this.#spoil(outer);
    for (const { refusal } of outer) if (refusal) throw refusal;
    const expired = outer.find(({ timeout }) => timeout?.aborted);
    if (expired) throw this.#excused(expired.timeout?.reason);
    if (this.#isEnded && outer.every(({ isOver }) => isOver)) throw excuse(new CallError('ended', 'The handler of the job has returned'));
  }

  /** Returns the fatal error for an operation inside these steps. Their work may catch it, so they store nothing. */
  #spoil(outer: readonly RunOperation[]): unknown {
    for (const step of outer) step.refusal ??= this.failures.fatal;
    return this.failures.fatal;
  }

  #checkOverlap(name: string, kind: OperationKind, outer: readonly RunOperation[]): void {
    const isWait = kind !== 'step' && kind !== 'spawn';
    const timed = isWait && outer.find(({ timeout, isOver }) => timeout && !isOver);
    if (timed) {
      throw new PermanentError(
        'step-overlap',
        `'${name}' cannot wait inside '${timed.name}', which has a time-out: race it against a sleep`,
      );
    }
    if (this.#order.open.some((other) => other.name === name || (other.inner.has(name) && !outer.includes(other)))) {
      const advice = isWait ? 'give each its own name, or await the first one again' : 'give each its own name';
      throw new PermanentError('step-overlap', `Two steps named '${name}' overlap, so a replay could swap them: ${advice}`);
    }
  }

  /** Returns the steps of this run within which the caller runs. */
  #outer(): readonly RunOperation[] {
    const store = enclosing.getStore();
    return store?.run === this ? store.steps : [];
  }

  /** Returns an error for branches that nobody may await. That of a lost gateway is copied, since it also reaches code outside the run. */
  #excused(error: unknown): unknown {
    if (!this.failures.hasHandler) return error;
    return excuse(error instanceof GatewayError ? new GatewayError(error.code, error.message) : error);
  }
}
