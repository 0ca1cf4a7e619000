// Steps with their own tries.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { PermanentError, RetryAfterError, type StepOptions, type WorkerJob } from 'unibus';
import { FakeJob } from 'unibus/testing';
import { Effects, Outage } from './effects.js';
import { open, SMALL, test } from './fixture.js';
import { linesOf, NEW } from './scripted.js';

const HOUR = 3_600_000;

/** Gives the number of tries that a step has made when a sleep beside it ends. */
async function triesUntil(ms: number, options: StepOptions, error: Error = new Outage()): Promise<number> {
  let tries = 0;
  const work = () => Promise.reject(++tries && error);
  await new FakeJob('').run(({ step, sleep }) => Promise.race([step('ship', work, options), sleep('end', ms)]));
  return tries;
}

test('tries: a saga undoes nothing after passing errors, and its tries store no step', async () => {
  const [fake, effects] = [new FakeJob(''), new Effects()];
  await fake.run(async ({ step, sleep }) => {
    await step('ship', effects.work('ship', { failures: 4 }), { attempts: 5 }).catch(() => step('refund', effects.work('refund')));
    await sleep('replay', 1);
  });
  assert.deepEqual([effects.done, fake.steps, fake.sleeps], [['ship'], { ship: 'ship' }, { replay: 1 }]);
  assert.equal(await new FakeJob('').step('direct', effects.work('direct', { failures: 2 }), { attempts: 3 }), 'direct');
});

test('tries: the handler gets only the last error, and the next attempt has all tries again', async () => {
  const [fake, effects] = [new FakeJob(''), new Effects()];
  const handler = ({ step }: WorkerJob) => step('ship', effects.work('ship', { failures: 8 }), { attempts: 3 });
  for (const message of ['try 3', 'try 6']) await assert.rejects(fake.run(handler), { message });
  assert.equal((await fake.run(handler)).text, 'ship');
});

test('tries: a permanent error comes at once, and only the last failure or time-out is kept', async (t) => {
  const effects = new Effects();
  const refuse = t.mock.fn(() => Promise.reject(new PermanentError('declined', 'No')));
  const hang = t.mock.fn((signal: AbortSignal) => once(signal, 'abort').then(() => new Promise(() => {})));
  await new FakeJob('').run(async ({ step, sleep }) => {
    await assert.rejects(step('card', refuse, { attempts: 3 }), { code: 'declined' });
    await assert.rejects(step('kept', effects.work('kept', { failures: 9 }), { attempts: 3, keepFailure: true }), /try 3/);
    await assert.rejects(step('slow', hang, { attempts: 2, timeoutMs: 5 }), { code: 'step-timeout' });
    await sleep('replay', 1);
  });
  assert.deepEqual([refuse.mock.callCount(), effects.tries.get('kept'), hang.mock.callCount()], [1, 3, 2]);
});

test('tries: the pauses double up to an hour, unless the error gives its own', async () => {
  const attempts = 1000;
  assert.equal(await triesUntil(7500, { attempts }), 4);
  assert.equal(await triesUntil(3.6 * HOUR, { attempts, backoffMs: HOUR / 2 }), 5);
  assert.equal(await triesUntil(7 * HOUR, { attempts, backoffMs: 2 * HOUR }), 4);
  assert.equal(await triesUntil(950, { attempts }, new RetryAfterError(100)), 10);
});

test('tries: the next one finds the steps that were working inside the last', async () => {
  const effects = new Effects();
  await new FakeJob('').run(({ step }) => {
    const work = () => Promise.all([step('slow', effects.work('slow', { ms: 30 })), step('flaky', effects.work('flaky', { failures: 2 }))]);
    return step('both', work, { attempts: 3 });
  });
  assert.deepEqual(effects.done, ['slow', 'flaky']);
});

test('tries: none follows a fallback inside the step', async () => {
  const effects = new Effects();
  const handler = ({ step }: WorkerJob) => {
    const pay = async () => {
      await step('card', effects.work('card', { failures: 1 })).catch(() => step('invoice', effects.work('invoice')));
      await effects.work('mail', { failures: 1 })();
    };
    return step('pay', pay, { attempts: 3 });
  };
  assert.deepEqual([await effects.attempts(handler), effects.done], [2, ['invoice', 'mail']]);
});

test('tries: only long pauses are saved at once, and at most five', async () => {
  const saves = async (backoffMs: number) => {
    const lines = await linesOf(NEW, ({ step }) => step('a', new Effects().work('a', { failures: 9 }), { attempts: 10, backoffMs }));
    return lines.filter((line) => line === 'runs.save').length;
  };
  assert.deepEqual([await saves(1), await saves(5000)], [0, 5]);
});

test('tries: wrong options are refused', async () => {
  for (const options of [{ attempts: 0 }, { attempts: 1.5 }, { attempts: 1001 }, { backoffMs: -1 }]) {
    await assert.rejects(new FakeJob('').step('a', String, options), RangeError);
  }
});

test('tries: in a queue, they outlast parking, and use up no attempt and few steps', async () => {
  await using bus = await open({ log() {} });
  const queue = await bus.createRoom('steps.tries', { queue: true, history: SMALL });
  let tries = 0;
  const ship = () => (++tries < 9 ? Promise.reject(new RetryAfterError(150)) : 'shipped');
  await queue.work('order', ({ step }) => step('ship', ship, { attempts: 1000 }), { parkAtOnce: true });
  const job = await queue.submit('order', '', { attempts: 1 });

  assert.deepEqual([(await job.result()).text, tries], ['shipped', 9]);
  assert(((await job.info()).steps?.length ?? 0) <= 6);
});
