// An answered question whose text new code has changed, beside other waits.
import assert from 'node:assert/strict';
import type { Room, SubmittedJob, WorkerJob } from 'unibus';
import { open, SMALL, test, until } from './fixture.js';

const QUEUE = { queue: true, history: SMALL };

/** Answers the questions of a job until it asks `legal`, and gives it to new code, which has another text for `sales`. */
async function withChangedText(
  queue: Room,
  handler: (job: WorkerJob, text: string) => unknown,
  answered = ['sales'],
): Promise<SubmittedJob> {
  const old = await queue.work('order', (job) => handler(job, 'Publish?'));
  const job = await queue.submit('order');
  for (const name of answered) {
    await untilAsked(queue, name);
    await job.answer('yes', { question: (await job.question())?.id });
  }
  await untilAsked(queue, 'legal');
  await old.close({ graceMs: 600_000 });
  await queue.work('order', (job) => handler(job, 'Publish it?'));
  return job;
}

function untilAsked(queue: Room, name: string): Promise<void> {
  return until(async () => (await queue.questions()).some((question) => question.name === name));
}

test('changed questions: a signal still ends the job if nothing rests on the old answer', async () => {
  await using bus = await open();
  const queue = await bus.createRoom('changed.unused', QUEUE);
  const order = ({ ask, waitForSignal }: WorkerJob, text: string) => {
    const approve = async () => [await ask('sales', text), await ask('finance', 'Cheap?'), await ask('legal', 'Lawful?')];
    return Promise.race([approve(), waitForSignal('stop').then(() => 'stopped')]);
  };
  const job = await withChangedText(queue, order, ['sales', 'finance']);
  await job.signal('stop');
  assert.equal((await job.result()).text, 'stopped');
});

test('changed questions: after a step, the other outcomes wait for the new answer, and the worker says so', async () => {
  const lines: string[] = [];
  await using bus = await open({ log: (line) => lines.push(line) });
  const queue = await bus.createRoom('changed.used', QUEUE);
  const effects: string[] = [];
  const job = await withChangedText(queue, async ({ ask, step, waitForSignal }, text) => {
    const stop = waitForSignal('stop').then(() => 'cancel');
    const action = await Promise.race([ask('sales', text).then(() => 'print'), stop]);
    await step(action, () => effects.push(action));
    return await Promise.race([ask('legal', 'Lawful?'), stop]);
  });
  await job.signal('stop');
  const warnings = () => lines.filter((line) => /'signal stop'.*'ask sales'.*answer that question again, or cancel the job/.test(line));
  await until(() => warnings().length > 0);
  await untilAsked(queue, 'sales');
  await job.answer('yes', { question: (await queue.questions()).find(({ name }) => name === 'sales')?.id });

  assert.deepEqual([(await job.result()).text, effects], ['cancel', ['print']]);
});
