import { type ConnectOptions, link } from '../bus.js';
import type { Room } from '../room.js';
import type { Abortable } from '../types.js';
import { ignore } from '../waiting.js';
import { Connection } from './connection.js';
import { type DefinitionOptions, TaskDefinition } from './definition.js';
import { type AppState, appStates, loadedApps } from './internals.js';
import { APP, checkOptions } from './options.js';
import { taskOf, typedJob } from './task.js';
import type { RunOptions, Task, TaskHandler, TaskJob, TaskOptions, TaskSchema } from './types.js';
import { Worker } from './worker.js';

type NoArguments = Record<string, never>;
/**
 * Gives the functions among a task's options their own copy of the arguments' type. If the handler's `job` has no annotation, the
 * compiler types those functions first. They then get `any`, and do not fix the type of the task.
 */
type Showing<Seen> = [Seen] extends [never] ? TaskHandler<Seen, unknown> : unknown;

/**
 * The tasks of one queue. It connects at its first use, and again at the next use if that has failed. It restarts a lost gateway.
 * It keeps the program running only while it works or a request is under way, so a script need not close it.
 */
export class App {
  readonly #state: AppState;
  readonly #tasks = new Map<string, Task<Record<string, unknown>, unknown>>();
  #running: { worker: Worker; ended: Promise<void> } | undefined;

  /** Takes the subject of the queue, such as `shop.jobs`. Under `unibus dev`, it creates that queue if it is missing. */
  constructor(queue: string, options: Omit<ConnectOptions, 'signal' | 'restartGateway'> = {}) {
    if (typeof queue !== 'string' || queue === '') throw new TypeError("An app needs the name of its queue, as in new App('shop.jobs')");
    checkOptions('An app', options, APP);
    const connection = new Connection(queue, options, (given) => link(given, true));
    this.#state = { subject: queue, options, definitions: new Map(), connection };
    appStates.set(this, this.#state);
    loadedApps()?.push(this);
  }

  /** The tasks by their names. */
  get tasks(): ReadonlyMap<string, Task<Record<string, unknown>, unknown>> {
    return this.#tasks;
  }

  /** Defines a task. The handler's first parameter gives the type of its arguments. */
  task<A extends object = NoArguments, R = void>(name: string, handler: TaskHandler<A, R>): Task<A, R>;
  /**
   * Defines a task whose arguments a Standard Schema checks, such as one of zod. A submission that does not fit is a `TypeError`.
   * A job of another submitter that does not fit fails for good as `invalid-input`.
   */
  task<A extends object, P, R = void>(
    name: string,
    options: TaskOptions<NoInfer<A>> & { input: TaskSchema<A, P> },
    handler: TaskHandler<P, R>,
  ): Task<A, R>;
  /** Defines a task with its retries, limits and schedule. */
  // biome-ignore lint/suspicious/noExplicitAny: see Showing
  task<A extends object = NoArguments, R = void, Seen = any>(
    name: string,
    options: TaskOptions<NoInfer<A>, NoInfer<Seen>>,
    handler: TaskHandler<A, R> & Showing<Seen>,
  ): Task<A, R>;
  task(name: string, ...rest: unknown[]): unknown {
    const [options, handler] = rest.length === 1 ? [{}, ...rest] : rest;
    if (typeof name !== 'string' || typeof handler !== 'function' || rest.length > 2) {
      throw new TypeError("A task takes its name, its options if any, and then its handler: app.task('email', { attempts: 3 }, handler)");
    }
    if (this.#tasks.has(name)) throw new TypeError(`The app has two tasks named '${name}': give each its own name`);
    if (this.#running) throw new TypeError(`The task '${name}' comes too late for the worker: define it before the app runs`);
    const definition = new TaskDefinition(name, (options ?? {}) as DefinitionOptions, handler as TaskHandler<unknown, unknown>);
    const task = taskOf<Record<string, unknown>, unknown>(definition, () => this.#state.connection);
    this.#state.definitions.set(name, definition);
    this.#tasks.set(name, task);
    return task;
  }

  /** Looks up a job of any task by its id, or rejects as `job-not-found`. Its `service` is the name of its task. */
  async job(id: string, options?: Abortable): Promise<TaskJob<unknown>> {
    return typedJob(await (await this.queue()).job(id, options));
  }

  /** Gives the queue, for all that a task does not do: searches, questions, pauses and other services. */
  queue(): Promise<Room> {
    return this.#state.connection.queue();
  }

  /**
   * Runs the tasks and stores their schedules, as `unibus work` does. It waits for a node, and survives the loss of its gateway.
   * It resolves when SIGTERM, SIGINT, its signal or {@link close} has drained it, and rejects if a task cannot be served any more.
   */
  async run(options: RunOptions = {}): Promise<void> {
    if (loadedApps()) throw new TypeError("'unibus work' runs the app: take app.run() out of the file, or start the file with node");
    if (this.#running) throw new TypeError('The app runs already: for more handlers at once, give it a higher concurrency');
    const { definitions, options: connectOptions, connection } = this.#state;
    const worker = new Worker(definitions, connectOptions, options);
    this.#running = { worker, ended: worker.run(connection) };
    try {
      await this.#running.ended;
    } finally {
      this.#running = undefined;
    }
  }

  /** Drains the worker if it runs, waits for the submissions under way, and ends the gateway. A later use connects again. */
  async close(): Promise<void> {
    this.#running?.worker.stop();
    await this.#running?.ended.catch(ignore);
    await this.#state.connection.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
