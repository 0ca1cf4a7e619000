// The time-outs of the AI SDK. Its own clocks would count the wait for a person, and see no chunk before the answer is stored.
import type { TurnJournal } from '../journal.js';

export interface Timeouts {
  totalMs?: number;
  stepMs?: number;
  firstChunkMs?: number;
  chunkMs?: number;
  toolMs?: number;
  tools?: Record<string, number | undefined>;
}

export function timeoutsOf(given: number | Timeouts | undefined): Timeouts {
  return typeof given === 'number' ? { totalMs: given } : (given ?? {});
}

/** Aborts its signal after a time. With a journal, that time begins again after each wait for an approval. */
export class TimeLimit {
  readonly #abort = new AbortController();
  readonly #journal: TurnJournal | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(journal?: TurnJournal) {
    this.#journal = journal;
  }

  get signal(): AbortSignal {
    return this.#abort.signal;
  }

  /** Replaces the running time. Without a limit, it only stops the clock. */
  start(name: string, limitMs: number | undefined): void {
    this.stop();
    if (limitMs === undefined) return;
    const check = () => {
      const leftMs = limitMs - (this.#journal?.msSinceQuestion ?? limitMs);
      if (leftMs > 0) this.#timer = setTimeout(check, leftMs);
      else this.#abort.abort(new DOMException(`The time-out ${name} of ${limitMs} ms has passed`, 'TimeoutError'));
    };
    this.#timer = setTimeout(check, limitMs);
  }

  stop(): void {
    clearTimeout(this.#timer);
  }
}

/** Passes on a stream until a signal aborts, also if the stream's source ignores it. */
export async function* until<T>(signal: AbortSignal, open: () => PromiseLike<AsyncIterable<T>>): AsyncIterable<T> {
  signal.throwIfAborted();
  let interrupt: (reason: unknown) => void;
  const onAbort = () => interrupt(signal.reason);
  const unlessAborted = <V>(work: PromiseLike<V>) =>
    new Promise<V>((resolve, reject) => {
      interrupt = reject;
      work.then(resolve, reject);
      signal.throwIfAborted();
    });
  signal.addEventListener('abort', onAbort);
  let parts: AsyncIterator<T> | undefined;
  try {
    parts = (await unlessAborted(open()))[Symbol.asyncIterator]();
    for (let next = await unlessAborted(parts.next()); !next.done; next = await unlessAborted(parts.next())) yield next.value;
  } finally {
    signal.removeEventListener('abort', onAbort);
    parts?.return?.().catch(() => undefined);
  }
}
