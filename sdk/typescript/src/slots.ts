import { AsyncLocalStorage } from 'node:async_hooks';

export const DEFAULT_SLOTS = 16;
/** Spares handlers whose results are about to come. */
const PATIENCE_MS = 2000;

/** A job whose handler runs. */
export interface RunningJob {
  /** Ends its attempt as a failure, at once. */
  fail(message: string): void;
  /** Ends its attempt as if this worker had died. */
  evict(): void;
}

/** One run of a handler. */
interface Slot {
  readonly watches: readonly SlotWatch[];
  /** Is absent once the handler has ended. */
  job: RunningJob | undefined;
}

const current = new AsyncLocalStorage<Slot>();

/** Warns once when the handlers in all slots wait for jobs that need one of these slots, which this worker then cannot run. */
export class SlotWatch {
  readonly #room: string;
  /** The services whose handlers take these slots. */
  readonly services = new Set<string>();
  readonly #slots: number;
  readonly #log: (line: string) => void;
  /** The number of waits of each handler that has any. */
  readonly #waiting = new Map<Slot, number>();
  #timer: NodeJS.Timeout | undefined;
  #hasWarned = false;

  constructor({ room, concurrency }: { room: string; concurrency?: number | undefined }, log: (line: string) => void) {
    this.#room = room;
    this.#slots = concurrency ?? DEFAULT_SLOTS;
    this.#log = log;
  }

  /** Notes that the running code waits for a job, and gives its result. */
  static noted<T>(room: string, service: unknown, result: Promise<T>): Promise<T> {
    const slot = current.getStore();
    if (!slot) return result;
    const watches = slot.watches.filter((watch) => watch.#room === room && watch.services.has(String(service)));
    for (const watch of watches) watch.#count(slot, 1);
    return result.finally(() => {
      for (const watch of watches) watch.#count(slot, -1);
    });
  }

  /** Returns the job whose handler has started the running code, unless that handler has ended. */
  static currentJob(): RunningJob | undefined {
    return current.getStore()?.job;
  }

  /** Runs a handler that takes a slot of each of these watches. */
  static async run(watches: readonly SlotWatch[], job: RunningJob, handler: () => Promise<void>): Promise<void> {
    const slot: Slot = { watches, job };
    try {
      await current.run(slot, handler);
    } finally {
      slot.job = undefined;
      for (const watch of watches) watch.#count(slot, 0);
    }
  }

  #count(slot: Slot, change: number): void {
    const waits = (this.#waiting.get(slot) ?? 0) + change;
    if (waits > 0 && slot.job) this.#waiting.set(slot, waits);
    else this.#waiting.delete(slot);
    if (this.#waiting.size >= this.#slots && !this.#hasWarned) {
      this.#timer ??= setTimeout(() => this.#warn(), PATIENCE_MS);
    } else {
      clearTimeout(this.#timer);
      this.#timer = undefined;
    }
  }

  #warn(): void {
    this.#hasWarned = true;
    const [whose, advice] =
      this.services.size > 1
        ? ['this worker wait for jobs of its services', 'spawn those jobs as children, whose parent frees its slot']
        : [`the service ${[...this.services]} wait for jobs of that service`, 'give those jobs a service of their own'];
    this.#log(`unibus: the handlers in all ${this.#slots} slots of ${whose}, which only another worker can run now: ${advice}`);
  }
}
