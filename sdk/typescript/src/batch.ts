import process from 'node:process';

/** Lets the gateway begin with a burst while the program still makes the rest of it. */
const BATCH_CHARACTERS = 8192;

/** Joins the lines of one turn of the event loop, since each write costs a system call and wakes the gateway. */
export class LineBatch {
  readonly #write: (lines: string) => void;
  #pending = '';
  #isCollecting = false;

  constructor(write: (lines: string) => void) {
    this.#write = write;
  }

  /** Adds a line. It is written at once if it is urgent or the first of its turn, after all earlier ones. A prefix waits for the next line. */
  add(line: string, isUrgent: boolean, isPrefix = false): void {
    this.#pending = this.#pending ? `${this.#pending}\n${line}` : line;
    if (isPrefix) return;
    if (isUrgent || !this.#isCollecting || this.#pending.length >= BATCH_CHARACTERS) this.flush();
    if (this.#isCollecting) return;
    this.#isCollecting = true;
    process.nextTick(() => {
      this.#isCollecting = false;
      this.flush();
    });
  }

  flush(): void {
    if (this.#pending) this.#write(this.#pending);
    this.#pending = '';
  }
}
