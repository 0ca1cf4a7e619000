import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import { json, PermanentError, type WorkerJob } from 'unibus';
import { FakeCall, FakeJob } from 'unibus/testing';
import { z } from 'zod';
import { alice, reported, test } from './fixture.js';

const refuse = () => Promise.reject(new Error('429'));

test('each use of a name is a step with the name that all languages derive', async (t) => {
  const warn = t.mock.method(console, 'warn', () => {});
  const long = '😀'.repeat(127);
  const fake = new FakeJob('');
  let runs = 0;
  const result = await fake.run(async ({ step, sleep }) => {
    await step('other', refuse).catch(String);
    const values: number[] = [];
    for (const name of ['send', 'send', 'send ↻2', long, long]) values.push(await step(name, () => runs++));
    await sleep('send', 1);
    return await step('other', () => values);
  });

  const hashed = '35323b225209c5017e00a05f4ad5e9be85d9a373b1367d697f23ee2f6538797c ↻02';
  assert.deepEqual(Object.keys(fake.steps), ['send', 'send ↻2', 'send ↻2 ↻1', long, hashed, 'other']);
  assert.deepEqual([result.json(), fake.sleeps, warn.mock.callCount()], [[0, 1, 2, 3, 4], { 'send ↻3': 1 }, 2]);
  await assert.rejects(
    fake.run(({ step }) => Promise.all([step('send', String), step('send', String)])),
    { code: 'step-overlap' },
  );
});

test('inner steps are neither skipped by a replay nor repeated by another try', async (t) => {
  t.mock.method(console, 'warn', () => {});
  const fake = new FakeJob('');
  let runs = 0;
  const result = await fake.run(async ({ step, sleep }) => {
    const send = () => step('send', () => ++runs);
    const first = await step('a', send);
    await sleep('nap', 1);
    for (const name of ['b', 'c']) await assert.rejects(step(name, () => send().then(refuse)));
    return [first, await step('c', send)];
  });

  assert.deepEqual([result.json(), fake.steps['c ↻0']], [[1, 3], '73656e64 3']);
});

test('a step that has begun finishes beside a failure, but not after a cancel', async () => {
  const fake = new FakeJob('');
  const pay = () => pause(20, 1);
  await assert.rejects(
    fake.run(({ step }) => Promise.all([step('a', pay), step('title', refuse)])),
    /429/,
  );
  assert.deepEqual(fake.steps, { a: 1 });
  const other = new FakeJob('');
  await assert.rejects(
    other.run(({ step }) => void step('stuck', () => new Promise(() => other.cancel()))),
    { code: 'cancelled' },
  );
});

test('a schema reads inputs, steps and results', async () => {
  const input = z.object({ lines: z.array(z.object({ due: z.coerce.date() })) });
  const order = { lines: [{ due: new Date(0) }] };
  const result = await new FakeJob(json(order)).run((job, got) => job.step('a', () => ({ lines: got.lines }), { type: input }), { input });
  assert.deepEqual(result.json(input).lines, order.lines);
  await assert.rejects(new FakeCall('{"lines":[{}]}').run(String, { input }), { code: 'invalid-input', message: /lines\.0\.due: / });
  const fake = new FakeJob('');
  await assert.rejects(
    fake.step('a', () => ({}), { type: input }),
    { code: 'invalid-value' },
  );
  assert.deepEqual(fake.steps, {});
});

test('the text of an error does not change how its job fails', async () => {
  const room = await alice.createRoom('steps.texts', { queue: true });
  const errors: Record<string, unknown> = {
    cut: new PermanentError('bad-file', '😀'.slice(0, 1)),
    long: new PermanentError('bad-file', 'x'.repeat(25 << 20)),
    bare: { message: Object.create(null) },
  };
  await using _worker = await room.work('read', ({ text }) => Promise.reject(errors[text]), { errorDetails: true });
  const before = reported.length;
  for (const [text, code, attempts] of [
    ['cut', 'bad-file', 1],
    ['long', 'bad-file', 1],
    ['bare', 'failed', 2],
  ] as const) {
    const job = await room.submit('read', text, { attempts: 2, backoffMs: 10 });
    await assert.rejects(job.result(), { code });
    assert.equal((await job.info()).errors?.length, attempts);
  }
  assert.equal(reported.splice(before).length, 2);
});

test('failures of jobs show their cause', async () => {
  const room = await alice.createRoom('steps.failures', { queue: true });
  const handler = ({ text }: WorkerJob) => (text === 'own' ? room.job('abcdef') : text === 'map' ? new Map() : refuse());
  await using _plain = await room.work('plain', handler);
  await using _open = await room.work('open', handler, { errorDetails: true });
  const before = reported.length;
  for (const [service, text, message, attempts] of [
    ['plain', '', /with Error\n {2}at refuse /, 2],
    ['open', '', /^Error: 429\n +at refuse/, 2],
    ['plain', 'own', /job-not-found/, 2],
    ['plain', 'map', /JSON has no Map/, 1],
  ] as const) {
    const job = await room.submit(service, text, { attempts: 2, backoffMs: 10 });
    await assert.rejects(job.result(), { message });
    assert.equal((await room.job(job.id)).errors?.length, attempts);
  }
  assert.equal(reported.splice(before).length, 7);
});

test('a success waits for a forgotten step, but not for the loser of a race', async (t) => {
  type Start = (job: WorkerJob, work: () => Promise<string>) => unknown;
  const awaiting: Start = async ({ step }, work) => await step('slow', work);
  const cases: [start: Start, isAwaited: boolean][] = [
    [({ step }, work) => void step('slow', work), true],
    [({ step }, work) => [step('slow', work).catch(String), step('other', String)][1], true],
    [(job, work) => void awaiting(job, work), true],
    [({ step }, work) => Promise.race([step('slow', work), step('other', String)]), false],
    [({ step }, work) => Promise.race([step('slow', work).catch(String), pause(1)]), false],
    [(job, work) => Promise.race([awaiting(job, work), job.sleep('patience', 1)]), false],
  ];
  const warn = t.mock.method(console, 'warn', () => {});
  // The minute after the handler's end passes at once. No other timer is mocked.
  const realTimeout = globalThis.setTimeout;
  t.mock.method(globalThis, 'setTimeout', (action: () => void, ms: number) => realTimeout(action, ms === 60_000 ? 20 : ms));

  for (const [start, isAwaited] of cases) {
    const fake = new FakeJob('');
    const work = () =>
      new Promise<string>((resolve) =>
        warn.mock.mockImplementation((line?: string) => void (line?.includes('waits for') && resolve('sent'))),
      );
    await fake.run(async (job) => void (await start(job, work)));
    assert.equal(fake.steps.slow, isAwaited ? 'sent' : undefined, String(start));
  }
});
