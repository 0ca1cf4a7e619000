// The questions of one call of a tool. Their terms are stored, so that a replay learns the answers before the tool's code runs.
import { PermanentError } from '../errors.js';
import { questionOf } from '../flows.js';
import type { RunOperation } from '../run/operation.js';
import type { JobAnswer } from '../types.js';
import type { TurnContext } from './patience.js';
import type { ApproveOptions } from './types.js';

const CHOICES = ['Approve', 'Decline'];
const MAX_CHANGES = 3;

interface Terms extends ApproveOptions {
  text: string;
  /** Is true if nothing else was open in the call, such as a sleep. A replay can then await the answer without the tool's code. */
  isAlone?: boolean;
  /** The uses of names inside the call, which a replay must count although it skips the tool. */
  counts?: string;
}

interface Question {
  name: string;
  terms: Terms;
  /** Is true once the tool has asked it in this try. */
  isClaimed: boolean;
  /** What had become of it when this try began. It is missing for a new one, and for one that could not be asked. */
  state?: 'open' | 'approved' | 'declined' | undefined;
  answer?: JobAnswer;
}

/** Lasts for one try of the call. Make it inside the call's step. */
export class CallQuestions {
  readonly #context: TurnContext;
  readonly #key: string;
  readonly #step: RunOperation;
  readonly #questions: Question[] = [];
  #asking = 0;
  #decline: PermanentError | undefined;

  constructor(context: TurnContext, key: string) {
    this.#context = context;
    this.#key = key;
    this.#step = context.host.currentRun().callingStep() as RunOperation;
  }

  /** Is true if an earlier run has asked something that is not approved, and that this try has not asked. */
  get hasSkipped(): boolean {
    if (this.#questions.length === 0) return this.#context.journal.stateOf(this.#key) === 'asking';
    return this.#questions.some(({ state, answer, isClaimed }) => state === 'open' && !answer && !isClaimed);
  }

  /** Reads the questions of earlier runs, and awaits an open one. It throws if one is declined. */
  async recall(): Promise<void> {
    const run = this.#context.host.currentRun();
    for (;;) {
      const name = this.#nextName();
      const stored = await this.#orFail(() => run.find(`${name} terms`));
      if (!stored) break;
      const terms: Terms = JSON.parse(stored.text);
      this.#questions.push({ name, terms, isClaimed: false, state: await this.#poll(name, terms) });
    }
    const decisive = this.#questions.filter(({ state, terms }) => (state === 'open' ? terms.isAlone : state));
    if (decisive.every(({ state }) => state === 'approved')) return;
    run.loosenInside(); // the steps before the question may never come
    try {
      for (const question of decisive) question.answer = await this.#await(question.name, question.terms);
    } finally {
      const counts = this.#questions.at(-1)?.terms.counts;
      if (this.#decline && counts) run.counts.skipInside(this.#step, counts);
    }
  }

  /** Returns whether no earlier run has asked a question. One of 0.7.0 has no terms, and is known only by its name. */
  isNew(text: string, options: ApproveOptions | undefined): boolean {
    return !this.#find({ text, allow: options?.allow }) && !this.#context.host.currentRun().hasAsked(this.#nextName());
  }

  /** Gives the approval of a text. Another text is another question, so no answer counts for what its signer has not seen. */
  async ask(text: string, options: ApproveOptions | undefined, announce: () => Promise<void>): Promise<JobAnswer> {
    if (this.#decline) throw this.#decline;
    const terms = { text, allow: options?.allow, timeoutMs: options?.timeoutMs };
    const known = this.#find(terms);
    const question = known ?? this.#add(terms);
    question.isClaimed = true;
    this.#asking++;
    try {
      if (!known) await this.#store(question);
      await announce();
      return question.answer ?? (await this.#await(question.name, terms));
    } finally {
      this.#asking--;
    }
  }

  #find(terms: Terms): Question | undefined {
    return this.#questions.find((each) => !each.isClaimed && wordingOf(each.terms) === wordingOf(terms));
  }

  #add(terms: Terms): Question {
    if (this.#questions.filter(({ isClaimed }) => !isClaimed).length >= MAX_CHANGES) {
      const message = `The question of '${this.#key}' has changed three times: make its text in a step`;
      throw this.#context.journal.fail(new PermanentError('question-changed', message));
    }
    const question = { name: this.#nextName(), terms, isClaimed: false };
    this.#questions.push(question);
    return question;
  }

  #nextName(): string {
    return this.#questions.length === 0 ? this.#key : `${this.#key} question ${this.#questions.length + 1}`;
  }

  async #store({ name, terms }: Question): Promise<void> {
    const run = this.#context.host.currentRun();
    // The await also lets those waits begin that the tool starts beside the question.
    await this.#orFail(() => questionOf(name, terms.text, terms));
    const isAlone = this.#asking === 1 && !run.hasOpenInside(this.#step);
    await this.#orFail(() => run.store(`${name} terms`, JSON.stringify({ ...terms, isAlone, counts: run.counts.inside(this.#step) })));
  }

  async #await(name: string, { text, allow, timeoutMs }: Terms): Promise<JobAnswer> {
    const { job, journal } = this.#context;
    const answer = await this.#orFail(() => journal.whileAsking(job.ask(name, text, { allow, timeoutMs, choices: CHOICES })));
    if (answer?.text === 'Approve') return answer;
    this.#decline ??= declined(answer);
    throw this.#decline;
  }

  /** Is no operation of the run, so an approved call can still begin its operations in their order. */
  async #poll(name: string, { text, allow, timeoutMs }: Terms): Promise<Question['state']> {
    const { host, journal } = this.#context;
    const question = questionOf(name, text, { allow, timeoutMs, choices: CHOICES });
    const outcome = await host.questions.ask(`ask ${name}`, question, host.currentRun().asksInTurn).catch((error) => {
      if (Object(error).code !== 'invalid-question') throw journal.fail(error); // the tool may have been corrected since
    });
    if (!outcome) return undefined;
    if (outcome === 'pending') return 'open';
    return outcome.value?.text === 'Approve' ? 'approved' : 'declined';
  }

  /** The model cannot mend a question that cannot be asked. */
  async #orFail<T>(request: () => T | Promise<T>): Promise<T> {
    try {
      return await request();
    } catch (error) {
      throw this.#context.journal.fail(error);
    }
  }
}

function wordingOf({ text, allow }: Terms): string {
  return JSON.stringify([text, Array.isArray(allow) ? [...new Set(allow)].sort() : allow]);
}

function declined(answer: JobAnswer | undefined): PermanentError {
  return new PermanentError('declined', answer ? `Declined. ${answer.comment ?? ''}`.trim() : 'Nobody has approved it in time.');
}
