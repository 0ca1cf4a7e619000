import { Buffer } from 'node:buffer';
import { RECORD_BYTES } from '../contents.js';
import type { ToolCallInfo, TurnNotes } from '../conversations.js';
import { storable } from '../returned.js';
import { advances, MAX_MESSAGES_BYTES, type TurnHost, type TurnNote } from './host.js';

const ARGUMENTS_LENGTH = 1000;

/** Writes what one run of a turn says and does, unless an earlier run has. It keeps the error that must end the run, whoever catches it. */
export class TurnJournal {
  readonly #host: TurnHost;
  readonly #signal: AbortSignal;
  readonly #said: ReadonlySet<number>;
  readonly #states: Map<string, ToolCallInfo['state']>;
  readonly #results: unknown[] = [];
  #fatal: unknown;
  #openQuestions = 0;
  #answeredMs = Number.NEGATIVE_INFINITY;

  constructor(host: TurnHost, signal: AbortSignal, { said, calls }: TurnNotes) {
    this.#host = host;
    this.#signal = signal;
    this.#said = new Set(said.map(({ number }) => number));
    this.#states = new Map(calls.map(({ key, state }) => [key, state]));
  }

  get hasEnded(): boolean {
    return this.#signal.aborted || this.#fatal !== undefined;
  }

  /** Is 0 while a tool waits for an approval. */
  get msSinceQuestion(): number {
    return this.#openQuestions > 0 ? 0 : performance.now() - this.#answeredMs;
  }

  async whileAsking<T>(question: Promise<T>): Promise<T> {
    this.#openQuestions++;
    try {
      return await question;
    } finally {
      this.#openQuestions--;
      this.#answeredMs = performance.now();
    }
  }

  /** Throws if the job has stopped or waits, or if the run has failed. */
  check(): void {
    this.#signal.throwIfAborted();
    if (this.#fatal !== undefined) throw this.#fatal;
  }

  /** Fails the run, and returns its first error. */
  fail(error: unknown): unknown {
    this.#fatal ??= error;
    return this.#fatal;
  }

  stateOf(key: string): ToolCallInfo['state'] | undefined {
    return this.#states.get(key);
  }

  async noteText(number: number, text: string): Promise<void> {
    if (!this.#said.has(number)) await this.#note({ said: { number, text } });
  }

  async noteCall(call: Omit<ToolCallInfo, 'after'>): Promise<void> {
    if (!advances(this.#states.get(call.key), call.state)) return;
    await this.#note({ call: { ...call, arguments: wellFormed(call.arguments.slice(0, ARGUMENTS_LENGTH)) } });
    if (advances(this.#states.get(call.key), call.state)) this.#states.set(call.key, call.state);
  }

  addResult(result: unknown): void {
    this.#results.push(result);
  }

  async lowerRecall(recallBytes: number): Promise<void> {
    await this.#note({ recallBytes });
  }

  /** Stores the messages. A turn with too many is remembered by its notes, and so is one whose large results of tools would fill the conversations. */
  async finish(messages: readonly unknown[]): Promise<void> {
    const text = storable('The reply of an agent', messages, true);
    const size = Buffer.byteLength(text);
    const fits = size <= RECORD_BYTES || (size <= MAX_MESSAGES_BYTES && this.#results.every(fitsRecord));
    await this.#host.finish(fits ? text : undefined);
  }

  async #note(note: TurnNote): Promise<void> {
    try {
      await this.#host.note(note);
    } catch (error) {
      throw this.fail(error);
    }
  }
}

function fitsRecord(result: unknown): boolean {
  try {
    return Buffer.byteLength(typeof result === 'string' ? result : (JSON.stringify(result) ?? '')) <= RECORD_BYTES;
  } catch {
    return true; // the handler has changed the result since its step stored it
  }
}

/** Replaces each lone half of a surrogate pair, which UTF-8 cannot hold. */
export function wellFormed(text: string): string {
  return Buffer.from(text).toString();
}
