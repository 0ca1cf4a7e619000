import { RunClock } from './clock.js';
import type { RunEvent, RunHost } from './host.js';
import { LATE_MS, type RunPast } from './past.js';

/** Notes the events of this run that the past lacks, and sends them to the host. */
export class RunNotes {
  readonly #host: RunHost;
  readonly #past: RunPast;
  readonly #clock = new RunClock();
  readonly #unsent: RunEvent[] = [];
  readonly #decisions = new Set<RunEvent>();
  #last: RunEvent | undefined;
  #closedMs: number | undefined;
  /** The id of the first operation that the past lacks. */
  #firstNew: string | undefined;
  #notedMs = 0;
  /** The last outcome that was not noted, since it only repeats the past, until a noted event has followed it. */
  #repeatedOutcome: RunEvent | undefined;
  /** Is true if a late beginning was repeated since the last noted event. The next noted one then stays late in its place. */
  #hasRepeatedTimer = false;

  constructor(host: RunHost, past: RunPast) {
    this.#host = host;
    this.#past = past;
  }

  /** The last event that has happened, whether it was new or not. */
  get last(): RunEvent | undefined {
    return this.#last;
  }

  /** The time since the run began. */
  get ageMs(): number {
    return this.#clock.ageMs();
  }

  /** The age at which the handler has ended or was stopped, or else the present one. */
  get endMs(): number {
    return this.#closedMs ?? this.ageMs;
  }

  /** The time since the last event. */
  get quietMs(): number {
    return this.ageMs - (this.#last?.ageMs ?? 0);
  }

  /** Says whether new work must wait for a save. */
  get hasDecision(): boolean {
    return this.#decisions.size > 0;
  }

  add(fields: Omit<RunEvent, 'ageMs'>, { decides = false } = {}): void {
    const event = { ...fields, ageMs: this.ageMs };
    const followsQuiet = this.#last !== undefined && event.ageMs - this.#last.ageMs >= LATE_MS;
    this.#last = event;
    this.#past.repeat(event.kind, event.use);
    if (this.#closedMs !== undefined) return;
    if (!this.#past.has(event.kind, event.use)) {
      if (event.kind === 'begin') this.#beginNew(event);
      this.#note(event);
      if (decides) this.#decisions.add(event);
    } else if (event.kind === 'begin') {
      this.#hasRepeatedTimer ||= followsQuiet;
      if (this.#firstNew && this.#past.mayBeginAgain(event.use))
        this.#unsent.push({ ...event, ageMs: this.#notedMs, counts: this.#firstNew });
    } else if (event.kind === 'end' || event.kind === 'fail') {
      this.#repeatedOutcome = event;
    }
  }

  #beginNew(event: RunEvent): void {
    this.#firstNew ??= event.use;
    const outcome = this.#repeatedOutcome;
    if (outcome && !this.#hasRepeatedTimer && event.ageMs - outcome.ageMs < LATE_MS) event.counts = outcome.use;
  }

  #note(event: RunEvent): void {
    this.#unsent.push(event);
    this.#notedMs = event.ageMs;
    this.#repeatedOutcome = undefined;
    this.#hasRepeatedTimer = false;
  }

  skip(id: string): void {
    this.#past.forget(id);
    this.#note({ kind: 'skip', use: id, ageMs: this.ageMs });
  }

  send(): void {
    if (this.#unsent.length > 0) this.#host.note(this.#unsent.splice(0));
  }

  async save(withdraw: string[] = []): Promise<void> {
    this.send();
    this.#decisions.clear();
    await this.#host.save(withdraw);
  }

  /** Adds no further events, and drops the failures that have ended the handler, since the next attempt need not repeat them. */
  close(): void {
    this.#closedMs ??= this.ageMs;
    const kept = this.#unsent.findLastIndex(({ kind }) => kind !== 'fail' && kind !== 'cancel') + 1;
    for (const event of this.#unsent.splice(kept)) this.#decisions.delete(event);
  }
}
