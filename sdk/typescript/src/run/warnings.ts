import { classOf } from '../failures.js';
import type { RunOperation } from './operation.js';

export interface JobAttempt {
  readonly service: string;
  readonly id: string;
  readonly attempt: number;
}

const MAX_LOGGED = 1000;
const logged = new Set<string>();

/** Names one attempt in the log. */
export function jobLabel({ service, id, attempt }: JobAttempt): string {
  return `job ${id} (service ${service}, attempt ${attempt})`;
}

/** What a run logs about its handler. */
export class RunWarnings {
  readonly #service: string;
  readonly #label: string;
  readonly #log: (line: string) => void;
  readonly #advises: boolean;
  #hasToldOfBlock = false;

  constructor(job: JobAttempt, log: (line: string) => void, { advises = true } = {}) {
    this.#service = job.service;
    this.#label = jobLabel(job);
    this.#log = log;
    this.#advises = advises;
  }

  tell(clause: string): void {
    this.#log(`The handler of ${this.#label} ${clause}`);
  }

  repeatedName(name: string): void {
    this.#tellOnce(
      `${this.#service}\n${name}`,
      `uses the name '${name}' again: each use is a new step, so keep their order in all attempts`,
    );
  }

  pacedReplay(reason: string): void {
    this.#log(`The ${this.#label} is replayed once more, at its first pace, since ${reason}`);
  }

  nextTry(step: RunOperation, pauseMs: number, error: unknown): void {
    const problem = step.timeout?.aborted ? 'a time-out' : classOf(error);
    if (this.#advises) this.tell(`tries the step '${step.stored}' again in ${pauseMs / 1000} s, after ${problem}`);
  }

  blockedOutcome(rival: RunOperation, head: RunOperation): void {
    if (this.#hasToldOfBlock) return;
    this.#hasToldOfBlock = true;
    const remedy = head.kind === 'question' ? 'answer that question again' : 'let that wait end again';
    this.tell(
      `does not get the outcome of '${rival.stored}' while '${head.stored}' is open again, ` +
        `since the job has acted on its earlier outcome: ${remedy}, or cancel the job`,
    );
  }

  lateOperation(name: string): void {
    this.#log(`The ${this.#label} already waits, so '${name}' cannot begin: if the wait depends on it, await it before the wait`);
  }

  lateResult(what: string): void {
    if (this.#advises)
      this.tell(`has returned ${what} while its job already waits, so that is lost: beside a wait, give slow work its own step`);
  }

  givenUp(refusals: number): void {
    this.tell(
      `is given up, since it has caught the errors of ${refusals} calls after its run was over: ` +
        'let a JobSleep pass, and likewise the error of a job that is cancelled or has ended',
    );
  }

  awaitedStep({ stored }: RunOperation): void {
    this.#log(`The ${this.#label} waits for its step '${stored}': if that can hang, give it a timeoutMs`);
  }

  lostSteps(limitMs: number): void {
    this.#log(`Steps of ${this.#label} have not finished within ${limitMs / 1000} s, so their values are lost`);
  }

  #tellOnce(key: string, clause: string): void {
    if (logged.has(key) || logged.size >= MAX_LOGGED) return;
    logged.add(key);
    this.tell(clause);
  }
}
