// Rules 6 to 12 of docs/internals/job-runs.md.

import type { RunEvents } from './events.js';
import type { RunEvent } from './host.js';
import { nameIn } from './notes.js';
import type { OpenOperations } from './open.js';
import { lowest, type RunOperation } from './operation.js';
import { isPrompt, type RunPace } from './pace.js';
import type { RunPast } from './past.js';

const MARGIN_MS = 5000;
/** The time for which new operations wait beside a step whose length no earlier run shows. */
const WORK_MS = 3_600_000;
/** A timer around a step that has waited so long for its start may have fired only for that reason. */
const LONG_GATED_MS = 1000;
const PATH_CURE = 'choose the path inside a step, mark an added step as independent, or keep a removed step as an empty one';

/** Says why a run cannot go on. Unless the job is stuck, it is replayed once more, at its first pace. */
export interface Divergence {
  reason: string;
  isStuck: boolean;
  /** The id of the new step that could not start. */
  gated?: string | undefined;
}

/** What a replay needs from its order. */
export interface ReplayedOrder {
  change(): void;
  diverge(divergence: Divergence): void;
}

/** Keeps a replay on the path of its past. Its methods apply single rules, which the order puts into their sequence. */
export class RunReplay {
  /** Is true if the order has last ended with a hold, or with operations that wait until nothing binds. */
  isHolding = false;
  hasCutProbeShort = false;
  /** The stored names of the steps that work again in this attempt. */
  readonly reopened: string[] = [];
  readonly #order: ReplayedOrder;
  readonly #past: RunPast;
  readonly #events: RunEvents;
  readonly #open: OpenOperations;
  readonly #pace: RunPace;
  /** The places of the events for which a hold has waited in vain. */
  readonly #overdue = new Set<number>();
  /** Is true once a hold has ended although a timer might still have brought its event. */
  #hasHurried = false;
  /** Is true if no binding step has begun again since an independent one began. */
  #followsIndependent = false;
  /** Is true once a step at which a replay has diverged is independent. */
  #isAccepted: boolean;

  constructor(order: ReplayedOrder, past: RunPast, events: RunEvents, open: OpenOperations, pace: RunPace) {
    this.#order = order;
    this.#past = past;
    this.#events = events;
    this.#open = open;
    this.#pace = pace;
    this.#isAccepted = [...past.stuckAt].some((id) => past.beginning(id)?.role === 'free');
  }

  checkBeginning({ id, stored, isIndependent }: RunOperation): void {
    if (isIndependent) {
      this.#followsIndependent = true;
      this.#isAccepted ||= this.#past.stuckAt.has(id);
    } else if (this.#past.binding.has(id)) {
      this.#followsIndependent = false;
    }
    if (!this.isHolding) return;
    if (!this.#past.beginning(id) && this.#hasHead()) this.#checkUnprompted(`begun '${stored}'`);
    const isLate = ({ kind, begunMs }: RunOperation) => kind === 'step' && this.#events.ageMs - begunMs > LONG_GATED_MS;
    const late = this.#past.binds && !isPrompt() && this.#open.inState('gated').find(isLate);
    if (late) this.#divergeAt(late);
  }

  checkWithdrawal(question: RunOperation): void {
    const { id, stored, state } = question;
    if (this.#past.isClosedAs(id, 'end') && !this.#past.beginning(id)?.loose) {
      this.#diverge(`withdrawn '${stored}', whose outcome an earlier run got: use the timeoutMs of the question itself`);
    } else if (state === 'gated' && this.#past.binds && !isPrompt()) {
      this.#divergeAt(question); // its time has passed while it could not start
    } else if (this.isHolding && !this.#past.closing(id) && this.#hasHead()) {
      this.#checkUnprompted(`withdrawn '${stored}'`);
    }
  }

  checkEnd(): void {
    const head = this.isHolding ? this.#open.head() : undefined;
    if (this.isHolding && !(head && this.#past.isClosedAs(head.id, 'cancel'))) this.#checkUnprompted('ended');
  }

  checkReturn(): void {
    if (!this.#past.binds) return;
    const gated = this.#open.inState('gated').find(({ isWait }) => !isWait);
    if (gated) this.#divergeAt(gated);
    else if (!this.#isExact()) this.#divergeFromBinding('ended');
  }

  /** Takes a replayed error that ends the handler. An earlier run has caught it, if steps that followed it still bind. */
  checkRethrow(step: RunOperation): void {
    if (this.#past.binds) this.#divergeFromBinding(`failed with the error of '${step.stored}'`);
  }

  /** Gives up the steps that the handler has left out, and lets new work start once nothing binds. */
  loosen(): void {
    const past = this.#past;
    const lone = past.binds && this.#isExact() && this.#open.lone();
    if (lone && this.#standsInItsPlace(lone)) this.#leaveOut(past.leftOutBefore(lone.id));
    if (!past.binds && past.followsFailedAttempt) this.#reopen();
    if (!past.binds) for (const operation of this.#open.inState('gated')) operation.state = 'new';
  }

  /** In a probe, values overtake errors, which shows whether the rest of the past needs those. */
  head(): RunOperation | undefined {
    const head = this.#open.head();
    const placeOf = ({ id }: RunOperation) => this.#past.placeOfClosing(id) ?? Number.POSITIVE_INFINITY;
    const first = lowest(this.#open.inState('deferred'), placeOf);
    if (!first) return head;
    if (head ? placeOf(head) < placeOf(first) || this.#overtakes(head) : this.#mayOvertake()) return head;
    if (this.#past.firstMissed(first.id) !== undefined) return first; // the branch that it waits for may yet overtake it
    this.#open.lineUp(first);
    return this.#open.head();
  }

  /** Returns false if the handler may get the outcome of the head. */
  holds(head: RunOperation): boolean {
    const past = this.#past;
    const place = past.firstMissed(head.id);
    if (place === undefined) return past.isPaced && this.#holdUntil(head.begunMs + past.durationMs(head.id));
    const closing = past.closing(head.id);
    if (closing?.kind === 'cancel') this.#awaitCancel(head, Math.max(this.#deadlineOf(closing), this.#deadlineOf(past.event(place))));
    else this.#awaitEvent(head, place);
    return true;
  }

  /** Takes a step whose noted outcome is not stored, so that it works again. It keeps its place only for a while. */
  awaitWork(head: RunOperation): void {
    const closing = this.#past.closing(head.id);
    if (closing && (this.#open.inside(head).length > 0 || !this.#wakeAt(this.#deadlineOf(closing)))) this.skip([head.id]);
  }

  /** Returns whether working steps get more time to bring a binding one. They may wait for a lock around a new operation. */
  mayWorkLeadOn(): boolean {
    if (!this.#open.isBusy) return false;
    return this.#wakeAt(this.#events.lastMs + (this.#open.hasUnnotedWork ? WORK_MS : 2 * this.#firstBinding().ageMs + MARGIN_MS));
  }

  /** Takes a run in which nothing but new operations could go on. */
  awaitBinding(gated: RunOperation): void {
    const missing = this.#firstBinding();
    if (this.#holdUntil(missing.prompt ? this.#events.lastMs + MARGIN_MS : this.#deadlineOf(missing))) return;
    if (this.#isAccepted && this.#followsIndependent && this.#isExact()) {
      this.#leaveOut([...this.#past.binding.keys()]);
      this.#order.change();
    } else {
      this.#divergeAt(gated);
    }
  }

  skip(ids: readonly string[]): void {
    const byId = new Map(this.#open.all.map((operation) => [operation.id, operation]));
    for (const id of new Set(ids)) {
      this.#events.skip(id);
      const operation = byId.get(id);
      if (!operation) continue;
      this.#events.begin(operation);
      if (operation.isHeldBack) this.#open.lineUp(operation);
    }
    this.#order.change();
  }

  /** Returns false if an operation may have been noted after steps that follow it in the handler. */
  #standsInItsPlace({ id, isIndependent, isWait }: RunOperation): boolean {
    const begin = this.#past.beginning(id);
    return begin !== undefined && !isIndependent && !this.#past.wasNotedAnew(id) && (isWait || begin.role !== 'free');
  }

  #leaveOut(ids: readonly string[]): void {
    if (this.#past.isPaced) this.#events.free(ids.filter((id) => this.#past.binding.has(id))); // or each later replay would be paced too
    for (const id of ids) this.#past.close(id);
  }

  /** Lets a new attempt do the work on whose error, cancel or time-out nothing rests. */
  #reopen(): void {
    const past = this.#past;
    const noted = this.#open.all.filter(({ kind, id }) => (kind === 'step' || kind === 'pause') && past.beginning(id));
    const steps = noted.filter(({ id, isHeldBack }) => isHeldBack && past.isGivenUp(id) && !past.hasLooseFollower(id));
    if (steps.length > 0) {
      const ids = steps.map(({ id }) => id);
      this.reopened.push(...steps.map(({ stored }) => stored));
      this.skip([...past.unrepeated(), ...ids.flatMap((id) => past.cancelledInside(id)), ...ids]);
    } else if (past.awaitsEvents && noted.some((step) => this.#hasTimedOut(step))) {
      const unrepeated = past.unrepeated();
      if (unrepeated.length > 0) this.skip(unrepeated);
    }
  }

  #hasHead(): boolean {
    return this.#open.head() !== undefined || this.#open.inState('deferred').length > 0;
  }

  /** Returns whether an earlier run has gone on beside a step without its value, as after a native time-out. */
  #hasTimedOut({ id }: RunOperation): boolean {
    const past = this.#past;
    const place = past.firstMissed(id);
    if (place === undefined || past.hasLooseFollower(id)) return false;
    return !past.closing(id) || (past.isClosedAs(id, 'end') && mayFollowTimer(past.event(place)));
  }

  /** A head that is pending again, as a changed question is, leaves it open whether the later steps need the error. */
  #overtakes({ id, state }: RunOperation): boolean {
    this.hasCutProbeShort ||= state === 'pending';
    return state !== 'pending' && !this.#past.isGivenUp(id);
  }

  /** Returns whether a probe can go on without its errors. A working step may be waiting for one of them, so that has a bound. */
  #mayOvertake(): boolean {
    if (this.#open.inState('new').length > 0 || this.#open.firstEnded()) return true;
    if (!this.#open.isBusy) return false;
    const hasTime = this.#wakeAt(this.#events.lastMs + MARGIN_MS);
    this.hasCutProbeShort ||= !hasTime;
    return hasTime;
  }

  #awaitCancel(head: RunOperation, deadlineMs: number): void {
    if (this.#holdUntil(deadlineMs)) return;
    if (this.#past.binds && !this.#takesNewPath()) {
      const missing = nameIn(this.#firstBinding().use);
      this.#diverge(`not cancelled '${head.stored}', as an earlier run did that began '${missing}': restore that time-out or race`);
    } else {
      this.skip([head.id]);
    }
  }

  /** A timer may bring the missed event. It cannot if another operation has taken its turn, as behind a limiter. */
  #awaitEvent(head: RunOperation, place: number): void {
    const missed = this.#past.event(place);
    const isTimed = !this.#overdue.has(place) && mayFollowTimer(missed);
    if (isTimed && this.#open.all.every(({ id }) => this.#past.wasOpenAt(id, place))) {
      const [longestMs, deadlineMs] = [this.#longestHoldOf(head), this.#deadlineOf(missed)];
      if (this.#holdUntil(Math.min(longestMs, deadlineMs))) return;
      if (longestMs < deadlineMs) {
        this.#diverge(`held '${head.stored}' for longer than it first took`);
        return;
      }
      this.#overdue.add(place);
    } else {
      this.#hasHurried ||= isTimed;
    }
    this.#past.released.add(head.id);
    this.#order.change();
  }

  /** Returns the age after which a timer around a step may fire that first did not. The handler need not show that at once. */
  #longestHoldOf({ kind, id, begunMs }: RunOperation): number {
    const isBounded = kind === 'step' && !this.#past.isPaced && this.#past.beginning(id)?.role;
    return isBounded ? begunMs + this.#past.durationMs(id) + MARGIN_MS : Number.POSITIVE_INFINITY;
  }

  /** No timer behind an event can be longer than its run had lasted. */
  #deadlineOf({ ageMs }: RunEvent): number {
    return this.#events.lastMs + ageMs + MARGIN_MS;
  }

  #holdUntil(endMs: number): boolean {
    this.isHolding = this.#wakeAt(endMs);
    return this.isHolding;
  }

  /** Sets an alarm if there is time left. */
  #wakeAt(endMs: number): boolean {
    return this.#pace.after(endMs - this.#events.ageMs);
  }

  #firstBinding(): RunEvent {
    return this.#past.binding.values().next().value as RunEvent;
  }

  /** Returns whether the speed of this replay cannot explain that a binding step is missing. */
  #isExact(): boolean {
    return (this.#past.isPaced && !this.#hasHurried) || (this.#past.released.size === 0 && this.#firstBinding().prompt === true);
  }

  /** Takes an event that the past lacks. It may stem from a timer that only the hold has let fire. */
  #checkUnprompted(deed: string): void {
    if (!isPrompt() && !this.#past.isPaced) this.#diverge(`${deed} during a hold`);
  }

  #divergeAt({ kind, id, stored }: RunOperation): void {
    this.#divergeFromBinding(`begun '${stored}'`, kind === 'step' ? id : undefined);
  }

  /** Frees the missing steps if a manager has accepted a new path, and returns whether it has. */
  #takesNewPath(): boolean {
    if (!(this.#past.mayDiverge && this.#past.isPaced)) return false;
    this.#events.acceptNewPath();
    this.#order.change();
    return true;
  }

  #divergeFromBinding(deed: string, gated?: string): void {
    if (this.#takesNewPath()) return;
    const reason = `a replay has ${deed} without '${nameIn(this.#firstBinding().use)}', which an earlier run began: ${PATH_CURE}`;
    this.#order.diverge({ reason, isStuck: this.#past.isPaced || this.#isExact(), gated });
  }

  #diverge(deed: string): void {
    this.#order.diverge({ reason: `a replay has ${deed}`, isStuck: this.#past.isPaced });
  }
}

function mayFollowTimer({ kind, prompt }: RunEvent): boolean {
  return kind === 'cancel' || (kind === 'begin' && !prompt);
}
