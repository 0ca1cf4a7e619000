// What the handlers of one service act on.
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Room, WorkerJob } from 'unibus';

export type Limit = <T>(work: () => Promise<T>) => Promise<T>;

export function range(count: number): number[] {
  return Array.from({ length: count }, (_, i) => i);
}

/** Returns a function that lets so many pieces of work run at once, and the others in their order. */
export function limitOf(places: number): Limit {
  const waiting: (() => void)[] = [];
  let free = places;
  return async (work) => {
    if (free > 0) free--;
    else await new Promise<void>((admit) => waiting.push(admit));
    try {
      return await work();
    } finally {
      const admit = waiting.shift();
      if (admit) admit();
      else free++;
    }
  };
}

/** Its files outlive the worker. Its limit, its connections and its memory belong to the process. */
export class World {
  readonly #queue: Room;
  readonly #directory: string;
  readonly sharedLimit = limitOf(3);
  freeConnections = 2;
  pictures = 0;

  constructor(queue: Room, directory: string) {
    this.#queue = queue;
    this.#directory = directory;
  }

  path(name: string): string {
    return join(this.#directory, name);
  }

  record(job: WorkerJob, effect: string): string {
    appendFileSync(this.path(`${job.text}.effects`), `${effect}\n`);
    return effect;
  }

  effects(job: WorkerJob): string[] {
    const file = this.path(`${job.text}.effects`);
    return existsSync(file) ? readFileSync(file, 'utf8').trim().split('\n') : [];
  }

  hasHappened(job: WorkerJob, event: string): boolean {
    return existsSync(this.path(`${job.text} ${event}`));
  }

  /** Notes an event, and returns whether it is new to this job. */
  isFirst(job: WorkerJob, event: string): boolean {
    if (this.hasHappened(job, event)) return false;
    writeFileSync(this.path(`${job.text} ${event}`), '');
    return true;
  }

  /** Notes an event, and returns how often it has now happened to this job. */
  count(job: WorkerJob, event: string): number {
    let count = 1;
    while (!this.isFirst(job, `${event} #${count}`)) count++;
    return count;
  }

  async signal(job: WorkerJob, name: string): Promise<void> {
    await (await this.#queue.job(job.id)).signal(name);
  }
}
