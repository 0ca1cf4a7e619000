import { Buffer } from 'node:buffer';
import { randomBytes } from 'node:crypto';
import { CallError } from '../errors.js';
import { type CallHandler, type IncomingCall, type IncomingJob, isAsyncIterable, type JobHandler, readWhole } from '../incoming.js';
import type { Body, Content, Instance } from '../types.js';
import { decode, encodeBody } from '../wire.js';

const ENDPOINT = 'UBMGMZTGMZTGMZTGMZTGMZTGMZTGMZTGMZTGMZTGMZTGMZTGMZTGNGPY';
const BYTES = 'application/octet-stream';

/** A call of the service `test`, without a deadline, that runs one handler without a node. */
export class FakeCall implements IncomingCall {
  readonly service: string = 'test';
  readonly caller: Instance;
  readonly headers: Readonly<Record<string, string>>;
  readonly signal: AbortSignal;
  /** The parts of the reply so far. */
  readonly sent: Content[] = [];
  readonly #unread: Content[];
  #whole: Promise<Uint8Array> | undefined;

  /** Takes what the caller sends. `name` and `endpoint` are those of the caller, and `signal` cancels the call. */
  constructor(
    parts: Body | readonly Body[] = [],
    options: { headers?: Record<string, string>; name?: string; endpoint?: string; signal?: AbortSignal } = {},
  ) {
    const { headers = {}, name = 'alice', endpoint = ENDPOINT, signal = new AbortController().signal } = options;
    this.caller = { id: '0'.repeat(32), endpoint, name, mine: false, services: [] };
    this.headers = Object.fromEntries(Object.entries(headers).map(([key, value]) => [key.toLowerCase(), value]));
    this.signal = signal;
    this.#unread = [parts].flat().map(contentOf);
  }

  // These are properties, since a handler may destructure its call.
  readonly bytes: () => Promise<Uint8Array> = () => (this.#whole ??= readWhole(this));
  readonly text: () => Promise<string> = async () => Buffer.from(await this.bytes()).toString();
  readonly send: (body: Body) => Promise<void> = async (body) => {
    this.signal.throwIfAborted();
    this.sent.push(contentOf(body));
  };

  async *[Symbol.asyncIterator](): AsyncIterator<Content> {
    for (let part = this.#unread.shift(); part; part = this.#unread.shift()) yield part;
  }

  /** Runs a handler, and returns its whole reply with the type of the first part. Rejects with what the handler throws. */
  async run(handler: CallHandler): Promise<Content> {
    const answer = (await handler(this)) ?? undefined;
    if (isAsyncIterable(answer)) for await (const part of answer) await this.send(part);
    else if (answer !== undefined) await this.send(answer);
    this.signal.throwIfAborted();
    return contentOf({ type: this.sent[0]?.type ?? BYTES, data: Buffer.concat(this.sent.map(({ data }) => data)) });
  }
}

/** A job of the service `test` that runs one handler without a node. */
export class FakeJob implements IncomingJob {
  readonly #abort = new AbortController();
  readonly service: string = 'test';
  readonly id: string;
  readonly attempt: number;
  readonly submitter: string;
  readonly submitterName: string;
  readonly type: string;
  readonly text: string;
  readonly data: Uint8Array;
  readonly signal: AbortSignal = this.#abort.signal;
  readonly giveUp: () => void = () => this.#abort.abort(new CallError('abandoned', 'The job was given up', { ran: 'unknown' }));

  /** Takes the job's content. `id` is random by default, and `name` and `endpoint` are those of the submitter. */
  constructor(body: Body, options: { id?: string; attempt?: number; name?: string; endpoint?: string } = {}) {
    ({ type: this.type, text: this.text, data: this.data } = contentOf(body));
    this.id = options.id ?? randomBytes(16).toString('hex');
    this.attempt = options.attempt ?? 1;
    this.submitter = options.endpoint ?? ENDPOINT;
    this.submitterName = options.name ?? 'alice';
  }

  /** Runs a handler, and returns its result. Rejects with what the handler throws, or as `abandoned` if it gives up. */
  async run(handler: JobHandler): Promise<Content> {
    const result = await handler(this);
    this.signal.throwIfAborted();
    return contentOf(result ?? '');
  }
}

function contentOf(body: Body): Content {
  return decode({ type: typeof body === 'string' ? 'text/plain' : BYTES, ...encodeBody(body) });
}
