import { PermanentError, RetryAfterError } from '../errors.js';
import { handled } from '../waiting.js';
import { wellFormed } from './journal.js';
import { patientStep, type RetryPolicy, type TurnContext } from './patience.js';
import { isContextTooLong, retryAfter, unsupported } from './problems.js';
import type { Say } from './types.js';

/** Matches as much text as fits into a part of output. */
const PIECE = /.{1,16000}/gsu;

const POLICY: RetryPolicy = {
  keepFailure: false,
  retryAfter,
  giveUp: ({ message }) =>
    new PermanentError('model-unavailable', `${message}, and a turn waits only ten minutes: retry the job when the model is back`),
};

/** The calls of the model in one scope. A failed call leaves its number to the next, so a replay finds the fallback's value. */
export class ModelCalls {
  lastText = '';
  readonly #context: TurnContext;
  /** Names a scope inside a tool, whose text is not shown. It is empty for the turn's own. */
  readonly #inner: string;
  #number = 1;
  #isCalling = false;
  #failure: { error: unknown } | undefined;

  constructor(context: TurnContext, inner: string) {
    this.#context = context;
    this.#inner = inner;
  }

  get hasFailed(): boolean {
    return this.#failure !== undefined;
  }

  async call<T>(work: (say: Say) => T | PromiseLike<T>): Promise<T> {
    const { journal } = this.#context;
    if (this.#isCalling)
      throw journal.fail(unsupported('two calls of turn.model at once', 'await the first, or run the others inside tools'));
    this.#isCalling = true;
    this.#failure = undefined;
    try {
      const name = this.#inner ? `inner model ${this.#inner} ${this.#number}` : `model ${this.#number}`;
      const { value, said } = await patientStep(this.#context, name, () => this.#listenTo(work), POLICY);
      if (said) await journal.noteText(this.#number, said);
      this.lastText = said || this.lastText;
      this.#number++;
      return value;
    } catch (error) {
      this.#failure = { error: isContextTooLong(error) ? await this.#recallLess(error) : error };
      throw this.#failure.error;
    } finally {
      this.#isCalling = false;
    }
  }

  /** Throws the error of the last call, which a framework may have swallowed. */
  checkLast(): void {
    if (this.#failure) throw this.#context.journal.fail(this.#failure.error);
  }

  async #listenTo<T>(work: (say: Say) => T | PromiseLike<T>): Promise<{ value: T; said: string }> {
    const type = `text/plain;said=${this.#number}`;
    let said = '';
    const say = async (text: string) => {
      const pieces: string[] = (!this.#inner && text?.match(PIECE)) || []; // the delta of a stream may be null
      said += pieces.join('');
      await Promise.all(pieces.map((piece) => this.#context.job.emit({ type, text: piece })));
    };
    const value = await work((text) => handled(say(text)));
    return { value, said: wellFormed(said) };
  }

  /** Halves the history of the next attempt, and returns the error that ends this one. */
  async #recallLess(cause: unknown): Promise<unknown> {
    const { journal, lowerRecall } = this.#context;
    if (this.#inner || lowerRecall === undefined) {
      const message = 'This turn alone is too long for the model: shorten the message, or the results of the tools';
      return new PermanentError('context-too-long', message, { cause });
    }
    await journal.lowerRecall(lowerRecall);
    const message = 'The history is too long for the model, so the next attempt gets half of it: lower recallBytes to avoid this';
    return journal.fail(new RetryAfterError('context-too-long', message, 0, { cause }));
  }
}
