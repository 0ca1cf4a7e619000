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
  readonly watch: SlotWatch;
  waits: number;
  /** Is absent once the handler has ended. */
  job: RunningJob | undefined;
}

const current = new AsyncLocalStorage<Slot>();

/** Warns once when the handlers in all slots of a service wait for jobs of that service, which this worker then cannot run. */
export class SlotWatch {
  readonly #room: string;
  readonly #service: string;
  readonly #slots: number;
  readonly #log: (line: string) => void;
  readonly #waiting = new Set<Slot>();
  #timer: NodeJS.Timeout | undefined;
  #hasWarned = false;

  constructor(
    { room, service, concurrency }: { room: string; service: string; concurrency?: number | undefined },
    log: (line: string) => void,
  ) {
    this.#room = room;
    this.#service = service;
    this.#slots = concurrency ?? DEFAULT_SLOTS;
    this.#log = log;
  }

  /** Notes that the running code waits for a job, and gives its result. */
  static noted<T>(room: string, service: unknown, result: Promise<T>): Promise<T> {
    const slot = current.getStore();
    if (!slot || slot.watch.#room !== room || slot.watch.#service !== service) return result;
    slot.watch.#count(slot, 1);
    return result.finally(() => slot.watch.#count(slot, -1));
  }

  /** Returns the job whose handler has started the running code, unless that handler has ended. */
  static currentJob(): RunningJob | undefined {
    return current.getStore()?.job;
  }

  async run(job: RunningJob, handler: () => Promise<void>): Promise<void> {
    const slot: Slot = { watch: this, waits: 0, job };
    try {
      await current.run(slot, handler);
    } finally {
      slot.job = undefined;
      this.#count(slot, 0);
    }
  }

  #count(slot: Slot, change: number): void {
    slot.waits += change;
    if (slot.waits > 0 && slot.job) this.#waiting.add(slot);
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
    this.#log(
      `unibus: the handlers in all ${this.#slots} slots of the service ${this.#service} wait for jobs of that service, ` +
        'which only another worker can run now: give those jobs a service of their own',
    );
  }
}
