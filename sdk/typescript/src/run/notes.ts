import { RetryAfterError } from '../errors.js';
import type { Mark, RunEvent } from './host.js';
import { freeze } from './storederrors.js';
import { FailedTry } from './tries.js';

/** The counts of a second beginning by which an accepted new path frees a step. */
export const ACCEPTED = 'accepted';

export function nameIn(id: string): string {
  return id.slice(id.indexOf(' ') + 1);
}

export function nextTry(id: string): string {
  return `${Number.parseInt(id, 10) + 1} ${nameIn(id)}`;
}

/** Reads the events of earlier runs, and holds those that still count by their ids. A *place* is an index of `events`. */
export class RunNotes {
  readonly events: RunEvent[];
  readonly begins = new Map<string, number>();
  readonly closings = new Map<string, number>();
  readonly tries = new Map<string, FailedTry>();
  readonly marks = new Set<Mark>();
  /** The new steps at which replays have diverged. */
  readonly stuckAt = new Set<string>();
  readonly skipped = new Set<string>();
  /** The steps whose `fail` has got its error from a later run. */
  readonly failedAgain = new Set<string>();
  /** The steps whose errors have failed an attempt. No `fail` is noted for that. */
  readonly throwers = new Set<string>();
  /** No beginning before this place binds, since an old worker may have left its path. */
  bindsFrom = 0;
  /** The place of the last beginning that a new path has freed. The errors before it stay final. */
  finalBefore = 0;

  constructor(events: readonly RunEvent[], isStored: (id: string) => boolean) {
    this.events = [...events];
    for (const [place, event] of events.entries()) this.#read(place, event);
    const failed: string[] = [];
    for (const [id, place] of this.closings) {
      const { kind, error } = this.events[place] as RunEvent;
      if (!this.begins.has(id)) this.closings.delete(id);
      else if (kind === 'fail' && error) {
        const tried = FailedTry.read(error);
        if (tried) this.tries.set(id, tried);
        else failed.push(id);
      }
    }
    this.#dropOverruledErrors(failed, isStored);
  }

  #read(place: number, event: RunEvent): void {
    const { kind, use: id } = event;
    switch (kind) {
      case 'begin':
        this.#readBeginning(place, event);
        break;
      case 'end':
      case 'cancel':
      case 'fail':
        if (!this.closings.has(id)) this.closings.set(id, place);
        else if (kind === 'fail' && this.#addError(event, event.error)) this.failedAgain.add(id);
        break;
      case 'keep':
        this.#addError(event, keptRetry(event.error ?? ''));
        break;
      case 'skip':
        this.begins.delete(id);
        this.closings.delete(id);
        this.failedAgain.delete(id);
        this.throwers.delete(id);
        this.skipped.add(id);
        break;
      case 'retry':
      case 'probe':
        this.marks.delete(kind === 'retry' ? 'probe' : 'retry');
        this.marks.add(kind);
        for (const step of event.counts?.split('\n') ?? []) if (this.begins.has(step)) this.throwers.add(step);
        break;
      case 'pace':
        this.marks.add(kind);
        if (event.counts) this.stuckAt.add(event.counts);
    }
  }

  #readBeginning(place: number, { use: id, role, counts }: RunEvent): void {
    if (!role) this.bindsFrom = place + 1;
    const first = this.begins.get(id);
    if (first === undefined) {
      this.begins.set(id, place);
      this.marks.clear();
      if (role === 'binds') this.stuckAt.clear();
    } else if (role === 'free') {
      this.#amend(first, { role });
      if (counts === ACCEPTED) this.finalBefore = Math.max(this.finalBefore, first);
    }
  }

  /** Completes a `fail` that has no error, as those of 0.7.0. Returns false if there is none. */
  #addError({ use: id, counts }: RunEvent, error: string | undefined): boolean {
    const place = this.closings.get(id) ?? -1;
    const failure = this.events[place];
    if (!error || failure?.kind !== 'fail' || failure.error) return false;
    this.#amend(place, { counts, error });
    return true;
  }

  /** Lets the value of a step win over its last error. An old worker has then run that step again, and has taken another path. */
  #dropOverruledErrors(failed: readonly string[], isStored: (id: string) => boolean): void {
    const overruled = new Set(failed.filter((id) => isStored(id) && !this.begins.has(nextTry(id))).map(nameIn));
    for (const id of failed) if (overruled.has(nameIn(id))) this.#amend(this.closings.get(id) as number, { error: undefined });
    if (overruled.size > 0) this.bindsFrom = this.events.length;
  }

  #amend(place: number, fields: Partial<RunEvent>): void {
    this.events[place] = { ...(this.events[place] as RunEvent), ...fields };
  }
}

/** Converts the three lines of a `keep` into a stored error. */
function keptRetry(text: string): string | undefined {
  const [delayMs, code = '', ...lines] = text.split('\n');
  return Number.isFinite(Number(delayMs)) ? freeze(new RetryAfterError(code, lines.join('\n'), Number(delayMs))) : undefined;
}
