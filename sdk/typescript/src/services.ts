import { GatewayError } from './errors.js';
import { ExitWatch } from './exits.js';
import type { Gateway } from './gateway.js';
import type { Around } from './hook.js';
import { IncomingStream } from './incoming.js';
import { OrphanSlots } from './orphans.js';
import { flushOutcomes } from './outcomes.js';
import type { JobAttempt } from './run/warnings.js';
import { SlotWatch } from './slots.js';
import type { OfferOptions } from './types.js';
import { deferred, ignore, onAbort, settled } from './waiting.js';

const GRACE_MS = 5000;

/** An offer to take calls or jobs. Aborting the signal that it was made with closes it without grace. */
export interface Service extends AsyncDisposable {
  /** Resolves when the offer is withdrawn, and rejects if it ends otherwise, as when this identity is removed from the room. */
  readonly closed: Promise<void>;
  /** Withdraws the offer, gives running handlers `graceMs` (5 s) to finish, and then cancels them. A queue gets their jobs back. */
  close(options?: { graceMs?: number }): Promise<void>;
}

/**
 * Is told of errors that nobody awaits: those of handlers and of the hook, and the end of a service. `job` is there if its handler has failed.
 * It is told of each failed attempt of a task, and `job.final` then says whether the job gives up.
 */
export type ErrorListener = (error: unknown, context: { service: string; job?: { id: string; attempt: number; final?: boolean } }) => void;

/** The slots of one service, or those that the services of a queue share. */
interface Slots {
  readonly watch: SlotWatch;
  readonly orphans: OrphanSlots;
}

type OfferParams = OfferOptions & { room: string; service: string; totalConcurrency?: number | undefined };

/** The open services of a bus. */
export class Services {
  readonly #gateway: Gateway;
  readonly #onError: ErrorListener;
  readonly #open = new Set<Service>();
  /** The shared slots, by their room and their number. */
  readonly #shared = new Map<string, Slots>();
  readonly #watchers = new Set<(error: unknown) => void>();
  /** The error of the service that has ended last, if it had one. */
  #lastError: unknown;
  #hasWorked = false;
  /** The latest end of a grace that a worker has got. Its results may take until then to be stored. */
  #graceEnd = 0;

  constructor(gateway: Gateway, onError: ErrorListener) {
    this.#gateway = gateway;
    this.#onError = onError;
    gateway.onListenerEnd = () => this.#tellFailure();
  }

  /** Tells the error that has ended the last service, once no handler runs and nothing listens. Returns the function that stops watching. */
  onFailure(watcher: (error: unknown) => void): () => void {
    this.#watchers.add(watcher);
    this.#tellFailure();
    return () => this.#watchers.delete(watcher);
  }

  async offer(
    method: 'serve' | 'work',
    params: OfferParams,
    handler: (stream: IncomingStream) => unknown,
    around: (stream: IncomingStream) => Around | undefined,
  ): Promise<Service> {
    const gateway = this.#gateway;
    const running = new Map<IncomingStream, Promise<void>>();
    const [own, shared] = [
      this.#newSlots({ ...params, concurrency: params.concurrency ?? params.totalConcurrency }),
      this.#sharedSlots(params),
    ];
    const slots = shared ? [own, shared] : [own];
    const watches = slots.map(({ watch }) => watch);
    for (const watch of watches) watch.services.add(params.service);
    const opened = deferred();
    const closed = deferred();
    let isWithdrawn = false;
    let isOver = false;

    // In a task of its own, so that a listener that throws cannot keep a caller waiting.
    const report = (error: unknown, job?: JobAttempt, final?: boolean) => {
      const about = job && { job: { id: job.id, attempt: job.attempt, ...(final !== undefined && { final }) } };
      queueMicrotask(() => this.#onError(error, { service: params.service, ...about }));
    };
    const idle = () => closed.promise.catch(ignore).then(() => Promise.all(running.values()));
    const close = async ({ graceMs = GRACE_MS } = {}) => {
      isWithdrawn = true;
      if (method === 'work') this.#extendGrace(graceMs);
      exits?.noteDrain();
      gateway.cancel(id);
      for (const stream of slots.flatMap(({ orphans }) => [...orphans.waiting]))
        if (running.has(stream)) stream.cancel('The service was closed');
      await settled(idle(), graceMs);
      isOver = true;
      exits?.noteEndOfGrace();
      for (const stream of running.keys()) stream.cancel('The service was closed');
    };

    const confirming = { ...params, confirmsEnd: true };
    // Calls keep coming until the gateway has answered the cancel, and each must be answered.
    const id = gateway.start(method, confirming, 'endless', {
      open: opened.resolve,
      interrupt() {
        for (const { orphans } of slots) orphans.noteLoss();
      },
      vacancy: () => own.orphans.vacancy() ?? shared?.orphans.vacancy(),
      item: (value) => {
        this.#hasWorked ||= method === 'work';
        const stream = new IncomingStream(gateway, value);
        if (isOver) return stream.cancel('The service was closed');
        const start = () => (shared ? shared.orphans.enter(stream, () => handler(stream)) : handler(stream));
        const answer = () => stream.answer(() => own.orphans.enter(stream, start), around(stream), report);
        const answered = method === 'work' ? SlotWatch.run(watches, stream, answer) : answer();
        const leave = () => {
          running.delete(stream);
          for (const { orphans } of slots) orphans.leave(stream);
        };
        running.set(stream, answered.then(leave));
      },
      end() {
        opened.resolve();
        closed.resolve();
      },
      fail(error) {
        opened.reject(error);
        if (isWithdrawn || gateway.isClosed) closed.resolve();
        else closed.reject(error);
      },
    });
    const exits = method === 'work' ? new ExitWatch(running) : undefined;
    const service: Service = { closed: closed.promise, close, [Symbol.asyncDispose]: () => close() };
    const stopListening = onAbort(params.signal, (reason) => {
      opened.reject(reason);
      void close({ graceMs: 0 });
    });
    this.#open.add(service);
    if (method === 'work') this.#graceEnd = 0; // the program goes on
    void idle().then(() => {
      this.#open.delete(service);
      exits?.close();
      stopListening();
      this.#tellFailure();
    });

    await opened.promise;
    closed.promise.then(
      () => {
        this.#lastError = undefined;
      },
      (error) => {
        this.#lastError = error instanceof GatewayError ? undefined : error;
        if (this.#lastError) report(error);
      },
    );
    return service;
  }

  /** Closes all services, and waits within the same grace until the outcomes of their jobs are stored. */
  async close(graceMs = GRACE_MS): Promise<void> {
    this.#watchers.clear();
    this.#lastError = undefined;
    this.#extendGrace(graceMs);
    await Promise.all([...this.#open].map((service) => service.close({ graceMs })));
    if (this.#hasWorked) await flushOutcomes(this.#gateway, this.#graceEnd - performance.now());
  }

  #newSlots(terms: { room: string; service?: string; concurrency?: number | undefined }): Slots {
    return { watch: new SlotWatch(terms, this.#gateway.log), orphans: new OrphanSlots(terms, this.#gateway.log) };
  }

  #sharedSlots({ room, totalConcurrency: concurrency }: OfferParams): Slots | undefined {
    if (concurrency === undefined) return undefined;
    const key = `${room} ${concurrency}`;
    if (!this.#shared.has(key)) this.#shared.set(key, this.#newSlots({ room, concurrency }));
    return this.#shared.get(key);
  }

  #extendGrace(graceMs: number): void {
    this.#graceEnd = Math.max(this.#graceEnd, performance.now() + (graceMs || 0));
  }

  #tellFailure(): void {
    if (!this.#lastError || this.#open.size > 0 || this.#gateway.hasListeners) return;
    for (const watcher of this.#watchers) watcher(this.#lastError);
  }
}
