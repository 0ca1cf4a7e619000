import { UnibusError } from './errors.js';

/** What {@link StreamLoops} needs of a stream. */
interface LoopedStream<T> {
  read(): Promise<IteratorResult<T, undefined>>;
  /** Says whether the stream is open, has failed, or has values that were not read. */
  isUnfinished(): boolean;
  close(): void;
}

/** Makes the loops over one stream, and keeps a stream that was left early from looking complete to a later one. */
export class StreamLoops<T> {
  readonly #stream: LoopedStream<T>;
  #cutBy: 'loop' | 'block' | undefined;

  constructor(stream: LoopedStream<T>) {
    this.#stream = stream;
  }

  /** Returns the iterator of a new loop. A loop that has begun before the stream is left just ends. */
  begin(): AsyncIterableIterator<T> {
    const isTooLate = this.#cutBy !== undefined;
    return {
      next: () => (isTooLate ? leftEarly() : this.#stream.read().catch((error: unknown) => this.#failLoop(error))),
      return: () => this.leaveLoop(),
      [Symbol.asyncIterator]: () => this.begin(),
    };
  }

  /** Makes a read outside a loop, unless a loop has left the stream. */
  read<R>(read: () => Promise<R>): Promise<R> {
    return this.#cutBy === 'loop' ? leftEarly() : read();
  }

  async leaveLoop(): Promise<IteratorResult<T, undefined>> {
    this.#leave('loop');
    return { done: true, value: undefined };
  }

  leaveBlock(): void {
    this.#leave('block');
  }

  /** Closes a stream that outlasts its error, since `for await` does not call `return` after a failed read. */
  #failLoop(error: unknown): never {
    if (error instanceof UnibusError && error.code === 'messages-lost') this.#leave('loop');
    throw error;
  }

  #leave(by: 'loop' | 'block'): void {
    if (this.#stream.isUnfinished()) this.#cutBy ??= by;
    this.#stream.close();
  }
}

function leftEarly(): Promise<never> {
  const why = 'This stream has ended early, when a loop or block over it was left: read it in one loop, or with next({ timeoutMs })';
  return Promise.reject(new UnibusError('cancelled', why));
}
