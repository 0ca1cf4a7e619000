import { PermanentError, RetryAfterError } from '../errors.js';
import { isWrongArgument } from '../failures.js';

export const MAX_ATTEMPTS = 1000;
/** Each save takes one of the job's steps. */
const FIRST_SAVES = 5;
/** Includes the saves of the pauses that would mislead the clock. */
const MAX_SAVES = 20;
const HOUR_MS = 3_600_000;
const LONGEST_PAUSE_MS = 3650 * 24 * HOUR_MS;
/** A job parks during such a pause. */
const LONG_PAUSE_MS = 5000;

type TryFields = Pick<FailedTry, 'number' | 'untilMs' | 'pauseMs' | 'isFixed' | 'saves' | 'isReplayed' | 'needsSave'>;

/** A try that another follows. Its `fail` holds this in place of an error, and no handler sees it. */
export class FailedTry {
  readonly number: number;
  readonly untilMs: number;
  readonly pauseMs: number;
  /** Is true if a {@link RetryAfterError} has given the pause. */
  readonly isFixed: boolean;
  /** Counts the earlier saves of this step's tries. */
  readonly saves: number;
  readonly isReplayed: boolean;
  readonly needsSave: boolean;

  constructor(fields: TryFields) {
    this.number = fields.number;
    this.untilMs = fields.untilMs;
    this.pauseMs = fields.pauseMs;
    this.isFixed = fields.isFixed;
    this.saves = fields.saves;
    this.isReplayed = fields.isReplayed;
    this.needsSave = fields.needsSave;
  }

  /** Returns nothing for the text of an error. */
  static read(text: string): FailedTry | undefined {
    try {
      const { try: number, until: untilMs, pause: pauseMs, fixed, parked: saves } = JSON.parse(text);
      if (![number, untilMs, pauseMs, saves].every(Number.isSafeInteger)) return undefined;
      return new FailedTry({ number, untilMs, pauseMs, isFixed: Boolean(fixed), saves, isReplayed: true, needsSave: false });
    } catch {
      return undefined;
    }
  }

  get text(): string {
    const { number, untilMs, pauseMs, isFixed, saves } = this;
    return JSON.stringify({ try: number, until: untilMs, pause: pauseMs, fixed: isFixed || undefined, parked: saves });
  }

  get hasLongPause(): boolean {
    return this.pauseMs >= LONG_PAUSE_MS;
  }
}

/** Returns whether another try could end otherwise than with this error. */
export function isWorthAnotherTry(error: unknown): boolean {
  return !(error instanceof PermanentError || isWrongArgument(error));
}

/** Counts the tries of one call of `step`, and chooses the pauses between them. */
export class StepTries {
  readonly #attempts: number;
  readonly #backoffMs: number;
  #number = 1;
  #saves = 0;
  /** The pause of the last saved try, if its error has given that. */
  #fixedMs: number | undefined;

  constructor(attempts = 1, backoffMs = 1000) {
    this.#attempts = attempts;
    this.#backoffMs = backoffMs;
  }

  get hasNext(): boolean {
    return this.#number < this.#attempts;
  }

  /** Finds the number of the try that is about to work. */
  count(last: FailedTry, nowMs: number, followsFailedAttempt: boolean): void {
    if (last.isReplayed && followsFailedAttempt) {
      [this.#number, this.#saves] = [1, 0];
      return;
    }
    this.#number = last.number + 1;
    this.#saves = last.saves + Number(last.isReplayed || (last.needsSave && last.hasLongPause));
    if (last.isReplayed || last.needsSave) this.#fixedMs = last.isFixed ? last.pauseMs : undefined;
    if (!last.isReplayed || this.#saves < FIRST_SAVES) return;
    // Later tries were not saved, so only the clock tells of them.
    for (let dueMs = last.untilMs; this.hasNext; this.#number++) {
      dueMs += this.#assumedPause();
      if (dueMs > nowMs) return;
    }
  }

  /** Takes the error of a try that has a next one. */
  fail(error: unknown, nowMs: number): FailedTry {
    const isFixed = error instanceof RetryAfterError;
    const pauseMs = Math.ceil(Math.min(isFixed ? error.delayMs : this.#backoff(), LONGEST_PAUSE_MS));
    const [number, saves, assumedMs] = [this.#number, this.#saves, this.#assumedPause()];
    const misleadsClock = pauseMs > 2 * assumedMs || assumedMs > 2 * pauseMs;
    const needsSave = saves < (misleadsClock ? MAX_SAVES : FIRST_SAVES);
    return new FailedTry({ number, untilMs: nowMs + pauseMs, pauseMs, isFixed, saves, isReplayed: false, needsSave });
  }

  /** Returns the pause that a replay assumes after this try, unless the try is saved. */
  #assumedPause(): number {
    return this.#fixedMs ?? this.#backoff();
  }

  #backoff(): number {
    return Math.min(this.#backoffMs * 2 ** (this.#number - 1), Math.max(this.#backoffMs, HOUR_MS));
  }
}
