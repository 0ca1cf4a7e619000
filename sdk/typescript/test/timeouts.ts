// Native time-outs around steps, from one attempt to the next.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';
import type { WorkerJob } from 'unibus';
import { FakeJob } from 'unibus/testing';
import { test } from './fixture.js';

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

test('time-outs: one that is thrown again after independent steps is forgotten, whenever its step has ended', async () => {
  for (const endsEarly of [false, true]) {
    const [fake, end] = [new FakeJob(''), new AbortController()];
    const handler = async (job: WorkerJob) => {
      try {
        return await lateStep(job, 'stock', end.signal);
      } catch (error) {
        await job.step('alert', async () => endsEarly && (await pause(20, end.abort())), { independent: true });
        void job.step('metric', () => 1, { independent: true });
        end.abort();
        throw error;
      }
    };
    await assert.rejects(fake.run(handler), /Timed out/);
    assert.equal((await fake.run(handler)).text, 'in time');
  }
});

test('time-outs: one keeps its effect if the late step ends before the handler acts', async (t) => {
  t.mock.method(console, 'warn', () => {});
  const effects: string[] = [];
  await new FakeJob('').run(async ({ step, sleep }) => {
    const action = await Promise.race([step('stock', () => pause(400, 'ship')), pause(50, 'refund')]);
    await pause(500);
    await step(action, () => effects.push(action));
    await sleep('replay', 1);
  });
  assert.deepEqual(effects, ['refund']);
});
