// Undos on fake jobs. UndoWorkersIT runs them in a queue.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { CallError, JobSleep, PermanentError, type WorkerJob } from 'unibus';
import { FakeJob } from 'unibus/testing';
import { test } from './fixture.js';

function order() {
  const [fake, effects] = [new FakeJob(''), [] as string[]];
  const work = (name: string) => {
    effects.push(`+${name}`);
    return name;
  };
  const reserve = (job: WorkerJob, name: string) => job.step(name, () => work(name), { undo: (value) => effects.push(`-${value}`) });
  const assertEnds = async (handler: (job: WorkerJob) => unknown, code: string, expected: string) => {
    await assert.rejects(fake.run(handler), { code });
    assert.equal(effects.join(' '), expected);
  };
  return { fake, effects, reserve, assertEnds };
}

test('a cancel undoes the fallback of a stored error, and starts nothing', async () => {
  const { fake, effects, reserve, assertEnds } = order();
  const card = () => {
    effects.push('card');
    throw new RangeError('declined');
  };
  const handler = async (job: WorkerJob) => {
    await reserve(job, 'a');
    await job.step('card', card).catch(() => reserve(job, 'invoice'));
    await job.sleep('pause', 3_600_000);
    try {
      await reserve(job, 'b');
      await job.waitForSignal('confirm');
    } catch (error) {
      if (error instanceof JobSleep) await reserve(job, 'fallback');
      throw error;
    }
  };
  await assert.rejects(fake.run(handler), /for ever/);

  fake.cancel();

  await assertEnds(handler, 'cancelled', '+a card +invoice +b -b -invoice -a');
  await assertEnds(handler, 'cancelled', '+a card +invoice +b -b -invoice -a');
});

test('a cancel lets a step with an undo finish', async () => {
  const { fake, effects, assertEnds } = order();
  const handler = async (job: WorkerJob) => {
    const work = async () => {
      fake.cancel();
      await sleep(1, undefined, { signal: job.signal });
      effects.push('+a');
    };
    await job.step('a', work, { undo: () => effects.push('-a') });
    effects.push('ship');
  };

  await assertEnds(handler, 'cancelled', '+a -a');
});

test('the final failure undoes all branches', async () => {
  const { effects, reserve, assertEnds } = order();
  const later = async (job: WorkerJob) => {
    await reserve(job, 'a');
    await job.sleep('pause', 1000);
    await reserve(job, 'c');
    effects.push('tail');
    throw new PermanentError('sold-out', 'Nothing is left');
  };

  await assertEnds(
    (job) => Promise.all([job.sleep('long', 3_600_000), later(job), reserve(job, 'b')]),
    'sold-out',
    '+a +b +c tail -c -b -a',
  );
});

test('an undo has the tries of its step, and the next run goes on', async (t) => {
  t.mock.method(console, 'warn', () => {});
  const { effects, reserve, assertEnds } = order();
  const undo = () => {
    if (effects.push('try') < 6) throw new CallError('busy', 'Try again');
  };
  const handler = async (job: WorkerJob) => {
    await reserve(job, 'a');
    await job.step('b', () => '', { attempts: 2, backoffMs: 3_600_000, undo });
    await reserve(job, 'c');
    throw new PermanentError('sold-out', 'Nothing is left');
  };

  await assertEnds(handler, 'busy', '+a +c -c try try');
  await assertEnds(handler, 'sold-out', '+a +c -c try try try -a');
});

test('a handler that succeeds undoes nothing', async () => {
  const { fake, effects, reserve } = order();

  await fake.run(async (job) => {
    await reserve(job, 'a');
    await assert.rejects(
      job.step('outer', () => reserve(job, 'inner')),
      { code: 'invalid-undo' },
    );
    const undo = () => {};
    await assert.rejects(
      job.step('optional', () => '', { undo, independent: true }),
      /do not make it independent/,
    );
    await assert.rejects(
      job.step('slow', () => job.sleep('nap', 30_000), { undo }),
      /wait after that step/,
    );
  });

  assert.deepEqual(effects, ['+a']);
});

test('a missing undo fails until the handler has it again', async () => {
  const { fake, reserve, assertEnds } = order();
  const handler = async (job: WorkerJob) => {
    await reserve(job, 'a');
    await reserve(job, 'b');
    await job.waitForSignal('confirm');
  };
  await assert.rejects(fake.run(handler), /for ever/);
  fake.cancel();

  await assertEnds((job) => reserve(job, 'b'), 'undo-missing', '+a +b -b');
  await assertEnds((job) => job.step('a', () => ''), 'undo-missing', '+a +b -b');
  await assertEnds((job) => job.step('a', () => '', { undo: () => job.step('inner', () => '') }), 'invalid-undo', '+a +b -b');
  await assertEnds(handler, 'cancelled', '+a +b -b -a');
});
