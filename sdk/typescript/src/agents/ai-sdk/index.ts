/// <reference lib="es2022" preserve="true" />
/// <reference lib="esnext.disposable" preserve="true" />
// biome-ignore lint/suspicious/noTsIgnore: the error exists only where the AI SDK is not installed
// @ts-ignore The AI SDK is the user's. Without it, its types are `any`.
import type { ModelMessage, streamText, ToolSet } from 'ai';
import { formats } from '../agent.js';
import { currentScope } from '../scope.js';
import { currentTurn } from '../turn.js';
import type { Turn } from '../types.js';
import { Answer } from './answer.js';
import { remembered, userMessage } from './messages.js';
import { runHook, watchForRepeatedCalls } from './repeats.js';
import { checkModel, checkSettings, type RefusedSetting, type Settings } from './settings.js';

/** The settings of `streamText`, without those that a turn provides or does not support. */
export type ReplySettings<Tools extends ToolSet = ToolSet> = Omit<Parameters<typeof streamText<Tools>>[0], RefusedSetting>;

/** Settings, which may have any `output`, or a `ToolLoopAgent`, alone or with the options of its call. */
export type AgentSettings<Tools extends ToolSet = ToolSet> =
  | (Omit<ReplySettings<Tools>, 'output'> & { output?: { readonly name: string } })
  | { readonly version: 'agent-v1'; readonly settings: object }
  | { agent: { readonly version: 'agent-v1'; readonly settings: object }; options: unknown };

/** Makes the settings for each turn, as for a context that depends on its job. It runs again in each replay. */
export type SettingsOfTurn<Tools extends ToolSet = ToolSet> = (
  turn: Turn<ModelMessage>,
) => AgentSettings<Tools> | PromiseLike<AgentSettings<Tools>>;

export interface ReplyOptions {
  /**
   * Says whether the model is called as by `streamText`, which runs `wrapStream` of its middleware, or as by `generateText`,
   * which runs `wrapGenerate`. A model with a middleware needs this option. Others stream by default.
   */
  stream?: boolean | undefined;
}

/** Makes the reply of an `agent` from settings with an `output`, from a `ToolLoopAgent`, or from a function of the turn. */
export function replies<Tools extends ToolSet>(
  source: AgentSettings<Tools> | SettingsOfTurn<Tools>,
  options?: ReplyOptions,
): (turn: Turn<ModelMessage>) => Promise<ModelMessage[]>;
/**
 * Makes the reply of an `agent` from the settings of `streamText`, for version 7 of the AI SDK. Each call of the model, of a tool
 * or of a callback becomes a step. Without `stopWhen`, the model is called until it answers, up to 100 times.
 * With `output`, the job's result is that value as JSON. It throws `agent-unsupported` for a setting or a tool that cannot be durable.
 */
export function replies<Tools extends ToolSet>(
  settings: ReplySettings<Tools>,
  options?: ReplyOptions,
): (turn: Turn<ModelMessage>) => Promise<ModelMessage[]>;
export function replies(source: unknown, options?: ReplyOptions): (turn: Turn<ModelMessage>) => Promise<ModelMessage[]> {
  const answer = answering(source, options);
  const reply = async (turn: Turn<ModelMessage>) => {
    const prompt = userMessage(turn);
    const { messages, mostBytes } = await answer(turn, [...turn.history, prompt]);
    return remembered([prompt, ...messages], mostBytes) as ModelMessage[];
  };
  formats.set(reply, 'ai-sdk');
  return reply;
}

/**
 * Makes an agent for a tool to run. Its calls are steps with keys of their own, so its tools may ask for approvals. Its text is not shown.
 * The function takes a prompt or messages, and gives the agent's last text, or its structured answer as JSON.
 */
export function subagent<Tools extends ToolSet>(
  source: AgentSettings<Tools> | SettingsOfTurn<Tools>,
  options?: ReplyOptions,
): (prompt: string | readonly ModelMessage[]) => Promise<string> {
  const answer = answering(source, options);
  return async (prompt) => {
    if (!currentScope()?.call) throw new TypeError('A subagent works only inside a tool of a turn: for the turn itself, use replies');
    const messages = typeof prompt === 'string' ? [{ role: 'user', content: prompt }] : prompt;
    return (await answer(currentTurn(), messages)).text;
  };
}

function answering(source: unknown, { stream }: ReplyOptions = {}) {
  if (![true, false, undefined].includes(stream)) throw new TypeError(`The option stream is true or false, not ${stream}`);
  watchForRepeatedCalls();
  const fixed = typeof source === 'function' ? undefined : checkSettings(source);
  if (fixed) checkModel(fixed.model, stream);
  return async (turn: Turn, messages: readonly unknown[]) => {
    const outer = currentScope();
    if (!outer) throw new TypeError('No turn is running: give this reply to agent()');
    const make = source as (turn: Turn) => unknown;
    const settings: Settings = fixed ?? checkSettings(await runHook('the function for its settings', () => make(turn)));
    const { id, instructions, system, tools = {} } = settings;
    const scope = outer.call ? await outer.beginAgent(JSON.stringify([id, instructions, system, Object.keys(tools), messages])) : outer;
    scope.context.journal.check();
    return { ...(await new Answer(turn, scope, stream).run(settings, messages)), mostBytes: scope.context.mostBytes };
  };
}
