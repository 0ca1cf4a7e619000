// Rules 1 to 3 of docs/internals/job-runs.md.

import { RetryAfterError } from '../errors.js';
import { isOfClass } from '../failures.js';
import { RunClock } from './clock.js';
import type { RunEvent, RunHost } from './host.js';
import { ACCEPTED } from './notes.js';
import type { RunOperation } from './operation.js';
import { beginReaction, isPrompt, isReacting } from './pace.js';
import type { RunPast } from './past.js';
import { freeze } from './storederrors.js';
import type { FailedTry } from './tries.js';

/** Each mark takes one of the job's steps. */
const MAX_STUCK_STEPS = 5;
/** A save may take one of the job's steps, and a batch with a jitter needs one for each beginning. */
const GUARDED_BEGINNINGS = 50;

/** Notes the events of the present run, and knows when they must be saved. */
export class RunEvents {
  /** The first step whose native time-out this run has repeated. */
  repeatedTimeOut: string | undefined;
  hasFreed = false;
  mustSaveNow = false;
  mustSaveBeforeParking = false;
  /** The age of the run at its last event, whether that was new or not. */
  lastMs = 0;
  readonly #host: RunHost;
  readonly #past: RunPast;
  readonly #clock = new RunClock();
  /** The ids whose events hold on any path, and that of marks. */
  readonly #certain = new Set(['']);
  readonly #tries = new Set<string>();
  /** The steps by their stored names, until they are tried again. */
  readonly #unsavedErrors = new Map<string, RunOperation>();
  /** The errors and cancels by their ids, each with the number of the last operation that had begun by then. */
  readonly #unsentFailures = new Map<string, { failed: RunOperation; begun: number }>();
  /** The errors with a delay of steps that keep failures, by the stored names. */
  readonly #keeps = new Map<string, { use: string; counts: string; kept: RetryAfterError }>();
  /** The errors that are noted without their data, by the step around them. */
  readonly #withheld = new Map<RunOperation, { step: RunOperation; counts: string; error: string }[]>();
  #unsent: RunEvent[] = [];
  #begun = 0;
  #beginnings: number;
  #lastKind: RunEvent['kind'] | undefined;
  #hasDecided = false;
  /** Is true once the host has got an event that a next attempt may have to take back. */
  #hasUnfinished = false;
  #hasSentBeginning = false;
  #isNoting = true;

  constructor(host: RunHost, past: RunPast) {
    this.#host = host;
    this.#past = past;
    this.#beginnings = past.beginningCount;
  }

  /** The time since the run began. */
  get ageMs(): number {
    return this.#clock.ageMs();
  }

  get isNoting(): boolean {
    return this.#isNoting;
  }

  get hasUnsavedError(): boolean {
    return this.#unsavedErrors.size > 0 && !this.#past.binds;
  }

  /** Says whether the run must save before it starts a new step or spawn. */
  get hasDecided(): boolean {
    return (this.#hasDecided || this.#unsavedErrors.size > 0) && !this.#past.binds;
  }

  /** Notes nothing more, and drops the errors and cancels on which the handler has not acted. */
  stop(): void {
    if (!this.#isNoting) return;
    this.#isNoting = false;
    const first = this.#unsent.findIndex(({ kind, use }) => kind === 'fail' && !this.#tries.has(use));
    const stays = ({ kind, use }: RunEvent) => (kind === 'skip' || kind === 'begin') && this.#certain.has(use);
    if (first >= 0) this.#unsent = this.#unsent.filter((event, place) => place < first || stays(event));
    while (this.#unsent.at(-1)?.kind === 'cancel') this.#unsent.pop();
  }

  /** Drops the events of a path on which the job must not go on. */
  discard(): void {
    this.#unsent = this.#unsent.filter(({ use }) => this.#certain.has(use));
    this.stop();
  }

  /** Returns whether an operation may be the reaction to an error or a cancel that no later run will know. */
  followsLostFailure({ number, outer: [outermost] }: RunOperation): boolean {
    return [...this.#unsentFailures.values()].some(({ failed, begun }) => begun < number && (!outermost || failed.outer[0] === outermost));
  }

  begin(operation: RunOperation, onlyRival?: RunOperation, open: readonly RunOperation[] = []): void {
    const { id, isIndependent } = operation;
    // This is how a native time-out around a lone step looks, since it cancels nothing.
    const isBesideStep = onlyRival?.kind === 'step' && onlyRival.outer.at(-1) === operation.outer.at(-1);
    const mayFollowTimer = isBesideStep && this.#lastKind === 'begin' && !isReacting(this);
    this.#hasUnfinished ||= mayFollowTimer;
    if (mayFollowTimer && this.#past.beginning(onlyRival.id) && this.#past.beginning(id)) this.repeatedTimeOut ??= onlyRival.stored;
    if (isIndependent) this.#certain.add(id);
    this.#keeps.delete(operation.stored);
    this.noteWithheld(operation);
    if (this.#isNoting && !this.#past.beginning(id)) {
      if (operation.binds) this.#noteKeeps();
      this.#noteBeginning(operation);
      this.#beginnings++;
      this.#hasDecided ||= mayFollowTimer || (this.#beginnings <= GUARDED_BEGINNINGS && this.#mayOvertake(operation, open));
      this.#unsavedErrors.delete(operation.stored);
    } else if (isIndependent && this.#isNoting && this.#past.keepsErrorsFinal(id)) {
      this.free([id]);
    }
    this.#begun = Math.max(this.#begun, operation.number);
    this.#past.begin(id);
    this.#happen('begin');
  }

  end(operation: RunOperation, hasRival: boolean): void {
    if (this.#lacksClosing(operation)) {
      this.#note({ kind: 'end', use: operation.id });
      this.#hasDecided ||= hasRival && operation.isWait && operation.kind !== 'pause';
    }
    this.#close('end', operation);
  }

  /** Takes an error that is not stored, so that a replay starts the operation again. */
  fail(operation: RunOperation, hasRival: boolean): void {
    if (this.#lacksClosing(operation)) {
      this.#note({ kind: 'fail', use: operation.id });
      this.#hasDecided ||= hasRival;
    }
    this.#close('fail', operation);
  }

  failStep(step: RunOperation, failure: { error: unknown } | { tried: FailedTry }, counts: string): void {
    const { id } = step;
    const lacksError = this.#isNoting && this.#past.isClosedAs(id, 'fail') && !this.#past.failure(id);
    if (lacksError || this.#lacksClosing(step)) {
      for (const [stored, { outer }] of this.#unsavedErrors) if (outer.includes(step)) this.#unsavedErrors.delete(stored);
      if ('tried' in failure) for (const ids of [this.#tries, this.#certain]) ids.add(id);
      else this.#unsavedErrors.set(step.stored, step);
      const error = 'tried' in failure ? failure.tried.text : this.#withhold(step, counts, freeze(failure.error));
      this.#note({ kind: 'fail', use: id, counts: counts || undefined, error });
    }
    if (step.keepsFailure && 'error' in failure && isOfClass(failure.error, RetryAfterError)) {
      this.#keeps.set(step.stored, { use: id, counts, kept: failure.error });
    }
    this.#close('fail', step);
  }

  /** Completes the errors after which the steps around an operation have gone on. Another try of the same step needs none. */
  noteWithheld(follower: RunOperation): void {
    for (const outer of follower.outer) {
      const withheld = this.#withheld.get(outer);
      if (!withheld || outer.innerErrors !== 'withheld' || !this.#isNoting) continue;
      if (withheld.some(({ step }) => step.stored === follower.stored)) continue;
      this.#withheld.delete(outer);
      for (const { step, counts, error } of withheld) {
        this.#unsavedErrors.set(step.stored, step);
        this.#note({ kind: 'fail', use: step.id, counts: counts || undefined, error });
      }
    }
  }

  cancel(wait: RunOperation): void {
    if (this.#lacksClosing(wait)) {
      this.#note({ kind: 'cancel', use: wait.id });
      this.#hasDecided = true;
    }
    this.#close('cancel', wait);
  }

  pauseAfter(failed: FailedTry): void {
    this.mustSaveNow ||= failed.needsSave && failed.hasLongPause;
    this.mustSaveBeforeParking ||= failed.needsSave;
  }

  skip(id: string): void {
    this.#certain.add(id);
    this.#note({ kind: 'skip', use: id });
    this.#past.forget(id);
  }

  /** Notes that steps bind no later run. */
  free(ids: readonly string[], reason?: string): void {
    for (const id of ids) {
      this.#certain.add(id);
      this.#note({ kind: 'begin', use: id, role: 'free', counts: reason });
      this.hasFreed = true;
    }
  }

  /** Frees the steps that still bind, and has that saved. */
  acceptNewPath(): void {
    const ids = [...this.#past.binding.keys()];
    this.free(ids, ACCEPTED);
    for (const id of ids) this.#past.accept(id);
    this.mustSaveNow = true;
  }

  /** Lets the next attempt do the work of a step that has failed, whatever binds. */
  takeBack(step: RunOperation): void {
    this.#hasUnfinished = true;
    this.skip(step.id);
    this.#noteBeginning(step);
  }

  /** Tells the next run that this attempt has failed by the errors of some steps, if that changes anything. */
  async markAttempt(kind: 'retry' | 'probe', throwers: readonly string[]): Promise<void> {
    if (!(this.#hasUnfinished || this.#unsent.some(isFailure) || this.#past.hasUnfinished())) return;
    this.send();
    if (this.#past.marks.has(kind) && !this.#hasSentBeginning) return;
    this.#note({ kind, use: '', counts: throwers.join('\n') || undefined });
    await this.save();
  }

  /** Has later runs paced. `gated` is the id of the new step at which this run has diverged, if there is one. */
  async markPace(gated: string | undefined): Promise<void> {
    this.send();
    const { stuckAt, isPaced } = this.#past;
    const isNew = gated !== undefined && !stuckAt.has(gated) && stuckAt.size < MAX_STUCK_STEPS;
    if (isPaced && !isNew && !this.#hasSentBeginning) return;
    this.#note({ kind: 'pace', use: '', counts: gated });
    await this.save();
  }

  /** Holds most new events back while the past binds, since they may be those of another path. */
  send(): void {
    const all = this.#unsent;
    const isHeldBack = ({ use }: RunEvent) => this.#past.binds && !this.#certain.has(use);
    const events = all.filter((event) => !isHeldBack(event));
    if (events.length === 0) return;
    this.#unsent = all.filter(isHeldBack);
    this.#hasSentBeginning ||= events.some(({ kind }) => kind === 'begin');
    for (const { use } of events.filter(isFailure)) {
      this.#hasUnfinished = true;
      this.#unsentFailures.delete(use);
    }
    this.#host.note(events);
  }

  async save(withdraw: string[] = []): Promise<void> {
    this.mustSaveNow = this.mustSaveBeforeParking = false;
    if (!this.#past.binds) {
      this.#hasDecided = false;
      this.#unsavedErrors.clear();
    }
    this.send();
    await this.#host.save(withdraw);
  }

  /** Returns whether a native time-out around any of the open operations may have caused a binding one. */
  #mayOvertake(operation: RunOperation, open: readonly RunOperation[]): boolean {
    const isWithinReach = (other: RunOperation) => other !== operation && operation.outer.every((step) => other.outer.includes(step));
    return operation.binds && !isReacting(this) && open.some(isWithinReach);
  }

  /** Returns what may be noted of an error now. */
  #withhold(step: RunOperation, counts: string, error: string): string | undefined {
    const outer = step.outer.findLast(({ innerErrors }) => innerErrors !== 'noted');
    if (!outer) return error;
    this.#withheld.set(outer, [...(this.#withheld.get(outer) ?? []), { step, counts, error }]);
    return undefined;
  }

  #lacksClosing({ id }: RunOperation): boolean {
    return this.#isNoting && !this.#past.closing(id);
  }

  #close(kind: RunEvent['kind'], operation: RunOperation): void {
    const { id } = operation;
    if (kind !== 'end' && !this.#past.closing(id)) this.#unsentFailures.set(id, { failed: operation, begun: this.#begun });
    this.#past.close(id, { hasEnded: kind === 'end' });
    this.#happen(kind);
  }

  #happen(kind: RunEvent['kind']): void {
    this.#lastKind = kind;
    this.lastMs = this.ageMs;
    beginReaction(this);
  }

  #noteBeginning({ id, outer, binds }: RunOperation): void {
    this.#note({ kind: 'begin', use: id, outer: outer.at(-1)?.id, role: binds ? 'binds' : 'free', prompt: isPrompt() || undefined });
  }

  /** Lets a worker of 0.7.0 repeat the errors with a delay after which the handler has gone on. */
  #noteKeeps(): void {
    for (const { use, counts, kept } of this.#keeps.values()) {
      const { delay_ms: delayMs, code, message } = JSON.parse(freeze(kept));
      if (delayMs !== undefined) this.#note({ kind: 'keep', use, counts: counts || undefined, error: `${delayMs}\n${code}\n${message}` });
    }
    this.#keeps.clear();
  }

  #note(fields: Omit<RunEvent, 'ageMs'>): void {
    this.#unsent.push({ ...fields, ageMs: this.ageMs });
  }
}

function isFailure({ kind }: RunEvent): boolean {
  return kind === 'fail' || kind === 'cancel';
}
