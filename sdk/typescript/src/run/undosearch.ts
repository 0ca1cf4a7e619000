// "Undos" in docs/internals/job-runs.md has the rules.
import type { Schema } from '../schema.js';
import { deferred, ignore, LONGEST_TIMER_MS } from '../waiting.js';
import { realTimers } from './clock.js';
import type { History, Poll, RunEvent, RunHost, WatchAnswer, WatchState } from './host.js';
import type { RunOperation } from './operation.js';
import type { RunPast } from './past.js';

const MARGIN_MS = 5000;

/** The undo of a step, with the options of that step. */
export interface StepUndo {
  undo(value: unknown): unknown;
  type: Schema<unknown> | undefined;
  attempts: number | undefined;
  backoffMs: number | undefined;
}

export function isUndo(stored: string): boolean {
  return / ↻0?undo$/.test(stored);
}

/** The host of a replay that only looks for undos. It stores nothing, and keeps each operation pending that had no outcome. */
export class UndoSearch implements RunHost {
  /** The stored steps that the replay has met. */
  readonly met = new Map<string, StepUndo | undefined>();
  readonly eventsOfUndos: readonly RunEvent[];
  /** Resolves when the undos have ended in any way. */
  readonly undone = deferred();
  readonly #host: RunHost;
  readonly #history: History;
  readonly #due: readonly string[];
  readonly #patienceMs: number;
  #onEnd: (() => void) | undefined;
  #timer: NodeJS.Timeout | undefined;

  /** `onEnd` is called once, when the search is over. */
  constructor(host: RunHost, { steps = [], events, undos = [] }: History, onEnd: () => void) {
    const first = events.findIndex(({ use }) => isUndo(use));
    const before = first < 0 ? events : events.slice(0, first);
    const inner = new Set(before.filter(({ outer }) => outer).map(({ use }) => use));
    const outermost = before.filter(({ kind, use }) => !inner.has(use) && kind !== 'retry' && kind !== 'probe');
    const timed = outermost.filter(({ kind, prompt }) => kind === 'cancel' || (kind === 'begin' && !prompt));
    this.eventsOfUndos = events.slice(before.length);
    this.#host = host;
    this.#history = { steps, events: outermost.map((event) => (event.role ? { ...event, role: 'free' } : event)) };
    this.#due = undos;
    this.#patienceMs = timed.reduce((longest, { ageMs }) => Math.max(longest, ageMs), 0) + MARGIN_MS;
    this.#onEnd = onEnd;
  }

  /** Takes a stored step that has begun. */
  meet(stored: string, undo: StepUndo | undefined): void {
    if (!this.#onEnd) return;
    this.met.set(stored, undo);
    if (this.#due.findLast((step) => !this.met.has(step)) === undefined) this.end();
  }

  end(): void {
    const onEnd = this.#onEnd;
    this.setHeld(false);
    this.#onEnd = undefined;
    realTimers.clearTimeout(this.#timer);
    onEnd?.();
  }

  holdsBack({ kind, id, stored }: RunOperation, past: RunPast): boolean {
    const repeats = kind === 'step' ? past.isStored(stored) || past.failure(id) : past.isClosedAs(id, 'end') || past.isClosedAs(id, 'fail');
    return !(this.#onEnd && repeats);
  }

  past(): History {
    return this.#history;
  }

  note(): void {}

  setHeld(isHeld: boolean): void {
    if (this.#onEnd) this.#host.setHeld?.(isHeld);
  }

  async save(): Promise<void> {}

  /** Never asks to park, since the end of the undos ends this run. */
  watch(_: readonly RunOperation[], state: WatchState): Promise<WatchAnswer> {
    realTimers.clearTimeout(this.#timer);
    if (state === 'idle' && this.#onEnd)
      this.#timer = realTimers.setTimeout(() => this.end(), Math.min(this.#patienceMs, LONGEST_TIMER_MS));
    return state === 'resuming' ? Promise.resolve({}) : new Promise(ignore);
  }

  park(): Promise<void> {
    this.end();
    return this.undone.promise;
  }

  restart(): Promise<void> {
    return this.park();
  }

  stick(): Promise<void> {
    return this.park();
  }

  nowMs(): number {
    return this.#host.nowMs();
  }

  async pause(): Promise<Poll<void>> {
    return 'pending';
  }
}
