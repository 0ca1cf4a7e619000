// What a worker logs about a handler, and what follows when unibus refuses a value or an argument.
import assert from 'node:assert/strict';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { CallError, PermanentError, RetryAfterError } from 'unibus';
import { FakeJob } from 'unibus/testing';
import { open, SMALL, test } from './fixture.js';

test('errors need no code', async () => {
  const cases: [CallError & { delayMs?: number }, string][] = [
    [new PermanentError('no such order', { cause: 17 }), 'failed|no such order|17|'],
    [new PermanentError('no such order', '17'), 'failed|no such order: 17||'],
    [new PermanentError('expired'), 'failed|expired||'],
    [new CallError('declined'), 'declined|declined||'],
    [new CallError('declined', '', { cause: 17 }), 'declined||17|'],
    [new RetryAfterError('too busy', 30, { cause: 17 }), 'failed|too busy|17|30'],
    [new RetryAfterError(0), 'failed|The handler has failed||0'],
  ];
  for (const [{ code, message, cause, delayMs }, expected] of cases) assert.equal([code, message, cause, delayMs].join('|'), expected);
  assert.throws(() => new RetryAfterError('too busy', Number.NaN), RangeError);
});

test('a step keeps a failure that has no text', async (t) => {
  const charge = t.mock.fn(() => Promise.reject(Object.create(null)));
  await new FakeJob('').run(async ({ step, sleep }) => {
    await assert.rejects(step('card', charge, { keepFailure: true }), PermanentError);
    await sleep('nap', 1);
  });

  assert.equal(charge.mock.callCount(), 1);
});

test('a late step is logged, and neither an undo nor a step beside the wait is', async (t) => {
  const warn = t.mock.method(console, 'warn', () => {});
  await new FakeJob('').run(async ({ step, sleep }) => {
    await Promise.allSettled([sleep('nap', 1).catch(() => step('undo', String)), step('a', String).then(() => step('b', String))]);
    await nextTurn();
    await step('late', String);
  });

  assert.equal(warn.mock.callCount(), 1);
  assert.match(String(warn.mock.calls[0]?.arguments), /'late'.*before the wait/);
});

test('a Map and an object name children by their keys', async () => {
  const fake = new FakeJob('');
  await fake.spawnAll('a', new Map([['de', { service: 'read' }]]));
  await fake.spawnAll('b', { da: { service: 'read' } });

  assert.equal(fake.spawned.map(({ name }) => name).join(), 'a[de],b[da]');
});

test('a worker fails a wrong argument at once', async () => {
  await using bus = await open({ onError() {} });
  const room = await bus.createRoom('steps.careless', { queue: true, history: SMALL });
  await room.work('careless', async ({ step, sleep, progress, emit, text }) => {
    await assert.rejects(
      step('kept', () => JSON.parse(''), { keepFailure: true }),
      { code: 'failed', message: /^SyntaxError: / },
    );
    await step('parse', () => JSON.parse('')).catch(String);
    await sleep('nap', 50);
    if (text === 'in parts') await emit('x'.repeat(25 << 20));
    await (text === 'progress' ? progress('x'.repeat(300)) : sleep('back', -1));
  });

  for (const text of ['progress', 'sleep', 'in parts']) {
    const job = await room.submit('careless', text, { backoffMs: 10 });
    await assert.rejects(job.result(), { message: new RegExp(text) });
    assert.equal((await room.job(job.id)).errors?.length, 1);
  }
});

test('a failure names its job to the listener, and its innermost step in the story', async () => {
  const contexts: unknown[] = [];
  const thrown = new RangeError('no route');
  await using bus = await open({ onError: (_, context) => contexts.push(context) });
  const room = await bus.createRoom('steps.thrower', { queue: true, history: SMALL });
  await room.work('order', async ({ step, attempt }) => {
    const cause = await step('order', () => step('charge', () => Promise.reject(thrown))).catch((error) => error);
    throw cause === thrown && attempt === 1 ? new Error('no order', { cause }) : new TypeError('other');
  });

  const job = await room.submit('order', '', { attempts: 2, backoffMs: 10 });
  await assert.rejects(job.result());

  assert.deepEqual(
    (await room.job(job.id)).errors?.map(({ message }) => message.replace(/\n {2}at .*/g, '')),
    ["the handler has failed with Error\nThe step 'charge' has thrown this error.", 'the handler has failed with TypeError'],
  );
  assert.deepEqual(contexts[1], { service: 'order', job: { id: job.id, attempt: 2 } });
});
