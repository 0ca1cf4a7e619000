import { Bus, type ConnectOptions, type Link, logLine, policyOf } from '../bus.js';
import { Gateway } from '../gateway.js';
import { nextTurn } from '../run/run.js';
import type { App } from '../tasks/app.js';
import { Connection } from '../tasks/connection.js';
import { type AppState, appStates } from '../tasks/internals.js';
import { checkOptions } from '../tasks/options.js';
import { type QueuedJob, QueuedJobs } from './queuedjobs.js';
import { QueueGateway } from './queuegateway.js';

const faked = new WeakSet<AppState>();

/**
 * Takes the place of an app's queue until it is closed, without a node and without Java. It honours keys, groups, `ifBusy`, debounce
 * and the retry policy, and runs handlers as a `FakeJob` does. Delays, backoffs and sleeps take no time, and no schedule ticks.
 */
export class FakeQueue implements Disposable {
  readonly #state: AppState;
  readonly #real: Connection;
  readonly #fake: Connection;
  readonly #jobs: QueuedJobs;

  /** Also takes the context of a test of `node:test`, which then closes the queue. */
  constructor(app: App, context?: { after?(close: () => void): void }) {
    const state = appStates.get(app);
    if (!state) throw new TypeError('A FakeQueue needs the App whose queue it replaces');
    if (faked.has(state)) throw new TypeError('The app has a FakeQueue already: close that one first, and run its tests one at a time');
    faked.add(state);
    this.#state = state;
    this.#jobs = new QueuedJobs(state.definitions);
    this.#real = state.connection;
    this.#fake = new Connection(state.subject, state.options, (options) => this.#connect(options));
    state.connection = this.#fake;
    context?.after?.(() => this.close());
  }

  /** The submitted jobs in their order. A submission that was a duplicate, or was skipped or replaced, has none. */
  get submitted(): QueuedJob[] {
    return [...this.#jobs.all.values()].filter(({ state }) => !state.parent && !state.replacedBy);
  }

  /** The children that jobs have spawned. */
  get spawned(): QueuedJob[] {
    return [...this.#jobs.all.values()].filter(({ state }) => state.parent);
  }

  /**
   * Runs all jobs in their order, with their retries, their children and the jobs that they submit. A job's `result()` does that too.
   * It then rejects with the error of the first job that has failed for good, unless `check` is false.
   * A job that waits for an answer or a signal stays open. With `timeouts`, the time-outs of such waits pass.
   */
  async drain(options: { check?: boolean | undefined; timeouts?: boolean | undefined } = {}): Promise<void> {
    checkOptions('A drain', options, { check: 'boolean', timeouts: 'boolean' });
    await nextTurn(); // so that submissions which nobody has awaited arrive
    const [failed] = await this.#jobs.drain(options.timeouts ?? false);
    if (failed && options.check !== false) throw failed.error;
  }

  /** Gives the app its own queue back. */
  close(): void {
    if (this.#state.connection !== this.#fake) return;
    this.#state.connection = this.#real;
    faked.delete(this.#state);
    void this.#fake.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  async #connect(options: ConnectOptions): Promise<Link> {
    const gateway = new Gateway(() => new QueueGateway(this.#state.subject, this.#jobs), options.log ?? logLine, true);
    return { gateway, bus: new Bus(gateway, await gateway.launch({}), policyOf(options)) };
  }
}
