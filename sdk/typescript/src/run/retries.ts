import { RetryAfterError } from '../errors.js';
import { shortened } from '../failures.js';
import type { RunNotes } from './notes.js';
import type { RunOperation } from './operation.js';
import { LATE_MS } from './past.js';

/**
 * Keeps the {@link RetryAfterError} of a step that keeps failures, once the handler has gone on to other work.
 * If such an error or a native time-out ends the attempt after all, the next attempt need not repeat it.
 */
export class KeptRetries {
  readonly #notes: RunNotes;
  readonly #undecided: { step: RunOperation; error: RetryAfterError; counts: string }[] = [];
  /** The errors by the ids of their steps. */
  readonly #kept = new Map<string, RetryAfterError>();
  readonly #ofOperations = new WeakSet<object>();
  #timedOut: RunOperation | undefined;
  /** The operations that have begun since the handler last got the outcome of its newest one. */
  readonly #unanswered: RunOperation[] = [];

  constructor(notes: RunNotes) {
    this.#notes = notes;
  }

  /** Takes note that an operation gives the handler this error. */
  add(operation: RunOperation, error: unknown, counts: string): void {
    this.#ofOperations.add(Object(error));
    if (error instanceof RetryAfterError && operation.keepsFailure) this.#undecided.push({ step: operation, error, counts });
  }

  begin(operation: RunOperation): void {
    this.#unanswered.push(operation);
  }

  /** Takes note that the handler gets an outcome while it still runs. */
  answer(operation: RunOperation): void {
    if (operation === this.#unanswered.at(-1)) this.#unanswered.length = 0;
  }

  timeOut(step: RunOperation): void {
    this.#timedOut = step;
  }

  /** Keeps the errors of other names, since a step or a spawn of this name begins. */
  goOnWith(name: string): void {
    for (const { step, error, counts } of this.#undecided.splice(0)) {
      if (step.name === name) continue;
      this.#kept.set(step.id, error);
      const text = shortened(`${error.delayMs}\n${error.code}\n${error.message}`);
      this.#notes.add({ kind: 'keep', use: step.id, counts: counts || undefined, error: text }, { decides: true });
    }
  }

  /** Returns the error that an earlier run has kept. */
  replay(step: RunOperation, text: string): RetryAfterError {
    const [delayMs, code = '', ...lines] = text.split('\n');
    const error = new RetryAfterError(code, lines.join('\n'), Number(delayMs));
    this.#kept.set(step.id, error);
    return error;
  }

  /** Forgets the errors behind the one with which the handler has ended, so that the next attempt does their work. */
  async forgetCausesOf(error: unknown): Promise<void> {
    const causes = causesOf(error);
    const ids = [...this.#kept].filter(([, each]) => causes.has(each)).map(([id]) => id);
    if (ids.length === 0 && error instanceof RetryAfterError && !this.#ofOperations.has(error))
      ids.push(...[...this.#kept.keys()].slice(-1));
    const timedOut = this.#lastTimeout();
    if (timedOut && [...causes].some((each) => isTimeout(each) && !this.#ofOperations.has(Object(each)))) ids.push(timedOut.id);
    for (const id of ids) this.#notes.skip(id);
    if (ids.length > 0) await this.#notes.save();
  }

  /** Returns the step of the last time-out, unless the handler has gone on and then left a later step behind, which explains its error. */
  #lastTimeout(): RunOperation | undefined {
    const step = this.#timedOut;
    const last = this.#unanswered.at(-1);
    const isLate = last?.kind === 'step' && this.#notes.endMs - last.begunMs >= LATE_MS;
    const isLaterStepLate = step && isLate && !this.#unanswered.includes(step);
    return isLaterStepLate ? undefined : step;
  }
}

function isTimeout(error: unknown): boolean {
  const { name, message = error } = Object(error);
  return [name, message].some((text) => typeof text === 'string' && /time.?out|timed out/i.test(text));
}

export function causesOf(error: unknown): Set<unknown> {
  const all = new Set([error]);
  for (const each of all) {
    if (each instanceof Error) all.add(each.cause);
    if (each instanceof AggregateError) for (const part of each.errors) all.add(part);
  }
  return all;
}
