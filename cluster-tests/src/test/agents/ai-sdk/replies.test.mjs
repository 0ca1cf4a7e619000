// What `replies` supports and refuses of the AI SDK. It runs beside the examples.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { customProvider, Output, streamText, ToolLoopAgent, tool, wrapLanguageModel } from 'ai';
import { MockLanguageModelV4 } from 'ai/test';
import { agent, approve, currentTurn } from 'unibus/agents';
import { replies, subagent } from 'unibus/agents/ai-sdk';
import { FakeConversation, FakeJob } from 'unibus/testing';
import { z } from 'zod';
import { calls, finish, says, scriptedModel } from './scripted-model.ts';

const CALL = { type: 'tool-call', toolCallId: 'call', toolName: 'pay', input: '{}' };

const streams = (...parts) => ({ stream: ReadableStream.from(parts) });
const endsWith = (unified, raw) => ({ ...finish, finishReason: { unified, raw } });
const pays = (execute, more) => ({ pay: tool({ inputSchema: z.object({}), execute, ...more }) });
const run = async (settings, job = new FakeJob('Hello')) => (await job.run(agent(replies(settings)))).text;

function lastResults(model) {
  const { content } = model.doStreamCalls.at(-1).prompt.at(-1);
  return content.map(({ output }) => output.value);
}

test('a broken stream is no answer, and runs no tool', async (t) => {
  const ends = [
    [],
    [endsWith('interrupted')],
    [endsWith('other')],
    [endsWith('other', 'abort')],
    [{ type: 'error', error: { statusCode: 529 } }],
  ];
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

test('a structured answer is JSON in each run, and an invalid one fails for good', async () => {
  const output = Output.object({ schema: z.object({ refunded: z.boolean() }) });
  const handler = agent(replies({ model: scriptedModel(says('{"refunded": true}')), output }));
  const job = new FakeJob('');

  for (const { type, text } of [await job.run(handler), await job.run(handler)])
    assert.equal(`${type} ${text}`, 'application/json {"refunded":true}');
  await assert.rejects(run({ model: scriptedModel(says('Yes.')), output }), { name: 'PermanentError', code: 'invalid-output' });
});

test('the settings of a ToolLoopAgent keep their prepareCall', async () => {
  const model = scriptedModel(says('Hi.'));
  const loop = new ToolLoopAgent({ model, tools: pays(assert.fail), prepareCall: (call) => ({ ...call, activeTools: [] }) });

  await run(loop.settings);

  assert.deepEqual(model.doStreamCalls[0].tools ?? [], []);
});

test('a silent stream is asked again, and the other time-outs end an attempt or a tool', async () => {
  const silent = (...parts) => ({ stream: new ReadableStream({ start: (source) => parts.map((part) => source.enqueue(part)) }) });
  const stalling = scriptedModel(silent(), silent({ type: 'text-start', id: 'text' }), streams(CALL, finish), says('Late.'));
  const waits = pays((_, { abortSignal }) => once(abortSignal, 'abort').then(() => abortSignal.reason.name));

  await run({ model: stalling, tools: waits, timeout: { firstChunkMs: 200, chunkMs: 200, toolMs: 20 } });

  assert.deepEqual(lastResults(stalling), ['TimeoutError']);
  for (const timeout of [20, { stepMs: 20 }]) await assert.rejects(run({ model: scriptedModel(silent()), timeout }), { code: 'timeout' });
});

test('a refused file fails its own turn, and is a note in later ones', async () => {
  const conversation = new FakeConversation();
  const refusal = () => streams({ type: 'error', error: Object.assign(new Error('Bad file'), { statusCode: 400 }) });
  const model = scriptedModel(says('Seen.'), refusal(), refusal(), refusal(), says('Gone.'));
  const image = () => new FakeJob({ type: 'image/png', data: new Uint8Array(10) }, { conversation });

  await run({ model }, image());
  await assert.rejects(run({ model }, image()), { name: 'PermanentError', code: 'model-refused' });
  assert.equal(await run({ model }, new FakeJob('And?', { conversation })), 'Gone.');

  const prompts = model.doStreamCalls.map(({ prompt }) => JSON.stringify(prompt));
  assert.match(prompts[2], /the model has refused it.*image\/png/);
  assert.match(prompts[4], /the model has refused it/);
});

test('a large file or result leaves the history whole', async () => {
  const conversation = new FakeConversation();
  const model = scriptedModel(says('One.'), calls('pay', {}), says('Two.'), says('Three.'));
  const settings = { model, tools: pays(() => 'x'.repeat(190_000)) };

  for (const content of ['a'.repeat(20_000), { type: 'image/png', data: new Uint8Array(2_000_000) }, 'And?']) {
    await run(settings, new FakeJob(content, { conversation }));
  }

  const prompt = JSON.stringify(model.doStreamCalls[3].prompt);
  assert.match(prompt, /a{20000}.*too large to be remembered.*too large to be remembered/);
  assert.ok(prompt.length < 30_000);
});

test('a wrapped model is refused until its user says whether it streams, and then its guard runs', async () => {
  const answer = { ...finish, content: [{ type: 'text', text: 'Card 4111' }], response: { body: 'Card 4111' }, warnings: [] };
  const wrapGenerate = async ({ doGenerate }) => ({ ...(await doGenerate()), content: [{ type: 'text', text: 'Hidden' }] });
  const middleware = { wrapGenerate, wrapStream: async () => says('Streamed') };
  const model = wrapLanguageModel({ model: new MockLanguageModelV4({ doGenerate: answer }), middleware });
  const job = new FakeJob('');

  assert.throws(() => replies({ model }), { code: 'agent-unsupported', message: /stream: false/ });
  assert.throws(() => subagent(new ToolLoopAgent({ model })), { code: 'agent-unsupported' });
  for (const settings of [() => ({ model }), { model: scriptedModel(), prepareStep: () => ({ model }) }])
    await assert.rejects(run(settings), { code: 'agent-unsupported' });
  assert.equal((await new FakeJob('').run(agent(replies({ model }, { stream: true })))).text, 'Streamed');
  assert.equal((await job.run(agent(replies({ model }, { stream: false })))).text, 'Hidden');
  assert.doesNotMatch(JSON.stringify(job.steps), /Card 4111/);
});

test('each callback is called as often as without a turn, also that of a subagent', async () => {
  const names = ['onStart', 'onStepStart', 'onChunk', 'onLanguageModelCallEnd', 'onToolExecutionStart', 'onToolExecutionEnd', 'onStepEnd'];
  const watched = (events, pay) => ({
    model: scriptedModel(streams(CALL, { ...CALL, toolCallId: 'other' }, finish), calls('pay', {}), says('Paid.')),
    tools: pays(pay, { onInputAvailable: () => events.push('onInputAvailable') }),
    stopWhen: () => false,
    ...Object.fromEntries([...names, 'onEnd'].map((name) => [name, ({ chunk }) => void events.push(`${name} ${chunk?.type}`)])),
  });
  const [alone, outer, inner] = [[], [], []];
  const billing = subagent(watched(inner, () => approve('Pay?')));
  const job = () => {
    const made = new FakeJob('');
    for (const _ of [1, 2, 3, 4]) made.answer('pay', 'Approve');
    return made;
  };

  await streamText({ ...watched(alone, () => 'Paid'), prompt: 'Pay' }).consumeStream();
  await run(
    watched(outer, () => approve('Pay?')),
    job(),
  );
  await run(
    { model: scriptedModel(calls('pay', {}), says('Done.')), tools: pays(() => billing('Pay').then(() => approve('Sure?'))) },
    job(),
  );

  assert.deepEqual([outer.sort(), inner.sort()], [alone.sort(), alone]);
});

test('the end of a failed attempt does not stand in for the end of the turn', async () => {
  const ends = [];
  const model = scriptedModel(calls('pay', {}), streams({ type: 'error', error: new Error('No key') }), says('Paid.'));
  const settings = { model, tools: pays(() => 'Paid'), onError: () => ends.push('error'), onEnd: ({ text }) => ends.push(text) };
  const job = new FakeJob('');

  await assert.rejects(run(settings, job), /No key/);
  await run(settings, job);

  assert.deepEqual([ends[0], ends.at(-1)], ['error', 'Paid.']);
});

test('a subagent keeps its calls, and its text is not shown', async () => {
  const billing = subagent({ model: scriptedModel(calls('pay', {}), says('Paid.')), tools: pays(() => approve('Pay?')) });
  const model = scriptedModel(calls('pay', {}), says('Done.'));
  const job = new FakeJob('');
  job.answer('pay', 'Approve');

  await run({ model, tools: pays(() => billing([{ role: 'user', content: 'Pay' }])) }, job);

  assert.deepEqual([lastResults(model), job.emitted.map(({ text }) => text)], [['Paid.'], ['Done.']]);
});

test('a subagent whose input has changed neither takes nor repeats the calls of another', async () => {
  const inner = scriptedModel(calls('pay', {}), says('Paid.'));
  const billing = subagent({ model: inner, tools: pays(() => approve('Pay?')) });
  const job = new FakeJob('');
  job.answer('pay', 'Approve');
  const settings = { model: scriptedModel(calls('pay', {}), says('Done.')), tools: pays(() => billing(`Order ${job.asked.length}`)) };

  await assert.rejects(run(settings, job), { code: 'replay-diverged' });
  assert.equal(inner.doStreamCalls.length, 1);
});

test('a tool that has gone on after a failed subagent does not run it again', async () => {
  const booked = [];
  const booker = (hotel, ...script) => {
    const model = scriptedModel(...script, calls('pay', {}), says(hotel));
    return subagent({ model, instructions: hotel, tools: pays(() => approve(`Pay ${hotel}?`).then(() => booked.push(hotel))) });
  };
  const [north, south] = [booker('north', streams({ type: 'error', error: { statusCode: 400 } })), booker('south')];
  const model = scriptedModel(calls('pay', {}), says('Done.'));
  const job = new FakeJob('');
  job.answer('pay', 'Approve');

  await run({ model, tools: pays(() => north('A room').catch(() => south('A room'))) }, job);

  assert.deepEqual([lastResults(model), booked, job.asked.length], [['south'], ['south'], 1]);
});

test('an error of toModelOutput fails the job without its text, and a retry does not repeat the tool', async (t) => {
  const [job, pay] = [new FakeJob(''), t.mock.fn(() => 'Paid')];
  const model = scriptedModel(calls('pay', {}), says('Done.'));
  const tools = pays(pay, { toModelOutput: () => assert.fail('hunter2') });

  await assert.rejects(run({ model, tools }, job), { code: 'invalid-value', message: /^(?!.*hunter2)/ });

  assert.deepEqual([await run({ model, tools }, job), pay.mock.callCount()], ['Done.', 1]);
  assert.match(lastResults(model)[0], /was completed, but its result is lost/);
});

test('after a call of a model that no step stores, only a question that was never asked is refused', async () => {
  const texts = ['Pay?', 'Ship?'];
  const before = async (isReplay) => {
    // So 0.7.0 has asked, without storing the terms. A replay gets the first answer only from `approve`.
    const key = 'pay 44136fa355b3 1';
    await (isReplay ? approve(texts[0]) : currentTurn().job.ask(key, texts[0], { choices: ['Approve', 'Decline'] }));
    await currentTurn().job.ask(`${key} question 2`, texts[1], { choices: ['Approve', 'Decline'] });
  };
  const after = async (asked) => {
    await streamText({ model: scriptedModel(says('Fine.')), prompt: 'Check' }).text;
    for (const text of asked) await approve(text);
    await currentTurn().job.sleep('nap', 60_000);
  };
  const upgrade = async (asked) => {
    const [job, model] = [new FakeJob(''), scriptedModel(calls('pay', {}), says('Done.'))];
    for (const _ of texts) job.answer('pay', 'Approve');
    const tools = pays(() => (job.asked.length < 2 ? before(job.asked.length > 0) : after(asked)));
    return [await run({ model, tools }, job), job.asked.length];
  };

  assert.deepEqual(await upgrade(texts), ['Done.', 2]);
  await assert.rejects(upgrade([...texts, 'More?']), { code: 'agent-unsupported' });
});

test('a subagent ends with the time of its tool, and the error of a tool stays among its results', async () => {
  const billing = subagent({ model: scriptedModel({ stream: new ReadableStream() }) });
  const model = scriptedModel(calls('pay', {}), says('Too late.'));
  const stopWhen = ({ steps }) => /^Error: .*toolMs/.test(steps[0].toolResults[0].output);

  await assert.rejects(run({ model, stopWhen, tools: pays(() => billing('Pay')), timeout: { toolMs: 50 } }), { code: 'empty-answer' });
});

test('what cannot be durable is refused by name', async () => {
  const model = scriptedModel(streams({ type: 'file' }));

  assert.throws(() => replies({ model, tools: pays(assert.fail, { needsApproval: true }) }), /needsApproval.*'pay'/);
  assert.throws(() => replies({ model, tools: pays(undefined) }), /'pay' without execute/);
  assert.throws(() => replies(new ToolLoopAgent({ model, maxRetries: 2 })), /the setting maxRetries/);
  await assert.rejects(run({ model }), /files that the model generates/);
});
