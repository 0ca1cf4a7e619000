import type { Content, JobAnswer } from '../types.js';
import { ignore } from '../waiting.js';
import { QUESTION_ID } from './past.js';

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

export type Page = { outcomes: PastStep[]; count: number };

/** Reads the outcomes of earlier runs in pages, one ahead of the handler, and keeps the last three. */
export class StepPages {
  readonly #read: (offset: number) => Promise<Page>;
  #names: readonly string[] = [];
  /** The index of each step that no page has covered yet. */
  #unread = new Map<string, number>();
  #pages: Map<string, PastStep>[] = [];
  #next = 0;
  #reading: Promise<void> | undefined;

  constructor(read: (offset: number) => Promise<Page>) {
    this.#read = read;
  }

  /** Takes the stored names and their first page. */
  begin(names: readonly string[], first: Page): void {
    this.#names = names;
    this.#unread = new Map(names.map((name, index) => [name, index]));
    this.#add(0, first);
  }

  /** Returns the step that holds the last question of a stored name. */
  lastQuestion(name: string): string | undefined {
    return this.#names.findLast((step) => step.startsWith(name) && QUESTION_ID.test(step.slice(name.length)));
  }

  /** Frees the outcomes that nobody has taken, such as those inside a stored step. */
  clear(): void {
    this.#pages = [];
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
    this.#reading ??= this.#read(offset)
      .then((page) => this.#add(offset, page))
      .finally(() => {
        this.#reading = undefined;
      });
    return this.#reading;
  }

  #add(offset: number, { outcomes, count }: Page): void {
    const fresh = outcomes.filter(({ name }) => this.#unread.has(name));
    this.#pages = [...this.#pages.slice(-2), new Map(fresh.map((outcome) => [outcome.name, outcome]))];
    this.#next = offset + Math.max(1, count);
    for (const name of this.#names.slice(offset, this.#next)) this.#unread.delete(name);
  }
}
