import { Buffer } from 'node:buffer';
import { PermanentError, UnibusError } from '../errors.js';
import type { AskedQuestion, QuestionStore } from '../flows.js';
import type { Poll } from '../run/host.js';
import type { JobAnswer } from '../types.js';
import { ENDPOINT } from './content.js';
import { EndlessWait, type StepBudget } from './flows.js';
import type { FakeHost } from './host.js';

/** Follows the name of a tool in the name of its approval. A test could not guess it. */
const TOOL_CALL = / [0-9a-f]{12} \d+( question \d+)?$/;
const MAX_CHANGES = 3;

type Stored = { question: AskedQuestion; changes: number; outcome?: JobAnswer | 'timed-out'; actionsAtOutcome: number };

/** Ends the handler at each new or changed question, and then gives it the next answer that the test has prepared for its name. */
export class FakeQuestions implements QuestionStore {
  readonly asked: AskedQuestion[] = [];
  readonly #prepared = new Map<string, { answer: JobAnswer; tick: number }[]>();
  readonly #current = new Map<string, Stored>();
  readonly #budget: StepBudget;
  readonly #host: FakeHost;
  /** The answers to changed questions that a step or a child has followed. */
  readonly #actedOn = new Map<string, string>();
  readonly #countActions: () => number;

  constructor(host: FakeHost, budget: StepBudget, countActions: () => number) {
    this.#countActions = countActions;
    this.#host = host;
    this.#budget = budget;
  }

  /** The questions that have neither an outcome nor a prepared answer. */
  get open(): AskedQuestion[] {
    const undecided = [...this.#current.values()].filter(({ outcome }) => !outcome);
    return undecided.map(({ question }) => question).filter(({ name }) => !this.#prepared.get(name)?.length);
  }

  prepare(fullName: string, answer: JobAnswer): void {
    const name = fullName.replace(TOOL_CALL, '');
    this.#prepared.set(name, [...(this.#prepared.get(name) ?? []), { answer, tick: this.#host.tick() }]);
  }

  async ask(storedName: string, asked: AskedQuestion, inTurn: boolean): Promise<Poll<JobAnswer | undefined>> {
    check(asked);
    const question = { ...asked, name: asked.name.replace(TOOL_CALL, '') };
    const last = this.#current.get(storedName);
    const isSame = last && (last.outcome === 'timed-out' || termsOf(last.question) === termsOf(question));
    const stored = isSame ? last : this.#store(storedName, question, last);
    if (isSame) stored.changes = 0;
    const providedAt = () => this.#prepared.get(question.name)?.[0]?.tick;
    const poll = this.#host.poll(storedName, { timeoutMs: question.timeoutMs, inTurn, providedAt }, () => {
      stored.outcome = this.#decide(question);
      stored.actionsAtOutcome = this.#countActions();
      return answerOf(stored);
    });
    if (stored.outcome) this.#requireNoReversal(storedName, question, [answerOf(stored)?.text]);
    return poll;
  }

  async find(storedName: string): Promise<AskedQuestion | undefined> {
    return this.#current.get(storedName)?.question;
  }

  #requireNoReversal(storedName: string, { name, choices = [] }: AskedQuestion, possible: readonly (string | undefined)[]): void {
    const earlier = this.#actedOn.get(storedName);
    if (!earlier || possible.includes(match(earlier, choices))) return;
    const reason = `The question '${name}' has changed, and the job has already acted on the answer '${earlier}'`;
    throw new PermanentError('question-changed', `${reason}: make its text in a step`);
  }

  #store(storedName: string, question: AskedQuestion, last: Stored | undefined): Stored {
    if (last && !last.outcome) this.#prepared.get(question.name)?.shift(); // it has answered the old question
    const answer = last && this.#countActions() > last.actionsAtOutcome ? answerOf(last) : undefined;
    if (answer && !this.#actedOn.has(storedName)) this.#actedOn.set(storedName, answer.text);
    if (question.choices?.length) this.#requireNoReversal(storedName, question, question.choices);
    const changes = last ? last.changes + 1 : 0;
    this.#current.delete(storedName);
    this.#host.forget(storedName);
    if (changes === MAX_CHANGES) {
      throw new PermanentError(
        'question-changed',
        `The question '${question.name}' has changed three times in a row: make its text in a step`,
      );
    }
    this.#budget.countAsStep(storedName);
    this.#budget.countAsStep(`${storedName} ↻question ${this.asked.length}`);
    const stored = { question, changes, actionsAtOutcome: 0 };
    this.#current.set(storedName, stored);
    this.asked.push(question);
    return stored;
  }

  #decide(question: AskedQuestion): JobAnswer | 'timed-out' {
    const given = this.#prepared.get(question.name)?.shift();
    if (given) return heard(given.answer, question);
    if (question.timeoutMs === undefined)
      throw new EndlessWait(`The job would wait for ever: call answer('${question.name}', text) before run`);
    return 'timed-out';
  }
}

function answerOf({ outcome }: Stored): JobAnswer | undefined {
  return outcome === 'timed-out' ? undefined : outcome;
}

function termsOf({ text, choices, allow }: AskedQuestion): string {
  return JSON.stringify([text, [...new Set(choices)].sort(), [...new Set(allow)].sort()]);
}

function folded(text: string): string {
  return text.trim().toLowerCase().normalize();
}

function match(text: string, choices: readonly string[]): string {
  return choices.length === 0 ? text : (choices.find((choice) => folded(choice) === folded(text)) ?? '');
}

function check({ name, text, choices = [], allow = [] }: AskedQuestion): void {
  const fits = (each: string, most: number) => each.trim() !== '' && Buffer.byteLength(each) <= most;
  const rules = {
    'a text of 1 byte to 16 KiB': fits(text, 16 << 10),
    'a text of whole characters': !/\p{Surrogate}/u.test(text),
    'a name, choices and members of 1 to 200 bytes': [name, ...choices, ...allow].every((each) => fits(each, 200)),
    'at most 20 choices and 100 members': choices.length <= 20 && allow.length <= 100,
    'different choices of one line each': new Set(choices.map(folded).filter((each) => !each.includes('\n'))).size === choices.length,
  };
  for (const [rule, holds] of Object.entries(rules)) {
    if (!holds) throw new PermanentError('invalid-question', `The question '${name}' cannot be asked: give it ${rule}`);
  }
}

/** Returns an answer as the first member whom the question allows would give it. */
export function heard(given: JobAnswer, { name, choices = [], allow = [] }: AskedQuestion): JobAnswer {
  const isFree = choices.length === 0;
  const text = match(given.text, choices);
  if (!text || (isFree && given.comment)) {
    const wanted = isFree ? 'a text and no comment' : `one of ${choices.join(', ')}`;
    throw new UnibusError('invalid-answer', `The question '${name}' does not take '${given.text}': answer with ${wanted}`);
  }
  const { senderName = '', ...answer } = { ...given, text };
  const [member = senderName] = allow;
  return member.length === ENDPOINT.length ? { ...answer, sender: member } : { ...answer, senderName: member };
}
