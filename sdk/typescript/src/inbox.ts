import { UnibusError } from './errors.js';
import type { Gateway, Receiver, StreamId } from './gateway.js';
import { SavedPosition } from './position.js';
import { ChangeWaits } from './waiting.js';
import { decode, type Fields } from './wire.js';

/** A quarter of the gateway's window, so that a reader that is behind does not run dry. */
const ACK_EVERY = 64;

/** The items of a stream that the program has not taken yet. Only taking them makes the gateway send more. */
export class Inbox<T> implements Receiver {
  /** Is set as soon as the stream has an id. */
  id: StreamId = 0;
  readonly #gateway: Gateway;
  readonly #position: SavedPosition | undefined;
  readonly #items: { value: Fields; seq: number }[] = [];
  readonly #waits = new ChangeWaits();
  #outcome: 'open' | 'ended' | { error: unknown } = 'open';
  #acknowledged = 0;

  /** With `isSaved`, an acknowledgement moves a saved position, so it waits until the program comes back for the next item. */
  constructor(gateway: Gateway, isSaved = false) {
    this.#gateway = gateway;
    if (isSaved) this.#position = new SavedPosition((seq, confirmed) => this.#acknowledge(seq, confirmed), gateway.log);
  }

  item(value: Fields, seq: number): void {
    if (this.#outcome !== 'open') return;
    this.#items.push({ value, seq });
    this.#waits.wake();
  }

  end(): void {
    if (this.#outcome === 'open') this.#outcome = 'ended';
    this.#waits.wake();
  }

  /** Ends with an error, after the items that have come. */
  fail(error: unknown): void {
    if (this.#position) this.#items.length = 0; // they cannot be confirmed any more, and go to the next reader
    if (this.#outcome === 'open') this.#outcome = { error };
    this.#waits.wake();
  }

  /** Ends at once, and drops what has come. */
  discard(outcome: 'ended' | { error: unknown }): void {
    this.#items.length = 0;
    this.#outcome = outcome;
    this.#waits.wake();
  }

  next(): Promise<IteratorResult<T, undefined>>;
  next(timeoutMs: number | undefined): Promise<IteratorResult<T, undefined> | undefined>;
  next(timeoutMs?: number): Promise<IteratorResult<T, undefined> | undefined> {
    const read = () => this.#waits.first(() => this.#take(), timeoutMs);
    const position = this.#position;
    if (!position) return read();
    return position.around(read).then((result) => {
      const loss = (result?.value as { loss?: string } | undefined)?.loss;
      if (loss === undefined) return result;
      position.confirmRead();
      throw new UnibusError('messages-lost', loss);
    });
  }

  /** Is false once all items were taken from a complete stream, or it was closed. */
  get isUnfinished(): boolean {
    return this.#outcome !== 'ended' || this.#items.length > 0;
  }

  confirm(): void {
    this.#position?.confirm();
  }

  #take(): IteratorResult<T, undefined> | undefined {
    const item = this.#items.shift();
    if (item) {
      if (!this.#position && (this.#items.length === 0 || item.seq - this.#acknowledged >= ACK_EVERY)) this.#acknowledge(item.seq);
      return { done: false, value: decode(item.value) };
    }
    if (this.#outcome === 'ended') return { done: true, value: undefined };
    if (this.#outcome !== 'open') throw this.#outcome.error;
    return undefined;
  }

  #acknowledge(seq: number, confirmed?: number): void {
    this.#acknowledged = seq;
    if (this.#outcome === 'open') this.#gateway.ack(this.id, seq, confirmed);
  }
}
