import { ignore } from '../waiting.js';
import type { RunHost, WatchAnswer, WatchState } from './host.js';
import type { RunOperation } from './operation.js';

type Watch = { waits: readonly RunOperation[]; state: WatchState };

/** Keeps the one outstanding watch of a run, and knows whether the run has its slot. */
export class RunWatch {
  readonly #host: RunHost;
  readonly #onAnswer: () => void;
  readonly #onError: (error: unknown) => void;
  #outstanding: Watch | undefined;
  #isLent = false;
  #isAskedToPark = false;
  #hasChanged = false;

  constructor(host: RunHost, onAnswer: () => void, onError: (error: unknown) => void) {
    this.#host = host;
    this.#onAnswer = onAnswer;
    this.#onError = onError;
  }

  get needsSlot(): boolean {
    return this.#isLent && this.#hasChanged;
  }

  get mustPark(): boolean {
    return this.#isAskedToPark && !this.#hasChanged;
  }

  /** Takes note that the run is no longer as the last watch has described it. */
  change(): void {
    this.#hasChanged = true;
  }

  get isResuming(): boolean {
    return this.#outstanding?.state === 'resuming';
  }

  /** Has the host watch these waits, unless it does so already. */
  set(waits: readonly RunOperation[], state: WatchState): void {
    const last = this.#outstanding;
    if (last?.state === state && last.waits.length === waits.length && waits.every((operation, index) => operation === last.waits[index]))
      return;
    const watch = { waits, state };
    this.#outstanding = watch;
    this.#isLent ||= state === 'idle';
    this.#isAskedToPark = this.#hasChanged = false;
    this.#host.watch(waits, state).then(
      (answer) => watch === this.#outstanding && this.#take(waits, answer),
      (error) => watch === this.#outstanding && this.#onError(error),
    );
  }

  end(): void {
    if (this.#outstanding || this.#isAskedToPark) this.#host.watch([], 'busy').catch(ignore);
    this.#outstanding = undefined;
    this.#isLent = this.#isAskedToPark = false;
  }

  #take(waits: readonly RunOperation[], { ready, park = false }: WatchAnswer): void {
    this.#outstanding = undefined;
    this.#isAskedToPark = park;
    if (!park) {
      this.#isLent = false;
      const names = new Set(ready);
      for (const operation of waits) if (operation.state === 'pending' && names.has(operation.stored)) operation.state = 'due';
    }
    this.#onAnswer();
  }
}
