// Names the steps, sleeps, spawns and waits of one run of a handler, and lets those that have begun finish.
import { AsyncLocalStorage } from 'node:async_hooks';
import { Buffer } from 'node:buffer';
import { createHash } from 'node:crypto';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { CallError, JobSleep, PermanentError, RetryAfterError } from './errors.js';
import { StepFailures, type StoreText } from './failures.js';
import { deferred, onAbort, settled } from './waiting.js';

const FINISH_MS = 60_000;
/** The time that a wait gives the steps beside it, whose work a replay would repeat. */
const WORK_MS = 3_600_000;
const MAX_LOGGED = 1000;
/** A replay may not repeat these errors, so the work would follow its fallback. */
const FATAL = ['child-changed', 'question-changed', 'invalid-question'];

/** What can end a handler. */
export type PauseKind = 'sleep' | 'spawn' | 'wait';

type Use = {
  kind: 'step' | 'question' | PauseKind;
  /** The names that were used inside it, each with its count before that. */
  inner: Map<string, number>;
  stored: string;
  /** Tells it from each other use in its run. */
  number: number;
  outer: readonly Use[];
  /** Is true once it may end the run, so that new steps wait for its answer. */
  isClosed: boolean;
};

/** The step that emits a part, as the gateway takes it. */
export type PartSource = { step?: string | undefined; stepTry?: number | undefined };

const enclosing = new AsyncLocalStorage<readonly Use[]>();
const logged = new Set<string>();

/** Returns the name under which a use of a name is stored. All languages follow the rule in gateway/PROTOCOL.md. */
export function storedName(name: string, use: number | 'failed'): string {
  if (use === 1 && !/ ↻[0-9]+$/.test(name)) return name;
  const derived = `${name} ↻${use}`;
  return derived.length <= 256 ? derived : `${createHash('sha256').update(name).digest('hex')} ↻0${use}`;
}

function races(one: Use['kind'], other: Use['kind']): boolean {
  return (one === 'wait' || one === 'question') && (other === 'wait' || other === 'sleep');
}

export class StepRun {
  readonly abort: AbortController;
  readonly failures: StepFailures;
  readonly #advises: boolean;
  readonly #service: string;
  readonly #log: (line: string) => void;
  readonly #counts = new Map<string, number>();
  readonly #open = new Map<string, Use>();
  /** The steps that threw, for as long as another try can take over their inner steps. */
  readonly #failed = new Map<string, Use>();
  /** The steps that threw and that a replay would run again, by their stored names. */
  readonly #repeatable = new Map<string, Use>();
  #changed = deferred();
  #begun = 0;
  /** The questions that have ended. */
  #turns = 0;
  /** Is fetched once questions have to take turns. */
  #asked: Set<string> | undefined;
  #isEnded = false;
  /** Is true from the turn after a wait has ended the run. What begins before that is a reaction to it, such as an undo. */
  #isLate = false;

  constructor(abort: AbortController, service: string, store: StoreText, log: (line: string) => void, { advises = true } = {}) {
    this.abort = abort;
    this.failures = new StepFailures(store, (clause) => log(`The handler of '${service}' ${clause}`));
    this.#advises = advises;
    this.#service = service;
    this.#log = log;
  }

  step<T>(name: string, body: (stored: string) => Promise<T>): Promise<T> {
    return this.#use(name, 'step', (use) => enclosing.run([...use.outer, use], body, use.stored));
  }

  /** Runs something that may end the handler, after the steps that have begun. */
  pause<T>(name: string, kind: PauseKind, body: (stored: string) => Promise<T>): Promise<T> {
    return this.#use(name, kind, async (use) => {
      if (kind !== 'spawn') await this.#awaitSiblings();
      return await this.#send(use, body);
    });
  }

  /** Pauses for a question, once those before it have ended and their callers have run the steps that follow. */
  ask<T>(name: string, askedNames: () => Promise<string[]>, body: (stored: string) => Promise<T>): Promise<T> {
    return this.#use(name, 'question', async (use) => {
      for (;;) {
        while (this.#nextQuestion() !== use) await this.#changed.promise;
        this.#checkRunning();
        const turns = this.#turns;
        await this.#awaitSiblings();
        if (!this.#asked && this.#questions().length > 1) {
          this.#asked = new Set(await askedNames());
          this.#notify();
        }
        if (turns === this.#turns && this.#nextQuestion() === use) return await this.#send(use, body);
      }
    });
  }

  /** Prefers those of earlier runs, which may have their answers: a replay can reach its questions in another order. */
  #nextQuestion(): Use | undefined {
    const questions = this.#questions();
    return questions.find(({ isClosed }) => isClosed) ?? questions.find(({ stored }) => this.#asked?.has(stored)) ?? questions[0];
  }

  #questions(): Use[] {
    return [...this.#open.values()].filter(({ kind }) => kind === 'question');
  }

  async #send<T>(use: Use, body: (stored: string) => Promise<T>): Promise<T> {
    const isWait = use.kind !== 'spawn';
    use.isClosed = true;
    await this.#awaitSteps(isWait ? WORK_MS : FINISH_MS);
    while (isWait && this.#isSpawning()) {
      await this.#changed.promise;
      await this.#awaitSteps();
    }
    this.#checkRunning();
    await this.failures.store();
    if (isWait) this.#logRepeatable();
    try {
      return await body(use.stored);
    } catch (error) {
      if (isWait && error instanceof JobSleep) void this.#becomeLate();
      if (error instanceof CallError && FATAL.includes(error.code)) {
        this.failures.fatal = new PermanentError(error.code, error.message);
      }
      throw error;
    }
  }

  emittingStep(): PartSource {
    const use = this.#outer().at(-1);
    return { step: use?.stored, stepTry: use?.number };
  }

  /** Returns the note that a running step leaves for a replay, which skips its inner steps. It is empty if there were none. */
  innerCounts(name: string): string {
    const names = [...(this.#open.get(name)?.inner.keys() ?? [])];
    return names.map((inner) => `${Buffer.from(inner).toString('hex')} ${this.#counts.get(inner)}`).join('\n');
  }

  skipInner(note: string): void {
    for (const line of note.split('\n')) {
      const [name = '', count] = line.split(' ');
      this.#setCount(Buffer.from(name, 'hex').toString(), Number(count));
    }
  }

  /** Runs a handler, and then lets its steps finish. */
  async around<T>(handler: () => T): Promise<Awaited<T>> {
    this.failures.hasHandler = true;
    try {
      const result = await this.#callAndFinish(handler);
      if (this.failures.fatal) throw this.failures.fatal;
      return result;
    } catch (error) {
      if (error instanceof RetryAfterError) await this.failures.store();
      throw this.failures.verdictOn(error);
    }
  }

  async #callAndFinish<T>(handler: () => T): Promise<Awaited<T>> {
    try {
      return await handler();
    } finally {
      this.#isEnded = true;
      await this.#awaitSteps();
    }
  }

  async #use<T>(name: string, kind: Use['kind'], body: (use: Use) => Promise<T>): Promise<T> {
    const outer = this.#outer();
    let isLate = this.#isLate;
    for (let pause = this.#holderOf(name, kind); pause; pause = this.#holderOf(name, kind)) {
      await this.#changed.promise;
      isLate ||= pause.kind !== 'spawn' && this.abort.signal.reason instanceof JobSleep;
    }
    if (isLate && kind !== 'sleep' && kind !== 'question') {
      this.#log(
        `A job of '${this.#service}' already waits, so '${name}' cannot begin: if the wait depends on it, await it before the wait`,
      );
    }
    if (this.failures.fatal) await nextTurn(); // a handler that tries again and again must not hold the loop
    this.#checkRunning();
    this.#checkOverlap(name, kind, outer);
    for (const [inner, before] of this.#failed.get(name)?.inner ?? []) this.#counts.set(inner, before);
    this.#failed.delete(name);
    const count = (this.#counts.get(name) ?? 0) + 1;
    if (count > 1) this.#logRepeated(name);
    const use: Use = { kind, inner: new Map(), stored: storedName(name, count), number: ++this.#begun, outer, isClosed: false };
    this.#open.set(name, use);
    this.#notify();
    try {
      const value = await body(use);
      this.#setCount(name, count);
      for (const [key, step] of this.#repeatable) if (key === use.stored || step.outer.includes(use)) this.#repeatable.delete(key);
      return value;
    } catch (error) {
      if (use.inner.size > 0) this.#failed.set(name, use);
      if (kind === 'step') this.#repeatable.set(use.stored, use);
      throw error;
    } finally {
      this.#open.delete(name);
      if (kind === 'question') this.#turns++;
      this.#notify();
    }
  }

  #checkOverlap(name: string, kind: Use['kind'], outer: Use[]): void {
    if ([...this.#open.values()].some((other) => races(kind, other.kind) || races(other.kind, kind))) {
      this.failures.fatal = new PermanentError(
        'step-overlap',
        `'${name}' overlaps another wait, but a job waits for one thing at a time: use a time-out, or wait in turn`,
      );
      throw this.failures.fatal;
    }
    if (this.#open.has(name) || [...this.#open.values()].some((other) => other.inner.has(name) && !outer.includes(other))) {
      throw new PermanentError('step-overlap', `Two steps named '${name}' overlap, so a replay could swap them: give each its own name`);
    }
  }

  /** Returns the pause that may be about to end the run, and would not wait for a new use. */
  #holderOf(name: string, kind: Use['kind']): Use | undefined {
    if ((kind !== 'step' && kind !== 'spawn') || this.#open.has(name) || this.#outer().some((use) => this.#isWorking(use)))
      return undefined;
    return [...this.#open.values()].find((use) => use.isClosed && use.kind !== kind);
  }

  async #becomeLate(): Promise<void> {
    await nextTurn();
    this.#isLate = true;
  }

  #setCount(name: string, count: number): void {
    const before = this.#counts.get(name) ?? 0;
    for (const { inner } of this.#outer()) inner.set(name, inner.get(name) ?? before);
    for (const [key, { inner }] of this.#failed) if (inner.has(name)) this.#failed.delete(key);
    this.#counts.set(name, Math.max(before, count));
  }

  #logRepeated(name: string): void {
    const line = `The handler of '${this.#service}' uses the name '${name}' again: each use is a new step, so keep their order in all attempts`;
    this.#logOnce(line, line);
  }

  #logRepeatable(): void {
    const [name] = this.#repeatable.keys();
    if (name === undefined || !this.#advises) return;
    this.#logOnce(
      this.#service,
      `The handler of '${this.#service}' waits after its step '${name}' has failed, so a replay runs that step again: to get the same error instead, give it { keepFailure: true }`,
    );
  }

  #logOnce(key: string, line: string): void {
    if (logged.has(key) || logged.size >= MAX_LOGGED) return;
    logged.add(key);
    this.#log(line);
  }

  /** Returns the running steps of this run within which the caller runs. */
  #outer(): Use[] {
    return (enclosing.getStore() ?? []).filter((use) => [...this.#open.values()].includes(use));
  }

  #checkRunning(): void {
    this.abort.signal.throwIfAborted();
    if (this.failures.fatal) throw this.failures.fatal;
    if (this.#isEnded && this.#outer().length === 0) throw new CallError('ended', 'The handler of the job has returned');
  }

  /** Returns whether a use is a step without an open sleep, spawn or wait inside it. */
  #isWorking(step: Use): boolean {
    return step.kind === 'step' && ![...this.#open.values()].some((use) => use.kind !== 'step' && use.outer.includes(step));
  }

  #haveStepsEnded(): boolean {
    return ![...this.#open.values()].some((use) => this.#isWorking(use));
  }

  #isSpawning(): boolean {
    return [...this.#open.values()].some((use) => use.kind === 'spawn');
  }

  /** Lets the caller's siblings run steps and spawns until they pause. One of those may cause what the job is to wait for. */
  async #awaitSiblings(): Promise<void> {
    const end = performance.now() + FINISH_MS;
    while (performance.now() < end && (await this.#until(() => this.#haveStepsEnded() && !this.#isSpawning(), end))) {
      const begun = this.#begun;
      await nextTurn();
      this.#checkRunning();
      if (begun === this.#begun && this.#haveStepsEnded() && !this.#isSpawning()) return;
    }
  }

  async #awaitSteps(limitMs = FINISH_MS): Promise<void> {
    if (await this.#until(() => this.#haveStepsEnded(), performance.now() + limitMs)) return;
    this.#log(`Steps of '${this.#service}' have not finished within ${limitMs / 1000} s, so their values are lost`);
  }

  #notify(): void {
    this.#changed.resolve();
    this.#changed = deferred();
  }

  /** Waits for a condition or an abort, and gives false if the end comes first. */
  async #until(condition: () => boolean, end: number): Promise<boolean> {
    while (!condition() && !this.abort.signal.aborted) {
      const changed = this.#changed;
      const stopListening = onAbort(this.abort.signal, () => this.#notify());
      await settled(changed.promise, Math.max(1, end - performance.now()));
      stopListening();
      if (changed === this.#changed) return false;
    }
    return true;
  }
}
