import { PermanentError } from '../errors.js';
import type { History, RunHost, WatchAnswer, WatchState } from './host.js';
import type { RunOperation } from './operation.js';

/** The times that a spawn and a wait give the steps beside them, whose work a replay would repeat. */
const SPAWN_MS = 60_000;
const WAIT_MS = 3_600_000;

/** A room whose gateway has no pending waits. It keeps no events, and a poll parks the job, so an idle run gets its waits in turn. */
export class SerialHost implements RunHost {
  readonly defersPolls = true;
  readonly #getJob: () => Promise<{ steps?: string[] }>;
  #timer: NodeJS.Timeout | undefined;

  constructor(getJob: () => Promise<{ steps?: string[] }>) {
    this.#getJob = getJob;
  }

  past(): History {
    return { events: [] };
  }

  note(): void {}

  async save(): Promise<void> {}

  async watch(operations: readonly RunOperation[], state: WatchState): Promise<WatchAnswer> {
    clearTimeout(this.#timer);
    const first = operations.find(({ kind }) => kind === 'spawn') ?? operations[0];
    if (!first || state === 'resuming') return {};
    refuseOverlap(operations.filter(({ isWait }) => isWait));
    if (state === 'busy') {
      await new Promise((resolve) => {
        this.#timer = setTimeout(resolve, first.isWait ? WAIT_MS : SPAWN_MS);
      });
    }
    const ready =
      first.kind === 'question' ? [(await this.#askedBefore(operations)) ?? first] : operations.filter(({ kind }) => kind === first.kind);
    return { ready: ready.map(({ stored }) => stored) };
  }

  async park(): Promise<void> {}

  /** Finds a question that may have its answer, since a replay can reach its questions in another order. */
  async #askedBefore(questions: readonly RunOperation[]): Promise<RunOperation | undefined> {
    if (questions.length < 2) return undefined;
    const { steps = [] } = await this.#getJob().catch(() => ({ steps: [] }));
    const asked = new Set(steps.map((step) => /^(.*) ↻[0-9a-f]{32}$/s.exec(step)?.[1]));
    return questions.find(({ stored }) => asked.has(stored));
  }
}

/** Only sleeps or only questions can be side by side. Any other race would silently get the wrong winner. */
function refuseOverlap(waits: RunOperation[]): void {
  if (waits.length < 2 || waits.every(({ kind }) => kind === 'sleep') || waits.every(({ kind }) => kind === 'question')) return;
  throw new PermanentError(
    'step-overlap',
    `'${waits.at(-1)?.name}' overlaps another wait, which needs a queue and the command unibus of version 0.6 or newer`,
  );
}
