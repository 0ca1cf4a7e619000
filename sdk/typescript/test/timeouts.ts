// Native time-outs around steps, from one attempt to the next.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';
import { CallError, PermanentError, type WorkerJob } from 'unibus';
import { FakeJob } from 'unibus/testing';
import { open, SMALL, test } from './fixture.js';

const ADVICE =
  "A native time-out of an earlier run counts as the outcome of the step 'stock'. " +
  "Put the time-out inside the step's work, where it is an ordinary failure that each attempt tries again.";

/** Runs a step whose work ends only after a native time-out around it, and after `isOver` has aborted. */
function lateStep({ step }: WorkerJob, name: string, isOver: AbortSignal): Promise<string> {
  const work = async () => void (isOver.aborted || (await once(isOver, 'abort')));
  return Promise.race([step(name, work).then(() => 'in time'), pause(150).then(() => Promise.reject(new Error('Timed out')))]);
}

test('time-outs: one that the handler has acted on stays when a later one fails the attempt', async () => {
  const fake = new FakeJob('');
  const effects: string[] = [];
  const handler = async (job: WorkerJob) => {
    const end = new AbortController();
    try {
      const action = await lateStep(job, 'stock', end.signal).catch(() => 'refund');
      await job.step(action, () => effects.push(action));
      await lateStep(job, 'mail', end.signal);
    } finally {
      end.abort();
    }
  };
  await assert.rejects(fake.run(handler), /Timed out/);
  await fake.run(handler);
  assert.deepEqual(effects, ['refund']);
});

test('time-outs: one that is thrown again is forgotten, although the handler has just begun another step', async () => {
  const fake = new FakeJob('');
  const end = new AbortController();
  const handler = async (job: WorkerJob) => {
    try {
      return await lateStep(job, 'stock', end.signal);
    } catch (error) {
      await job.step('alert', () => 1);
      void job.step('metric', () => 1);
      end.abort();
      throw error;
    }
  };
  await assert.rejects(fake.run(handler), /Timed out/);
  assert.equal((await fake.run(handler)).text, 'in time');
});

test('time-outs: an attempt that fails after it has replayed one names the step', async () => {
  const lines: string[] = [];
  await using bus = await open({ log: (line) => lines.push(line), onError() {} });
  const queue = await bus.createRoom('timeouts.advice', { queue: true, history: SMALL });
  const long = 'x'.repeat(3000);
  const errors = [new Error(), new Error(), new CallError('long', long), new PermanentError('final', 'Give up')];
  await queue.work('order', async (job) => {
    const end = new AbortController();
    await lateStep(job, 'stock', end.signal).catch(() => job.step('alert', String));
    end.abort();
    throw errors[job.attempt - 1];
  });
  const job = await queue.submit('order', '', { backoffMs: 1 });
  await assert.rejects(job.result(), { code: 'final', message: 'Give up' });

  assert.deepEqual(
    (await queue.job(job.id)).errors?.map(({ code, message }) => [code, message]),
    [
      ['failed', 'the handler has failed with Error'],
      ['failed', `the handler has failed with Error\n${ADVICE}`],
      ['long', `${long.slice(0, 2047 - ADVICE.length)}\n${ADVICE}`],
      ['final', 'Give up'],
    ],
  );
  assert.deepEqual(
    lines.filter((line) => line.includes(ADVICE)),
    [`The job ${job.id} (service order, attempt 4) has failed. ${ADVICE}`],
  );
});
