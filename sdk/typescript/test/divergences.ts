// Replays that take another path. Each waits 5 s for a missing step, so the cases of one test run side by side.
import assert from 'node:assert/strict';
import type { WorkerJob } from 'unibus';
import { FakeJob } from 'unibus/testing';
import { Effects } from './effects.js';
import { open, SMALL, test, until } from './fixture.js';

/** Returns a handler with these steps, which then waits for a signal and has a last step. A name with `?` is independent. */
function handlerOf(names: string, effects: Effects): (job: WorkerJob) => Promise<void> {
  return async ({ step, waitForSignal }) => {
    for (const word of names.split(' ')) {
      const name = word.replace('?', '');
      await step(name, effects.work(name), { independent: word !== name });
    }
    await waitForSignal('go');
    await step('last', effects.work('last'));
  };
}

/** Runs the first version of a handler to its wait, and then the others. Gives the effects, and the steps named for each stuck run. */
async function deploy(first: string, ...later: string[]): Promise<string> {
  const [fake, effects] = [new FakeJob(''), new Effects()];
  await assert.rejects(fake.run(handlerOf(first, effects)), /would wait for ever/);
  fake.sendSignal('go');
  for (const names of later) {
    await fake.run(handlerOf(names, effects)).catch(({ code, message }) => {
      assert.equal(code, 'replay-diverged');
      effects.done.push(`(${message.match(/'.*?'/g).join(' ')})`);
    });
  }
  return effects.done.join(' ');
}

test('divergences: another path starts no work, and the job goes on after a corrected deployment', async (t) => {
  t.mock.method(console, 'warn', () => {});
  const cases = [
    [['a b', 'a renamed', 'a b'], "a b ('renamed' 'b') last"],
    [['a b', 'a added b', 'a added? b'], "a b ('added' 'b') added last"],
    [['a b c', 'a added? b other'], "a b c added ('other' 'c')"],
    [['a removed b', 'a b'], 'a removed b last'],
    [['a m1? m2?', 'a m3?'], 'a m1 m2 m3 last'],
    [['a m1 m2', 'a m3 b', 'a m3? b'], "a m1 m2 ('m3' 'm1') m3 b last"],
  ] as const;
  const results = await Promise.all(cases.map(([[first, ...later]]) => deploy(first, ...later)));
  assert.deepEqual(
    results,
    cases.map(([, expected]) => expected),
  );
});

test('divergences: a replay may return early, but not with a new step that cannot start', async () => {
  const [fake, effects] = [new FakeJob(''), new Effects()];
  await assert.rejects(fake.run(handlerOf('a b', effects)), /would wait for ever/);
  await fake.run(({ step }) => step('a', String));
  await assert.rejects(
    fake.run(({ step }) => step('a', String).then(() => void step('new', effects.work('new')))),
    { code: 'replay-diverged', message: /'new' without 'b'/ },
  );
  assert.deepEqual(effects.done, ['a', 'b']);
});

test('divergences: a handler that no longer catches a final error is stuck, and not failed', async () => {
  const [fake, effects] = [new FakeJob(''), new Effects()];
  const card = ({ step }: WorkerJob) => step('card', effects.work('card', { failures: 1 }));
  await fake.run((job) => card(job).catch(() => job.step('invoice', String)));
  await assert.rejects(fake.run(card), { code: 'replay-diverged', message: /'card' without 'invoice'/ });
});

test('divergences: a step whose error has failed the attempt binds nothing', async () => {
  const [fake, effects] = [new FakeJob(''), new Effects()];
  await assert.rejects(fake.run(({ step }) => step('primary', effects.work('primary', { failures: 1 }))));
  assert.equal((await fake.run(({ step }) => step('backup', effects.work('backup')))).text, 'backup');
});

test('divergences: a replay may join its children in another order', async () => {
  let runs = 0;
  await new FakeJob('', { children: { read: () => 'read' } }).run(async ({ spawnAll, join, step, sleep }) => {
    const children = await spawnAll('page', [{ service: 'read' }, { service: 'read' }]);
    await join(++runs > 2 ? children.reverse() : children);
    await step('sum', String);
    await sleep('replay', 1);
  });
  assert.equal(runs, 3);
});

test('divergences: the calls that a test makes itself bind no handler', async () => {
  const fake = new FakeJob('');
  await fake.step('b', () => 'stored');
  assert.equal((await fake.run(({ step }) => step('a', String).then(() => step('b', String)))).text, 'stored');
});

test('divergences: a stuck job keeps its only attempt, and goes on by itself', async () => {
  await using bus = await open({ log() {} });
  const queue = await bus.createRoom('replays.stuck', { queue: true, history: SMALL });
  const effects = new Effects();
  let names = 'a b';
  await queue.work('order', (job) => handlerOf(names, effects)(job), { parkAtOnce: true });
  const job = await queue.submit('order', '', { attempts: 1 });
  await until(async () => (await job.info()).phase === 'delayed');

  names = 'a added b';
  await job.signal('go');
  await until(async () => /'added' without 'b'.*independent/.test((await job.info()).stuck ?? ''));
  names = 'a added? b';
  await job.result();
  assert.deepEqual(effects.done, ['a', 'b', 'added', 'last']);
});
