import { CallError, JobSleep } from './errors.js';
import { classOf } from './failures.js';
import type { History, RunHost } from './run/host.js';
import { storedName } from './run/names.js';
import { StepRun } from './run/run.js';
import { type StepUndo, UndoSearch } from './run/undosearch.js';
import type { RunWarnings } from './run/warnings.js';
import { check } from './schema.js';
import { type StepStore, stepsOf } from './steps.js';
import { decodeStep } from './stepvalues.js';
import { deferred, handled, onAbort } from './waiting.js';

const CURE = 'deploy a handler that reaches this step with its undo, or cancel the job with --force';

/** The run of a job that is undoing. The undos run while the replay of its handler stands at the last step that has one. */
export class UndoRun {
  /** The run that the handler gets. Its signal also aborts when the undos have ended. */
  readonly replay: StepRun;
  readonly undos: StepRun;
  readonly #history: History;
  readonly #store: StepStore;
  readonly #search: UndoSearch;
  readonly #outcome = deferred();
  #whyUnmet = 'a replay does not reach it';

  constructor(abort: AbortController, host: RunHost, history: History, store: StepStore, warnings: RunWarnings) {
    const search = new UndoSearch(host, history, () => queueMicrotask(() => void this.#undo()));
    this.#history = history;
    this.#store = store;
    this.#search = search;
    this.replay = new StepRun(new AbortController(), search, search.past(), store, warnings, search);
    this.undos = new StepRun(abort, host, { steps: history.steps ?? [], events: search.eventsOfUndos }, store, warnings);
    onAbort(abort.signal, (reason) => this.replay.abort.abort(reason));
    handled(this.#outcome.promise);
  }

  /** Resolves once all undos are stored. */
  async around(handler: () => unknown): Promise<void> {
    try {
      await this.replay.around(handler);
    } catch (error) {
      if (!this.replay.abort.signal.aborted) this.#whyUnmet = `a replay has ended before it with ${classOf(error)}`;
    }
    this.#search.end();
    await this.#outcome.promise;
  }

  async #undo(): Promise<void> {
    await this.undos.around(() => this.#undoAll()).then(this.#outcome.resolve, this.#outcome.reject);
    this.replay.abort.abort(new JobSleep('The job undoes its steps: let this error end the handler'));
    this.#search.undone.resolve();
  }

  async #undoAll(): Promise<void> {
    const [{ met }, { steps = [], undos: due = [] }] = [this.#search, this.#history];
    const { step: runStep } = stepsOf(this.#store, () => this.undos);
    for (const step of [...steps].reverse()) {
      const undo = met.get(step);
      if (undo) {
        const { attempts, backoffMs } = undo;
        await runStep(storedName(step, 'undo'), () => this.#call(step, undo), { attempts, backoffMs, independent: true });
      } else if (due.includes(step)) {
        const why = met.has(step) ? 'the handler now gives it none' : this.#whyUnmet;
        throw new CallError('undo-missing', `The step '${step}' had an undo, but ${why}: ${CURE}`);
      }
    }
  }

  async #call(step: string, { undo, type }: StepUndo): Promise<string> {
    const stored = await this.#store.find(step);
    const value = stored && decodeStep(stored);
    await undo(type ? await check(type, value, `The value of the step '${step}'`) : value);
    return '';
  }
}
