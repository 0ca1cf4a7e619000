// A run ends all branches of its handler by an error, also those that the handler has not awaited yet. Node.js would end the process for that.
import process from 'node:process';

type Emit = (event: string | symbol, ...values: unknown[]) => boolean;

const excused = new WeakSet<object>();
const swallowed = new WeakSet<object>();
let filter: Emit | undefined;
let observer: (() => void) | undefined;

/** Tells of each unhandled rejection that counts, before the program's listeners learn of it. */
export function onUnhandledRejection(listener: () => void): void {
  observer = listener;
  if (process.emit !== filter) installFilter();
}

/** Keeps an error of a run from counting as an unhandled rejection. */
export function excuse<E>(error: E): E {
  excused.add(Object(error));
  if (process.emit !== filter) installFilter();
  return error;
}

/** Lets an error count again, since it leaves its run. */
export function unexcuse(error: unknown): void {
  excused.delete(Object(error));
}

export function isExcused(error: unknown): boolean {
  return excused.has(Object(error instanceof Error && error.name === 'AbortError' ? error.cause : error));
}

/** A listener cannot do this: it would turn off the default for all other rejections, and the program's listeners would still be called. */
function installFilter(): void {
  const emit = process.emit as Emit;
  filter = function (this: unknown, event, ...values) {
    if (event === 'rejectionHandled' && swallowed.has(Object(values[0]))) return true;
    if (event === 'unhandledRejection' && isExcused(values[0])) {
      swallowed.add(Object(values[1]));
      return true;
    }
    if (event === 'unhandledRejection') observer?.();
    return emit.call(this, event, ...values);
  };
  process.emit = filter as typeof process.emit;
}
