// Compiles only if the package, which is built without the AI SDK, gives the types of that SDK to its users.
import { Output, ToolLoopAgent } from 'ai';
import { agent, type Turn } from 'unibus/agents';
import { replies, subagent } from 'unibus/agents/ai-sdk';
import { lookup } from './tools.ts';

const reply = replies({
  model: 'any',
  tools: { lookup },
  onStepEnd: ({ staticToolCalls }) => console.log(staticToolCalls[0]?.input.order.toFixed()),
});
agent(reply);
agent(replies({ model: 'any', tools: { lookup } }, { stream: false }));
agent(replies({ model: 'any', output: Output.json() }));
agent(replies(new ToolLoopAgent({ model: 'any', tools: { lookup } })));
agent(replies((turn) => ({ model: 'any', tools: { lookup }, instructions: turn.group ?? '', output: Output.json(), timeout: 1000 })));
agent(replies((turn) => ({ agent: new ToolLoopAgent({ model: 'any' }), options: turn.group })));
export const billing: (prompt: string) => Promise<string> = subagent({ model: 'any', tools: { lookup } });

// @ts-expect-error The messages are those of the AI SDK.
agent((turn: Turn<number>) => reply(turn));
// @ts-expect-error There is no such tool.
replies({ model: 'any', tools: { lookup }, activeTools: ['refund'] });
// @ts-expect-error The model is missing.
replies({ tools: { lookup } });
// @ts-expect-error The turn provides the prompt.
replies({ model: 'any', prompt: 'Hello' });
