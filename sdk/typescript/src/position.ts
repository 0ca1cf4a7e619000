/** Decides how far a saved position moves. A read confirms the earlier ones, unless reads have overlapped: nobody may have awaited those. */
export class SavedPosition {
  readonly #acknowledge: (seq: number, confirmed: number) => void;
  readonly #log: (line: string) => void;
  #openReads = 0;
  #hasOverlapped = false;
  #needsAdvice = true;
  #delivered = 0;
  #acknowledged = 0;
  #confirmed = 0;

  constructor(acknowledge: (seq: number, confirmed: number) => void, log: (line: string) => void) {
    this.#acknowledge = acknowledge;
    this.#log = log;
  }

  async around<R extends IteratorResult<unknown> | undefined>(read: () => Promise<R>): Promise<R> {
    this.#hasOverlapped ||= this.#openReads > 0;
    this.confirmRead();
    this.#openReads++;
    try {
      const result = await read();
      if (result && !result.done) this.#delivered++;
      return result;
    } finally {
      this.#openReads--;
    }
  }

  /** Confirms what was read, unless reads have overlapped. */
  confirmRead(): void {
    this.#tell(this.#hasOverlapped ? this.#confirmed : this.#delivered);
  }

  confirm(): void {
    this.#needsAdvice = false;
    this.#tell(this.#delivered);
  }

  /** Acknowledges also what it does not confirm, so that the gateway sends more. */
  #tell(confirmed: number): void {
    if (this.#acknowledged === this.#delivered && this.#confirmed === confirmed) return;
    this.#acknowledged = this.#delivered;
    this.#confirmed = confirmed;
    this.#acknowledge(this.#delivered, confirmed);
    if (!this.#needsAdvice || this.#delivered === confirmed) return;
    this.#needsAdvice = false;
    this.#log('unibus: a saved position does not move, since its reads have overlapped: call confirm(), or read with next({ timeoutMs })');
  }
}
