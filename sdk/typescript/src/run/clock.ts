import process from 'node:process';
import { clearTimeout, setImmediate, setTimeout } from 'node:timers';

/** A test's fake timers must not hold up a run. */
export const realTimers = { nextTick: process.nextTick, setImmediate, setTimeout, clearTimeout };

/** Measures the age of a run. It follows a test's fake clock when that jumps ahead, and real time while that stands still. */
export class RunClock {
  #programMs = performance.now();
  #realMs = process.uptime() * 1000;
  #ageMs = 0;

  ageMs(): number {
    const [programMs, realMs] = [performance.now(), process.uptime() * 1000];
    this.#ageMs += programMs > this.#programMs ? programMs - this.#programMs : realMs - this.#realMs;
    [this.#programMs, this.#realMs] = [programMs, realMs];
    return Math.round(this.#ageMs);
  }
}
