import { deferred } from '../waiting.js';

export type OperationKind = 'step' | 'spawn' | 'sleep' | 'join' | 'signal' | 'question';

/** What the handler gets. An `end` has a value or a kept failure. Only a wait has a time. */
export type Outcome = ({ kind: 'end'; value: unknown } | { kind: 'end' | 'fail'; error: unknown }) & { endedMs?: number | undefined };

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
  /** new → started → done, and for a wait or a spawn also started → pending → ready → started. */
  state: 'new' | 'started' | 'pending' | 'ready' | 'done' = 'new';
  outcome: Outcome | undefined;
  /** The age of its run at its beginning. */
  begunMs = 0;
  /** Is true once the work of a step has ended, though branches of it may go on. */
  isOver = false;
  keepsFailure = false;
  /** Is set once a wait inside a step was dropped, so that the step neither stores nor begins anything. */
  refusal: unknown;
  /** Is set for a step with a time-out, and aborts at that time. */
  timeout: AbortSignal | undefined;
  /** Does the work of a step, or polls a wait or a spawn. */
  readonly perform: () => Promise<Outcome | 'pending'>;

  constructor(fields: Pick<RunOperation, 'kind' | 'name' | 'count' | 'stored' | 'id' | 'number' | 'outer' | 'perform'>) {
    this.kind = fields.kind;
    this.name = fields.name;
    this.count = fields.count;
    this.stored = fields.stored;
    this.id = fields.id;
    this.number = fields.number;
    this.outer = fields.outer;
    this.perform = fields.perform;
  }

  get isWait(): boolean {
    return this.kind !== 'step' && this.kind !== 'spawn';
  }

  /** The steps around it whose work has not ended. */
  get enclosing(): RunOperation[] {
    return this.outer.filter(({ isOver }) => !isOver);
  }

  settle(outcome: Outcome): void {
    if ('error' in outcome) this.result.reject(outcome.error);
    else this.result.resolve(outcome.value);
  }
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
