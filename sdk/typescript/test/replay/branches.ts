// Runs the generated handlers of BranchesIT, also with released libraries. BranchOp.java describes them.
import { readFile } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { CallError, RetryAfterError, type Service, type WorkerJob } from 'unibus';
import { ask, obey, outcomeOf, say } from './lines.js';

type Reported =
  | { op: 'Step'; id: number; name: string; keepsFailure: boolean; limit: number | null }
  | { op: 'Tried'; id: number; attempts: number; backoff: number }
  | { op: 'Outer'; id: number; body: Op }
  | { op: 'Sleep' | 'Join'; id: number; millis: number }
  | { op: 'Signal' | 'Ask'; id: number; limit: number | null }
  | { op: 'Withdraw'; id: number; question: number }
  | { op: 'Hazard'; id: number };
type Op =
  | Reported
  | { op: 'Act'; id: number; pause: number; body: Op }
  | { op: 'Pause'; millis: number }
  | { op: 'Read' }
  | { op: 'Retry'; pause: number; body: Op }
  | { op: 'Limit'; semaphore: number; permits: number; body: Op }
  | { op: 'Catch'; error: string; body: Op }
  | { op: 'CatchClass'; body: Op }
  | { op: 'Crash'; id: number; millis: number; body: Op }
  | { op: 'Lock'; lock: number; body: Op }
  | { op: 'Timeout'; millis: number; body: Op }
  | { op: 'Sequence' | 'All' | 'First'; parts: Op[] };

/** The latest run of each job, by its id. */
const latestRuns = new Map<string, { key: number; run: unknown }>();

/** Writes a line of the log, and reports the warning about a replay that has waited in vain or has diverged. */
function log(line: string): void {
  console.error(line);
  const event = line.includes(' pace') ? 'pace' : line.includes('as in an earlier run') && 'stall';
  if (!event) return;
  const id = /[0-9a-f]{32}/.exec(line)?.[0];
  if (!id && event === 'stall') return; // 0.6.0 names no job, and its stalls do not count
  const current = latestRuns.get(id ?? '');
  if (!current) throw new Error(`No run is known for this warning: ${line}`);
  say(0, current.key, current.run, event, 0, line);
}

class DeclinedError extends Error {
  readonly id: number;

  constructor(id: number) {
    super('as planned');
    this.id = id;
  }
}

class Semaphore {
  readonly #waiting: (() => void)[] = [];
  #free: number;

  constructor(permits: number) {
    this.#free = permits;
  }

  async hold(body: () => Promise<string>): Promise<string> {
    if (this.#free > 0) this.#free--;
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    try {
      return await body();
    } finally {
      const next = this.#waiting.shift();
      if (next) next();
      else this.#free++;
    }
  }
}

function outcomeWithDelay(error: unknown): string {
  return outcomeOf(error) + (error instanceof RetryAfterError ? `-${error.delayMs}` : '');
}

async function handle(job: WorkerJob): Promise<string> {
  const { key, handler } = job.json<{ key: number; handler: Op }>();
  const [run] = await ask(key, 0, 'run');
  latestRuns.set(job.id, { key, run });
  const lastHolders = new Map<number, Promise<string>>();
  const semaphores = new Map<number, Semaphore>();

  async function play(op: Op): Promise<string> {
    switch (op.op) {
      case 'Act': {
        const side = await play(op.body);
        if (op.pause) await pause(op.pause);
        return observe(op.id, () => job.step(`n${op.id}-${side}`, () => work(op.id, side)));
      }
      case 'Pause':
        return pause(op.millis, '-');
      case 'Read':
        await readFile(new URL(import.meta.url));
        return '-';
      case 'Retry': {
        const outcome = await play({ op: 'Catch', error: 'planned', body: op.body });
        if (outcome !== 'planned') return outcome;
        if (op.pause) await pause(op.pause);
        return play(op.body);
      }
      case 'Limit': {
        const semaphore = semaphores.get(op.semaphore) ?? new Semaphore(op.permits);
        semaphores.set(op.semaphore, semaphore);
        return semaphore.hold(() => play(op.body));
      }
      case 'Catch':
        return play(op.body).catch((error) => (outcomeWithDelay(error) === `!${op.error}` ? op.error : Promise.reject(error)));
      case 'CatchClass':
        return play(op.body).catch((error) => (error instanceof DeclinedError ? `declined${error.id}` : Promise.reject(error)));
      case 'Crash': {
        const timer = setTimeout(() => work(op.id).catch(() => {}), op.millis);
        return play(op.body).finally(() => clearTimeout(timer));
      }
      case 'Lock': {
        const holder = Promise.allSettled([lastHolders.get(op.lock)]).then(() => play(op.body));
        lastHolders.set(op.lock, holder);
        return holder;
      }
      case 'Timeout': {
        const side = await Promise.race([play(op.body).then(() => 'timely'), pause(op.millis, 'late', { ref: false })]);
        if (side === 'late') say(0, key, run, 'late', 0, op.millis);
        return side;
      }
      case 'Sequence':
        for (const part of op.parts) await play(part);
        return '-';
      case 'All':
        await Promise.all(op.parts.map(play));
        return '-';
      case 'First':
        return Promise.race(op.parts.map((part, index) => play(part).then(() => String(index))));
      default:
        return observe(op.id, () => call(op, `n${op.id}`));
    }
  }

  async function observe(id: number, action: () => Promise<unknown>): Promise<string> {
    say(0, key, run, 'begin', id, Date.now());
    try {
      const outcome = String((await action()) ?? 'none');
      say(0, key, run, 'end', id, outcome);
      return outcome;
    } catch (error) {
      say(0, key, run, 'end', id, outcomeWithDelay(error));
      throw error;
    }
  }

  async function call(op: Reported, name: string): Promise<unknown> {
    const limit = 'limit' in op && op.limit !== null ? { timeoutMs: op.limit } : {};
    switch (op.op) {
      case 'Step':
        return job.step(op.name, () => work(op.id), { ...limit, ...(op.keepsFailure && { keepFailure: true }) });
      case 'Tried':
        return job.step(name, () => work(op.id), { attempts: op.attempts, backoffMs: op.backoff });
      case 'Outer':
        return job.step(name, () => play(op.body));
      case 'Sleep':
        return job.sleep(name, op.millis);
      case 'Join':
        return (await job.join([await job.spawn(name, 'child', `v${op.id}`, { delayMs: op.millis })]))[0]?.text;
      case 'Signal':
        return (await job.waitForSignal(name, limit))?.text;
      case 'Ask':
        return (await job.ask(name, 'Well?', limit))?.text;
      case 'Withdraw':
        return job.withdraw(`n${op.question}`);
      case 'Hazard':
        return work(op.id);
    }
  }

  async function work(id: number, side = '-'): Promise<string> {
    const [fate, millis] = await ask(key, run, 'work', id, side);
    if (fate === 'LOSE') {
      job.giveUp();
      throw new CallError('abandoned', 'as planned');
    }
    await pause(Number(millis));
    if (fate === 'OK') return `v${id}`;
    if (fate === 'DECLINE') throw new DeclinedError(id);
    throw fate === 'BUSY' ? new RetryAfterError('busy', 'as planned', 250) : new CallError('planned', 'as planned');
  }

  return play(handler).finally(() => say(0, key, run, 'over', 0, '-'));
}

const services: Service[] = [];
await obey(async (bus, command, room) => {
  if (command === 'work') {
    const queue = await bus.room(room);
    services.push(await queue.work('handler', handle, { concurrency: 128 }), await queue.work('child', (job) => job.text));
  } else {
    await Promise.all(services.splice(0).map((service) => service.close()));
  }
  return '-';
}, log);
