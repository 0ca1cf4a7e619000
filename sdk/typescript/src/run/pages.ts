import type { Content, JobAnswer } from '../types.js';
import { ignore } from '../waiting.js';

/** The value of a step, the end of a sleep, or an answer with its question. */
export type PastStep = {
  name: string;
  value?: Content;
  endedMs?: number;
  text?: string;
  choices?: string[];
  allow?: string[];
  answer?: JobAnswer;
};

type Page = { outcomes: PastStep[]; count: number };

/** Reads the outcomes of earlier runs in pages, one ahead of the handler, and keeps the last three. */
export class StepPages {
  readonly #names: readonly string[];
  readonly #read: (offset: number) => Promise<Page>;
  /** The index of each step that no page has covered yet. */
  readonly #unread: Map<string, number>;
  #pages: Map<string, PastStep>[] = [];
  #next = 0;
  #reading: Promise<void> | undefined;

  constructor(names: readonly string[], read: (offset: number) => Promise<Page>) {
    this.#names = names;
    this.#read = read;
    this.#unread = new Map(names.map((name, index) => [name, index]));
  }

  /** Reads the first page before the handler starts, so that none of its timers runs meanwhile. */
  load(): Promise<void> {
    return this.#readOnce(0);
  }

  /** Gives an outcome once. Without one, the caller must ask the gateway. */
  async take(name: string): Promise<PastStep | undefined> {
    for (let index = this.#unread.get(name); index !== undefined; index = this.#unread.get(name)) {
      await this.#readOnce(index);
    }
    const page = this.#pages.find((each) => each.has(name));
    const outcome = page?.get(name);
    page?.delete(name);
    const isInLastPage = page !== undefined && page === this.#pages.at(-1);
    if (isInLastPage && !this.#reading && this.#unread.has(this.#names[this.#next] ?? '')) this.#readOnce(this.#next).catch(ignore);
    return outcome;
  }

  /** Reads a page, or joins the read that is under way. */
  #readOnce(offset: number): Promise<void> {
    this.#reading ??= this.#readFrom(offset).finally(() => {
      this.#reading = undefined;
    });
    return this.#reading;
  }

  async #readFrom(offset: number): Promise<void> {
    const { outcomes, count } = await this.#read(offset);
    const fresh = outcomes.filter(({ name }) => this.#unread.has(name));
    this.#pages = [...this.#pages.slice(-2), new Map(fresh.map((outcome) => [outcome.name, outcome]))];
    this.#next = offset + Math.max(1, count);
    for (const name of this.#names.slice(offset, this.#next)) this.#unread.delete(name);
  }
}
