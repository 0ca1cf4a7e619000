// docs/internals/job-runs.md has the terms.

import type { History, Mark, RunEvent } from './host.js';
import { storedName } from './names.js';
import { nameIn, nextTry, RunNotes } from './notes.js';
import type { FailedTry } from './tries.js';

/** Follows the name of a question in the step that holds it. The name alone holds the answer. */
export const QUESTION_ID = /^ ↻[0-9a-f]{32}$/;

/** Branches that start together begin their steps within this time of each other. */
const LATE_MS = 50;

/** Holds the stored names and the events of earlier runs, and knows which events have happened again. */
export class RunPast {
  /** The operations whose holds have ended in vain. */
  readonly released = new Set<string>();
  readonly mayDiverge: boolean;
  readonly #knowsSteps: boolean;
  /** The place of each stored name in the ledger. */
  readonly #steps = new Map<string, number>();
  readonly #notes: RunNotes;
  /** The beginnings that must happen again before anything new starts. */
  readonly #binding = new Map<string, RunEvent>();
  /** The places of such beginnings on other threads, or by old workers. They only keep errors final. */
  readonly #loose = new Map<string, number>();
  /** The ids of the operations directly inside each step. */
  readonly #inner = new Map<string, Set<string>>();
  readonly #used = new Set<string>();
  /** The places of the events that have yet to happen again, in their order. */
  readonly #awaited: number[] = [];
  readonly #fallbacks: Set<string>;
  readonly #throwers: Set<string>;
  #void: Set<string>;
  /** Spares deriving a name for each open step after each change. */
  #mayHaveFailures = false;

  constructor({ steps, events, mayDiverge = false }: History) {
    this.mayDiverge = mayDiverge;
    this.#knowsSteps = steps !== undefined;
    this.addSteps(steps ?? []);
    this.#notes = new RunNotes(events, (id) => this.isStored(nameIn(id)));
    for (const id of this.#notes.begins.keys()) {
      const outer = this.beginning(id)?.outer;
      if (outer) this.#inner.set(outer, (this.#inner.get(outer) ?? new Set()).add(id));
    }
    this.#fallbacks = this.#fallbackIds();
    this.#throwers = this.#throwerIds();
    this.#void = this.#voidIds();
    this.#await((id) => !this.#void.has(id));
  }

  get marks(): ReadonlySet<Mark> {
    return this.#notes.marks;
  }

  /** The new steps at which replays have diverged. */
  get stuckAt(): ReadonlySet<string> {
    return this.#notes.stuckAt;
  }

  get isPaced(): boolean {
    return this.marks.has('pace');
  }

  get followsFailedAttempt(): boolean {
    return this.marks.has('retry') || this.marks.has('probe');
  }

  get binding(): ReadonlyMap<string, RunEvent> {
    return this.#binding;
  }

  get binds(): boolean {
    return this.#binding.size > 0;
  }

  get beginningCount(): number {
    return this.#notes.begins.size;
  }

  get awaitsEvents(): boolean {
    return this.#awaited.length > 0;
  }

  addSteps(names: readonly string[]): void {
    for (const name of names) if (!this.#steps.has(name)) this.#steps.set(name, this.#steps.size);
    this.#mayHaveFailures ||= names.some((name) => name.endsWith('failed'));
  }

  /** Returns whether it is certain that the ledger does not have a name. */
  lacks(stored: string): boolean {
    return this.#knowsSteps && !this.#steps.has(stored);
  }

  /** Returns the place in the ledger of a step's value or kept failure. */
  placeOfStep(stored: string): number | undefined {
    return this.#steps.get(stored) ?? (this.#mayHaveFailures ? this.#steps.get(storedName(stored, 'failed')) : undefined);
  }

  isStored(stored: string): boolean {
    return this.placeOfStep(stored) !== undefined;
  }

  /** Returns the stored names of the operations that have ended inside a step. */
  endedInside(id: string): string[] {
    return [...this.#inside([id])].filter((inner) => this.isClosedAs(inner, 'end')).map(nameIn);
  }

  /** Returns the id of an operation that is about to begin. */
  nextId(stored: string): string {
    let id = `1 ${stored}`;
    while (this.#used.has(id) || this.#void.has(id)) id = nextTry(id);
    return id;
  }

  event(place: number): RunEvent {
    return this.#notes.events[place] as RunEvent;
  }

  beginning(id: string): RunEvent | undefined {
    const place = this.#notes.begins.get(id);
    return place === undefined ? undefined : this.event(place);
  }

  closing(id: string): RunEvent | undefined {
    const place = this.placeOfClosing(id);
    return place === undefined ? undefined : this.event(place);
  }

  placeOfClosing(id: string): number | undefined {
    return this.#notes.closings.get(id);
  }

  isClosedAs(id: string, kind: RunEvent['kind']): boolean {
    return this.closing(id)?.kind === kind;
  }

  /** Returns the `fail` that a replay repeats. It holds an error, or says that another try follows. */
  failure(id: string): RunEvent | undefined {
    const closing = this.closing(id);
    return closing?.kind === 'fail' && closing.error ? closing : undefined;
  }

  failedTry(id: string): FailedTry | undefined {
    return this.closing(id) && this.#notes.tries.get(id);
  }

  hasError(id: string): boolean {
    return this.failure(id) !== undefined && !this.failedTry(id);
  }

  /** Returns whether a replay leaves out the work of an operation, since that has failed or was cancelled. */
  isUnfinished(id: string): boolean {
    return this.failure(id) !== undefined || this.isClosedAs(id, 'cancel');
  }

  hasUnfinished(): boolean {
    return [...this.#notes.closings.keys()].some((id) => this.isUnfinished(id));
  }

  /** Returns whether the handler has gone on without the value of an operation. */
  isGivenUp(id: string): boolean {
    return this.hasError(id) || this.isClosedAs(id, 'cancel');
  }

  keepsErrorsFinal(id: string): boolean {
    return this.#binding.has(id) || this.#loose.has(id);
  }

  /** The steps of an old worker do not count for an error after which that worker would have tried again. */
  hasLooseFollower(id: string): boolean {
    const { begins, failedAgain, bindsFrom, finalBefore } = this.#notes;
    const place = this.isClosedAs(id, 'end') ? begins.get(id) : (this.placeOfClosing(id) ?? begins.get(id));
    const first = Math.max(place ?? 0, failedAgain.has(id) ? bindsFrom : 0);
    return (place ?? 0) < finalBefore || [...this.#loose.values()].some((other) => other >= first);
  }

  /** Returns whether an old worker has run the job since an operation began. */
  isOld(id: string): boolean {
    return (this.#notes.begins.get(id) ?? this.#notes.bindsFrom) < this.#notes.bindsFrom;
  }

  wasNotedAnew(id: string): boolean {
    return this.#notes.skipped.has(id);
  }

  hasOperationsInside(id: string): boolean {
    return [...(this.#inner.get(id) ?? [])].some((inner) => this.#notes.begins.has(inner));
  }

  /** Returns whether a binding operation inside a step has yet to begin again. */
  bindsInside(id: string): boolean {
    return [...this.#inside([id])].some((inner) => this.#binding.has(inner));
  }

  cancelledInside(id: string): string[] {
    return [...this.#inside([id])].filter((inner) => this.isClosedAs(inner, 'cancel'));
  }

  unrepeated(): string[] {
    const ids = this.#awaited.map((place) => this.event(place)).flatMap(({ kind, use }) => (kind === 'begin' ? use : []));
    return ids.filter((id) => !(this.isGivenUp(id) && (this.placeOfClosing(id) ?? 0) < this.#notes.finalBefore)); // these stay final
  }

  /** Returns the operations that have not begun again, although they had closed before this one began. */
  leftOutBefore(id: string): string[] {
    const begin = this.#notes.begins.get(id) ?? 0;
    if ((this.#awaited[0] ?? begin) >= begin) return [];
    return this.unrepeated().filter((other) => (this.placeOfClosing(other) ?? begin) < begin);
  }

  /** Returns the place of the first event in the span of an open operation that has not happened again. */
  firstMissed(id: string): number | undefined {
    const [begin, closing] = [this.#notes.begins.get(id), this.placeOfClosing(id)];
    if (begin !== undefined && !this.released.has(id)) {
      const [first, end] = [this.#indexOf(begin + 1), this.#indexOf(closing ?? this.#notes.events.length)];
      const inside = first < end ? this.#inside([id]) : undefined;
      for (let index = first; index < end; index++) {
        const place = this.#awaited[index] as number;
        if (!inside?.has(this.event(place).use)) return place;
      }
    }
    return this.isClosedAs(id, 'cancel') ? closing : undefined;
  }

  wasOpenAt(id: string, place: number): boolean {
    return (this.#notes.begins.get(id) ?? place) < place && place <= (this.placeOfClosing(id) ?? place);
  }

  /** Returns the part of an operation's span that lies in its last run. An age below the one before it begins another run. */
  durationMs(id: string): number {
    const { begins, events } = this.#notes;
    const [first, ...later] = events.slice(begins.get(id), (this.placeOfClosing(id) ?? events.length) + 1);
    let [durationMs, lastMs] = [0, first?.ageMs ?? 0];
    for (const { ageMs } of later) {
      durationMs = ageMs >= lastMs ? durationMs + ageMs - lastMs : 0;
      lastMs = ageMs;
    }
    return durationMs;
  }

  /** Leaves out the events of void and skipped ids. */
  eventsAfterClosing(id: string): RunEvent[] {
    const { begins, closings, events } = this.#notes;
    const closing = closings.get(id) ?? events.length;
    const counts = (place: number, id: string) => (begins.get(id) === place || closings.get(id) === place) && !this.#void.has(id);
    return events.filter(({ use }, place) => place > closing && counts(place, use));
  }

  /** Returns whether an event begins or ends a question or a wait for a signal, by which a job does not act. */
  onlyListens({ kind, use, role }: RunEvent): boolean {
    const name = nameIn(use);
    if ((kind !== 'begin' && kind !== 'end') || role === 'binds' || !/^(ask|signal) /.test(name)) return false;
    // A step may have a name like theirs.
    const storesQuestion = (step: string) => step.startsWith(name) && QUESTION_ID.test(step.slice(name.length));
    return !this.isStored(name) || [...this.#steps.keys()].some(storesQuestion);
  }

  begin(id: string): void {
    this.#used.add(id);
    this.#giveUpBeginning(id);
  }

  /** Stops waiting for an operation and those inside it. If it has ended in place of a `fail`, its later tries will not come. */
  close(id: string, { hasEnded = false } = {}): void {
    if (!this.#notes.begins.has(id)) return;
    const tries = [id];
    for (let last = id; hasEnded && this.#wasTriedAgain(last); last = nextTry(last)) tries.push(nextTry(last));
    for (const each of [...tries, ...this.#inside(tries)]) this.#giveUp(each);
  }

  /** Stops waiting for a step that a new path leaves out, and keeps the errors before it final. */
  accept(id: string): void {
    this.#notes.finalBefore = Math.max(this.#notes.finalBefore, this.#notes.begins.get(id) ?? 0);
    this.close(id);
  }

  /** Lets new operations start without those inside a step. These still keep errors final. */
  loosenInside(id: string): void {
    for (const inner of this.#inside([id])) if (this.#binding.delete(inner)) this.#loose.set(inner, this.#notes.begins.get(inner) ?? 0);
  }

  /** Takes a skip. If the work of that operation was left out, the events inside it count again. */
  forget(id: string): void {
    const wasUnfinished = this.isUnfinished(id);
    this.#giveUp(id);
    this.#notes.begins.delete(id);
    this.#notes.closings.delete(id);
    if (!wasUnfinished || !this.#inner.has(id)) return;
    const before = this.#void;
    this.#void = new Set([...this.#voidIds()].filter((each) => before.has(each)));
    this.#await((inner) => before.has(inner) && !this.#void.has(inner));
  }

  #await(isChosen: (id: string) => boolean): void {
    for (const [id, place] of this.#notes.begins) {
      if (!isChosen(id)) continue;
      const [begin, closing] = [this.event(place), this.placeOfClosing(id)];
      const isAwaited = !begin.loose || (begin.role && begin.counts); // a loose one may name a step that it has overtaken
      if (isAwaited) this.#awaited.push(place, ...(closing === undefined ? [] : [closing]));
      if (begin.role === 'free' || ![id, ...this.#inside([id])].some((each) => this.#mayHaveActed(each))) continue;
      if (begin.loose || place < this.#notes.bindsFrom) this.#loose.set(id, place);
      else this.#binding.set(id, begin);
    }
    this.#awaited.sort((a, b) => a - b);
  }

  #mayHaveActed(id: string): boolean {
    const begin = this.beginning(id);
    if (begin === undefined || begin.role === 'free' || this.onlyListens(begin)) return false;
    const hasFailedAttempt = this.#throwers.has(id) && !this.closing(id) && !this.isStored(nameIn(id));
    return this.#fallbacks.has(id) || !(hasFailedAttempt || this.isClosedAs(id, 'fail'));
  }

  /** Returns the first tries that began after the handler had given up another operation in the same step, or outside of all. */
  #fallbackIds(): Set<string> {
    const { begins } = this.#notes;
    const [fallbacks, names, givenUp] = [new Set<string>(), new Set<string>(), new Map<string, number>()];
    for (const [id, place] of begins) {
      const { outer, role } = this.event(place);
      const first = givenUp.get(outer ?? '') ?? Infinity;
      if (role === 'binds' && (first < place || this.#followsTimeOut(place)) && !names.has(nameIn(id))) fallbacks.add(id);
      names.add(nameIn(id));
      if (this.isGivenUp(id) && !begins.has(nextTry(id))) givenUp.set(outer ?? '', Math.min(first, this.placeOfClosing(id) ?? first));
    }
    return fallbacks;
  }

  /** Returns the steps that have failed an attempt, unless a timer around an earlier step may have led to them. */
  #throwerIds(): Set<string> {
    const { throwers, begins, events } = this.#notes;
    const isOvertaken = ([id, place]: [string, number]) => {
      const { role, outer, ageMs } = this.event(place);
      const isLate = (each: RunEvent) => each.kind === 'begin' && !each.prompt && Math.abs(each.ageMs - ageMs) >= LATE_MS;
      return role === 'binds' && events.slice(place + 1, this.placeOfClosing(id)).some((each) => isLate(each) && each.outer === outer);
    };
    return new Set(throwers.size > 0 && [...begins].some(isOvertaken) ? [] : [...throwers].filter((id) => this.beginning(id)?.prompt));
  }

  /** Returns whether a timer that cancels nothing may have caused a beginning, after the step that began just before it. */
  #followsTimeOut(place: number): boolean {
    const [begin, step] = [this.event(place), this.event(Math.max(place - 1, 0))];
    return step.role === 'binds' && step.outer === begin.outer && !begin.prompt && begin.ageMs - step.ageMs >= LATE_MS;
  }

  #wasTriedAgain(id: string): boolean {
    return this.isClosedAs(id, 'fail') && this.#notes.begins.has(nextTry(id));
  }

  #voidIds(): Set<string> {
    const isStored = (id: string) => this.isStored(nameIn(id));
    const retried = [...this.#notes.closings.keys()].filter((id) => this.#wasTriedAgain(id) && !this.failure(id) && isStored(id));
    return new Set([...retried, ...this.#inside([...this.#inner.keys()].filter((id) => isStored(id) || this.isUnfinished(id)))]);
  }

  #inside(steps: readonly string[]): Set<string> {
    const all = new Set(steps.flatMap((id) => [...(this.#inner.get(id) ?? [])]));
    for (const each of all) for (const inner of this.#inner.get(each) ?? []) all.add(inner);
    return all;
  }

  #giveUp(id: string): void {
    this.#giveUpBeginning(id);
    this.#stopAwaiting(this.placeOfClosing(id));
  }

  #giveUpBeginning(id: string): void {
    this.#binding.delete(id);
    this.#loose.delete(id);
    this.#stopAwaiting(this.#notes.begins.get(id));
  }

  #stopAwaiting(place: number | undefined): void {
    if (place === undefined) return;
    const index = this.#indexOf(place);
    if (this.#awaited[index] === place) this.#awaited.splice(index, 1);
  }

  /** Returns the index of the first awaited place that is not below a given one. */
  #indexOf(place: number): number {
    let [low, high] = [0, this.#awaited.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#awaited[middle] as number) < place) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
