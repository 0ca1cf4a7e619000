import process from 'node:process';
import type { Bus, ConnectOptions, Link } from '../bus.js';
import { UnibusError } from '../errors.js';
import type { Room } from '../room.js';
import { limitOf, notSent } from '../submissions.js';
import type { TimeoutOptions } from '../types.js';
import { deferred, ignore, onAbort } from '../waiting.js';

const DEV_QUEUE_BYTES = 256 << 20;

export interface Joined extends Link {
  queue: Room;
}

/** Lets connecting wait for a node, until its signal aborts. */
export type Patience = Pick<ConnectOptions, 'signal' | 'waitForNodeMs'>;

/** The queue of an app. The first use connects, and so does the next one after a failure or the end of the bus. */
export class Connection {
  readonly #subject: string;
  readonly #options: ConnectOptions;
  readonly #connect: (options: ConnectOptions) => Promise<Link>;
  /** Outlasts a failure to join the queue, so that the next use starts no further gateway. */
  #link: Link | undefined;
  #opening: Promise<Joined> | undefined;
  #queue: Room | undefined;

  constructor(subject: string, options: ConnectOptions, connect: (options: ConnectOptions) => Promise<Link>) {
    this.#subject = subject;
    this.#options = options;
    this.#connect = connect;
  }

  open(patience?: Patience): Promise<Joined> {
    if (this.#opening) return this.#opening;
    const opening = this.#open(patience);
    this.#opening = opening;
    opening.then(
      ({ queue }) => {
        if (this.#opening === opening) this.#queue = queue;
      },
      () => {
        if (this.#opening === opening) this.#opening = undefined;
      },
    );
    return opening;
  }

  async queue(): Promise<Room> {
    return (await this.open()).queue;
  }

  /** Runs a submission with the time that connecting has left. Submissions keep the order of these calls. */
  submit<T>(options: TimeoutOptions, store: (queue: Room, time: TimeoutOptions) => Promise<T>): Promise<T> {
    if (this.#queue) return store(this.#queue, options);
    const { signal } = options;
    signal?.throwIfAborted();
    const [start, limitMs] = [performance.now(), limitOf(options.timeoutMs)];
    const outcome = deferred<T>();
    let isWaiting = true;
    const endWait = (settle: () => void) => {
      if (!isWaiting) return;
      isWaiting = false;
      clearTimeout(timer);
      stopListening();
      settle();
    };
    const fail = (error: unknown) => endWait(() => outcome.reject(error));
    const timer = limitMs && setTimeout(() => fail(notSent(limitMs)), limitMs);
    const stopListening = onAbort(signal, fail);
    const timeLeft = () => ({ signal, timeoutMs: limitMs && Math.max(1, start + limitMs - performance.now()) });
    this.open().then(
      ({ queue }) => endWait(() => store(queue, timeLeft()).then(outcome.resolve, outcome.reject)),
      (error) => fail(error instanceof UnibusError ? Object.assign(error, { mayBeStored: false }) : error),
    );
    return outcome.promise;
  }

  /** Waits for the submissions under way, and for the end of the gateway. */
  async close(): Promise<void> {
    await this.#opening?.catch(ignore);
    await this.#link?.bus.close();
  }

  async #open(patience: Patience | undefined): Promise<Joined> {
    const link = this.#link ?? (await this.#newLink(patience));
    const queue = await this.#join(link.bus);
    if (queue.queue) return { ...link, queue };
    throw new UnibusError('room-not-a-queue', `The room ${this.#subject} is no queue: give the app another name`);
  }

  async #newLink(patience: Patience | undefined): Promise<Link> {
    const link = await this.#connect({ ...this.#options, ...patience, restartGateway: true });
    this.#link = link;
    const forget = () => {
      this.#link = this.#opening = this.#queue = undefined;
    };
    link.gateway.ended.then(forget, forget);
    return link;
  }

  async #join(bus: Bus): Promise<Room> {
    const subject = this.#subject;
    try {
      return await bus.room(subject);
    } catch (cause) {
      if (!hasCode(cause, 'room-not-found')) throw cause;
      if (!(this.#options.env ?? process.env).UNIBUS_DEV) {
        const advice = `create it with 'unibus room create ${subject} --queue', or ask its owner for an invitation`;
        throw new UnibusError('room-not-found', `This identity is in no queue ${subject}: ${advice}`, { cause });
      }
    }
    try {
      return await bus.createRoom(subject, { queue: true, history: { maxBytes: DEV_QUEUE_BYTES } });
    } catch (error) {
      if (!hasCode(error, 'subject-taken')) throw error;
      return await bus.room(subject); // another process of the app was faster
    }
  }
}

export function hasCode(error: unknown, ...codes: string[]): error is UnibusError {
  return error instanceof UnibusError && codes.includes(error.code);
}
