import process from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import { type ConnectOptions, logLine } from '../bus.js';
import { GatewayError, UnibusError } from '../errors.js';
import { STOP_SIGNAL } from '../platform.js';
import type { Room } from '../room.js';
import { DEFAULT_SLOTS } from '../slots.js';
import { deferred, onAbort, untilAborted } from '../waiting.js';
import { type Connection, hasCode, type Joined } from './connection.js';
import type { TaskDefinition } from './definition.js';
import { checkOptions, RUN } from './options.js';
import { syncSchedules } from './schedules.js';
import type { RunOptions } from './types.js';

const DRAIN_MS = 60_000;
/** How long one gateway waits for a node, before the worker says so and starts another. */
const NODE_WAIT_MS = 60_000;
const RETRY_MS = 2000;

/** One `run` of an app. */
export class Worker {
  readonly #known: ReadonlyMap<string, TaskDefinition>;
  readonly #tasks: readonly TaskDefinition[];
  readonly #options: RunOptions;
  readonly #concurrency: number;
  readonly #log: (line: string) => void;
  readonly #waitForNodeMs: number | undefined;
  readonly #stop = new AbortController();

  constructor(known: ReadonlyMap<string, TaskDefinition>, { log = logLine, waitForNodeMs }: ConnectOptions, options: RunOptions) {
    checkOptions('A worker', options, RUN);
    const { concurrency = DEFAULT_SLOTS, only = [...known.keys()], drainMs = 0 } = options;
    if (!(Number.isInteger(concurrency) && concurrency >= 1)) throw new RangeError(`A worker cannot have the concurrency ${concurrency}`);
    if (drainMs < 0) throw new RangeError(`The option drainMs must be 0 or more milliseconds, not ${drainMs}`);
    if (only.length === 0) throw new RangeError('The worker has no task: import the modules that call app.task before it runs');
    this.#tasks = [...new Set(only)].map((name) => {
      const task = known.get(name);
      if (!task) throw new RangeError(`The app has no task '${name}': it has ${[...known.keys()].join(', ')}`);
      return task;
    });
    this.#known = known;
    this.#options = options;
    this.#concurrency = concurrency;
    this.#log = log;
    this.#waitForNodeMs = waitForNodeMs;
  }

  /** Begins the drain, or gives up connecting. */
  readonly stop = (): void => this.#stop.abort(new GatewayError('closed', 'The app has stopped'));

  /** Works until it is stopped, and then closes the bus. Rejects if a task or the bus ends otherwise. */
  async run(connection: Connection): Promise<void> {
    const stopListening = onAbort(this.#options.signal, this.stop);
    try {
      const joined = await this.#connect(connection);
      if (joined) await this.#work(joined);
    } finally {
      this.stop();
      stopListening();
      await connection.close();
    }
  }

  /** Gives nothing if the worker is stopped first. */
  async #connect(connection: Connection): Promise<Joined | undefined> {
    const { signal } = this.#stop;
    const open = () => connection.open({ signal, waitForNodeMs: this.#waitForNodeMs ?? NODE_WAIT_MS });
    process.on(STOP_SIGNAL, this.stop).on('SIGINT', this.stop);
    try {
      const opening = this.#waitForNodeMs === undefined ? this.#insist('connect', open) : open();
      await untilAborted(opening, signal);
      return signal.aborted ? undefined : await opening;
    } catch (error) {
      if (signal.aborted) return undefined;
      throw error;
    } finally {
      process.off(STOP_SIGNAL, this.stop).off('SIGINT', this.stop);
    }
  }

  async #work({ bus, gateway, queue }: Joined): Promise<void> {
    const failed = deferred();
    const { drainMs = DRAIN_MS } = this.#options;
    const running = bus.run({ signal: this.#stop.signal, drainMs });
    const tell = () => this.#log(`unibus: stopping: running jobs get ${drainMs / 1000} s`);
    process.once(STOP_SIGNAL, tell).once('SIGINT', tell);
    const fail = (error: unknown) => gateway.isClosed || this.#stop.signal.aborted || failed.reject(error);
    this.#start(queue, fail).catch(fail);
    await Promise.race([running, failed.promise]).finally(() => process.off(STOP_SIGNAL, tell).off('SIGINT', tell));
  }

  async #start(queue: Room, fail: (error: unknown) => void): Promise<void> {
    const { metrics } = this.#options;
    if (metrics !== undefined) await this.#serveMetrics(queue, metrics);
    // First, since a service would turn the missed tick of a schedule that has left the code into a job.
    await this.#insist('store the schedules', () => syncSchedules(queue, this.#tasks, this.#known, this.#log));
    const totalConcurrency = this.#concurrency;
    const offers = this.#tasks.map(async ({ name, handle, workOptions }) => {
      const service = await queue.work(name, handle, { ...workOptions, totalConcurrency }).catch((error) => {
        if (hasCode(error, 'invalid-params')) error.message = `The task '${name}' is invalid: ${error.message}`;
        throw error;
      });
      service.closed.catch(fail);
    });
    await Promise.all(offers);
    const names = this.#tasks.map(({ name }) => name).join(', ');
    this.#log(`unibus: working on ${queue.subject}, ${totalConcurrency} jobs at a time: ${names}`);
  }

  async #serveMetrics(queue: Room, address: string): Promise<void> {
    const server = await queue.serveMetrics(address);
    this.#log(`unibus: serving metrics at http://${server.address}/metrics`);
    server.closed.catch((error: Error) => this.#log(`unibus: the metrics are no longer served: ${error.message}`));
  }

  /** Repeats an action while its failure may pass, until the worker stops. */
  async #insist<T>(what: string, action: () => Promise<T>): Promise<T> {
    for (let told: string | undefined; ; ) {
      try {
        return await action();
      } catch (error) {
        if (!isTransient(error)) throw error;
        if (error.code !== told) this.#log(`unibus: cannot ${what} yet, and will try again: ${error.message}`);
        told = error.code;
      }
      await sleep(RETRY_MS, undefined, { signal: this.#stop.signal });
    }
  }
}

function isTransient(error: unknown): error is UnibusError {
  if (hasCode(error, 'gateway-missing')) return Object(error.cause).syscall === 'connect'; // a shared gateway may start later
  if (error instanceof UnibusError && (error.status ?? 0) >= 500) return true;
  return hasCode(error, 'unreachable', 'outcome-unknown', 'not-sent', 'deadline', 'overloaded', 'gateway-lost');
}
