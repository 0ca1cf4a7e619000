// What `replies` supports and refuses of the AI SDK. It runs beside the examples.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { customProvider, Output, ToolLoopAgent, tool } from 'ai';
import { agent, approve, currentTurn } from 'unibus/agents';
import { replies } from 'unibus/agents/ai-sdk';
import { FakeConversation, FakeJob } from 'unibus/testing';
import { z } from 'zod';
import { calls, finish, says, scriptedModel } from './scripted-model.ts';

const CALL = { type: 'tool-call', toolCallId: 'call', toolName: 'pay', input: '{}' };

const streams = (...parts) => ({ stream: ReadableStream.from(parts) });
const endsWith = (unified) => ({ ...finish, finishReason: { unified } });
const pays = (execute, more) => ({ pay: tool({ inputSchema: z.object({}), execute, ...more }) });
const run = async (settings, job = new FakeJob('Hello')) => (await job.run(agent(replies(settings)))).text;

function lastResults(model) {
  const { content } = model.doStreamCalls.at(-1).prompt.at(-1);
  return content.map(({ output }) => output.value);
}

test('a broken stream is no answer, and runs no tool', async (t) => {
  const ends = [[], [endsWith('interrupted')], [endsWith('other')], [{ type: 'error', error: { statusCode: 529 } }]];
  const model = scriptedModel(...ends.map((end) => streams(CALL, ...end)), says('Whole.'));
  const pay = t.mock.fn();

  assert.equal(await run({ model, tools: pays(pay) }), 'Whole.');
  assert.equal(pay.mock.callCount(), 0);
});

test('a call that meets the token limit does not spoil the conversation', async () => {
  const conversation = new FakeConversation();
  const model = scriptedModel(streams(CALL, endsWith('length')), says('Sorry.'), says('Again.'));
  const settings = { model, tools: pays(() => 'Paid') };

  await run(settings, new FakeJob('Pay', { conversation }));
  assert.match(lastResults(model)[0], /was not run.*length/);
  assert.equal(await run(settings, new FakeJob('And?', { conversation })), 'Again.');
  assert.equal((await conversation.turns())[1].format, 'ai-sdk');
});

test('calls with one id run once each through a replay, whatever their schema adds', async () => {
  const inputSchema = z.object({ amount: z.number(), nonce: z.number().default(Math.random) });
  const paid = [];
  const pay = async ({ amount }) => {
    if (amount > 1) await approve('Pay?');
    return paid.push(amount);
  };
  const all = ['{"amount":', '{"amount":1}', '{"amount":2}'].map((input) => ({ ...CALL, input }));
  const model = scriptedModel(streams({ type: 'response-metadata', timestamp: new Date() }, ...all, finish), says('Paid.'));
  const job = new FakeJob('Pay');
  job.answer('pay', 'Approve');

  await run({ model, tools: pays(pay, { inputSchema }) }, job);

  assert.deepEqual(paid, [1, 2]);
  assert.deepEqual(lastResults(model).slice(1), [1, 2]);
});

test('a streaming tool can sleep and join, and toModelOutput gets its last object', async () => {
  async function* pay() {
    const { job } = currentTurn();
    yield 'begun';
    await job.sleep('cool-off', 60_000);
    const [{ text }] = await job.join([await job.spawn('transfer', 'bank')]);
    yield new Date(text);
  }
  const toModelOutput = ({ output }) => ({ type: 'json', value: output.getUTCFullYear() });
  const model = scriptedModel(calls('pay', {}), says('Paid.'));

  await run({ model, tools: pays(pay, { toModelOutput }) }, new FakeJob('Pay', { children: { bank: () => '2020-06-01' } }));

  assert.deepEqual(lastResults(model), [2020]);
});

test('a model by its name and a model from prepareStep are durable', async (t) => {
  globalThis.AI_SDK_DEFAULT_PROVIDER = customProvider({ languageModels: { first: scriptedModel(calls('pay', {})) } });
  t.after(() => delete globalThis.AI_SDK_DEFAULT_PROVIDER);
  const second = scriptedModel(calls('pay', {}), says('Paid.'));
  const prepareStep = ({ stepNumber }) => (stepNumber > 0 ? { model: second } : undefined);
  const tools = pays(() => approve('Pay?', { timeoutMs: 1000 }));

  assert.equal(await run({ model: 'first', prepareStep, tools }), 'Paid.');
  assert.equal(second.doStreamCalls.length, 2);
});

test('a model that never answers, or fails after a tool, fails the job', async () => {
  const tools = pays(() => 'Paid');
  const endless = scriptedModel(...Array.from({ length: 100 }, () => streams(CALL, finish)));
  const failing = scriptedModel(calls('pay', {}), streams({ type: 'error', error: new Error('No key') }));

  await assert.rejects(run({ model: endless, tools }), { code: 'too-many-steps' });
  await assert.rejects(run({ model: failing, tools }), /No key/);
});

test('a reply can bring its own history', async () => {
  const model = scriptedModel(says('Anna.'));
  const history = [{ role: 'user', content: 'I am Anna' }];

  await new FakeJob('Who?').run(agent((turn) => replies({ model })({ ...turn, history })));

  assert.equal(model.doStreamCalls[0].prompt.length, 2);
});

test('what cannot be durable is refused by name', async () => {
  const model = scriptedModel(streams({ type: 'file' }));

  assert.throws(() => replies({ model, output: Output.json() }), /the setting output/);
  assert.throws(() => replies({ model, tools: pays(assert.fail, { needsApproval: true }) }), /needsApproval.*'pay'/);
  assert.throws(() => replies({ model, tools: pays(undefined) }), /'pay' without execute/);
  assert.throws(() => replies(new ToolLoopAgent({ model })), /ToolLoopAgent/);
  await assert.rejects(run({ model }), /files that the model generates/);
});
