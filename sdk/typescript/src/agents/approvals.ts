// The questions of one call of a tool. Their terms are stored, so that a replay learns the answers before the tool's code runs.
import { PermanentError } from '../errors.js';
import { questionOf } from '../flows.js';
import type { RunOperation } from '../run/operation.js';
import type { JobAnswer } from '../types.js';
import type { TurnContext } from './patience.js';
import { unsupported } from './problems.js';
import type { ApproveOptions } from './types.js';

const CHOICES = ['Approve', 'Decline'];
const MAX_CHANGES = 3;
const ONE_WAIT = 'no replay runs a tool while its question is open, so give approve() a timeoutMs, or await one after the other';

interface Terms extends ApproveOptions {
  text: string;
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
  readonly #approvals: Promise<JobAnswer>[] = [];
  /** The open questions that no earlier run has asked. */
  #new = 0;
  /** The latest other waits that began side by side. */
  #waits: RunOperation[] = [];
  #decline: PermanentError | undefined;

  constructor(context: TurnContext, key: string, step: RunOperation) {
    this.#context = context;
    this.#key = key;
    this.#step = step;
    step.onInnerWait = (wait) => this.#onWait(wait);
  }

  /** Reads the questions of earlier runs, and awaits the open ones. It throws if one is declined. */
  async recall(): Promise<void> {
    const run = this.#context.host.currentRun();
    for (;;) {
      const name = this.#nextName();
      const terms = await this.#orFail(() => this.#storedTerms(name));
      if (!terms) break;
      this.#questions.push({ name, terms, isClaimed: false, state: await this.#poll(name, terms) });
    }
    const unapproved = this.#questions.filter(({ state }) => state === 'open' || state === 'declined');
    if (unapproved.length === 0) return;
    run.loosenInside(); // the steps before the question may never come
    const settle = async (question: Question) => {
      question.answer = await this.#await(question.name, question.terms);
    };
    try {
      await Promise.all(unapproved.map(settle));
    } finally {
      if (this.#decline) run.skipInside(this.#step);
    }
  }

  /** Returns whether no earlier run has asked a question. */
  isNew(text: string, options: ApproveOptions | undefined): boolean {
    return !this.#find({ text, allow: options?.allow });
  }

  /** Gives the approval of a text. Another text is another question, so no answer counts for what its signer has not seen. */
  async ask(text: string, options: ApproveOptions | undefined, announce: () => Promise<void>): Promise<JobAnswer> {
    if (this.#decline) throw this.#decline;
    const terms = { text, allow: options?.allow, timeoutMs: options?.timeoutMs };
    const known = this.#find(terms);
    if (!known && this.#hasRivals()) this.#refuseRival();
    const question = known ?? this.#add(terms);
    question.isClaimed = true;
    const approval = this.#approval(question, !known, terms, announce);
    this.#approvals.push(approval);
    // A replay waits for all questions, so a first run must not act on the winner of a race.
    for (let awaited = 0; awaited < this.#approvals.length; ) {
      awaited = (await approval.then(() => Promise.all(this.#approvals))).length;
    }
    return await approval;
  }

  async #approval(question: Question, isNew: boolean, terms: Terms, announce: () => Promise<void>): Promise<JobAnswer> {
    if (isNew) this.#new++;
    try {
      if (isNew) await this.#store(question);
      await announce();
      return question.answer ?? (await this.#await(question.name, terms));
    } finally {
      if (isNew) this.#new--;
    }
  }

  async #storedTerms(name: string): Promise<Terms | undefined> {
    const { host } = this.#context;
    const stored = await host.currentRun().find(`${name} terms`);
    return stored ? JSON.parse(stored.text) : await host.questions.find(`ask ${name}`); // 0.7.0 has stored only the question
  }

  #onWait(wait: RunOperation): void {
    if (this.#questions.some(({ name }) => wait.name === `ask ${name}`)) return;
    if (this.#new > 0) this.#refuseRival();
    this.#waits = this.#hasRivals() ? [...this.#waits, wait] : [wait];
  }

  /** Once one of some waits has ended, the others may be the losers of a race, which nobody awaits. */
  #hasRivals(): boolean {
    return this.#waits.length > 0 && this.#waits.every((wait) => this.#context.host.currentRun().isOpen(wait));
  }

  #refuseRival(): never {
    throw this.#context.journal.fail(unsupported(`an approval beside another wait in '${this.#key}'`, ONE_WAIT));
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
    this.#context.journal.check();
    await this.#orFail(() => run.store(`${name} terms`, JSON.stringify(terms)));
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
