import { storedName } from '../run/names.js';

/** What a queue would know of the undos of a fake job. */
export class FakeUndos {
  /** Holds the error with which the job ends after its undos, once those have begun. */
  end: { cause: unknown } | undefined;
  readonly #storedNames: () => string[];
  readonly #owed = new Set<string>();
  readonly #working = new Set<string>();
  #waitingCancel: (() => void) | undefined;

  constructor(storedNames: () => string[]) {
    this.#storedNames = storedNames;
  }

  /** The stored steps whose undos have yet to run. */
  get due(): string[] {
    const stored = new Set(this.#storedNames());
    return [...stored].filter((step) => this.#owed.has(step) && !stored.has(storedName(step, 'undo')));
  }

  owe(step: string): void {
    this.#owed.add(step);
    this.#working.add(step);
  }

  settle(step: string): void {
    this.#working.delete(step);
    if (this.#waitingCancel) this.afterWork(this.#waitingCancel);
  }

  /** Calls a cancel as soon as no step with an undo works. */
  afterWork(cancel: () => void): void {
    this.#waitingCancel = this.#working.size > 0 ? cancel : undefined;
    if (!this.#waitingCancel) cancel();
  }
}
