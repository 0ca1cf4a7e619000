import type { History, RunEvent } from './host.js';
import { storedName } from './names.js';

/** What begins after this long without an event may follow a native timer or a pause. */
export const LATE_MS = 50;
/** Follows the name of a question in the step that holds it. The name alone holds the answer. */
const QUESTION_ID = /^ ↻[0-9a-f]{32}$/;

/** An event of the past. */
export interface Entry {
  readonly event: RunEvent;
  readonly place: number;
  /** Its time on one clock for all runs. */
  readonly timeMs: number;
  /** Is true for a beginning after {@link LATE_MS} without an event. */
  readonly isLate: boolean;
  isAwaited: boolean;
}

type Noted = { begin?: Entry; closing?: Entry; keep?: Entry; overtaken?: Overtaken };

/** `again` is the second beginning of an operation. `earlier` has the events between its first one and those that have overtaken it. */
type Overtaken = { again: Entry; earlier: Entry[] };

function entriesOf(events: readonly RunEvent[]): Entry[] {
  let [timeMs, lastAgeMs] = [0, 0];
  return events.map((event, place) => {
    const isOfNextRun = event.ageMs < lastAgeMs;
    const quietMs = isOfNextRun ? event.ageMs : event.ageMs - lastAgeMs;
    timeMs += quietMs;
    lastAgeMs = event.ageMs;
    return { event, place, timeMs, isLate: event.kind === 'begin' && !event.counts && quietMs >= LATE_MS, isAwaited: false };
  });
}

function roleOf(kind: RunEvent['kind']): 'begin' | 'closing' | 'keep' {
  return kind === 'begin' || kind === 'keep' ? kind : 'closing';
}

function nameIn(id: string): string {
  return id.slice(id.indexOf(' ') + 1);
}

function nextTry(id: string): string {
  return `${Number.parseInt(id, 10) + 1} ${nameIn(id)}`;
}

/** Holds the stored names and the events of earlier runs, and knows which events have happened again. */
export class RunPast {
  readonly #knowsSteps: boolean;
  /** The place of each stored name in the ledger. */
  readonly #steps = new Map<string, number>();
  readonly #entries: Entry[];
  readonly #noted = new Map<string, Noted>();
  /** The ids of the operations directly inside each step. */
  readonly #inside = new Map<string, Set<string>>();
  readonly #void = new Set<string>();
  readonly #lastIds = new Map<string, string>();
  /** No entry from this place on is awaited. */
  #awaitedEnd: number;
  /** Spares deriving a name for each open step after each change. */
  #mayHaveFailures = false;
  /** The ids whose holds have ended. */
  readonly #letGo = new Set<string>();
  /** The operations that began before this place have left their noted order. */
  #batchEnd = 0;
  /** The steps that began before this place keep their holds while the replay is in order, since a timer may be running around them. */
  #batchStart = 0;

  constructor({ steps, events }: History) {
    this.#knowsSteps = steps !== undefined;
    this.addSteps(steps ?? []);
    this.#entries = entriesOf(events);
    this.#awaitedEnd = events.length;
    for (const entry of this.#entries) {
      const { kind, use: id } = entry.event;
      if (kind === 'skip') this.#noted.delete(id);
      else if (kind === 'begin' && this.mayBeginAgain(id)) this.#addSecondBeginning(entry);
      else this.#noted.set(id, { [roleOf(kind)]: entry, ...this.#noted.get(id) });
    }
    for (const [id, { begin }] of this.#noted) {
      const outer = begin?.event.outer;
      if (outer) this.#inside.set(outer, (this.#inside.get(outer) ?? new Set()).add(id));
    }
    this.#findVoid();
    for (const [id, { begin }] of this.#noted) this.#setAwaited(id, !this.#void.has(id) && !begin?.event.loose);
  }

  #addSecondBeginning(again: Entry): void {
    const { use: id, counts: firstNew = '' } = again.event;
    const earlier = this.#entries.slice(this.beginningOf(id)?.place, (this.beginningOf(firstNew) ?? again).place).slice(1);
    this.#noted.set(id, { ...this.#noted.get(id), overtaken: { again, earlier } });
  }

  #findVoid(): void {
    for (const id of this.#noted.keys()) {
      if (this.wasRetried(id) && this.isStored(nameIn(id))) this.#void.add(id);
    }
    for (const id of this.#inside.keys()) {
      if (!this.isStored(nameIn(id)) && !this.isCancelled(id) && !this.keepOf(id)) continue;
      for (const inner of this.#allInside(id)) this.#void.add(inner);
    }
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
  placeOf(stored: string): number | undefined {
    return this.#steps.get(stored) ?? (this.#mayHaveFailures ? this.#steps.get(storedName(stored, 'failed')) : undefined);
  }

  isStored(stored: string): boolean {
    return this.placeOf(stored) !== undefined;
  }

  /** Returns the id of an operation that begins. */
  nextId(stored: string): string {
    let id = nextTry(this.#lastIds.get(stored) ?? `0 ${stored}`);
    while (this.#void.has(id)) id = nextTry(id);
    this.#lastIds.set(stored, id);
    return id;
  }

  /** Returns whether an id has such an event. Each kind of closing stands for the others. */
  has(kind: RunEvent['kind'], id: string): boolean {
    return this.#noted.get(id)?.[roleOf(kind)] !== undefined;
  }

  beginningOf(id: string): Readonly<Entry> | undefined {
    return this.#noted.get(id)?.begin;
  }

  /** Returns whether an operation has a noted beginning, but neither a closing nor a second beginning. */
  mayBeginAgain(id: string): boolean {
    const { begin, closing, overtaken } = this.#noted.get(id) ?? {};
    return begin !== undefined && !closing && !overtaken;
  }

  /** Returns the event from which an operation counts as open. That is its second beginning, once only overtaking events lie before that. */
  startOf(id: string): Readonly<Entry> | undefined {
    const { begin, overtaken } = this.#noted.get(id) ?? {};
    while (overtaken?.earlier.at(-1)?.isAwaited === false) overtaken.earlier.pop();
    return overtaken?.earlier.length === 0 ? overtaken.again : begin;
  }

  closingOf(id: string): Readonly<Entry> | undefined {
    return this.#noted.get(id)?.closing;
  }

  keepOf(id: string): RunEvent | undefined {
    return this.#noted.get(id)?.keep?.event;
  }

  /** Returns whether a try has failed, and the next has begun. */
  wasRetried(id: string): boolean {
    return this.closingOf(id)?.event.kind === 'fail' && !this.keepOf(id) && this.has('begin', nextTry(id));
  }

  /** Returns the last try after a failed one, if its run was cut off before it closed. */
  unclosedRetryOf(id: string): string | undefined {
    let last = id;
    while (this.wasRetried(last)) last = nextTry(last);
    return last === id || this.closingOf(last) ? undefined : last;
  }

  /** Makes the operations inside a try void, since this run leaves out its work. */
  voidInside(id: string): void {
    for (const inner of this.#allInside(id)) {
      this.#void.add(inner);
      this.#setAwaited(inner, false);
    }
  }

  isCancelled(id: string): boolean {
    return this.closingOf(id)?.event.kind === 'cancel';
  }

  /** Returns whether a cancel would contradict the past. */
  mustEnd(id: string): boolean {
    return this.closingOf(id)?.event.kind === 'end' && !this.#noted.get(id)?.begin?.event.loose;
  }

  hasOperationsInside(id: string): boolean {
    return this.#inside.has(id);
  }

  /** Takes note that an event has happened in this run. */
  repeat(kind: RunEvent['kind'], id: string): void {
    const entry = this.#noted.get(id)?.[roleOf(kind)];
    if (entry) entry.isAwaited = false;
    if (roleOf(kind) !== 'closing') return;
    this.release(id);
    if (kind !== 'end' || entry?.event.kind !== 'fail') return;
    this.letGo(id);
    this.#batchStart = 0; // what the failure has caused will not happen
    for (let later = nextTry(id); this.#noted.has(later); later = nextTry(later)) this.release(later);
  }

  /** Stops awaiting an operation and the operations inside it. */
  release(id: string): void {
    for (const each of [id, ...this.#allInside(id)]) this.#setAwaited(each, false);
  }

  /** Ends the hold of an operation, and frees the batch of those that overlap. Nothing is forgotten, so outcomes keep their order. */
  letGo(id: string): void {
    this.#letGo.add(id);
    const start = this.beginningOf(id)?.place ?? 0;
    this.#batchStart = start < this.#batchEnd ? Math.min(this.#batchStart, start) : start;
    let end = this.closingOf(id)?.place ?? this.#entries.length;
    if (end <= this.#batchEnd) return;
    for (const { begin, closing } of this.#noted.values()) if (begin && closing && begin.place < end) end = Math.max(end, closing.place);
    this.#batchEnd = end;
  }

  isInFreedBatch(id: string): boolean {
    return (this.beginningOf(id)?.place ?? this.#batchEnd) < this.#batchEnd;
  }

  beganBeforeFreedBatch(id: string): boolean {
    return (this.beginningOf(id)?.place ?? 0) < this.#batchStart;
  }

  forget(id: string): void {
    this.#setAwaited(id, false);
    this.#noted.delete(id);
  }

  /** Returns the events in the span of an open operation that have yet to happen. */
  missedBy(id: string): Readonly<Entry>[] {
    const [begin, closing] = [this.startOf(id), this.#noted.get(id)?.closing];
    if (!begin || this.#letGo.has(id)) return [];
    while (this.#entries[this.#awaitedEnd - 1]?.isAwaited === false) this.#awaitedEnd--;
    const awaited = this.#entries.slice(begin.place, closing?.place ?? this.#awaitedEnd).filter(({ isAwaited }) => isAwaited);
    if (closing?.event.kind === 'cancel') awaited.push(closing);
    if (awaited.length === 0) return [];
    const inside = this.#allInside(id);
    return awaited.filter(({ event }) => !inside.has(event.use));
  }

  /**
   * Returns the ids of the events after the closing of a wait, if only questions and waits for signals have begun or ended since.
   * Otherwise, something may rest on that outcome, and it returns nothing.
   */
  idsAfterUnusedOutcome(id: string): string[] | undefined {
    const place = this.closingOf(id)?.place ?? this.#entries.length;
    const later = this.#entries.slice(place + 1).filter((entry) => this.#counts(entry));
    const hasNoEffect = ({ event: { kind, use: id } }: Entry) => (kind === 'begin' || kind === 'end') && this.#onlyWaits(nameIn(id));
    return later.every(hasNoEffect) ? [...new Set(later.map(({ event }) => event.use))] : undefined;
  }

  /** Returns whether a stored name is that of a question, or of a wait for a signal that has not ended. A step may have a name like theirs. */
  #onlyWaits(stored: string): boolean {
    const storesQuestion = (step: string) => step.startsWith(stored) && QUESTION_ID.test(step.slice(stored.length));
    return /^(ask|signal) /.test(stored) && (!this.isStored(stored) || [...this.#steps.keys()].some(storesQuestion));
  }

  /** Returns whether an event is neither void nor skipped. */
  #counts(entry: Entry): boolean {
    const { kind, use: id } = entry.event;
    return !this.#void.has(id) && this.#noted.get(id)?.[roleOf(kind)] === entry;
  }

  /** Returns a stored step that this run has not used, unless a failure explains another path. */
  unusedStep(): string | undefined {
    if (this.#entries.some(({ event }) => event.kind === 'fail' || event.kind === 'skip')) return undefined;
    const unused = this.#entries.filter(({ isAwaited, event }) => isAwaited && event.kind === 'begin');
    return unused.map(({ event }) => nameIn(event.use)).find((name) => this.#steps.has(name));
  }

  #allInside(id: string): Set<string> {
    const all = new Set(this.#inside.get(id));
    for (const each of all) for (const inner of this.#inside.get(each) ?? []) all.add(inner);
    return all;
  }

  #setAwaited(id: string, isAwaited: boolean): void {
    const { begin, closing } = this.#noted.get(id) ?? {};
    if (begin) begin.isAwaited = isAwaited;
    if (closing) closing.isAwaited = isAwaited;
  }
}
