import { realTimers } from '../run/clock.js';
import type { History, Poll, RunEvent, RunHost, WatchAnswer, WatchState } from '../run/host.js';
import { lowest, type RunOperation } from '../run/operation.js';
import { FakeUndos } from './undos.js';

/** A working step may need a wait to end, as behind a lock. So beside one, a wait takes real time, within these bounds. */
const MIN_BUSY_MS = 1000;
const MAX_BUSY_MS = 5000;

/** Says when a wait can end. */
export interface WaitTerms {
  timeoutMs: number | undefined;
  /** Gives the {@link FakeHost.tick} at which the test has provided the outcome. */
  providedAt?(): number | undefined | Promise<number | undefined>;
  /** Is true for a question whose time-out counts from the end of the earlier ones. */
  inTurn?: boolean;
}

type Wait = { name: string; terms: WaitTerms; startMs: number; isDue?: boolean; outcome?: { value: unknown; endedMs: number } };

/** Keeps the events of a fake job, and ends its waits by a virtual clock. New waits end the handler once, so that a test sees a replay. */
export class FakeHost implements RunHost {
  /** Is false while a test calls the job's methods itself. Those calls bind no handler, and their pauses end no run. */
  hasHandler = false;
  /** The reason why the last run has diverged for good. */
  stuck: string | undefined;
  /** Says what a run does that only waits for what nobody has provided. A fake queue leaves its job open, with or without time-outs. */
  stalls: 'never' | 'before time-outs' | 'after time-outs' = 'never';
  /** Whether the last run has parked for that reason. */
  hasStalled = false;
  readonly undos: FakeUndos;
  readonly #storedNames: () => string[];
  readonly #events: RunEvent[] = [];
  readonly #waits = new Map<string, Wait>();
  /** The waits at which the job has not parked yet. */
  readonly #new = new Set<string>();
  #nowMs = 0;
  #ticks = 0;
  #watches = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(storedNames: () => string[]) {
    this.#storedNames = storedNames;
    this.undos = new FakeUndos(storedNames);
  }

  /** Returns a number that puts what happens in order. */
  tick(): number {
    return ++this.#ticks;
  }

  /** Polls a wait. When its turn has come, `decide` gives its value, or throws if it cannot end. */
  poll<T>(name: string, terms: WaitTerms, decide: () => T): Poll<T> {
    if (!this.#waits.has(name)) this.#new.add(name);
    const wait = this.#waits.get(name) ?? { name, terms, startMs: this.#nowMs };
    this.#waits.set(name, Object.assign(wait, { terms }));
    if (wait.isDue) {
      wait.isDue = false;
      wait.outcome = { value: decide(), endedMs: this.tick() };
    }
    return (wait.outcome ?? 'pending') as Poll<T>;
  }

  /** Lets a wait begin anew. */
  forget(name: string): void {
    this.#waits.delete(name);
  }

  past(): History {
    return { steps: this.#storedNames(), events: this.#events };
  }

  note(events: RunEvent[]): void {
    if (this.hasHandler) for (const event of events) this.#events.push(event);
  }

  async save(): Promise<void> {}

  async watch(operations: readonly RunOperation[], state: WatchState): Promise<WatchAnswer> {
    const watch = ++this.#watches;
    realTimers.clearTimeout(this.#timer);
    if (state === 'resuming' || operations.length === 0) return {};
    if (state === 'busy') await this.#pause(MIN_BUSY_MS);
    const waits = operations.flatMap(({ stored }) => this.#waits.get(stored) ?? []);
    const provided = await firstProvided(waits);
    if (watch !== this.#watches) return {};
    const first = provided ?? firstToExpire(waits);
    const endMs = Math.max(this.#nowMs, first && !provided ? first.startMs + (first.terms.timeoutMs ?? 0) : 0);
    if (state === 'busy' && !provided) await this.#pause(Math.min(first ? endMs - this.#nowMs : MAX_BUSY_MS, MAX_BUSY_MS) - MIN_BUSY_MS);
    if (state === 'busy' && !first) return {}; // the step may still provide something, or end the handler
    if (state === 'idle' && !provided && this.#stallsAt(operations.find(({ stored }) => stored === first?.name))) {
      this.hasStalled = true;
      return { park: true };
    }
    if (state === 'idle' && operations.some(({ kind, stored }) => this.#new.has(stored) && (first || kind === 'question')))
      return { park: true };
    this.#nowMs = endMs;
    return this.#end(first ?? waits.findLast(({ terms }) => terms.timeoutMs === undefined), waits);
  }

  async park(): Promise<void> {
    this.#new.clear();
  }

  async restart(): Promise<void> {}

  async stick(reason: string): Promise<void> {
    this.stuck = reason;
  }

  async oweUndo(step: string): Promise<void> {
    this.undos.owe(step);
  }

  async settleUndo(step: string): Promise<void> {
    this.undos.settle(step);
  }

  nowMs(): number {
    return this.#nowMs;
  }

  /** With another time, the name of a pause stands for a new wait. */
  async pause(name: string, untilMs: number): Promise<Poll<void>> {
    const last = this.#waits.get(name);
    const isSame = last && last.startMs + (last.terms.timeoutMs ?? 0) === untilMs;
    if (!isSame) this.forget(name);
    const poll = this.poll(name, isSame ? last.terms : { timeoutMs: untilMs - this.#nowMs }, () => undefined);
    if (!this.hasHandler) this.#new.delete(name);
    return poll;
  }

  #stallsAt(next: RunOperation | undefined): boolean {
    if (!next) return this.stalls !== 'never';
    return this.stalls === 'before time-outs' && next.kind !== 'sleep' && next.kind !== 'pause';
  }

  #end(wait: Wait | undefined, open: Wait[]): WatchAnswer {
    if (!wait) return {};
    wait.isDue = true;
    for (const later of open.slice(open.indexOf(wait) + 1)) if (wait.terms.inTurn && later.terms.inTurn) later.startMs = this.#nowMs;
    return { ready: [wait.name] };
  }

  /** Never resolves if another watch comes first. */
  #pause(durationMs: number): Promise<void> {
    return new Promise((resolve) => {
      this.#timer = realTimers.setTimeout(resolve, Math.max(1, durationMs));
    });
  }
}

async function firstProvided(waits: Wait[]): Promise<Wait | undefined> {
  const ticks = new Map<Wait, number | undefined>();
  for (const wait of waits) {
    const tick = wait.terms.providedAt?.();
    ticks.set(wait, tick instanceof Promise ? await tick : tick);
  }
  return lowest(waits, (wait) => ticks.get(wait));
}

function firstToExpire(waits: Wait[]): Wait | undefined {
  const turn = waits.find(({ terms }) => terms.inTurn);
  const running = waits.filter((wait) => !wait.terms.inTurn || wait === turn);
  return lowest(running, ({ startMs, terms }) => (terms.timeoutMs === undefined ? undefined : startMs + terms.timeoutMs));
}
