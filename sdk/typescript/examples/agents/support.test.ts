// Tests the agent without a node or a key: node --test support.test.ts
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { agent } from 'unibus/agents';
import { replies } from 'unibus/agents/ai-sdk';
import { FakeConversation, FakeJob } from 'unibus/testing';
import { calls, says, scriptedModel } from './scripted-model.ts';
import { refund } from './tools.ts';

test('a refund needs an approval', async () => {
  const model = scriptedModel(calls('refund', { order: 17, amount: 48 }), says('I have paid.'));
  const job = new FakeJob('Refund order 17');
  job.answer('refund', 'Approve');

  const result = await job.run(agent(replies({ model, tools: { refund } })));

  assert.equal(job.asked[0]?.text, 'Refund **48.00 EUR** for order 17?');
  assert.equal(result.text, 'I have paid.');
});

test('the agent remembers the conversation', async () => {
  const model = scriptedModel(says('Hello.'), says('You are Anna.'));
  const support = agent(replies({ model }));
  const conversation = new FakeConversation('anna');

  await new FakeJob('I am Anna', { conversation }).run(support);
  await new FakeJob('Who am I?', { conversation }).run(support);

  assert.match(JSON.stringify(model.doStreamCalls[1]?.prompt), /I am Anna/);
});
