// The settings of the AI SDK that a turn reads or refuses. The types name only those, so they need no import of the SDK.
import { unsupported } from '../problems.js';
import type { Timeouts } from './limits.js';

const FROM_TURN = 'the turn provides the messages, so put your own text into instructions';
const RETRIES = 'leave it out, since the turn waits for a busy model';
const APPROVAL = 'call approve() inside the tool';
const EXECUTE = 'add that function, which can ask a person with currentTurn().job.ask. For a final answer, set output instead';
const REPAIR = 'leave it out, so that the model gets the error and calls again';
const SAY_STREAM =
  'only one kind of its guards can run, so give replies or subagent the second argument { stream: true } for wrapStream, ' +
  'or { stream: false } for wrapGenerate';

const REFUSED = {
  prompt: FROM_TURN,
  messages: FROM_TURN,
  maxRetries: RETRIES,
  streamRetries: RETRIES,
  abortSignal: 'cancel the job',
  toolApproval: APPROVAL,
  repairToolCall: REPAIR,
  experimental_repairToolCall: REPAIR,
  experimental_steering: 'stop the turn, and send a new message',
  experimental_toolCallers: 'let the model call each tool',
  experimental_transform: 'change the text in a middleware of the model',
};

export type RefusedSetting = keyof typeof REFUSED;

export interface Settings {
  model?: unknown;
  tools?: Record<string, Tool>;
  id?: unknown;
  instructions?: unknown;
  system?: unknown;
  stopWhen?: unknown;
  timeout?: number | Timeouts | undefined;
  output?: { name: string };
  /** Is true for the settings of a `ToolLoopAgent`, which may come with the `options` of its call. */
  isLoopAgent?: boolean | undefined;
  options?: unknown;
  onAbort?(event: unknown): unknown;
  prepareCall?(call: Settings): Settings | undefined | PromiseLike<Settings | undefined>;
  prepareStep?(step: StepSettings): StepSettings | undefined | PromiseLike<StepSettings | undefined>;
}

export interface StepSettings {
  model?: unknown;
}

export interface ToolCall {
  toolCallId: string;
  abortSignal: AbortSignal;
}

export interface Tool {
  needsApproval?: unknown;
  isProviderExecuted?: boolean;
  execute?(input: unknown, call: ToolCall): unknown;
  toModelOutput?(call: { toolCallId: string; input: unknown; output: unknown }): unknown;
}

/** Refuses a model that may have a middleware, which the AI SDK hides. A provider's own model is an instance of a class. */
export function checkModel(model: unknown, stream: boolean | undefined): void {
  if (stream === undefined && typeof model === 'object' && Object.getPrototypeOf(model) === Object.prototype) {
    throw unsupported('a wrapped model without the option stream', SAY_STREAM);
  }
}

export function checkSettings(given: unknown): Settings {
  const { agent = Object(given), options } = Object(given);
  const settings: Settings & Record<string, unknown> =
    agent.version === 'agent-v1' ? { ...agent.settings, isLoopAgent: true, options } : { ...Object(given) };
  if (!settings.model) throw unsupported('settings without a model', 'give a ToolLoopAgent, or { model, instructions, tools }');
  for (const [name, advice] of Object.entries(REFUSED)) {
    if (settings[name] !== undefined) throw unsupported(`the setting ${name}`, advice);
  }
  for (const [name, tool] of Object.entries(settings.tools ?? {})) {
    if (tool.needsApproval) throw unsupported(`needsApproval, which the tool '${name}' has`, APPROVAL);
    if (!tool.execute && !tool.isProviderExecuted) {
      throw unsupported(`the tool '${name}' without execute`, EXECUTE);
    }
  }
  return settings;
}
