import type { RunOperation } from './operation.js';

/** The open operations of a run, in the order of their beginnings. */
export class OpenOperations {
  #all: RunOperation[] = [];

  /** A loop over this list may remove operations. */
  get all(): readonly RunOperation[] {
    return this.#all;
  }

  add(operation: RunOperation): void {
    this.#all.push(operation);
  }

  remove(operation: RunOperation): void {
    this.#all = this.#all.filter((other) => other !== operation);
  }

  hasRival(operation: RunOperation): boolean {
    return this.#all.some((other) => other !== operation && !operation.outer.includes(other));
  }

  inState(state: RunOperation['state']): RunOperation[] {
    return this.#all.filter((operation) => operation.state === state);
  }

  get isPolling(): boolean {
    return this.#all.some(({ kind, state }) => kind !== 'step' && state === 'started');
  }

  /** Is true if a step works. One does not while an operation is open inside it. */
  get isWorking(): boolean {
    const waiting = new Set<RunOperation>();
    for (const { outer } of this.#all) for (const step of outer) waiting.add(step);
    return this.#all.some(
      (operation) => operation.kind === 'step' && operation.state === 'started' && (operation.isOver || !waiting.has(operation)),
    );
  }
}
