// Plays the vectors of run-vectors.ts. It has a thread of its own, since it replaces the clock.
import { parentPort, workerData } from 'node:worker_threads';
import { CallError, type Content, PermanentError, RetryAfterError } from 'unibus';
import type { History, Poll, RunEvent, RunHost, WatchAnswer, WatchState } from '../../dist/run/host.js';
import type { StepStore } from '../../dist/steps.js';
import { internal, nowMs, passUntil, pause } from './virtual-time.js';

const { StepRun } = await internal<typeof import('../../dist/run/run.js')>('run/run.js');
const { RunWarnings } = await internal<typeof import('../../dist/run/warnings.js')>('run/warnings.js');
const { stepsOf } = await internal<typeof import('../../dist/steps.js')>('steps.js');

const IDLE_MS = 5000;

type Options = { attempts?: number; backoff?: number; timeout?: number; independent?: boolean; keep?: boolean };
type Step = Options & { step: string; ms?: number; fails?: string[]; do?: Op[] };
type Op = { from?: number; to?: number } & (
  | Step
  | { sleep: string; ms: number }
  | { pause: number }
  | { throw: string }
  | { try: Op[]; catch: Op[]; rethrow?: boolean }
  | { all: Op[]; settles?: boolean }
  | { race: Op[] }
  | { within: number; do: Op[]; late: Op[] }
  | { locked: Op[] }
  | { do: Op[] }
);
type Run = {
  accepted?: boolean;
  steps?: string[];
  past?: (Omit<RunEvent, 'ageMs'> & { age_ms: number })[];
  does: string[];
  typescript?: string[];
};
export type Vector = { name: string; languages?: string[]; handler: Op[]; runs: Run[] };

class OwnError extends Error {
  readonly code: string;

  constructor(step: string) {
    super();
    this.code = `own-${step}`;
  }
}

/** Returns nothing for an error that only ends a run or a branch. */
function codeOf(error: unknown): string | undefined {
  return (error instanceof CallError && error.code !== 'ended') || error instanceof OwnError ? error.code : undefined;
}

function describe({ kind, use, role, outer, error, counts }: RunEvent): string {
  if (kind === 'keep') return `keep ${use} ${error?.replaceAll('\n', '/')}`;
  const tried = JSON.parse(error || '{}');
  const detail = tried.try ? `try ${tried.try}, pause ${tried.pause}, parked ${tried.parked}` : error && 'error';
  return [kind, use, role, outer && `in ${outer}`, detail, kind === 'pace' && counts].filter(Boolean).join(' ');
}

function textOf(text: string): Content {
  return { type: 'text/plain', text, data: new TextEncoder().encode(text) };
}

/** What lasts from one run to the next. */
class Queue {
  readonly steps = new Map<string, Content>();
  readonly events: RunEvent[] = [];
  readonly ends = new Map<string, number>();
  readonly tries = new Map<string, number>();
  dueMs = 0;
  mayDiverge = false;
}

/** Hosts one run, and writes down what it does. */
class Host implements RunHost, StepStore {
  readonly trace: string[] = [];
  readonly #queue: Queue;
  readonly #startMs = nowMs;
  readonly #unstored: RunEvent[] = [];
  #hasEnded = false;

  constructor(queue: Queue) {
    this.#queue = queue;
  }

  end(outcome: string): void {
    const seconds = Math.floor((nowMs - this.#startMs) / 1000);
    if (!this.#hasEnded) this.trace.push(seconds ? `${outcome} after ${seconds} s` : outcome);
    this.#hasEnded = true;
  }

  past(): History {
    return { steps: [...this.#queue.steps.keys()], events: [...this.#queue.events], mayDiverge: this.#queue.mayDiverge };
  }

  nowMs(): number {
    return nowMs;
  }

  async progress(): Promise<void> {}

  async find(name: string): Promise<Content | undefined> {
    return this.#queue.steps.get(name);
  }

  async store(name: string, value: unknown): Promise<Content> {
    const stored = textOf(String(value));
    this.#store(`stores ${name}`);
    this.#queue.steps.set(name, stored);
    return stored;
  }

  async sleep(name: string, durationMs: number): Promise<Poll<void>> {
    if (!this.#queue.steps.has(name)) await this.store(name, '');
    return await this.pause(name, this.#queue.ends.get(name) ?? nowMs + durationMs);
  }

  async pause(name: string, untilMs: number): Promise<Poll<void>> {
    this.#queue.ends.set(name, untilMs);
    return untilMs <= nowMs ? { value: undefined, endedMs: untilMs } : 'pending';
  }

  note(events: RunEvent[]): void {
    this.#unstored.push(...events);
  }

  setHeld(isHeld: boolean): void {
    if (isHeld && this.trace.at(-1) !== 'holds') this.trace.push('holds');
  }

  async save(): Promise<void> {
    if (this.#unstored.length > 0) this.#store('saves');
  }

  async watch(waits: readonly { stored: string }[], state: WatchState): Promise<WatchAnswer> {
    const ready = waits.map(({ stored }) => stored);
    if (state === 'resuming' || ready.length === 0) return {};
    const leftMs = this.#firstEndOf(ready) - nowMs;
    if (state === 'idle' && leftMs >= IDLE_MS) return { park: true };
    await pause(leftMs);
    return { ready };
  }

  async park(waits: string[]): Promise<void> {
    this.end('parks');
    this.#queue.dueMs = this.#firstEndOf(waits);
  }

  async restart(): Promise<void> {
    this.end('is replayed at once');
  }

  async stick(reason: string): Promise<void> {
    this.end(`is stuck at ${[...reason.matchAll(/'(.+?)'/g)].map(([, name]) => name).join(' and ')}`);
  }

  #firstEndOf(waits: string[]): number {
    return Math.min(...waits.map((wait) => this.#queue.ends.get(wait) ?? 0));
  }

  #store(deed: string): void {
    const events = this.#unstored.splice(0);
    this.trace.push(events.length > 0 ? `${deed}: ${events.map(describe).join('; ')}` : deed);
    this.#queue.events.push(...events);
  }
}

async function handle(handler: Op[], number: number, queue: Queue, host: Host): Promise<void> {
  const run = new StepRun(
    new AbortController(),
    host,
    host.past(),
    host,
    new RunWarnings({ service: 'test', id: 'j', attempt: 1 }, () => {}),
  );
  const job = stepsOf(host, () => run);
  let lastHolder = Promise.resolve();

  async function block(ops: Op[]): Promise<void> {
    for (const op of ops) if ((op.from ?? 1) <= number && number <= (op.to ?? number)) await play(op);
  }

  async function play(op: Op): Promise<unknown> {
    if ('step' in op) return await step(op);
    if ('sleep' in op) return await job.sleep(op.sleep, op.ms);
    if ('pause' in op) return await pause(op.pause);
    if ('throw' in op) throw new CallError(op.throw, 'as planned');
    if ('race' in op) return await Promise.race(op.race.map((each) => block([each])));
    if ('within' in op) return (await Promise.race([block(op.do), pause(op.within).then(() => 'late')])) && (await block(op.late));
    if ('try' in op) {
      return await block(op.try).catch(async (error) => {
        if (codeOf(error)) await block(op.catch);
        if (!codeOf(error) || op.rethrow) throw error;
      });
    }
    if ('all' in op) {
      const branches = op.all.map((each) => block([each]));
      if (op.settles) await Promise.allSettled(branches);
      return await Promise.all(branches);
    }
    if (!('locked' in op)) return await block(op.do);
    lastHolder = lastHolder.then(() => block(op.locked));
    return await lastHolder;
  }

  async function step(op: Step): Promise<void> {
    const { attempts, backoff: backoffMs, timeout: timeoutMs, independent, keep: keepFailure } = op;
    try {
      await job.step(op.step, () => work(op), { attempts, backoffMs, timeoutMs, independent, keepFailure });
      host.trace.push(`gets ${op.step}`);
    } catch (error) {
      if (codeOf(error)) host.trace.push(`gets ${codeOf(error)} from ${op.step}`);
      throw error;
    }
  }

  async function work({ step: name, fails = [], do: body = [], ms = 0 }: Step): Promise<string> {
    const earlier = queue.tries.get(name) ?? 0;
    const fate = fails[earlier];
    queue.tries.set(name, earlier + 1);
    host.trace.push(`works on ${name}`);
    await block(body);
    await pause(ms);
    if (fate === undefined) return name;
    if (fate === 'own') throw new OwnError(name);
    if (fate === 'busy') throw new RetryAfterError(fate, 'as planned', 30_000);
    if (fate !== 'crash') throw new (fate === 'permanent' ? PermanentError : CallError)(fate, 'as planned');
    host.end('crashes');
    run.abort.abort(new CallError('ended', 'as planned'));
    throw run.abort.signal.reason;
  }

  try {
    await run.around(() => block(handler));
    host.end('is done');
  } catch (error) {
    host.end(`fails${run.verdict.isFinal || error instanceof PermanentError ? ' for good' : ''} with ${codeOf(error) ?? error}`);
  }
}

const traces: Record<string, string[][]> = {};
for (const { name, handler, runs } of workerData as Vector[]) {
  const [queue, ofRuns] = [new Queue(), [] as string[][]];
  for (const { steps = [], past = [], accepted = false } of runs) {
    queue.mayDiverge = accepted;
    for (const step of steps) queue.steps.set(step, textOf(step));
    queue.events.push(...past.map((event) => ({ ...event, ageMs: event.age_ms })));
    await passUntil(pause(queue.dueMs - nowMs));
    const host = new Host(queue);
    await passUntil(handle(handler, ofRuns.length + 1, queue, host)).catch((error) => host.end(String(error)));
    ofRuns.push([...host.trace]);
  }
  traces[name] = ofRuns;
}
parentPort?.postMessage(traces);
