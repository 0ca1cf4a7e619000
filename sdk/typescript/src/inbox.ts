import type { Gateway, Receiver, StreamId } from './gateway.js';
import { type Deferred, deferred } from './waiting.js';
import { decode, type Fields } from './wire.js';

/** A quarter of the gateway's window, so that a reader that is behind does not run dry. */
const ACK_EVERY = 64;

/** The items of a stream that the program has not taken yet. Only taking them makes the gateway send more. */
export class Inbox<T> implements Receiver {
  /** Is set as soon as the stream has an id. */
  id: StreamId = 0;
  readonly #gateway: Gateway;
  readonly #isSaved: boolean;
  readonly #items: { value: Fields; seq: number }[] = [];
  #changed: Deferred<void> | undefined;
  #outcome: 'open' | 'ended' | { error: unknown } = 'open';
  #taken = 0;
  #acknowledged = 0;

  /** With `isSaved`, an acknowledgement moves a saved position, so it waits until the program comes back for the next item. */
  constructor(gateway: Gateway, isSaved = false) {
    this.#gateway = gateway;
    this.#isSaved = isSaved;
  }

  item(value: Fields, seq: number): void {
    if (this.#outcome !== 'open') return;
    this.#items.push({ value, seq });
    this.#wake();
  }

  end(): void {
    if (this.#outcome === 'open') this.#outcome = 'ended';
    this.#wake();
  }

  /** Ends with an error, after the items that have come. */
  fail(error: unknown): void {
    if (this.#isSaved) this.#items.length = 0; // they cannot be confirmed any more, and go to the next reader
    if (this.#outcome === 'open') this.#outcome = { error };
    this.#wake();
  }

  /** Ends at once, and drops what has come. */
  discard(outcome: 'ended' | { error: unknown }): void {
    this.#items.length = 0;
    this.#outcome = outcome;
    this.#wake();
  }

  async next(): Promise<IteratorResult<T, undefined>> {
    if (this.#isSaved) this.acknowledge();
    for (;;) {
      const item = this.#items.shift();
      if (item) {
        this.#taken = item.seq;
        if (!this.#isSaved && (this.#items.length === 0 || item.seq - this.#acknowledged >= ACK_EVERY)) this.acknowledge();
        return { done: false, value: decode(item.value) };
      }
      if (this.#outcome === 'ended') return { done: true, value: undefined };
      if (this.#outcome !== 'open') throw this.#outcome.error;
      this.#changed ??= deferred();
      await this.#changed.promise;
    }
  }

  acknowledge(): void {
    if (this.#outcome !== 'open' || this.#acknowledged === this.#taken) return;
    this.#acknowledged = this.#taken;
    this.#gateway.ack(this.id, this.#taken);
  }

  #wake(): void {
    this.#changed?.resolve();
    this.#changed = undefined;
  }
}
