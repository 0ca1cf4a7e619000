import type { IncomingStream } from './incoming.js';
import { DEFAULT_SLOTS } from './slots.js';
import { type Deferred, deferred, onAbort } from './waiting.js';

/** Keeps the slots of handlers that have outlived their gateway, since the next gateway does not know them. */
export class OrphanSlots {
  readonly #owner: string;
  readonly #slots: number;
  readonly #log: (line: string) => void;
  readonly #active = new Set<IncomingStream>();
  readonly #waiting = new Map<IncomingStream, () => void>();
  #orphans = new Set<IncomingStream>();
  #freed: Deferred<void> | undefined;

  /** Takes the slots of a service, or without one those that the services of a queue share. */
  constructor({ service, concurrency }: { service?: string; concurrency?: number | undefined }, log: (line: string) => void) {
    this.#owner = service === undefined ? 'the worker' : `the service ${service}`;
    this.#slots = concurrency ?? DEFAULT_SLOTS;
    this.#log = log;
  }

  get waiting(): Iterable<IncomingStream> {
    return this.#waiting.keys();
  }

  noteLoss(): void {
    this.#orphans = new Set(this.#active);
  }

  /** Returns nothing if the orphans leave a slot, and otherwise resolves when they do. */
  vacancy(): Promise<void> | undefined {
    if (this.#orphans.size === 0 || this.#orphans.size < this.#slots) return undefined;
    if (!this.#freed)
      this.#log(`unibus: ${this.#owner} waits for its cancelled handlers, which hold all its slots: let them heed their signal`);
    this.#freed ??= deferred();
    return this.#freed.promise;
  }

  /** Calls a handler as soon as it has a slot, and no earlier attempt at its job runs. It has that slot until {@link leave}. */
  enter(stream: IncomingStream, handler: () => unknown): unknown {
    if (this.#admit(stream)) return handler();
    const turn = deferred();
    this.#waiting.set(stream, turn.resolve);
    onAbort(stream.signal, turn.reject);
    return turn.promise.then(handler);
  }

  leave(stream: IncomingStream): void {
    this.#active.delete(stream);
    this.#waiting.delete(stream);
    if (this.#orphans.delete(stream) && this.#orphans.size < this.#slots) {
      this.#freed?.resolve();
      this.#freed = undefined;
    }
    for (const [next, start] of this.#waiting) {
      if (!this.#admit(next)) continue;
      this.#waiting.delete(next);
      start();
    }
  }

  #admit(stream: IncomingStream): boolean {
    if (this.#orphans.size > 0) {
      const { jobId } = stream.describe();
      if (this.#active.size >= this.#slots) return false;
      if (jobId && [...this.#orphans].some((orphan) => orphan.describe().jobId === jobId)) return false;
    }
    this.#active.add(stream);
    return true;
  }
}
