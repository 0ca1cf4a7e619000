// The settings of the AI SDK that a turn reads or refuses. The types name only those, so they need no import of the SDK.
import { unsupported } from '../problems.js';

const FROM_TURN = 'the turn provides the messages, so put your own text into instructions';
const RETRIES = 'leave it out, since the turn waits for a busy model';
const APPROVAL = 'call approve() inside the tool';
const REPAIR = 'leave it out, so that the model gets the error and calls again';

const REFUSED = {
  prompt: FROM_TURN,
  messages: FROM_TURN,
  maxRetries: RETRIES,
  streamRetries: RETRIES,
  abortSignal: 'cancel the job',
  timeout: 'submit the job with timeLimitMs',
  output: 'let the model pass structured data to a tool',
  toolApproval: APPROVAL,
  repairToolCall: REPAIR,
  experimental_repairToolCall: REPAIR,
  experimental_steering: 'stop the turn, and send a new message',
  experimental_toolCallers: 'let the model call each tool',
  experimental_transform: 'change the text in a middleware of the model',
};

export type RefusedSetting = keyof typeof REFUSED;

export interface Settings {
  tools?: Record<string, Tool>;
  stopWhen?: unknown;
  prepareStep?(step: StepSettings): StepSettings | undefined | PromiseLike<StepSettings | undefined>;
}

export interface StepSettings {
  model?: unknown;
}

export interface Tool {
  needsApproval?: unknown;
  isProviderExecuted?: boolean;
  execute?(input: unknown, call: { toolCallId: string }): unknown;
  toModelOutput?(call: { toolCallId: string; input: unknown; output: unknown }): unknown;
}

export function checkSettings(given: unknown): Settings {
  const settings: Settings & Record<string, unknown> = { ...Object(given) };
  if (!settings.model) throw unsupported('a ToolLoopAgent, or settings without a model', 'give replies { model, instructions, tools }');
  for (const [name, advice] of Object.entries(REFUSED)) {
    if (settings[name] !== undefined) throw unsupported(`the setting ${name}`, advice);
  }
  for (const [name, tool] of Object.entries(settings.tools ?? {})) {
    if (tool.needsApproval) throw unsupported(`needsApproval, which the tool '${name}' has`, APPROVAL);
    if (!tool.execute && !tool.isProviderExecuted) {
      throw unsupported(`the tool '${name}' without execute`, 'add that function, which can ask a person with currentTurn().job.ask');
    }
  }
  return settings;
}
