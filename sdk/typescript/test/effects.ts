// Work for steps that fails as planned, and records what it has done.
import { setTimeout as pause } from 'node:timers/promises';
import type { WorkerJob } from 'unibus';
import { FakeJob } from 'unibus/testing';

export { limitOf } from './ordinary/world.js';

export class Outage extends Error {
  readonly status = 503;
}

export class Effects {
  readonly done: string[] = [];
  readonly tries = new Map<string, number>();

  /** Returns work that takes some time, and has its effect after some failures. */
  work(name: string, { failures = 0, ms = 0 } = {}): () => Promise<string> {
    return async () => {
      const number = (this.tries.get(name) ?? 0) + 1;
      this.tries.set(name, number);
      if (ms > 0) await pause(ms);
      if (number <= failures) throw new Outage(`try ${number}`);
      this.done.push(name);
      return name;
    };
  }

  /** Runs a handler again after each outage, as a queue does, and gives the number of its attempts. */
  async attempts(handler: (job: WorkerJob) => unknown, fake = new FakeJob('')): Promise<number> {
    for (let attempt = 1; ; attempt++) {
      try {
        await fake.run(handler);
        return attempt;
      } catch (error) {
        if (attempt === 5 || !(error instanceof Outage)) throw error;
      }
    }
  }
}
