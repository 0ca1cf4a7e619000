import { Fifo } from './fifo.js';
import { type Deferred, deferred } from './waiting.js';

/** A request that takes up room in the gateway from its start to its response. */
export interface Claim {
  readonly bytes: number;
  start(): void;
}

/** A share of the gateway's limits. Claims start in their order, each when there is room for it. */
export class Budget {
  readonly #maxCount: number;
  readonly #maxBytes: number;
  readonly #waiting = new Fifo<Claim>();
  readonly #started = new Set<Claim>();
  #bytes = 0;
  #drained: Deferred<void> | undefined;

  constructor(maxCount: number, maxBytes: number) {
    this.#maxCount = Math.floor(maxCount);
    this.#maxBytes = maxBytes;
  }

  add(claim: Claim): void {
    this.#waiting.add(claim);
    this.#admit();
  }

  /** Forgets a claim, whether it has started or not. */
  remove(claim: Claim): void {
    this.#waiting.delete(claim);
    if (this.#started.delete(claim)) this.#bytes -= claim.bytes;
    this.#admit();
  }

  /** Resolves when no claim waits. */
  async drained(): Promise<void> {
    if (!this.#waiting.first) return;
    this.#drained ??= deferred();
    await this.#drained.promise;
  }

  #admit(): void {
    for (let claim = this.#waiting.first; claim; claim = this.#waiting.first) {
      const fits = this.#started.size < this.#maxCount && this.#bytes + claim.bytes <= this.#maxBytes;
      if (!fits && this.#started.size > 0) return;
      this.#waiting.delete(claim);
      this.#started.add(claim);
      this.#bytes += claim.bytes;
      claim.start();
    }
    this.#drained?.resolve();
    this.#drained = undefined;
  }
}
