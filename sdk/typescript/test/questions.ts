import assert from 'node:assert/strict';
import type { WorkerJob, WorkerJobHandler } from 'unibus';
import { FakeJob } from 'unibus/testing';
import { bob, SMALL, sharedRoom, test, until } from './fixture.js';

test('questions: each answer of a fake serves once', async () => {
  const fake = new FakeJob('');
  const handler = async ({ ask }: WorkerJob) => {
    const { text, comment, senderName } = await ask('a', 'Pay?', { choices: ['Yes', 'No'], allow: ['bob'] });
    return `${text} ${comment} ${senderName} ${(await ask('a', 'Why?')).text} ${await ask('a', 'More?', { timeoutMs: 5 })}`;
  };

  fake.answer('a', 'maybe');
  await assert.rejects(fake.run(handler), { code: 'invalid-answer' });
  fake.answer('a', ' yes\n', { comment: 'gladly' });
  await assert.rejects(fake.run(handler), /call answer/);
  fake.answer('a', 'Lost');
  assert.equal((await fake.run(handler)).text, 'Yes gladly bob Lost undefined');
  assert.equal(fake.asked.map(({ text }) => text).join(' '), 'Pay? Why? More?');
});

test('questions: tools ask together quietly in any order', async (t) => {
  const warn = t.mock.method(console, 'warn', () => {});
  const [fake, names] = [new FakeJob(''), ['a', 'b', 'c']];
  for (const name of names) fake.answer(name, 'x');
  const tool = (name: string) => fake.ask(name, 'Pay?').then(() => fake.step(`pay ${name}`, () => fake.asked.length));

  const result = await fake.run(({ step }) => Promise.all(names.reverse().map((name) => step(name, () => tool(name)))));

  assert.deepEqual([result.json<number[]>().sort(), warn.mock.callCount()], [[3, 3, 3], 0]);
});

test('questions: one that is not awaited yet is no unhandled rejection', async () => {
  const result = await new FakeJob('').run(async ({ ask }) => {
    const [first, second] = ['a', 'b'].map((name) => ask(name, 'Pay?', { timeoutMs: 1 }));
    return `${await first} ${await second}`;
  });

  assert.equal(result.text, 'undefined undefined');
});

test('questions: mistakes fail the job although they are caught', async () => {
  let amount = 0;
  const mistakes: Record<string, (job: WorkerJob) => Promise<unknown>> = {
    'question-changed': ({ ask }) => ask('a', `Pay ${amount++}?`),
    'invalid-question': ({ ask }) => ask('a', 'Pay?', { choices: ['Yes', 'yes'] }),
  };
  for (const [code, mistake] of Object.entries(mistakes)) {
    await assert.rejects(
      new FakeJob('').run((job) => mistake(job).catch(String)),
      { code },
    );
  }
  await assert.rejects(new FakeJob('').ask('a', 'Pay?', Object(['Yes'])), TypeError);
});

test('questions: an answer that was acted on is never contradicted', async () => {
  const fake = new FakeJob('');
  let payments = 0;
  const handler: WorkerJobHandler = async ({ ask, step, sleep }) => {
    await ask('a', `How much after ${payments} payments?`);
    await step('pay', () => ++payments);
    await sleep('parcel', 60_000);
  };
  for (const amount of ['480', '48']) fake.answer('a', amount);

  await assert.rejects(fake.run(handler), { code: 'question-changed', message: /480/ });
});

test('questions: people see them together, and answer them', async () => {
  const [queue, bobs] = await sharedRoom('questions.turns', { queue: true, history: SMALL });
  const names = ['a', 'b'];
  const options = { choices: ['Yes', 'No'], allow: ['bob'], timeoutMs: 3_600_000 };
  await queue.work('pay', async ({ ask, step }) => {
    await Promise.all(names.map((name) => ask(name, 'Pay?', options).then((answer) => step(`pay ${name}`, () => answer))));
    return String(await ask('more', 'More?', { timeoutMs: 0 }));
  });
  const job = await bobs.submit('pay', '', { key: '17', rerunExpired: true });

  await until(async () => (await queue.questions()).length === 2 && (await job.question())?.mayAnswer === true);
  const [first] = await queue.questions();
  assert(first);
  const { id, askedAt, dueAt, ...terms } = first;
  assert.deepEqual(
    { ...terms, timeoutMs: Number(dueAt) - Number(askedAt) },
    { job: job.id, service: 'pay', name: 'a', text: 'Pay?', mayAnswer: false, ...options },
  );
  await assert.rejects(job.answer('maybe'), { code: 'invalid-answer' });
  names.reverse();
  assert(await job.answer('yes', { comment: 'gladly', question: id }));
  await until(async () => (await job.question())?.name === 'b' && (await job.stepValue('pay a')) !== undefined);
  assert.equal(await job.answer('yes', { question: id }), false);
  assert.deepEqual(await job.stepValue('pay a'), { text: 'Yes', comment: 'gladly', sender: bob.endpoint, senderName: 'bob' });
  assert.equal(await job.stepValue('pay b'), undefined);
  const second = (await job.question())?.id;
  await (await queue.job(job.id)).askAgain({ question: second });
  await until(async () => ![second, undefined].includes((await job.question())?.id));
  await assert.rejects(job.answer('no'), { code: 'question-not-named' });
  await job.answer('no', { question: (await job.question())?.id });
  assert.equal((await job.result()).text, 'undefined');
  assert.equal((await job.info()).phase, 'done');
});
