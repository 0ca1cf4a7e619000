// Names the steps, sleeps, spawns and waits of one run of a handler, and lets those that have begun finish.
import { AsyncLocalStorage } from 'node:async_hooks';
import { Buffer } from 'node:buffer';
import { createHash } from 'node:crypto';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { CallError, PermanentError } from './errors.js';
import { type Deferred, deferred, onAbort, settled } from './waiting.js';

const FINISH_MS = 60_000;
const MAX_LOGGED = 1000;

/** What can end a handler. */
export type PauseKind = 'sleep' | 'spawn' | 'wait';

type Use = {
  kind: 'step' | PauseKind;
  /** The names that were used inside it, each with its count before that. */
  inner: Map<string, number>;
  /** Resolves when nothing needs to wait for it any more. */
  settled: Deferred<void>;
};

const enclosing = new AsyncLocalStorage<readonly Use[]>();
const logged = new Set<string>();

/** Returns the name under which a use of a name is stored. All languages follow the rule in gateway/PROTOCOL.md. */
export function storedName(name: string, use: number): string {
  if (use === 1 && !/ ↻[0-9]+$/.test(name)) return name;
  const derived = `${name} ↻${use}`;
  return derived.length <= 256 ? derived : `${createHash('sha256').update(name).digest('hex')} ↻0${use}`;
}

function races(one: Use['kind'], other: Use['kind']): boolean {
  return one === 'wait' && (other === 'wait' || other === 'sleep');
}

export class StepRun {
  readonly abort: AbortController;
  readonly #service: string;
  readonly #log: (line: string) => void;
  readonly #counts = new Map<string, number>();
  readonly #open = new Map<string, Use>();
  /** The steps that threw, for as long as another try can take over their inner steps. */
  readonly #failed = new Map<string, Use>();
  #isEnded = false;
  /** Two waits have overlapped. This fails the whole run, so that neither of them puts the job to sleep. */
  #race: PermanentError | undefined;

  constructor(abort: AbortController, service: string, log: (line: string) => void) {
    this.abort = abort;
    this.#service = service;
    this.#log = log;
  }

  async step<T>(name: string, body: (stored: string) => Promise<T>): Promise<T> {
    const outer = this.#outer();
    while (outer.length === 0 && !this.#open.has(name) && this.#unsettled(true).length > 0) await Promise.all(this.#unsettled(true));
    return await this.#use(name, 'step', (stored, use) => enclosing.run([...outer, use], body, stored));
  }

  /** Runs something that may end the handler, after the steps that have begun. */
  pause<T>(name: string, kind: PauseKind, body: (stored: string) => Promise<T>): Promise<T> {
    return this.#use(name, kind, async (stored) => {
      const outer = this.#outer();
      for (const use of outer) use.settled.resolve();
      await this.#awaitSteps();
      if (kind !== 'spawn') await this.#awaitSpawns();
      this.#checkRunning();
      const value = await body(stored);
      for (const use of outer) use.settled = deferred();
      return value;
    });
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
    try {
      const result = await handler();
      if (this.#race) throw this.#race;
      return result;
    } catch (error) {
      throw this.#race ?? error;
    } finally {
      this.#isEnded = true;
      await this.#awaitSteps();
    }
  }

  async #use<T>(name: string, kind: Use['kind'], body: (stored: string, use: Use) => Promise<T>): Promise<T> {
    this.#checkRunning();
    const outer = this.#outer();
    if ([...this.#open.values()].some((other) => races(kind, other.kind) || races(other.kind, kind))) {
      this.#race = new PermanentError(
        'step-overlap',
        `'${name}' overlaps another wait, but a job waits for one thing at a time: use a time-out, or wait in turn`,
      );
      throw this.#race;
    }
    if (this.#open.has(name) || [...this.#open.values()].some((other) => other.inner.has(name) && !outer.includes(other))) {
      throw new PermanentError('step-overlap', `Two steps named '${name}' overlap, so a replay could swap them: give each its own name`);
    }
    for (const [inner, before] of this.#failed.get(name)?.inner ?? []) this.#counts.set(inner, before);
    this.#failed.delete(name);
    const count = (this.#counts.get(name) ?? 0) + 1;
    if (count > 1) this.#logRepeated(name);
    const use = { kind, inner: new Map<string, number>(), settled: deferred() };
    this.#open.set(name, use);
    try {
      const value = await body(storedName(name, count), use);
      this.#setCount(name, count);
      return value;
    } catch (error) {
      if (use.inner.size > 0) this.#failed.set(name, use);
      throw error;
    } finally {
      this.#open.delete(name);
      use.settled.resolve();
    }
  }

  #setCount(name: string, count: number): void {
    const before = this.#counts.get(name) ?? 0;
    for (const { inner } of this.#outer()) inner.set(name, inner.get(name) ?? before);
    for (const [key, { inner }] of this.#failed) if (inner.has(name)) this.#failed.delete(key);
    this.#counts.set(name, Math.max(before, count));
  }

  #logRepeated(name: string): void {
    const line = `The handler of '${this.#service}' uses the name '${name}' again: each use is a new step, so keep their order in all attempts`;
    if (logged.has(line) || logged.size >= MAX_LOGGED) return;
    logged.add(line);
    this.#log(line);
  }

  /** Returns the running steps of this run within which the caller runs. */
  #outer(): Use[] {
    return (enclosing.getStore() ?? []).filter((use) => [...this.#open.values()].includes(use));
  }

  #checkRunning(): void {
    this.abort.signal.throwIfAborted();
    if (this.#race) throw this.#race;
    if (this.#isEnded && this.#outer().length === 0) throw new CallError('ended', 'The handler of the job has returned');
  }

  #unsettled(isPause: boolean): Promise<void>[] {
    return [...this.#open.values()].filter((use) => (use.kind !== 'step') === isPause).map((use) => use.settled.promise);
  }

  /** Lets the caller's siblings begin and store their children, which a sleeping job could not do. */
  async #awaitSpawns(): Promise<void> {
    for (;;) {
      await nextTurn();
      const spawns = [...this.#open.values()].filter((use) => use.kind === 'spawn');
      if (spawns.length === 0) return;
      await Promise.all(spawns.map((use) => use.settled.promise));
    }
  }

  async #awaitSteps(): Promise<void> {
    const running = this.#unsettled(false);
    if (running.length === 0) return;
    const aborted = deferred<unknown>();
    const stopListening = onAbort(this.abort.signal, aborted.resolve);
    let isInTime = false;
    const over = Promise.race([Promise.all(running), aborted.promise]).then(() => {
      isInTime = true;
    });
    await settled(over, FINISH_MS);
    stopListening();
    if (!isInTime) this.#log(`Steps of '${this.#service}' have not finished within ${FINISH_MS / 1000} s, so their values are lost`);
  }
}
