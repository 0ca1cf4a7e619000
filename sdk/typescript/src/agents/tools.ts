// One call of a tool, and the functions that the tool can use meanwhile.
import { AsyncLocalStorage } from 'node:async_hooks';
import { Buffer } from 'node:buffer';
import { createHash } from 'node:crypto';
import { isArrayBuffer, isGeneratorObject, isUint8Array } from 'node:util/types';
import { LOADED_BYTES } from '../contents.js';
import type { ToolCallInfo } from '../conversations.js';
import { CallError, JobSleep, PermanentError, RetryAfterError } from '../errors.js';
import type { JobAnswer } from '../types.js';
import { handled } from '../waiting.js';
import { patientStep, type RetryPolicy, type TurnContext } from './patience.js';
import type { ApproveOptions } from './types.js';

const POLICY: RetryPolicy = {
  keepFailure: true,
  retryAfter: (error) => (error instanceof RetryAfterError ? error : undefined),
  giveUp: ({ code, message }) => new PermanentError(code, message),
};

type CallName = Pick<ToolCallInfo, 'key' | 'tool' | 'arguments'>;

const running = new AsyncLocalStorage<ToolRun>();

/**
 * Asks a person inside a tool, with a text in Markdown, and resolves once they approve. Otherwise it rejects with a `PermanentError`
 * of the code `declined`, which the model learns. The job needs no worker while it waits, so the tool's code before this call runs again.
 */
export async function approve(text: string, options?: ApproveOptions): Promise<JobAnswer> {
  return await currentRun('approve').approve(text, options);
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
  readonly #call: CallName;
  readonly #context: TurnContext;
  #questions = 0;
  #lacksApproval = false;
  /** The note that the work has returned. The step does not wait for it, since a crash in that time would repeat the work. */
  #returned: Promise<void> | undefined;

  constructor(context: TurnContext, call: CallName) {
    this.#context = context;
    this.idempotencyKey = digest(`${context.job.id} ${call.key}`).slice(0, 32);
    this.#call = call;
  }

  /** Gives the result of the work, or the text of its error. */
  async perform(work: () => unknown): Promise<unknown> {
    const { journal } = this.#context;
    try {
      const result = await patientStep(this.#context, this.#call.key, () => this.#try(work), POLICY).finally(() => this.#returned);
      if (journal.stateOf(this.#call.key) !== 'failed') await this.#note('done'); // a crash may have lost the first note
      journal.addResult(result);
      return result;
    } catch (error) {
      if (journal.hasEnded || !(error instanceof PermanentError)) throw journal.fail(error);
      if (journal.stateOf(this.#call.key) === 'done') return lostResult(error);
      await this.#note('failed');
      return `Error: ${error.message.replace(/^Error: /, '')}`;
    }
  }

  async approve(text: string, options: ApproveOptions | undefined): Promise<JobAnswer> {
    const { job, journal } = this.#context;
    const name = ++this.#questions === 1 ? this.#call.key : `${this.#call.key} question ${this.#questions}`;
    this.#lacksApproval = true;
    await this.#announce('asking');
    const answer = await job.ask(name, text, { ...options, choices: ['Approve', 'Decline'] }).catch((error) => {
      throw journal.fail(error); // the model cannot mend a question that cannot be asked
    });
    if (answer?.text !== 'Approve') {
      await this.#note('failed');
      throw new PermanentError('declined', answer ? `Declined. ${answer.comment ?? ''}`.trim() : 'Nobody has approved it in time.');
    }
    await this.#announce('approved');
    this.#lacksApproval = false;
    return answer;
  }

  async #try(work: () => unknown): Promise<unknown> {
    this.#questions = 0;
    this.#lacksApproval = false;
    await this.#announce('begun');
    const result = await this.#work(work);
    this.#warnOfSkippedApproval();
    // A tool that catches all errors also returns when it was declined, and when its job begins to wait.
    if (this.#lacksApproval || this.#context.job.signal.reason instanceof JobSleep) this.#context.journal.check();
    else this.#returned = handled(this.#note('done'));
    return asJson(result);
  }

  #warnOfSkippedApproval(): void {
    const { job, host, journal } = this.#context;
    if (this.#questions > 0 || journal.hasEnded || journal.stateOf(this.#call.key) !== 'asking') return;
    const tool = `the tool '${this.#call.tool}' of job ${job.id}`;
    host.currentRun().warn(`has run ${tool} without the approval that it had asked for: decide in a step whether it asks`);
  }

  async #work(work: () => unknown): Promise<unknown> {
    const { host, journal } = this.#context;
    try {
      return await running.run(this, async () => runToEnd(await work()));
    } catch (error) {
      if (!(journal.hasEnded || error instanceof CallError)) {
        host.currentRun().warn(`gives the model an error of the tool '${this.#call.tool}': ${Object(error).stack ?? error}`);
      }
      throw error;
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

/** Words a failure that follows the tool's effect. After an error, the model would call the tool again. */
export function lostResult(reason: unknown): string {
  return `The tool was completed, but its result is lost: ${Object(reason).message ?? reason}`;
}

function asJson(result: unknown): unknown {
  try {
    const text = JSON.stringify(result, withoutLoss) ?? 'null';
    return Buffer.byteLength(text) <= LOADED_BYTES ? JSON.parse(text) : lostResult('it is too large');
  } catch (error) {
    return lostResult(error);
  }
}

function withoutLoss(this: Record<string, unknown>, key: string, value: unknown): unknown {
  const original = this[key]; // a Buffer has already converted itself
  if (isUint8Array(original) || isArrayBuffer(original)) return Buffer.from(new Uint8Array(original)).toString('base64');
  if (typeof value === 'bigint') return String(value);
  return value instanceof Map || value instanceof Set ? [...value] : value;
}
