import { AsyncLocalStorage, AsyncResource } from 'node:async_hooks';
import { CallError, GatewayError, JobSleep, PermanentError, UnibusError } from '../errors.js';
import { StepFailures } from '../failures.js';
import type { Body, Content } from '../types.js';
import { deferred, ignore, onAbort } from '../waiting.js';
import type { StepUse } from './awaits.js';
import { realTimers } from './clock.js';
import { RunErrors } from './errors.js';
import { RunEvents } from './events.js';
import type { History, Poll, RunHost } from './host.js';
import { MAX_NAME, NameCounts, storedName } from './names.js';
import { type OperationKind, type Outcome, RunOperation, spoil } from './operation.js';
import { FINISH_MS, RunOrder } from './order.js';
import { OutputJoiner } from './output.js';
import { RunPast } from './past.js';
import { MAX_REFUSALS, Refusals } from './refusals.js';
import { excuse } from './rejections.js';
import { thaw } from './storederrors.js';
import { FailedTry, StepTries } from './tries.js';
import { isUndo, type StepUndo, type UndoSearch } from './undosearch.js';
import type { RunWarnings } from './warnings.js';

const ASLEEP = 'The job waits: let this error end the handler';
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

export type StepTerms = { isIndependent?: boolean; keepsFailure?: boolean; tries?: StepTries; undo?: StepUndo | undefined; use?: StepUse };

type Perform = (operation: RunOperation) => Promise<Outcome | 'pending'>;

const enclosing = new AsyncLocalStorage<{ run: StepRun; steps: readonly RunOperation[] }>();

export function nextTurn(): Promise<void> {
  return new Promise((resolve) => realTimers.setImmediate(resolve));
}

/** Refuses an operation that no replay could find or finish. */
function checkNesting(
  name: string,
  kind: OperationKind,
  terms: { undo?: unknown; isIndependent?: unknown },
  around: readonly RunOperation[],
): void {
  const outer = around.at(-1);
  if (enclosing.getStore()?.steps.some(({ stored }) => isUndo(stored))) {
    throw new PermanentError('invalid-undo', `'${name}' begins inside an undo, which can use no steps, children or waits`);
  }
  if (terms.undo && outer) {
    const cure = 'give the undo to the outer step';
    throw new PermanentError('invalid-undo', `The step '${name}' has an undo, and is inside the step '${outer.name}': ${cure}`);
  }
  if (terms.undo && terms.isIndependent) {
    throw new PermanentError('invalid-undo', `The step '${name}' has an undo, so no replay may leave it out: do not make it independent`);
  }
  // A cancel during that wait would leave the step's effect behind.
  if (kind !== 'step' && kind !== 'spawn' && around.some(({ hasUndo }) => hasUndo)) {
    throw new PermanentError('invalid-undo', `'${name}' waits inside a step with an undo: wait after that step`);
  }
}

/** One call of a handler. It names the operations, and finds or stores their values. */
export class StepRun {
  readonly abort: AbortController;
  readonly failures = new StepFailures();
  readonly counts = new NameCounts();
  readonly output = new OutputJoiner();
  readonly #host: RunHost;
  readonly #values: ValueStore;
  readonly #warnings: RunWarnings;
  /** Is there if the handler is replayed only for its undos. */
  readonly #search: UndoSearch | undefined;
  readonly #past: RunPast;
  readonly #events: RunEvents;
  readonly #order: RunOrder;
  readonly #errors: RunErrors;
  readonly #refusals = new Refusals(() => this.#warnings.givenUp(MAX_REFUSALS));
  #begun = 0;
  /** Counts the steps with undos that work now. */
  #undoableTries = 0;
  #asksInTurn = true;
  #isEnded = false;
  /** Is true once the steps have finished too. */
  #isOver = false;
  /** Is true once the run parks, except in the turn of its {@link JobSleep}. What begins then is a reaction, such as an undo. */
  #isLate = false;

  constructor(abort: AbortController, host: RunHost, history: History, values: ValueStore, warnings: RunWarnings, search?: UndoSearch) {
    this.#search = search;
    this.abort = abort;
    this.#host = host;
    this.#values = values;
    this.#warnings = warnings;
    this.#past = new RunPast(history);
    this.#events = new RunEvents(host, this.#past);
    this.#order = new RunOrder(host, this.#past, this.#events, this.counts, {
      closing: (operation, outcome) => this.#errors.onClose(operation, outcome),
      blocked: (rival, head) => warnings.blockedOutcome(rival, head),
      pacing: (reason) => warnings.pacedReplay(reason),
      park: (waits) => this.#park(waits),
      left: () => abort.abort(new JobSleep(ASLEEP)),
      fail: (error) => this.fail(error),
    });
    this.#errors = new RunErrors(this.#past, this.#events, this.#order);
  }

  /** Is true until a question and a wait of another kind have been open together. */
  get asksInTurn(): boolean {
    return this.#asksInTurn;
  }

  /** Says what follows from the error with which the handler has ended. */
  get verdict(): Readonly<Pick<RunErrors, 'advice' | 'isFinal'>> {
    return this.#errors;
  }

  /** Runs a handler, and then lets its steps finish. */
  async around<T>(handler: () => T): Promise<Awaited<T>> {
    const { failures, abort } = this;
    failures.hasHandler = true;
    try {
      const result = await this.#callAndFinish(handler);
      if (failures.fatal) throw failures.fatal;
      return result;
    } catch (thrown) {
      const error = failures.fatal ?? thrown;
      // Without the mark for the next attempt, no step works again that should not.
      if (this.#begun > 0 && !abort.signal.aborted) await this.#prepareRetry(error).catch(ignore);
      throw error;
    }
  }

  /** Runs the tries of a step. The body of each gives the value, the kept failure, or what {@link endTry} has given. */
  async step<T>(name: string, body: (step: RunOperation) => Promise<T | PermanentError | FailedTry>, terms: StepTerms = {}): Promise<T> {
    const [past, { tries = new StepTries() }] = [this.#past, terms];
    let last: FailedTry | undefined;
    const tryOnce: Perform = async (step) => {
      const failure = past.failure(step.id);
      if (failure?.counts) this.counts.skipInside(step, failure.counts);
      if (failure && !past.failedTry(step.id)) throw this.#replayedError(step, failure.error ?? '');
      if (last && !failure) tries.count(last, this.#host.nowMs(), past.followsFailedAttempt);
      const work = () => enclosing.run({ run: this, steps: [...step.outer, step] }, body, step);
      const value = past.failedTry(step.id) ?? (await (terms.undo ? this.#owing(step, work) : work()));
      if (value instanceof FailedTry) return { kind: 'fail', tried: value };
      return value instanceof PermanentError ? { kind: 'end', error: value } : { kind: 'end', value };
    };
    for (;;) {
      const outcome = await this.#begin<T | FailedTry>(name, 'step', tryOnce, terms);
      if (!(outcome instanceof FailedTry)) return outcome;
      last = outcome;
      await this.#pause(name, last, terms);
    }
  }

  /** Takes the error of a try that is not the last. Gives nothing if no further try may follow. */
  async endTry(step: RunOperation, tries: StepTries, error: unknown): Promise<FailedTry | undefined> {
    await this.#order.seal(step);
    if (this.abort.signal.aborted || this.failures.fatal || this.#errors.hasFinalErrorInside(step)) return undefined;
    this.endWork(step, { isFinal: false });
    const failed = tries.fail(error, this.#host.nowMs());
    this.#warnings.nextTry(step, failed.pauseMs, error);
    return failed;
  }

  /** Is false if an error inside the calling step is final, so that another try would work beside its fallback. */
  mayRepeatCaller(): boolean {
    const step = this.callingStep();
    return !(step && this.#errors.hasFinalErrorInside(step));
  }

  /** Begins a wait or a spawn. */
  wait<T>(name: string, kind: Exclude<OperationKind, 'step' | 'pause'>, poll: (stored: string) => Promise<Poll<T>>): Promise<T> {
    return this.#begin(name, kind, async (operation) => {
      this.#events.send();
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
    const question = this.#order.open.all.find((operation) => operation.kind === 'question' && operation.name === name);
    if (!question || this.#isEnded) return false;
    this.#order.replay.checkWithdrawal(question);
    question.result.reject(this.#excused(error));
    await this.#order.cancel(question);
    return true;
  }

  /** Ends the work of a step, and closes the waits inside it. If the step is to be stored, a replay would never begin them. */
  endWork(step: RunOperation, { isFinal }: { isFinal: boolean }): void {
    for (const wait of this.#order.open.inside(step).filter(({ isWait }) => isWait)) {
      if (isFinal && wait.kind !== 'pause') void this.#order.cancel(wait);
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
    this.#events.send();
    const stored = await this.#values.store(name, value, (steps) => this.#past.addSteps(steps));
    this.#past.addSteps([...(stored.steps ?? []), name]);
    return stored;
  }

  /** Lets the replay of the calling step go on without the operations that it has had inside it before. */
  loosenInside(): void {
    const step = this.#outer().at(-1);
    if (step) this.#past.loosenInside(step.id);
  }

  /** Counts the names that earlier runs have used inside a step, whose work this run leaves out. */
  skipInside(step: RunOperation): void {
    for (const stored of this.#past.endedInside(step.id)) this.counts.skipStored(step, stored);
  }

  /** Returns the first name whose next use an earlier run has begun, and that is not open. */
  firstNoted(names: readonly string[]): string | undefined {
    const isNoted = (name: string) => this.#past.beginning(this.#past.nextId(storedName(name, this.counts.next(name))));
    return names.find((name) => isNoted(name) && !this.#order.open.all.some((other) => other.name === name));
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

  callingStep(): RunOperation | undefined {
    return this.#outer().findLast(({ isOver }) => !isOver);
  }

  isOpen(operation: RunOperation): boolean {
    return this.#order.open.all.includes(operation);
  }

  emittingStep(): PartSource {
    const step = this.callingStep();
    return { step: step?.stored, stepTry: step?.number };
  }

  async #begin<T>(name: string, kind: OperationKind, body: Perform, terms: StepTerms = {}): Promise<T> {
    const outer = this.#outer();
    if (this.#isLate && !this.#refusals.isGivenUp) this.#warnings.lateOperation(name);
    try {
      this.#checkRunning(outer);
    } catch (error) {
      return await this.refuse(error);
    }
    checkNesting(name, kind, terms, outer);
    this.#order.open.checkOverlap(name, kind, outer);
    if (this.#begun++ === 0) onAbort(this.abort.signal, (reason) => this.#order.stop(this.#excused(reason)));
    const count = this.counts.next(name);
    if (count > 1) this.#warnings.repeatedName(name);
    const stored = kind === 'pause' ? storedName(storedName(name, count), 'pause') : storedName(name, count);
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
      isIndependent: terms.isIndependent === true || outer.some(({ isIndependent }) => isIndependent),
      keepsFailure: terms.keepsFailure === true,
      hasUndo: terms.undo !== undefined,
      perform,
    });
    operation.use = terms.use;
    if (operation.isWait && kind !== 'pause') for (const step of operation.enclosing) step.onInnerWait?.(operation);
    const isOfOtherKind = (other: RunOperation) => other.isWait && (other.kind === 'question') !== (kind === 'question');
    if (operation.isWait) this.#asksInTurn &&= !this.#order.open.all.some(isOfOtherKind);
    this.#order.begin(operation);
    this.#errors.onBegin(operation);
    if (this.#search && this.#order.open.isStored(operation)) this.#search.meet(stored, terms.undo);
    try {
      return (await operation.result.promise) as T;
    } catch (error) {
      if (this.failures.fatal) spoil(outer, this.failures.fatal);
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

  async #perform(operation: RunOperation, body: Perform): Promise<Outcome | 'pending'> {
    try {
      return this.#search?.holdsBack(operation, this.#past) ? 'pending' : await body(operation);
    } catch (error) {
      return { kind: 'fail', error: error === this.abort.signal.reason ? this.#excused(error) : error };
    }
  }

  /** Lets a cancel wait for a try of a step with an undo. */
  async #owing<T>({ stored }: RunOperation, work: () => Promise<T>): Promise<T> {
    await this.#host.oweUndo?.(stored).catch((error) => {
      const isPermanent = error instanceof UnibusError && error.code === 'queue-not-upgraded';
      this.fail(isPermanent ? new PermanentError(error.code, error.message) : error); // no fallback may take it for a failure of the work
      throw error;
    });
    this.#undoableTries++;
    return await work().finally(async () => {
      this.#undoableTries--;
      await this.#host.settleUndo?.(stored).catch(ignore); // it fails only after the signal has aborted
      this.abort.signal.throwIfAborted();
    });
  }

  #pause(name: string, failed: FailedTry, terms: StepTerms): Promise<void> {
    const poll: Perform = async ({ id, stored }) => {
      if (this.#past.isClosedAs(id, 'end')) return { kind: 'end', value: undefined, endedMs: failed.untilMs };
      this.#events.send();
      const answer = await this.#host.pause(stored, failed.untilMs);
      return answer === 'pending' ? answer : { kind: 'end', ...answer };
    };
    this.#events.pauseAfter(failed);
    return this.#begin(name, 'pause', poll, terms);
  }

  /** Makes a stored error anew. If that fails, or the handler uses a part that was not stored, no `catch` keeps the job from being stuck. */
  #replayedError(step: RunOperation, text: string): unknown {
    const stick = (problem: string) => {
      const reason = `the error of '${step.stored}' cannot be replayed, since ${problem}`;
      if (this.#isOver) return new CallError('replay-diverged', reason);
      this.#order.stick(reason);
      return spoil(this.#outer(), this.#excused(new JobSleep(ASLEEP)));
    };
    try {
      return thaw(text, stick);
    } catch (error) {
      return stick(Object(error).message);
    }
  }

  async #prepareRetry(error: unknown): Promise<void> {
    if (!(await this.#errors.prepareRetry(error, this.failures.fatal !== undefined))) return;
    await this.#host.restart();
    this.abort.abort(new JobSleep(ASLEEP));
  }

  async #park(waits: RunOperation[]): Promise<void> {
    this.#isLate = true;
    if (this.#events.mustSaveBeforeParking) await this.#events.save();
    this.#events.send();
    await this.#host.park(waits.map(({ stored }) => stored));
    this.#isLate = false;
    this.abort.abort(new JobSleep(ASLEEP));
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
    const { replay } = this.#order;
    let hasFailed = false;
    try {
      const result = await Promise.race([handler(), this.#refusals.givenUp]);
      if (this.#isLate) this.#warnings.lateResult('its result');
      replay.checkEnd();
      if (this.#begun > 0) replay.checkReturn();
      return result;
    } catch (error) {
      hasFailed = true;
      replay.checkEnd();
      this.#errors.checkRethrow(error);
      throw error;
    } finally {
      this.#isEnded = true;
      const finishing = this.#begun > 0 && this.#order.finish(hasFailed);
      if (finishing) await this.#awaitSteps(finishing);
      if (this.#order.departed) await this.#order.departed;
      this.#isOver = true;
      this.output.end();
    }
  }

  async #awaitSteps(finishing: Promise<void>): Promise<void> {
    const givenUp = deferred();
    let hasWarned = false;
    const timer = setTimeout(() => {
      const wanted = this.#order.wantedStep();
      if (wanted && !hasWarned) this.#warnings.awaitedStep(wanted);
      hasWarned = true;
      if (wanted || this.#undoableTries > 0) return void timer.refresh(); // the effects of the latter would stay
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
    if (this.failures.fatal) throw spoil(outer, this.failures.fatal);
    for (const { refusal } of outer) if (refusal) throw refusal;
    const expired = outer.find(({ timeout }) => timeout?.aborted);
    if (expired) throw this.#excused(expired.timeout?.reason);
    const sealed = outer.find(({ seal }) => seal);
    if (sealed) throw spoil(outer.slice(sealed.outer.length + 1), sealed.seal);
    if (this.#isEnded && outer.every(({ isOver }) => isOver)) throw excuse(new CallError('ended', 'The handler of the job has returned'));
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
