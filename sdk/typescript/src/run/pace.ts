// Gives a handler the time to react. Its reaction to an event is all that it does before it needs a timer or input.

import { LONGEST_TIMER_MS } from '../waiting.js';
import { realTimers } from './clock.js';

/** The runs of this process whose handlers are reacting. */
const reacting = new Set<object>();
let events = 0;

/** Node.js empties its queue of promises before it turns to the ticks that those have asked for. */
function afterReaction(action: () => void): void {
  void Promise.resolve().then(() => realTimers.nextTick(action));
}

/** Takes note that the handler of a run has had an event. */
export function beginReaction(run: object): void {
  const event = ++events;
  reacting.add(run);
  afterReaction(() => event === events && reacting.clear());
}

export function isReacting(run: object): boolean {
  return reacting.has(run);
}

/** Counts the events of other jobs too. One of them can cause an operation only through what the jobs share, such as a limiter. */
export function isPrompt(): boolean {
  return reacting.size > 0;
}

/** Calls a function once after any number of changes. */
export class RunPace {
  readonly #advance: () => void;
  #alarm: NodeJS.Timeout | undefined;
  #isDue = false;
  #needsPause = false;

  constructor(advance: () => void) {
    this.#advance = () => {
      this.#isDue = this.#needsPause = false;
      advance();
    };
  }

  get isDue(): boolean {
    return this.#isDue;
  }

  /** Calls the function after the handler's reaction. A pause adds a turn of the event loop. */
  soon(needsPause = false): void {
    realTimers.clearTimeout(this.#alarm);
    this.#needsPause ||= needsPause;
    if (this.#isDue) return;
    this.#isDue = true;
    afterReaction(() => (this.#needsPause ? realTimers.setImmediate(this.#advance) : this.#advance()));
  }

  /** Sets an alarm, which lasts until the next change. Returns false, and sets none, if no time is left. */
  after(leftMs: number): boolean {
    realTimers.clearTimeout(this.#alarm);
    if (leftMs > 0 && !this.#isDue) this.#alarm = realTimers.setTimeout(() => this.soon(), Math.min(leftMs, LONGEST_TIMER_MS));
    return leftMs > 0;
  }
}
