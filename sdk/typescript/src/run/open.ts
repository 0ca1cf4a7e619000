import type { Use } from './use.js';

/** The open uses of a run, in the order of their beginnings. */
export class OpenOperations {
  #all: Use[] = [];

  /** A loop over this list may remove uses. */
  get all(): readonly Use[] {
    return this.#all;
  }

  add(use: Use): void {
    this.#all.push(use);
  }

  remove(use: Use): void {
    this.#all = this.#all.filter((other) => other !== use);
  }

  hasRival(use: Use): boolean {
    return this.#all.some((other) => other !== use && !use.outer.includes(other));
  }

  inState(state: Use['state']): Use[] {
    return this.#all.filter((use) => use.state === state);
  }

  get isLooking(): boolean {
    return this.#all.some(({ kind, state }) => kind !== 'step' && state === 'started');
  }

  /** Is true if a step works. One does not while a use is open inside it. */
  get isWorking(): boolean {
    const waiting = new Set<Use>();
    for (const { outer } of this.#all) for (const step of outer) waiting.add(step);
    return this.#all.some((use) => use.kind === 'step' && use.state === 'started' && (use.isOver || !waiting.has(use)));
  }
}
