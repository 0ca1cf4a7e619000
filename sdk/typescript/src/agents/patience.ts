import { RetryAfterError } from '../errors.js';
import type { WorkerJob } from '../incoming.js';
import type { TurnHost } from './host.js';
import type { TurnJournal } from './journal.js';

const PATIENCE_MS = 600_000;
const FIRST_PAUSE_MS = 1000;
const LONGEST_PAUSE_MS = 20_000;

/** What the parts of one run of a turn share. */
export interface TurnContext {
  job: WorkerJob;
  host: TurnHost;
  journal: TurnJournal;
  /** Its calls of models and tools so far. */
  calls: Promise<unknown>[];
  /** The size of its messages beyond which large ones are shortened. */
  mostBytes: number;
  /** A recall with which the turn remembers less, if there is one. */
  lowerRecall: number | undefined;
}

export interface RetryPolicy {
  keepFailure: boolean;
  /** Returns nothing for an error that is not transient. */
  retryAfter(error: unknown): RetryAfterError | undefined;
  giveUp(last: RetryAfterError): Error;
}

/**
 * Runs a step, and tries it again for ten minutes. Each pause is a part of the failing try, and the next try follows at once.
 * So the job does not park beside another tool's question, the failure is not kept, and the questions inside keep their answers.
 */
export async function patientStep<T>(context: TurnContext, name: string, work: () => Promise<T>, policy: RetryPolicy): Promise<T> {
  const { job, host, journal } = context;
  const backoff = new Backoff();
  let retries = 0;
  const tryOnce = async () => {
    try {
      return await work();
    } catch (error) {
      // A step keeps any other error, but this one is not the work's fault.
      if (journal.hasEnded) throw new RetryAfterError('interrupted', 'The turn was interrupted', 0);
      const retry = policy.retryAfter(error);
      if (!retry) throw error;
      const pauseMs = backoff.next(retry.delayMs);
      if (pauseMs === undefined || !host.currentRun().mayRepeatCaller()) throw policy.giveUp(retry);
      if (++retries === 1) host.currentRun().warn(`tries '${name}' again for up to ten minutes: ${retry.message}`);
      void job.progress(`${name} was delayed by ${retry.code}`);
      await host.pause(pauseMs);
      void job.progress('');
      throw new RetryAfterError('busy', 'The step is tried again', 0); // this is stored, so it holds nothing of the work's error
    }
  };
  journal.check();
  for (;;) {
    try {
      return (await job.step(name, tryOnce, { keepFailure: policy.keepFailure })) as T;
    } catch (error) {
      journal.check();
      if (!(error instanceof RetryAfterError)) throw error;
    }
  }
}

class Backoff {
  #firstFailureMs: number | undefined;
  #pausedMs = 0;
  #nextMs = FIRST_PAUSE_MS;

  /** Returns the next pause, or nothing if it would end too late. The pauses of a fake take no time, but count. */
  next(atLeastMs: number): number | undefined {
    this.#firstFailureMs ??= performance.now();
    const spentMs = Math.max(this.#pausedMs, performance.now() - this.#firstFailureMs);
    const pauseMs = Math.max(atLeastMs, this.#nextMs * (0.75 + Math.random() / 2));
    this.#pausedMs += pauseMs;
    this.#nextMs = Math.min(2 * this.#nextMs, LONGEST_PAUSE_MS);
    return spentMs + pauseMs > PATIENCE_MS ? undefined : pauseMs;
  }
}
