// Which errors of steps a replay throws again, and which steps a further attempt tries again.
import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import { CallError, PermanentError, RetryAfterError, type WorkerJob } from 'unibus';
import { FakeJob } from 'unibus/testing';
import { Effects, limitOf, Outage } from './effects.js';
import { open, SMALL, test } from './fixture.js';

const FINAL =
  "The error of the step 'ship' is final, since other steps have run after it. " +
  'If they do not depend on it, mark them as independent, and retry the job. If they do, as an undo does, submit a new job.';

function saga(effects: Effects, independent = false): (job: WorkerJob) => Promise<void> {
  return async ({ step }) => {
    await step('charge', effects.work('charge'));
    try {
      await step('ship', effects.work('ship', { failures: 1 }));
    } catch (error) {
      await step('refund', effects.work('refund'), { independent });
      throw error;
    }
  };
}

test('final errors: a caught one comes again with its class, after a wait and after a failed attempt', async () => {
  const effects = new Effects();
  const attempts = await effects.attempts(async ({ step, sleep }) => {
    await step('card', effects.work('card', { failures: 1 })).catch((error) => {
      assert(error instanceof Outage && error.status === 503);
      return step('invoice', effects.work('invoice'));
    });
    await sleep('replay', 1);
    await step('ship', effects.work('ship', { failures: 1 }));
  });
  assert.deepEqual([effects.done, attempts], [['invoice', 'ship'], 2]);
});

test('final errors: the first of two steps that succeeds stays the first', async () => {
  const effects = new Effects();
  await effects.attempts(async ({ step }) => {
    const north = step('north', effects.work('north', { failures: 1 }));
    const supplier = await Promise.any([north, step('south', effects.work('south', { ms: 20 }))]);
    await step(`order from ${supplier}`, effects.work('order'));
    await step('confirm', effects.work('confirm', { failures: 1 }));
  });
  assert.deepEqual(effects.done, ['south', 'order', 'confirm']);
});

test('final errors: an undone order is not shipped, also after a retry by hand', async (t) => {
  const warn = t.mock.method(console, 'warn', () => {});
  const [fake, effects] = [new FakeJob(''), new Effects()];
  for (const _ of [1, 2]) await assert.rejects(fake.run(saga(effects)), Outage);
  assert.deepEqual(effects.done, ['charge', 'refund']);
  assert.deepEqual(
    warn.mock.calls.map((call) => call.arguments[0].endsWith(FINAL)),
    [true, true],
  );
});

test('final errors: an independent step makes none, also if a deployment has made it so', async (t) => {
  t.mock.method(console, 'warn', () => {});
  const [always, later, fake] = [new Effects(), new Effects(), new FakeJob('')];
  assert.equal(await always.attempts(saga(always, true)), 2);
  await assert.rejects(fake.run(saga(later)), Outage);
  assert.equal(await later.attempts(saga(later, true), fake), 1);
  for (const { done } of [always, later]) assert.deepEqual(done, ['charge', 'refund', 'ship']);
});

test('final errors: a batch behind a limiter mends its failures in the second attempt', async () => {
  for (const all of [Promise.all, Promise.allSettled]) {
    const effects = new Effects();
    const attempts = await effects.attempts(async ({ step }) => {
      const limit = limitOf(3);
      const work = (n: number) => effects.work(`${n}`, { failures: Number(n >= 3 && n < (all === Promise.all ? 4 : 12)), ms: 5 });
      const calls = Array.from({ length: 15 }, (_, n) => limit(() => step(`${n}`, work(n))));
      await Reflect.apply(all, Promise, [calls]);
      await Promise.all(calls);
    });
    assert.deepEqual([effects.done.length, new Set(effects.done).size, attempts], [15, 15, 2]);
  }
});

test('final errors: no fallback starts after the handler has failed, since its error is then lost', async () => {
  const effects = new Effects();
  await effects.attempts(async ({ step }) => {
    const card = () => step('card', effects.work('card', { failures: 1, ms: 30 }));
    const pay = step('pay', () => card().catch(() => step('invoice', effects.work('invoice'))));
    await Promise.all([pay, step('other', effects.work('other', { failures: 1 }))]);
  });
  assert.deepEqual(effects.done.sort(), ['card', 'other']);
});

test('final errors: the use of a part that was not stored leaves the job stuck, whoever catches that', async () => {
  const effects = new Effects();
  const refuse = () => Promise.reject(Object.assign(new Error(), { response: new Response('{}', { status: 404 }) }));
  const handler = async ({ step, sleep }: WorkerJob) => {
    try {
      await step('update', refuse).catch(({ response }) => response.json());
    } catch {
      await step('give up', effects.work('give up'));
    }
    await sleep('replay', 1);
  };
  await assert.rejects(new FakeJob('').run(handler), { code: 'replay-diverged', message: /'update'.*response\.json/ });
  assert.deepEqual(effects.done, []);
});

test('final errors: a queue fails the job for good, with the code of the error and the reason', async () => {
  const lines: string[] = [];
  await using bus = await open({ log: (line) => lines.push(line), onError() {} });
  const queue = await bus.createRoom('errors.final', { queue: true, history: SMALL });
  const long = 'x'.repeat(3000);
  const errors: Record<string, Error> = {
    foreign: new Outage(),
    beside: new Outage(),
    long: new CallError('long', long),
    later: new RetryAfterError('busy', 'Later', 1),
    permanent: new PermanentError('final', 'Give up'),
  };
  await queue.work('order', async ({ step, text }) => {
    const refund = (error: unknown) => step('refund', String).then(() => Promise.reject(error));
    await Promise.all([
      step('ship', () => pause(20).then(() => Promise.reject(errors[text]))).catch(refund),
      text === 'beside' && step('mail', String),
    ]);
  });

  for (const [text, code, message, attempts] of [
    ['foreign', 'failed', FINAL, 1],
    ['beside', 'failed', FINAL, 2],
    ['long', 'long', `${long.slice(0, 2047 - FINAL.length)}\n${FINAL}`, 1],
    ['later', 'busy', `Later\n${FINAL}`, 1],
    ['permanent', 'final', 'Give up', 1],
  ] as const) {
    const job = await queue.submit('order', text, { backoffMs: 1 });
    await assert.rejects(job.result(), (error: CallError) => error.code === code && error.message.endsWith(message));
    assert.equal((await job.info()).errors?.length, attempts);
  }
  assert.equal(lines.filter((line) => line.endsWith(`has failed. ${FINAL}`)).length, 1);
});
