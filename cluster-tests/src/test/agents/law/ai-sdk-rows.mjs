// Agents in the ways that the AI SDK teaches, for run_law.py.
import { appendFileSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import * as ai from 'ai';
import { MockLanguageModelV4 } from 'ai/test';
import { connect } from 'unibus';
import { agent, approve, idempotencyKey } from 'unibus/agents';
import * as durable from 'unibus/agents/ai-sdk';
import { z } from 'zod';

const MODE = process.argv[2];
const IS_TURN = MODE === 'turns';
const PICTURE = Buffer.alloc(10_000, 0x89).toString('base64');
const usage = { inputTokens: { total: 9 }, outputTokens: { total: 1 } };

const call = (toolName, input = {}) => [{ type: 'tool-call', toolName, input: JSON.stringify(input) }];
const block = (kind, delta, providerMetadata) => [
  { type: `${kind}-start`, id: kind },
  { type: `${kind}-delta`, id: kind, delta },
  { type: `${kind}-end`, id: kind, providerMetadata },
];
const provided = (toolName, result) => [
  { type: 'tool-call', toolCallId: 'own', toolName, input: '{}', providerExecuted: true, dynamic: true },
  { type: 'tool-result', toolCallId: 'own', toolName, result, dynamic: true },
];
const [LOOK, PAY, DONE] = [call('lookup', { order: 17 }), call('refund', { order: 17 }), block('text', 'Done.')];
const ORDER = z.object({ order: z.int() });

class Row {
  constructor(number) {
    this.number = number;
  }

  log(line, suffix = MODE) {
    appendFileSync(`${this.number}.${suffix}`, `${typeof line === 'string' ? line : JSON.stringify(line, sortKeys)}\n`);
  }

  /** Gives the reply whose number is that of its own replies since the user's message. */
  model(...replies) {
    const doStream = async ({ abortSignal: _, ...request }) => {
      this.log(request);
      const turn = request.prompt.slice(request.prompt.findLastIndex(({ role }) => role === 'user'));
      const number = turn.filter(({ role }) => role === 'assistant').length;
      const reply = turn[0].content[0].text === 'Thanks' ? replies.at(-1) : replies[number];
      const parts = reply.map((part) => (part.type === 'tool-call' ? { toolCallId: `call${request.prompt.length}`, ...part } : part));
      return { stream: ReadableStream.from([...parts, { type: 'finish', finishReason: { unified: 'stop', raw: 'stop' }, usage }]) };
    };
    return new MockLanguageModelV4({ doStream });
  }

  settings(replies, more = {}) {
    const refund = async ({ order }, { abortSignal }) => {
      if (IS_TURN) {
        this.log(`${order} ${idempotencyKey()}`, 'keys');
        await approve(`Refund ${order}?`);
      }
      abortSignal?.throwIfAborted();
      this.log(`paid ${order}`);
      return 'Refunded.';
    };
    const lookup = ai.tool({ inputSchema: ORDER, execute: () => this.log('lookup') ?? 'A lamp' });
    const tools = { lookup, refund: ai.tool({ inputSchema: ORDER, execute: refund }), ...more.tools };
    return { model: this.model(...replies), instructions: 'Help.', ...more, tools };
  }

  using(execute, more, replies = [call('use'), PAY, DONE]) {
    return this.settings(replies, { tools: { use: ai.tool({ inputSchema: z.object({}), execute, ...more }) } });
  }

  delegating(execute) {
    return this.using(execute, {}, [call('use'), DONE]);
  }

  inner(replies, isDurable = true) {
    const loop = new ai.ToolLoopAgent(this.settings(replies));
    return IS_TURN && isDurable ? durable.subagent(loop) : async (prompt) => await (await loop.stream({ prompt })).text;
  }
}

function sortKeys(_, value) {
  return value?.constructor === Object ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => a.localeCompare(b))) : value;
}

const toModelOutput = ({ output }) => ({
  type: 'content',
  value: [{ type: 'file', mediaType: 'image/png', data: { type: 'data', data: output } }],
});

/** Each row has a function that makes its agent. `says` is a pattern for its refusal, and `questions` their number if not 1. */
const ROWS = {
  'tools with an approval': [(r) => r.settings([LOOK, PAY, DONE])],
  'reasoning items and thought signatures': [
    (r) =>
      r.settings([
        [...block('reasoning', '', { openai: { encrypted: 'ZW5j' } }), { ...PAY[0], providerMetadata: { google: { signature: 'c2ln' } } }],
        DONE,
      ]),
  ],
  "Anthropic's thinking": [(r) => r.settings([[...block('reasoning', 'Let me see.', { anthropic: { signature: 'c2ln' } }), ...PAY], DONE])],
  "a provider's search or code": [(r) => r.settings([[...provided('search', { page: 'Lamps' }), ...PAY], DONE])],
  "a provider's image above 896 KiB": [
    (r) => r.settings([[...provided('draw', 'A'.repeat(1_200_000)), ...PAY], DONE]),
    { only_first: true },
  ],
  'an image as the message': [(r) => r.settings([PAY, DONE]), { file: ['image/png', PICTURE] }],
  'a PDF as the message': [(r) => r.settings([PAY, DONE]), { file: ['application/pdf', PICTURE] }],
  'an image from a tool': [(r) => r.using(() => PICTURE, { toModelOutput })],
  'structured output': [
    (r) =>
      r.settings([PAY, block('text', '{"refunded": true}')], { output: ai.Output.object({ schema: z.object({ refunded: z.boolean() }) }) }),
  ],
  "the framework's own approvals": [(r) => r.using(() => '', { needsApproval: true }), { says: 'needsApproval' }],
  'MCP tools': [
    (r) => {
      const execute = () => r.log('stock') ?? { content: [{ type: 'text', text: '3 lamps' }] };
      const remote = {
        inputSchema: ai.jsonSchema({ type: 'object' }),
        execute,
        toModelOutput: ({ output }) => ({ type: 'content', value: output.content }),
      };
      return r.settings([call('stock'), PAY, DONE], { tools: { stock: ai.dynamicTool(remote) } });
    },
  ],
  'a sub-agent that only reads': [(r) => r.using(() => r.inner([LOOK, DONE], false)('Read'))],
  'a sub-agent with effects': [
    (r) => r.delegating(() => r.inner([LOOK, PAY, call('refund', { order: 18 }), DONE])('Refund both')),
    { questions: 2 },
  ],
  'sub-agents side by side': [
    (r) => {
      const one = async (order) => {
        await sleep(100 * ((order + Math.floor(readFileSync(`${r.number}.${MODE}`, 'utf8').split('\n').length / 3)) % 2)); // changes their order
        return await r.inner([call('refund', { order }), block('text', `${order} is done.`)])(`${order}, please`);
      };
      return r.delegating(() => Promise.all([one(17), one(18)]));
    },
    { questions: 2 },
  ],
  'a sub-agent that asks and is not durable': [
    (r) => r.delegating(() => r.inner([PAY, DONE], false)('Refund')),
    { says: "an approval in the tool 'use' after a model's call" },
  ],
  'plain functions as tools': [(r) => r.using(() => r.log('used') ?? { hour: 3 })],
  'an error of a tool': [
    (r) => r.using(() => Promise.reject(new TypeError('Out of order'))),
    { logs: "has an error in the tool 'use'|^ +at " },
  ],
  "the user's context": [
    (r) => (turn) => ({
      ...r.using((_, { context }) => context.user, { contextSchema: z.object({ user: z.string() }) }),
      toolsContext: { use: { user: turn.job.headers.user } },
    }),
  ],
  'token usage in a callback': [
    (r) => r.settings([LOOK, PAY, DONE], { onEnd: ({ totalUsage }) => r.log(totalUsage), onAbort: () => r.log('aborted') }),
  ],
  'token usage in a hook of each step': [(r) => r.settings([PAY, DONE], { onStepEnd: ({ usage }) => r.log(usage) })],
  'a model that a hook or a node calls': [
    (r) =>
      r.settings([PAY, DONE], {
        prepareStep: async () => ({ instructions: await ai.streamText({ model: r.model(DONE), prompt: 'Plan' }).text }),
      }),
    { says: "a model's call in prepareStep" },
  ],
  "a model's time-out": [(r) => r.settings([PAY, DONE], { timeout: { totalMs: 60_000, chunkMs: 60_000, toolMs: 60_000 } })],
  '`ToolLoopAgent`': [
    (r) => {
      const prepareCall = ({ options, ...rest }) => ({ ...rest, instructions: `Help ${options.user}.`, activeTools: ['refund'] });
      const loop = new ai.ToolLoopAgent(r.settings([PAY, DONE], { callOptionsSchema: z.object({ user: z.string() }), prepareCall }));
      return (turn) => ({ agent: loop, options: { user: turn.job.headers.user } });
    },
  ],
  '`prepareStep`': [
    (r) =>
      r.settings([LOOK, DONE], {
        prepareStep: ({ stepNumber }) => (stepNumber > 0 ? { model: r.model([], PAY, DONE), activeTools: ['refund'] } : {}),
      }),
  ],
  trimming: [(r) => r.settings([LOOK, PAY, DONE], { prepareStep: ({ messages }) => ({ messages: messages.slice(-5) }) })],
};

async function resultsAlone(source, { file, only_first }) {
  const first = file ? [{ type: 'file', mediaType: file[0], data: file[1] }] : 'Refund 17, anna@example.com';
  const [messages, results] = [[], []];
  for (const content of only_first ? [first] : [first, 'Thanks']) {
    const made = typeof source === 'function' ? source({ job: { headers: { user: 'Anna' } } }) : source;
    messages.push({ role: 'user', content });
    const result = made.agent
      ? await made.agent.stream({ messages: [...messages], options: made.options })
      : ai.streamText({ ...made, stopWhen: ai.isStepCount(20), messages: [...messages] });
    messages.push(...(await result.responseMessages));
    results.push(await result.text);
  }
  return results;
}

const chosen = Object.entries(ROWS).flatMap(([title, [build, facts = {}]], number) =>
  new RegExp(process.env.ONLY).test(title) ? [{ number: String(number), title, facts, source: build(new Row(number)) }] : [],
);

if (IS_TURN) {
  const bus = await connect();
  const queue = await bus.room('team.jobs');
  const served = [];
  for (const { number, source } of chosen) {
    try {
      await queue.work(`row${number}`, agent(durable.replies(source)));
      served.push(number);
    } catch (error) {
      console.log(error.code, error.message);
    }
  }
  writeFileSync('served', JSON.stringify(served));
  renameSync('served', 'ready');
  await bus.run();
} else {
  const rows = {};
  for (const { number, title, facts, source } of chosen)
    rows[number] = { title, ...facts, results: facts.says ? [] : await resultsAlone(source, facts) };
  writeFileSync('rows.json', JSON.stringify(rows));
}
