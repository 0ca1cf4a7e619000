// biome-ignore lint/suspicious/noTsIgnore: the error exists only where the AI SDK is not installed
// @ts-ignore The AI SDK is the user's. Without it, its types are `any`.
import { isStepCount, simulateStreamingMiddleware, streamText, ToolLoopAgent, wrapLanguageModel } from 'ai';
import { JobSleep, PermanentError } from '../../errors.js';
import { ignore } from '../../waiting.js';
import { STRUCTURED_STEP } from '../host.js';
import { unsupported } from '../problems.js';
import type { CallScope } from '../scope.js';
import type { Turn } from '../types.js';
import { DurableCallbacks } from './callbacks.js';
import { DurableCalls, timeoutOf } from './calls.js';
import { TimeLimit, timeoutsOf } from './limits.js';
import type { Message } from './messages.js';
import { runHook } from './repeats.js';
import { checkModel, checkSettings, type Settings, type StepSettings } from './settings.js';

const MAX_MODEL_CALLS = 100;

interface Result {
  stream: AsyncIterable<{ type: string; error?: unknown }>;
  responseMessages: PromiseLike<Message[]>;
  steps: PromiseLike<unknown[]>;
  text: PromiseLike<string>;
  output: PromiseLike<unknown>;
}

/** One run of the AI SDK's loop for one message. */
export class Answer {
  readonly #turn: Turn;
  readonly #scope: CallScope;
  readonly #calls: DurableCalls;
  readonly #callbacks: DurableCallbacks;
  readonly #stream: boolean | undefined;
  readonly #total: TimeLimit;
  readonly #step: TimeLimit;
  readonly #signal: AbortSignal;
  #prepared: Settings = {};

  constructor(turn: Turn, scope: CallScope, stream: boolean | undefined) {
    this.#stream = stream;
    this.#turn = turn;
    this.#scope = scope;
    this.#calls = new DurableCalls(turn, scope);
    this.#total = new TimeLimit(scope.context.journal);
    this.#step = new TimeLimit(scope.context.journal);
    this.#signal = AbortSignal.any([turn.job.signal, scope.call?.signal ?? turn.job.signal, this.#total.signal, this.#step.signal]);
    this.#callbacks = new DurableCallbacks(scope, this.#signal);
  }

  /** Continues the messages. It gives the new ones, and the last text or the structured answer as JSON. */
  async run(settings: Settings, given: readonly unknown[]): Promise<{ messages: Message[]; text: string }> {
    try {
      const result = await this.#scope.run(() => this.#start(settings, [...given]));
      for await (const part of result.stream) {
        if (part.type === 'error') throw part.error;
        if (part.type === 'abort') throw this.#turn.job.signal.reason ?? timeoutOf(this.#signal);
      }
      const messages = await result.responseMessages;
      if (!settings.stopWhen && messages.at(-1)?.role === 'tool' && (await result.steps).length === MAX_MODEL_CALLS) {
        const message = `The model has not answered after ${MAX_MODEL_CALLS} calls: set another limit with stopWhen`;
        throw new PermanentError('too-many-steps', message);
      }
      return { messages, text: await this.#textOf(result) };
    } finally {
      this.#total.stop();
      this.#step.stop();
    }
  }

  async #start(settings: Settings, messages: unknown[]): Promise<Result> {
    const { isLoopAgent, options, prepareCall, onAbort } = settings;
    const own = {
      onError: ignore, // its default prints the error that the turn throws
      ...this.#callbacks.wrap(settings, { ignoresErrors: true }),
      isLoopAgent: undefined,
      options: undefined,
      stopWhen: settings.stopWhen ?? (isLoopAgent ? undefined : isStepCount(MAX_MODEL_CALLS)),
      onAbort: (event: unknown) => (this.#signal.reason instanceof JobSleep ? undefined : onAbort?.(event)),
    };
    const call = { messages, abortSignal: this.#signal };
    if (!(isLoopAgent || prepareCall)) return streamText({ ...this.#durable(own), ...call } as never) as never;
    const prepare = async (given: Settings) => {
      const prepared = (await runHook('prepareCall', () => prepareCall?.(given))) ?? given;
      checkSettings({ ...prepared, prompt: undefined, messages: undefined });
      return this.#durable(this.#callbacks.wrap(prepared, { ignoresErrors: true }));
    };
    return (await new ToolLoopAgent({ ...own, prepareCall: prepare } as never).stream({ ...call, options } as never)) as never;
  }

  #durable(settings: Settings): Settings & { maxRetries: number } {
    this.#prepared = settings;
    this.#calls.timeouts = timeoutsOf(settings.timeout);
    this.#total.start('totalMs', this.#calls.timeouts.totalMs);
    const tools = this.#calls.wrapTools(settings.tools ?? {}, this.#callbacks);
    return { ...settings, tools, prepareStep: (step) => this.#prepareStep(step), timeout: undefined, maxRetries: 0 };
  }

  /** Wraps the model of each step, since the user may choose another one there. */
  async #prepareStep(step: StepSettings): Promise<StepSettings> {
    this.#step.start('stepMs', this.#calls.timeouts.stepMs);
    const changes = await runHook('prepareStep', () => this.#prepared.prepareStep?.(step));
    const model = changes?.model ?? step.model;
    if (typeof model === 'string') throw unsupported("a model's name from prepareStep", 'return the model itself');
    checkModel(model, this.#stream);
    const middleware = [{ wrapStream: this.#calls.wrapStream }, ...(this.#stream === false ? [simulateStreamingMiddleware()] : [])];
    return { ...changes, model: wrapLanguageModel({ model, middleware } as never) };
  }

  async #textOf(result: Result): Promise<string> {
    if ((this.#prepared.output?.name ?? 'text') === 'text') return await result.text;
    // The model's answer is stored, so no further attempt would make it valid.
    const output = await result.output.then(undefined, (cause) => {
      throw new PermanentError('invalid-output', `The model has given no valid structured answer (${Object(cause).name})`, { cause });
    });
    const json = JSON.stringify(output);
    return this.#scope.call ? json : await this.#turn.job.step(STRUCTURED_STEP, () => json);
  }
}
