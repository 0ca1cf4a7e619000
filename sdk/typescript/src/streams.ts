import { CallError } from './errors.js';
import type { Gateway, Lane, StreamId } from './gateway.js';
import type { Around } from './hook.js';
import { Inbox } from './inbox.js';
import type { WithJson } from './json.js';
import { StreamLoops } from './loops.js';
import type { Abortable, Body, Content, Instance, Message } from './types.js';
import { deferred, ignore, onAbort } from './waiting.js';
import { decode, encodeBody, type Fields } from './wire.js';

/**
 * Values for one `for await` loop. They are kept until they are read. Leaving the loop closes the stream, and a later loop fails as
 * `cancelled` unless the stream was complete. Aborting its signal makes it throw.
 */
export interface Stream<T> extends AsyncIterableIterator<T>, AsyncDisposable {
  /** Gives `undefined` if nothing comes within the time. The stream stays open, and loses nothing. */
  next(options: { timeoutMs: number }): Promise<IteratorResult<T, undefined> | undefined>;
  next(): Promise<IteratorResult<T, undefined>>;
  /** Ends the stream and its loop, and drops what was not read. A call is cancelled. */
  close(): void;
}

/**
 * The messages of a room. With a saved position, a message is confirmed when the next is asked for. So the one at which a loop ends by
 * `throw`, `break` or `return` is delivered again, and an adapter that reads ahead, such as `Readable.from`, confirms too early.
 * Once two reads have overlapped, only {@link confirm} moves the position. In the place of lost messages, one read fails as
 * `messages-lost`.
 */
export interface Subscription extends Stream<WithJson<Message>> {
  /** Confirms the messages that were read. Call it before leaving a loop whose last message is done. */
  confirm(): void;
}

/** The parts of a reply. */
export interface ReplyStream extends Stream<WithJson<Content>> {
  /** The instance that has answered, once the reply is complete. */
  readonly worker: Instance | undefined;
}

/** A call in which both sides talk. Read while you send: a worker whose parts are not read has to wait. */
export interface Call extends ReplyStream {
  /** Sends a part, and resolves when the worker has room for more. */
  send(body: Body, options?: Abortable): Promise<void>;
  /** Says that this side is done, after a last part if one is given. The reply stays readable. */
  finish(body?: Body, options?: Abortable): Promise<void>;
}

/** A {@link Call} whose parts end when the handler calls `finish`. You can still send then. */
export interface HalfCloseCall extends Call {
  /** Resolves when the handler has returned, and rejects if the call has failed. It discards the parts that were not read. */
  ended(): Promise<void>;
}

/** A stream that the program has asked for. The interfaces above show what applies to each kind. */
export class RequestedStream<T> implements Stream<T> {
  worker: Instance | undefined;
  readonly #gateway: Gateway;
  readonly #inbox: Inbox<T>;
  readonly #opened = deferred();
  /** Settles when the stream is over, however that came about. */
  readonly #ended = deferred();
  readonly #loops = new StreamLoops<T>({
    read: () => this.#read(undefined) as Promise<IteratorResult<T, undefined>>,
    isUnfinished: () => this.#inbox.isUnfinished,
    close: () => this.close(),
  });
  #isClosed = false;
  #hasResult = false;
  readonly #signal: AbortSignal | undefined;
  #failure: { error: unknown } | undefined;
  #stopListening = ignore;

  constructor(gateway: Gateway, method: string, params: Abortable & Fields, lane: Lane, around?: Around) {
    const inbox = new Inbox<T>(gateway, method === 'subscribe' && typeof params.saved === 'string');
    this.#gateway = gateway;
    this.#inbox = inbox;
    this.#signal = params.signal;
    const receiver = {
      open: this.#opened.resolve,
      item: inbox.item.bind(inbox),
      endItems: () => inbox.end(),
      end: (result: Fields) => {
        this.worker = decode<{ worker?: Instance }>(result).worker;
        this.#hasResult = !this.#isClosed;
        this.#opened.resolve();
        this.#stopListening();
        this.#ended.resolve();
        inbox.end();
      },
      fail: (error: unknown) => {
        this.#fail(error);
        if (lane === 'endless' && gateway.isClosed) inbox.discard('ended');
        else inbox.fail(error);
      },
    };
    this.#stopListening = onAbort(params.signal, (error) => {
      this.#fail(error);
      inbox.discard({ error });
      gateway.cancel(inbox.id);
    });
    const start = (changes?: Fields) => {
      try {
        if (!this.#isClosed) inbox.id = gateway.start(method, { ...params, ...changes }, lane, receiver);
      } catch (error) {
        receiver.fail(error);
      }
      return this.#ended.promise;
    };
    if (around) around((headers) => start({ headers })).catch(receiver.fail);
    else void start();
  }

  get id(): StreamId {
    return this.#inbox.id;
  }

  /** Throws if the stream has failed. */
  check(): void {
    if (this.#failure) throw this.#failure.error;
  }

  /** Resolves when the stream is in effect. */
  async opened(): Promise<this> {
    await this.#opened.promise;
    return this;
  }

  next(options: { timeoutMs: number }): Promise<IteratorResult<T, undefined> | undefined>;
  next(): Promise<IteratorResult<T, undefined>>;
  next(options?: { timeoutMs: number }): Promise<IteratorResult<T, undefined> | undefined> {
    return this.#loops.read(() => this.#read(options?.timeoutMs));
  }

  return(): Promise<IteratorResult<T, undefined>> {
    return this.#loops.leaveLoop();
  }

  confirm(): void {
    this.#inbox.confirm();
  }

  send(body: Body, options?: Abortable): Promise<void> {
    return this.#say('send', body, options);
  }

  finish(body?: Body, options?: Abortable): Promise<void> {
    return this.#say('finish', body, options);
  }

  async ended(): Promise<void> {
    while (!(await this.#read(undefined))?.done);
    await this.#ended.promise;
    if (!this.#hasResult) throw new CallError('cancelled', 'The call was closed before its end', { ran: 'unknown' });
  }

  close(): void {
    this.#isClosed = true;
    this.#ended.resolve();
    this.#stopListening();
    this.#inbox.discard('ended');
    this.#gateway.cancel(this.#inbox.id);
  }

  [Symbol.asyncIterator](): AsyncIterableIterator<T> {
    return this.#loops.begin();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#loops.leaveBlock();
  }

  #read(timeoutMs: number | undefined): Promise<IteratorResult<T, undefined> | undefined> {
    // Nobody listens to the signal once the response has come, but items may be left.
    return this.#signal?.aborted ? Promise.reject(this.#signal.reason) : this.#inbox.next(timeoutMs);
  }

  async #say(method: string, body: Body | undefined, options: Abortable | undefined): Promise<void> {
    try {
      await this.#gateway.request(method, { ...options, stream: this.#inbox.id, ...encodeBody(body) }, 'part');
    } catch (error) {
      throw this.#failure ? this.#failure.error : error; // why the call has ended says more than that it is unknown now
    }
  }

  #fail(error: unknown): void {
    this.#failure ??= { error };
    this.#opened.reject(error);
    this.#ended.reject(error);
    this.#stopListening();
  }
}
