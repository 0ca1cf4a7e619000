/// <reference lib="es2022" preserve="true" />
/// <reference lib="esnext.disposable" preserve="true" />
// biome-ignore lint/suspicious/noTsIgnore: the error exists only where the AI SDK is not installed
// @ts-ignore The AI SDK is the user's. Without it, its types are `any`.
import { isStepCount, type ModelMessage, streamText, type ToolSet, wrapLanguageModel } from 'ai';
import { PermanentError } from '../../errors.js';
import { ignore } from '../../waiting.js';
import { formats } from '../agent.js';
import { unsupported } from '../problems.js';
import type { Turn } from '../types.js';
import { DurableCalls } from './calls.js';
import { checkSettings, type RefusedSetting, type Settings, type StepSettings } from './settings.js';

const MAX_MODEL_CALLS = 100;

/** The settings of `streamText`, without those that a turn provides or does not support. */
export type ReplySettings<Tools extends ToolSet = ToolSet> = Omit<Parameters<typeof streamText<Tools>>[0], RefusedSetting>;

/**
 * Makes the reply of an `agent` from the settings of `streamText`, for version 7 of the AI SDK. Each call of the model or of a tool
 * becomes a step, but callbacks run again in each replay. Without `stopWhen`, the model is called until it answers, up to 100 times.
 * It throws `agent-unsupported` for a setting or a tool that cannot be durable.
 */
export function replies<Tools extends ToolSet>(settings: ReplySettings<Tools>): (turn: Turn<ModelMessage>) => Promise<ModelMessage[]> {
  const checked = checkSettings(settings);
  const reply = (turn: Turn<ModelMessage>) => answer(turn, checked);
  formats.set(reply, 'ai-sdk');
  return reply;
}

async function answer(turn: Turn<ModelMessage>, settings: Settings): Promise<ModelMessage[]> {
  const calls = new DurableCalls(turn);
  const prompt: ModelMessage = { role: 'user', content: turn.prompt };
  const result = streamText({
    onError: ignore, // its default prints the error that is thrown below
    ...settings,
    messages: [...turn.history, prompt],
    tools: calls.wrapTools(settings.tools ?? {}),
    prepareStep: (step: StepSettings) => prepareStep(step, settings, calls),
    stopWhen: settings.stopWhen ?? isStepCount(MAX_MODEL_CALLS),
    abortSignal: turn.job.signal,
    maxRetries: 0,
  } as never);
  for await (const part of result.stream) {
    if (part.type === 'error') throw part.error;
  }
  const messages = await result.responseMessages;
  if (!settings.stopWhen && messages.at(-1)?.role === 'tool' && (await result.steps).length === MAX_MODEL_CALLS) {
    throw new PermanentError(
      'too-many-steps',
      `The model has not answered after ${MAX_MODEL_CALLS} calls: set another limit with stopWhen`,
    );
  }
  return [prompt, ...messages];
}

/** Wraps the model of each step, since the user may choose another one there. */
async function prepareStep(step: StepSettings, settings: Settings, calls: DurableCalls): Promise<StepSettings> {
  const changes = await settings.prepareStep?.(step);
  const model = changes?.model ?? step.model;
  if (typeof model === 'string') throw unsupported("a model's name from prepareStep", 'return the model itself');
  return { ...changes, model: wrapLanguageModel({ model, middleware: { wrapStream: calls.wrapStream } } as never) };
}
