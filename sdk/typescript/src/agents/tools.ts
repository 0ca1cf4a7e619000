// One call of a tool, and the functions that the tool can use meanwhile.
import { AsyncLocalStorage } from 'node:async_hooks';
import { Buffer } from 'node:buffer';
import { createHash } from 'node:crypto';
import { isArrayBuffer, isGeneratorObject, isUint8Array } from 'node:util/types';
import { LOADED_BYTES } from '../contents.js';
import type { ToolCallInfo } from '../conversations.js';
import { CallError, JobSleep, PermanentError, RetryAfterError } from '../errors.js';
import { classOf, isOfClass, textOf } from '../failures.js';
import { nameOf } from '../incoming.js';
import type { RunOperation } from '../run/operation.js';
import type { JobAnswer } from '../types.js';
import { handled, ignore } from '../waiting.js';
import { CallQuestions } from './approvals.js';
import { patientStep, type RetryPolicy, type TurnContext } from './patience.js';
import { unsupported } from './problems.js';
import type { ApproveOptions } from './types.js';

const POLICY: RetryPolicy = {
  keepFailure: true,
  retryAfter: (error) => (error instanceof RetryAfterError ? error : undefined),
  giveUp: ({ code, message }) => new PermanentError(code, message),
};

type CallName = Pick<ToolCallInfo, 'key' | 'tool' | 'arguments'>;

const NOT_AWAITED = 'has ended without awaiting approve(), so it has run without an approval: write `await approve(...)`';
/** Is for a finished call without a result. After an error, the model would call the tool again. */
const LOST_RESULT = 'The tool was completed, but its result is lost:';
const STORE_THE_MODEL = 'a replay would repeat that call, so make an inner agent with subagent(), or call it inside currentTurn().job.step';

const running = new AsyncLocalStorage<ToolRun>();

/** Has each work that has failed. The text of its error could also be a tool's result. */
export const failedWorks = new WeakSet<object>();

/** Notices whether anybody waits for it. `await` calls `then` of a promise whose class is not the built-in one. */
class Approval extends Promise<JobAnswer> {
  static override readonly [Symbol.species] = Promise;
  isAwaited = false;

  // biome-ignore lint/suspicious/noThenProperty: it is a promise
  override then<A, B>(
    onAnswer?: ((answer: JobAnswer) => A | PromiseLike<A>) | null,
    onError?: ((error: unknown) => B | PromiseLike<B>) | null,
  ) {
    this.isAwaited = true;
    return super.then(onAnswer, onError);
  }
}

/**
 * Asks a person inside a tool, with a text in Markdown, and resolves once they approve. Otherwise it rejects with a `PermanentError`
 * of the code `declined`, which the model learns. The job needs no worker while it waits, so the tool's code before this call runs again.
 * A decline ends the call: no replay runs the tool's code again, and no further question is asked.
 * A tool that ends without having awaited it fails its job as `approval-not-awaited`.
 */
export function approve(text: string, options?: ApproveOptions): Promise<JobAnswer> {
  const ask = async () => await currentRun('approve').approve(text, options);
  const approval = new Approval((resolve, reject) => ask().then(resolve, reject));
  running.getStore()?.watch(approval);
  return approval;
}

/** Returns 32 characters that only this call of a tool has. They stay the same when a crash repeats the call. */
export function idempotencyKey(): string {
  return currentRun('idempotencyKey').idempotencyKey;
}

function currentRun(caller: string): ToolRun {
  const run = running.getStore();
  if (!run) throw new TypeError(`${caller}() works only inside a tool: let replies or turn.tool call this function`);
  return run;
}

export function digest(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}

export class ToolRun {
  readonly idempotencyKey: string;
  hasRepeatableModel = false;
  /** Ends the agents inside it, if its framework gives the tool a signal. */
  signal: AbortSignal | undefined;
  /** Is true if its framework alone would give the model the text of each error. That may hold secrets, so others give only the class. */
  tellsErrors = false;
  readonly #call: CallName;
  readonly #context: TurnContext;
  #approvals: Approval[] = [];
  #questions!: CallQuestions;
  #lacksApproval = false;
  /** The note that the work has returned. The step does not wait for it, since a crash in that time would repeat the work. */
  #returned: Promise<void> | undefined;
  /** Fails the job once the step is stored, so that no retry repeats the work. */
  #loss: PermanentError | undefined;

  constructor(context: TurnContext, call: CallName) {
    this.#context = context;
    this.idempotencyKey = digest(`${context.job.id} ${call.key}`).slice(0, 32);
    this.#call = call;
  }

  get key(): string {
    return this.#call.key;
  }

  /** Gives the result of the work, or the text of its error. `around` encloses each try. */
  async perform(work: () => unknown, around: (inTry: () => Promise<unknown>) => Promise<unknown>): Promise<unknown> {
    const { host, journal } = this.#context;
    try {
      const tryOnce = () => around(() => this.#try(work));
      const result = await patientStep(this.#context, this.#call.key, tryOnce, POLICY).finally(() => this.#returned);
      if (journal.stateOf(this.#call.key) !== 'failed') await this.#note('done'); // a crash may have lost the first note
      if (this.#loss) throw journal.fail(this.#loss);
      journal.addResult(result);
      return result;
    } catch (error) {
      if (journal.hasEnded || host.currentRun().failures.fatal || !(error instanceof PermanentError)) throw journal.fail(error);
      if (journal.stateOf(this.#call.key) === 'done') return `${LOST_RESULT} ${error.message}`;
      await this.#note('failed');
      failedWorks.add(work);
      return `Error: ${error.message.replace(/^Error: /, '')}`;
    }
  }

  watch(approval: Approval): void {
    this.#approvals.push(approval);
    Promise.prototype.then.call(approval, undefined, ignore); // the job reports one that nobody awaits, and the process goes on
  }

  async approve(text: string, options: ApproveOptions | undefined): Promise<JobAnswer> {
    if (this.hasRepeatableModel && this.#questions.isNew(text, options)) {
      const what = `an approval in the tool '${this.#call.tool}' after a model's call outside a step`;
      throw this.#context.journal.fail(unsupported(what, STORE_THE_MODEL));
    }
    this.#lacksApproval = true;
    const answer = await this.#questions
      .ask(text, options, () => this.#announce('asking'))
      .catch(async (error) => {
        if (!this.#context.journal.hasEnded) await this.#note('failed');
        throw error;
      });
    await this.#announce('approved');
    this.#lacksApproval = false;
    return answer;
  }

  async #try(work: () => unknown): Promise<unknown> {
    this.#approvals = [];
    const step = this.#context.host.currentRun().callingStep() as RunOperation;
    this.#questions = new CallQuestions(this.#context, this.#call.key, step);
    this.#lacksApproval = false;
    await this.#announce('begun');
    await this.#questions.recall();
    const result = await this.#work(work, step);
    if (this.#approvals.some(({ isAwaited }) => !isAwaited)) await this.#failUnapproved();
    // A tool that catches all errors also returns when it was declined, and when its job begins to wait.
    if (this.#lacksApproval || this.#context.job.signal.reason instanceof JobSleep) this.#context.journal.check();
    else this.#returned = handled(this.#note('done'));
    let text: string;
    try {
      text = JSON.stringify(result, withoutLoss) ?? 'null';
    } catch (error) {
      return this.loseResult(error);
    }
    if (Buffer.byteLength(text) > LOADED_BYTES) {
      return this.#lose('too-large', `its result has more than ${LOADED_BYTES} bytes: return less`);
    }
    return JSON.parse(text);
  }

  /** Gives the text to store in place of a result that cannot be converted. The job then fails, and a retry goes on with that text. */
  loseResult(cause: unknown): string {
    return this.#lose('invalid-value', `converting its result has failed with ${classOf(cause)}: return what JSON can hold`, { cause });
  }

  #lose(code: string, problem: string, options?: ErrorOptions): string {
    this.#loss = new PermanentError(code, `The tool '${this.#call.tool}' was completed, but ${problem}`, options);
    return `${LOST_RESULT} it could not be stored.`;
  }

  async #failUnapproved(): Promise<never> {
    const error = this.#context.journal.fail(new PermanentError('approval-not-awaited', `The tool '${this.#call.tool}' ${NOT_AWAITED}`));
    await this.#note('done');
    throw error;
  }

  async #work(work: () => unknown, step: RunOperation): Promise<unknown> {
    const { host, journal } = this.#context;
    step.innerErrors = 'withheld'; // a replay needs only those that the tool catches
    try {
      return await running.run(this, async () => runToEnd(await work()));
    } catch (error) {
      step.innerErrors = 'dropped';
      if (journal.hasEnded || host.currentRun().failures.fatal || isOfClass(error, CallError)) throw error;
      const details = textOf(error, () => String(Object(error).stack ?? error));
      host.currentRun().warn(`has an error in the tool '${this.#call.tool}': ${details}`);
      throw this.tellsErrors ? error : new CallError('failed', textOf(error, nameOf), { cause: error });
    }
  }

  /** Notes what the tool is about to do, and throws if the turn has stopped meanwhile. */
  async #announce(state: ToolCallInfo['state']): Promise<void> {
    await this.#note(state);
    this.#context.journal.check();
  }

  #note(state: ToolCallInfo['state']): Promise<void> {
    return this.#context.journal.noteCall({ ...this.#call, state });
  }
}

/** Gives all values of a generator, whose code has not run when the tool returns it. */
export async function runToEnd(result: unknown): Promise<unknown> {
  if (!isGeneratorObject(result)) return result;
  const parts: unknown[] = [];
  for await (const part of result) parts.push(part);
  return parts;
}

function withoutLoss(this: Record<string, unknown>, key: string, value: unknown): unknown {
  const original = this[key]; // a Buffer has already converted itself
  if (isUint8Array(original) || isArrayBuffer(original)) return Buffer.from(new Uint8Array(original)).toString('base64');
  if (typeof value === 'bigint') return String(value);
  return value instanceof Map || value instanceof Set ? [...value] : value;
}
