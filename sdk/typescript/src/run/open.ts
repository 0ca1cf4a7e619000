import { PermanentError } from '../errors.js';
import { lowest, type OperationKind, type RunOperation } from './operation.js';
import type { RunPast } from './past.js';

/** The open operations of a run, in the order of their beginnings. */
export class OpenOperations {
  readonly #past: RunPast;
  #all: RunOperation[] = [];

  constructor(past: RunPast) {
    this.#past = past;
  }

  /** A loop over this list may remove operations. */
  get all(): readonly RunOperation[] {
    return this.#all;
  }

  get isPolling(): boolean {
    return this.#all.some(({ kind, state }) => kind !== 'step' && state === 'started');
  }

  get isWorking(): boolean {
    return this.#working().length > 0;
  }

  get isBusy(): boolean {
    return this.isPolling || this.isWorking;
  }

  /** Is like {@link isBusy}, but leaves out the steps that are still on the way to a binding operation inside them. */
  get hasNewWork(): boolean {
    return this.isPolling || this.#working().some(({ id }) => !this.#past.bindsInside(id));
  }

  /** Says whether no earlier run shows how long the work may take. */
  get hasUnnotedWork(): boolean {
    return this.isPolling || this.#working().some(({ id }) => !this.#past.beginning(id));
  }

  add(operation: RunOperation): void {
    const { marks } = this.#past;
    const isProbe = marks.size === 1 && marks.has('probe');
    if (isProbe && this.#past.hasError(operation.id) && !this.isStored(operation)) operation.state = 'deferred';
    else this.lineUp(operation);
    this.#all.push(operation);
  }

  /** Has an operation wait for its start, unless a replay leaves out its work. */
  lineUp(operation: RunOperation): void {
    const [past, { id, isIndependent }] = [this.#past, operation];
    if (past.isUnfinished(id)) operation.state = 'unfinished';
    else if (past.closing(id) || this.isStored(operation) || past.hasOperationsInside(id)) operation.state = 'due';
    else operation.state = past.binds && !past.beginning(id) && !isIndependent ? 'gated' : 'new';
  }

  remove(operation: RunOperation): void {
    this.#all = this.#all.filter((other) => other !== operation);
  }

  /** Throws if an operation cannot begin beside the open ones. */
  checkOverlap(name: string, kind: OperationKind, outer: readonly RunOperation[]): void {
    const isWait = kind !== 'step' && kind !== 'spawn' && kind !== 'pause';
    const timed = isWait && outer.find(({ timeout, isOver }) => timeout && !isOver);
    if (timed) {
      throw new PermanentError(
        'step-overlap',
        `'${name}' cannot wait inside '${timed.name}', which has a time-out: race it against a sleep`,
      );
    }
    if (this.#all.some((other) => other.name === name || (other.inner.has(name) && !outer.includes(other)))) {
      const advice = isWait ? 'give each its own name, or await the first one again' : 'give each its own name';
      throw new PermanentError('step-overlap', `Two steps named '${name}' overlap, so a replay could swap them: ${advice}`);
    }
  }

  hasRival(operation: RunOperation): boolean {
    return this.#all.some((other) => other !== operation && !operation.outer.includes(other));
  }

  onlyRival(operation: RunOperation): RunOperation | undefined {
    const [rival, further] = this.#all.filter((other) => other !== operation && !operation.outer.includes(other));
    return further ? undefined : rival;
  }

  /** Returns the operation that has no rivals, if there is one. */
  lone(): RunOperation | undefined {
    const last = this.#all.at(-1);
    return last && !this.hasRival(last) ? last : undefined;
  }

  inside(step: RunOperation): RunOperation[] {
    return this.#all.filter(({ outer }) => outer.includes(step));
  }

  inState(state: RunOperation['state']): RunOperation[] {
    return this.#all.filter((operation) => operation.state === state);
  }

  isStored({ kind, stored }: RunOperation): boolean {
    return kind === 'step' && this.#past.isStored(stored);
  }

  /** Returns the operation whose noted closing comes first, or else one that misses an event. */
  head(): RunOperation | undefined {
    const past = this.#past;
    const closedFirst = lowest(this.#all, ({ id, state }) => (state === 'deferred' ? undefined : past.placeOfClosing(id)));
    if (closedFirst || !past.awaitsEvents) return closedFirst;
    return this.#all.find(({ id, state }) => state !== 'deferred' && past.firstMissed(id) !== undefined);
  }

  /** Returns the stored step that comes first in the ledger. */
  firstStored(operations = this.all): RunOperation | undefined {
    return lowest(operations, ({ kind, stored }) => (kind === 'step' ? this.#past.placeOfStep(stored) : undefined));
  }

  /** Returns the operation with the earliest outcome. Only waits have a time above 0. */
  firstEnded(): RunOperation | undefined {
    return lowest(this.#all, ({ outcome }) => outcome && (outcome.endedMs ?? 0));
  }

  /** A step does not work while an operation is open inside it. */
  #working(): RunOperation[] {
    const waiting = new Set<RunOperation>();
    for (const { outer } of this.#all) for (const step of outer) waiting.add(step);
    return this.#all.filter((step) => step.kind === 'step' && step.state === 'started' && (step.isOver || !waiting.has(step)));
  }
}
