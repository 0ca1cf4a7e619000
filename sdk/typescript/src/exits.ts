// Finds the jobs that end this program. An orderly stop would hand them back at no cost, so they would end each worker in turn.
import process from 'node:process';
import { onUnhandledRejection } from './run/rejections.js';
import { type RunningJob, SlotWatch } from './slots.js';

/** A program that goes on for so long after an uncaught error has survived it. */
const AFTERMATH_MS = 30_000;
/** A signal comes from outside, unless it follows an error so soon. */
const OWN_SIGNAL_MS = 1000;

/** Has no cause if the job has only been running when something else went wrong. */
interface Suspicion {
  readonly cause: string | undefined;
  readonly at: number;
}

const watches = new Set<ExitWatch>();
let isListening = false;

/** Forgets the errors that the program has survived, since it is asked to stop. */
export function noteStopSignal(): void {
  for (const watch of watches) watch.forgetOlderThan(OWN_SIGNAL_MS);
}

/** Watches the jobs of one service. Only one that is still unfinished when the service ends is blamed. */
export class ExitWatch {
  readonly #running: ReadonlyMap<RunningJob, unknown>;
  readonly #suspicions = new WeakMap<RunningJob, Suspicion>();
  #causesOfDrain: RunningJob[] | undefined;

  constructor(running: ReadonlyMap<RunningJob, unknown>) {
    this.#running = running;
    watches.add(this);
    if (!isListening) listen();
  }

  /** Notes what the calling code has done, if it belongs to a handler of this service. */
  noteCause(cause: string): void {
    const job = SlotWatch.currentJob();
    if (job && this.#running.has(job)) this.#suspect(job, cause);
  }

  noteUncaughtError(): void {
    if (SlotWatch.currentJob()) this.noteCause('caused an uncaught error');
    else for (const job of this.#running.keys()) this.#suspect(job, undefined);
  }

  noteDrain(): void {
    this.forgetOlderThan(AFTERMATH_MS);
    this.noteCause('closed its service or its bus');
    this.#causesOfDrain ??= [...this.#running.keys()].filter((job) => this.#suspicions.has(job));
  }

  noteEndOfGrace(): void {
    this.#blame(this.#causesOfDrain ?? []);
    this.close();
  }

  /** Does nothing before a drain, since the gateway then evicts all jobs by itself. */
  noteExit(): void {
    this.noteCause('called process.exit');
    if (this.#causesOfDrain) this.#blame([...this.#running.keys()]);
  }

  forgetOlderThan(ageMs: number): void {
    if (this.#causesOfDrain) return;
    for (const job of this.#running.keys()) {
      if (performance.now() - (this.#suspicions.get(job)?.at ?? 0) > ageMs) this.#suspicions.delete(job);
    }
  }

  close(): void {
    watches.delete(this);
  }

  #suspect(job: RunningJob, cause: string | undefined): void {
    this.#suspicions.set(job, { cause: this.#suspicions.get(job)?.cause ?? cause, at: performance.now() });
  }

  #blame(jobs: RunningJob[]): void {
    for (const job of jobs.filter((each) => this.#running.has(each))) {
      const suspicion = this.#suspicions.get(job);
      if (suspicion?.cause) job.fail(`the handler has ${suspicion.cause}, and its worker has stopped: throw an error to end only the job`);
      else if (suspicion) job.evict();
    }
  }
}

/** None of these listeners changes what Node.js does, or keeps it running. */
function listen(): void {
  isListening = true;
  const onUncaught = () => {
    for (const watch of watches) watch.noteUncaughtError();
  };
  onUnhandledRejection(onUncaught);
  process.on('uncaughtExceptionMonitor', onUncaught).on('exit', () => {
    for (const watch of watches) watch.noteExit();
  });
}
