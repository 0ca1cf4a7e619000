import type { Use } from './use.js';

export interface RunEvent {
  kind: 'begin' | 'end' | 'fail' | 'cancel' | 'keep' | 'skip';
  /** The id of the use. */
  use: string;
  ageMs: number;
  outer?: string | undefined;
  loose?: boolean;
  counts?: string | undefined;
  error?: string;
}

/** What earlier runs have left. Without `steps`, the stored names are unknown. */
export type History = { steps?: readonly string[]; events: readonly RunEvent[] };

export type WatchState = 'busy' | 'idle' | 'resuming';

export type WatchAnswer = { ready?: readonly string[]; park?: boolean };

/** What a look at a wait or a spawn gives. A queue without pending waits parks the job by itself, and says `asleep`. */
export type Look<T> = { value: T; endedMs?: number | undefined } | 'pending' | 'asleep';

/** The queue or a fake, as the order of a run needs it. */
export interface RunHost {
  /** Is true if a look can park the job. A wait or a spawn is then pending without one, until the host calls it ready. */
  readonly defersLooks?: boolean;
  past(): History | Promise<History>;
  /** Adds events to the note of the next step. */
  note(events: RunEvent[]): void;
  /** Says that a replay begins or ceases to hold the handler for missed events. The time limit stands still in between. */
  setHeld?(isHeld: boolean): void;
  /** Stores the events now, and withdraws the questions among these waits. */
  save(withdraw: string[]): Promise<unknown>;
  /** Replaces the last watch, which may then never settle. */
  watch(waits: readonly Use[], state: WatchState): Promise<WatchAnswer>;
  park(waits: string[]): Promise<unknown>;
}
