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
  readonly #waiting = new Set<Claim>();
  readonly #started = new Set<Claim>();
  /** Lives as long as the set: a new iterator would step over each deleted entry again, which makes a long queue quadratic. */
  readonly #order = this.#waiting.values();
  #first: Claim | undefined;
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
    this.#dequeue(claim);
    if (this.#started.delete(claim)) this.#bytes -= claim.bytes;
    this.#admit();
  }

  /** Resolves when no claim waits. */
  async drained(): Promise<void> {
    if (this.#waiting.size === 0) return;
    this.#drained ??= deferred();
    await this.#drained.promise;
  }

  #dequeue(claim: Claim): void {
    this.#waiting.delete(claim);
    if (this.#first === claim) this.#first = undefined;
  }

  #admit(): void {
    while (this.#waiting.size > 0) {
      this.#first ??= this.#order.next().value as Claim;
      const claim = this.#first;
      const fits = this.#started.size < this.#maxCount && this.#bytes + claim.bytes <= this.#maxBytes;
      if (!fits && this.#started.size > 0) return;
      this.#dequeue(claim);
      this.#started.add(claim);
      this.#bytes += claim.bytes;
      claim.start();
    }
    this.#drained?.resolve();
    this.#drained = undefined;
  }
}
