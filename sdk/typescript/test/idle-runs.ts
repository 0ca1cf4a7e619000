// Runs that wait in a real queue: their slots, their parking and their drain.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';
import { RetryAfterError, type Room, type WorkerJob } from 'unibus';
import { alice, open, SMALL, sharedGateway, socketPath, test, testBus, until } from './fixture.js';

const QUEUE = { queue: true, history: SMALL };

test('idle runs: one parks after its late step, and says what comes too late', async () => {
  const lines: string[] = [];
  await using bus = await open({ log: (line) => lines.push(line) });
  const queue = await bus.createRoom('idle.park', QUEUE);
  let mails = 0;
  await queue.work('order', async ({ waitForSignal, step }) => {
    const mail = pause(100).then(() => step('mail', () => ++mails));
    return `${(await waitForSignal('go')).text} ${await mail}`;
  });
  await queue.work('slow', async ({ waitForSignal, signal }) => {
    void waitForSignal('stop');
    await once(signal, 'abort');
    return await pause(20, 'lost');
  });
  const [job] = await Promise.all([queue.submit('order'), queue.submit('slow')]);

  await until(async () => (await queue.job(job.id)).phase === 'delayed');
  assert.deepEqual([mails, (await queue.job(job.id)).awaitedSignal], [1, 'go']);
  await job.signal('go', 'yes');
  assert.equal((await job.result()).text, 'yes 1');
  await until(() => lines.some((line) => /\(service slow, attempt 1\) has returned its result/.test(line)));
});

test('idle runs: a drain costs no attempt, withdraws nothing, and keeps each decision', async () => {
  const queue = await alice.createRoom('idle.drain', QUEUE);
  const effects: string[] = [];
  const pay = () => Promise.reject(new RetryAfterError('busy', `${effects.push('card')}`, 7));
  const handler = async ({ step, ask, sleep, withdraw, attempt }: WorkerJob) => {
    await assert.rejects(
      step('pay', () => step('inner', String).then(pay), { keepFailure: true }),
      { delayMs: 7, message: '1' },
    );
    const action = await Promise.race([step('stock', () => pause(300, 'ship')), pause(100, 'refund')]);
    await step(action, () => effects.push(action));
    await Promise.race([ask('first', 'Pay?'), sleep('patience', 50)]);
    assert(await withdraw('first'));
    await step('race', () => Promise.race([ask('inside', 'Pay?'), sleep('short', 50)]));
    try {
      return `${(await ask('second', 'Pay?')).text} ${attempt}`;
    } finally {
      await withdraw('second');
    }
  };
  const isAsking = async () => (await queue.questions()).map(({ name }) => name).join() === 'second';
  const service = await queue.work('order', handler);
  const job = await queue.submit('order', '', { attempts: 1 });
  await until(isAsking);

  await service.close({ graceMs: 600_000 });
  await until(isAsking);
  await job.answer('yes', { question: (await job.question())?.id });
  await using _next = await queue.work('order', handler);
  assert.deepEqual([(await job.result()).text, effects], ['yes 1', ['card', 'refund']]);
});

test('idle runs: those that go on stay within the concurrency of each program', async () => {
  const env = { UNIBUS_PROFILE: await testBus.profile('sharer'), UNIBUS_GATEWAY: socketPath('idle') };
  await using _gateway = await sharedGateway(env.UNIBUS_PROFILE, env.UNIBUS_GATEWAY);
  await using first = await open({ env });
  await using second = await open({ env });
  const queue = await first.createRoom('idle.slots', QUEUE);
  const begun = new Set<string>();
  const offer = (room: Room) => {
    let working = 0;
    const work = async () => {
      const seen = ++working;
      await pause(20);
      working--;
      return seen;
    };
    const handler = ({ id, waitForSignal, step }: WorkerJob) => {
      begun.add(id);
      return Promise.all([pause(50).then(() => step('beside', work)), waitForSignal('go')]).then(
        async ([seen]) => seen * (await step('after', work)),
      );
    };
    return room.work('order', handler, { concurrency: 1 });
  };
  await offer(queue);
  const submit = () => queue.submitAll(Array.from({ length: 8 }, () => ({ service: 'order' })));
  const jobs = await submit();
  await until(() => begun.size === jobs.length);
  await offer(await second.room(queue.roomId));
  jobs.push(...(await submit()));
  await until(() => begun.size === jobs.length);

  await Promise.all(jobs.map((job) => job.signal('go')));
  for (const job of jobs) assert.equal((await job.result()).text, '1');
});

test('idle runs: a replay reads several pages in any order, and may leave out a step', async () => {
  const queue = await alice.createRoom('idle.pages', QUEUE);
  await using _ = await queue.work('pages', async ({ step, attempt }) => {
    let ends = '';
    for (const name of attempt === 1 ? 'abcdefghijkl' : 'kaebjcidhfg') {
      ends += (await step(name, () => `${name}${attempt}`.repeat(50_000))).slice(-2);
    }
    if (attempt === 1) throw new RetryAfterError('again', '', 0);
    return ends;
  });

  assert.equal((await (await queue.submit('pages')).result()).text, 'k1a1e1b1j1c1i1d1h1f1g1');
});

test('idle runs: with parkAtOnce, the concurrency bounds the living handlers', async () => {
  const queue = await alice.createRoom('idle.at-once', QUEUE);
  let [living, most] = [0, 0];
  const handler = async ({ waitForSignal }: WorkerJob) => {
    most = Math.max(most, ++living);
    await waitForSignal('go').finally(() => living--);
  };
  await using _ = await queue.work('order', handler, { concurrency: 2, parkAtOnce: true });
  const jobs = await queue.submitAll(Array.from({ length: 6 }, () => ({ service: 'order' })));
  for (const { id } of jobs) await until(async () => (await queue.job(id)).phase === 'delayed');
  for (const job of jobs) await job.signal('go').then(() => job.result());

  assert(most <= 2, `${most} handlers have lived at once`);
});

test('idle runs: a hold does not count towards the time limit', async () => {
  const queue = await alice.createRoom('idle.held', QUEUE);
  await using _ = await queue.work('order', async ({ step, attempt }) => {
    const gate = new AbortController();
    const fast = pause(attempt === 1 ? 1000 : 4000).then(() => step('fast', () => 'fast'));
    const winner = await Promise.race([step('slow', () => once(gate.signal, 'abort').then(() => 'slow')), fast]);
    await step('after', () => gate.abort());
    if (attempt === 1) throw new Error('again');
    return winner;
  });

  const job = await queue.submit('order', '', { attempts: 2, backoffMs: 1, timeLimitMs: 3000 });
  assert.equal((await job.result()).text, 'fast');
});
