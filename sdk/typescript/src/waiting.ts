export const LONGEST_TIMER_MS = 2 ** 31 - 1;

export interface Deferred<T> {
  promise: Promise<T>;
  resolve(value: T): void;
  reject(reason: unknown): void;
}

/** Makes a promise that is settled from outside, and that nobody needs to await. */
export function deferred<T = void>(): Deferred<T> {
  let resolve!: Deferred<T>['resolve'];
  let reject!: Deferred<T>['reject'];
  const promise = new Promise<T>((...settlers) => {
    [resolve, reject] = settlers;
  });
  promise.catch(ignore);
  return { promise, resolve, reject };
}

/** Waits until a promise has settled either way, or the time is over. */
export function settled(promise: Promise<unknown>, timeoutMs: number): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, Math.min(timeoutMs, LONGEST_TIMER_MS));
    const done = () => {
      clearTimeout(timer);
      resolve();
    };
    promise.then(done, done);
  });
}

const listeners = new WeakMap<AbortSignal, Set<(reason: unknown) => void>>();

/**
 * Calls a listener when a signal aborts, or at once if it has, and returns the function that stops listening.
 * Each signal gets one real listener: Node.js warns of a leak at the eleventh, and a program may give one signal to all its requests.
 */
export function onAbort(signal: AbortSignal | undefined, listener: (reason: unknown) => void): () => void {
  if (!signal) return ignore;
  if (signal.aborted) {
    listener(signal.reason);
    return ignore;
  }
  const all = listeners.get(signal) ?? new Set();
  if (!listeners.has(signal)) {
    listeners.set(signal, all);
    signal.addEventListener('abort', () => {
      for (const each of all) each(signal.reason);
    });
  }
  all.add(listener);
  return () => all.delete(listener);
}

/** Waits for a promise, or until a signal aborts. The request that follows tells the signal's reason. */
export function untilAborted(promise: Promise<unknown>, signal: AbortSignal | undefined): Promise<unknown> {
  if (!signal) return promise;
  const aborted = deferred<unknown>();
  return Promise.race([promise, aborted.promise]).finally(onAbort(signal, aborted.resolve));
}

/** Aborts some work after a time, and then gives nothing. */
export async function within<T>(
  timeoutMs: number,
  signal: AbortSignal | undefined,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T | undefined> {
  const abort = new AbortController();
  const expired = Symbol('expired');
  let timer: NodeJS.Timeout | undefined;
  const expireIn = (leftMs: number) => {
    if (leftMs <= 0) abort.abort(expired);
    else timer = setTimeout(expireIn, Math.min(leftMs, LONGEST_TIMER_MS), leftMs - LONGEST_TIMER_MS);
  };
  expireIn(timeoutMs);
  const stopListening = onAbort(signal, (reason) => abort.abort(reason));
  try {
    return await work(abort.signal);
  } catch (error) {
    if (error !== expired) throw error;
    return undefined;
  } finally {
    clearTimeout(timer);
    stopListening();
  }
}

/** The reads that wait for a stream to change. */
export class ChangeWaits {
  #changed: Deferred<void> | undefined;

  wake(): void {
    this.#changed?.resolve();
    this.#changed = undefined;
  }

  /** Calls `take` now and after each change, until it gives something or the time is over. */
  async first<T>(take: () => T | undefined, timeoutMs = Number.POSITIVE_INFINITY): Promise<T | undefined> {
    if (!(timeoutMs >= 0)) throw new RangeError(`The option timeoutMs must be 0 or more milliseconds, not ${timeoutMs}`);
    let isOver = false;
    let timer: NodeJS.Timeout | undefined;
    const expire = () => {
      isOver = true;
      this.wake();
    };
    try {
      for (;;) {
        const taken = take();
        if (taken || isOver) return taken;
        if (Number.isFinite(timeoutMs)) timer ??= setTimeout(expire, Math.min(timeoutMs, LONGEST_TIMER_MS));
        this.#changed ??= deferred();
        await this.#changed.promise;
      }
    } finally {
      clearTimeout(timer);
    }
  }
}

/** Returns a promise whose rejection does not end the process, however late it is awaited. */
export function handled<T>(promise: Promise<T>): Promise<T> {
  promise.catch(ignore);
  return promise;
}

export function ignore(): void {}
