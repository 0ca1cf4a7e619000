// Rules 11 and 12 of docs/internals/job-runs.md.

import { PermanentError, RetryAfterError } from '../errors.js';
import { causesOf, isOfClass, isWrongArgument } from '../failures.js';
import type { RunEvents } from './events.js';
import type { Outcome, RunOperation } from './operation.js';
import type { RunOrder } from './order.js';
import type { RunPast } from './past.js';

/** An error that the handler has got from a step. */
interface Thrown {
  step: RunOperation;
  error: unknown;
  isReplayed: boolean;
  /** Is true for a {@link RetryAfterError} of a step that keeps failures. */
  isKeptRetry: boolean;
  /** The number of the last operation that had begun by then. */
  begun: number;
  /** The binding operations that have begun since, and before the next error. */
  followers: RunOperation[];
}

/** Knows which errors of steps are final, and prepares the next attempt. */
export class RunErrors {
  /** Is true if no further attempt could change the error with which the handler has ended. */
  isFinal = false;
  /** The last line of the error of the failed attempt. */
  advice: string | undefined;
  readonly #past: RunPast;
  readonly #events: RunEvents;
  readonly #order: RunOrder;
  /** The highest number of a binding operation that has begun inside each step. */
  readonly #lastBegun = new Map<RunOperation, number>();
  /** The highest number of a binding operation that has ended. */
  #lastEnded = 0;
  /** Each error stays until its step is tried again. */
  #thrown: Thrown[] = [];
  #begun = 0;
  /** The last outcome, if that is a new error of a step. */
  #fresh: Thrown | undefined;
  /** The first step whose error this run has repeated. */
  #repeated: string | undefined;

  constructor(past: RunPast, events: RunEvents, order: RunOrder) {
    this.#past = past;
    this.#events = events;
    this.#order = order;
  }

  onBegin(operation: RunOperation): void {
    this.#begun = operation.number;
    if (this.#thrown.length === 0) return;
    this.#thrown = this.#thrown.filter(({ step }) => step.stored !== operation.stored);
    if (!operation.binds || !this.#events.isNoting) return;
    this.#thrown.at(-1)?.followers.push(operation);
    if (!this.#past.isOld(operation.id)) for (const step of operation.outer) this.#lastBegun.set(step, operation.number);
  }

  onClose(operation: RunOperation, outcome: Outcome): void {
    if (!this.#events.isNoting) return;
    this.#fresh = undefined;
    if (outcome.kind === 'fail') {
      if (operation.kind === 'step' && 'error' in outcome) this.#onError(operation, outcome.error);
    } else if (this.#thrown.length > 0 && operation.binds && !this.#past.isOld(operation.id)) {
      this.#lastEnded = Math.max(this.#lastEnded, operation.number);
    }
  }

  /** Returns whether another try of a step could repeat the work of an inner step beside its fallback. */
  hasFinalErrorInside(outer: RunOperation): boolean {
    return this.#thrown.some(({ step, begun }) => step.outer.includes(outer) && begun < (this.#lastBegun.get(outer) ?? 0));
  }

  /** Takes the end of the handler. Beside rivals, only a probe shows that it has not just ended sooner than before. */
  checkRethrow(error: unknown): void {
    const replayed = this.#behind(error).find(({ isReplayed, isKeptRetry }) => isReplayed && !isKeptRetry);
    if (replayed && (this.#past.marks.has('probe') || !this.#order.hasHadRivals)) this.#order.replay.checkRethrow(replayed.step);
  }

  /** Stores what the next attempt needs. Gives true if that need not cost an attempt, since this probe has got further. */
  async prepareRetry(error: unknown, isFatal: boolean): Promise<boolean> {
    const [events, { reopened, hasCutProbeShort }, behind] = [this.#events, this.#order.replay, this.#behind(error)];
    const hasMended = events.hasFreed || reopened.some((stored) => this.#past.isStored(stored));
    this.#judge(behind, this.#past.marks.has('probe') && reopened.length === 0 && !hasCutProbeShort && !events.hasFreed, isFatal);
    const kept = this.#keptRetries(error, behind);
    for (const { step, followers } of kept) {
      events.takeBack(step);
      events.free(followers.map(({ id }) => id));
    }
    const needsNoProbe = isFatal || (events.hasUnsavedError && behind.some((each) => each === this.#fresh));
    const throwers = behind.filter(({ isReplayed }) => !isReplayed).map(({ step }) => step.id);
    await events.markAttempt(needsNoProbe ? 'retry' : 'probe', throwers);
    const isSettled = needsNoProbe || kept.length > 0 || this.isFinal || isOfClass(error, PermanentError) || isWrongArgument(error);
    return hasMended && (this.#repeated ?? events.repeatedTimeOut) !== undefined && !isSettled;
  }

  #judge(behind: readonly Thrown[], hasProbed: boolean, isFatal: boolean): void {
    const isFollowed = ({ begun }: Thrown) => begun < this.#lastEnded && !this.#order.hasHadRivals;
    const final = behind.find((each) => !each.isKeptRetry && (isFollowed(each) || (each.isReplayed && hasProbed)));
    const cure = 'since other steps have run after it. If they do not depend on it, mark them as independent';
    const repeated = this.#repeated ?? this.#events.repeatedTimeOut;
    this.isFinal = final !== undefined;
    if (final) {
      const otherwise = 'If they do, as an undo does, submit a new job.';
      this.advice = `The error of the step '${final.step.stored}' is final, ${cure}, and retry the job. ${otherwise}`;
    } else if (hasProbed && repeated && !this.#fresh && !isFatal) {
      this.advice = `The step '${repeated}' is not tried again after its error or time-out, ${cure}.`;
    }
  }

  #onError(step: RunOperation, error: unknown): void {
    const isReplayed = this.#past.hasError(step.id);
    const isKeptRetry = step.keepsFailure && isOfClass(error, RetryAfterError);
    const thrown = { step, error, isReplayed, isKeptRetry, begun: this.#begun, followers: [] };
    if (isReplayed) this.#repeated ??= step.stored;
    else if (!this.#thrown.some((inner) => inner.error === error && inner.isReplayed)) this.#fresh = thrown;
    this.#thrown = [...this.#thrown.filter((each) => each.error !== error || each.step.outer.includes(step)), thrown];
  }

  /** Returns the errors that the handler rethrows with this one. */
  #behind(error: unknown): Thrown[] {
    const causes = causesOf(error);
    return this.#thrown.filter((each) => causes.has(each.error));
  }

  /** Returns the kept errors whose work the handler asks for. A new {@link RetryAfterError} stands for the last one. */
  #keptRetries(error: unknown, behind: readonly Thrown[]): Thrown[] {
    const isNew = behind.length === 0 && isOfClass(error, RetryAfterError);
    const asked = isNew ? this.#thrown.filter(({ isKeptRetry }) => isKeptRetry).slice(-1) : behind;
    return asked.filter(({ isKeptRetry, followers }) => isKeptRetry && followers.length > 0);
  }
}
