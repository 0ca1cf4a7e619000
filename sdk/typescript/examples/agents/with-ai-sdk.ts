import { openai } from '@ai-sdk/openai';
import { connect } from 'unibus';
import { agent } from 'unibus/agents';
import { replies } from 'unibus/agents/ai-sdk';
import { lookup, refund } from './tools.ts';

const support = replies({
  model: openai.chat('gpt-4.1'),
  instructions: 'You settle complaints.',
  tools: { lookup, refund },
  timeout: { firstChunkMs: 60_000, chunkMs: 60_000 },
});

const bus = await connect();
const queue = await bus.room('team.jobs');
await queue.work('support', agent(support));
await bus.run({ drainMs: 30_000 });
