import { deferred } from '../waiting.js';
import type { StepUse } from './awaits.js';
import type { FailedTry } from './tries.js';

/** A `pause` is the wait between two tries of a step. */
export type OperationKind = 'step' | 'spawn' | 'sleep' | 'join' | 'signal' | 'question' | 'pause';

/** What the handler gets. An `end` has a value or a kept failure. Only a wait has a time. */
export type Outcome = (
  | { kind: 'end'; value: unknown }
  | { kind: 'end'; error: unknown }
  | { kind: 'fail'; error: unknown }
  | { kind: 'fail'; tried: FailedTry }
) & { endedMs?: number | undefined };

type Fields = 'kind' | 'name' | 'count' | 'stored' | 'id' | 'number' | 'outer' | 'isIndependent' | 'keepsFailure' | 'hasUndo' | 'perform';

/** One call of a step, a spawn or a wait. */
export class RunOperation {
  readonly kind: OperationKind;
  readonly name: string;
  /** Says which use of its name it is. */
  readonly count: number;
  readonly stored: string;
  readonly id: string;
  /** Tells it from each other operation in its run. */
  readonly number: number;
  /** The steps within which it began, with the innermost last. */
  readonly outer: readonly RunOperation[];
  /** The names that were used inside it, each with its count before that. */
  readonly inner = new Map<string, number>();
  readonly result = deferred<unknown>();
  /** Is true if it neither binds nor waits for those that do. The same then holds for all inside it. */
  readonly isIndependent: boolean;
  readonly keepsFailure: boolean;
  readonly hasUndo: boolean;
  /**
   * It goes from `new` or `due` over `started` to `done`. A wait or a spawn can be `pending` in between, and is then `due` again.
   * - `due`: It only repeats the past, or the host has called it ready.
   * - `gated`: The past lacks it, so it becomes `new` only when that no longer binds.
   * - `unfinished`: It has a noted failure or cancel, so its work is left out.
   * - `deferred`: A probe withholds its error.
   */
  state: 'new' | 'due' | 'gated' | 'unfinished' | 'deferred' | 'started' | 'pending' | 'done' = 'new';
  outcome: Outcome | undefined;
  /** The age of its run at its beginning. */
  begunMs = 0;
  /** Is true once the work of a step has ended, though branches of it may go on. */
  isOver = false;
  /** Is set once a wait inside a step was dropped, so that the step neither stores nor begins anything. */
  refusal: unknown;
  /** Is set for a try that has failed, so that nothing more begins inside it. */
  seal: unknown;
  /** Is set for a step with a time-out, and aborts at that time. */
  timeout: AbortSignal | undefined;
  /** The data of a withheld error is noted only once this step has gone on after it, and that of a dropped one never. */
  innerErrors: 'noted' | 'withheld' | 'dropped' = 'noted';
  /** Is set for a call of `job.step`. The library awaits all other operations. */
  use: StepUse | undefined;
  /** May refuse a wait that is about to begin inside it. */
  onInnerWait: ((wait: RunOperation) => void) | undefined;
  /** Does the work of a step, or polls a wait or a spawn. */
  readonly perform: () => Promise<Outcome | 'pending'>;

  constructor(fields: Pick<RunOperation, Fields>) {
    this.kind = fields.kind;
    this.name = fields.name;
    this.count = fields.count;
    this.stored = fields.stored;
    this.id = fields.id;
    this.number = fields.number;
    this.outer = fields.outer;
    this.isIndependent = fields.isIndependent;
    this.keepsFailure = fields.keepsFailure;
    this.hasUndo = fields.hasUndo;
    this.perform = fields.perform;
  }

  get isWait(): boolean {
    return this.kind !== 'step' && this.kind !== 'spawn';
  }

  get binds(): boolean {
    return !this.isWait && !this.isIndependent;
  }

  get isHeldBack(): boolean {
    return this.state === 'unfinished' || this.state === 'deferred';
  }

  /** The steps around it whose work has not ended. */
  get enclosing(): RunOperation[] {
    return this.outer.filter(({ isOver }) => !isOver);
  }

  settle(outcome: Outcome): void {
    if ('error' in outcome) this.result.reject(outcome.error);
    else this.result.resolve('tried' in outcome ? outcome.tried : outcome.value);
  }
}

/** Returns an error for an operation inside these steps. Their work may catch it, so they store nothing. */
export function spoil(steps: readonly RunOperation[], error: unknown): unknown {
  for (const step of steps) step.refusal ??= error;
  return error;
}

/** Returns the first item with the lowest rank. Items without a rank do not count. */
export function lowest<T>(items: Iterable<T>, rankOf: (item: T) => number | undefined): T | undefined {
  let first: T | undefined;
  let least = Number.POSITIVE_INFINITY;
  for (const item of items) {
    const rank = rankOf(item);
    if (rank !== undefined && rank < least) [first, least] = [item, rank];
  }
  return first;
}
