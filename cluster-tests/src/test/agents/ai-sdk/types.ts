// Compiles only if the package, which is built without the AI SDK, gives the types of that SDK to its users.
import { agent, type Turn } from 'unibus/agents';
import { replies } from 'unibus/agents/ai-sdk';
import { lookup } from './tools.ts';

const reply = replies({
  model: 'any',
  tools: { lookup },
  onStepEnd: ({ staticToolCalls }) => console.log(staticToolCalls[0]?.input.order.toFixed()),
});
agent(reply);

// @ts-expect-error The messages are those of the AI SDK.
agent((turn: Turn<number>) => reply(turn));
// @ts-expect-error There is no such tool.
replies({ model: 'any', tools: { lookup }, activeTools: ['refund'] });
// @ts-expect-error The model is missing.
replies({ tools: { lookup } });
// @ts-expect-error The turn provides the prompt.
replies({ model: 'any', prompt: 'Hello' });
