// A model for tests, which gives the responses of its script in their order.
import { simulateReadableStream } from 'ai';
import { MockLanguageModelV4 } from 'ai/test';

type ModelResponse = Awaited<ReturnType<MockLanguageModelV4['doStream']>>;

const usage = {
  inputTokens: { total: 0, noCache: 0, cacheRead: 0, cacheWrite: 0 },
  outputTokens: { total: 0, text: 0, reasoning: 0 },
};

export const finish = { type: 'finish', finishReason: { unified: 'stop', raw: 'stop' }, usage } as const;

export function scriptedModel(...script: ModelResponse[]) {
  return new MockLanguageModelV4({ doStream: script });
}

export function says(text: string): ModelResponse {
  const parts = [
    { type: 'text-start', id: 'text' },
    { type: 'text-delta', id: 'text', delta: text },
    { type: 'text-end', id: 'text' },
  ] as const;
  return { stream: simulateReadableStream({ chunks: [...parts, finish] }) };
}

export function calls(toolName: string, input: object): ModelResponse {
  const call = { type: 'tool-call', toolCallId: 'call', toolName, input: JSON.stringify(input) } as const;
  return { stream: simulateReadableStream({ chunks: [call, finish] }) };
}
