import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:net';
import { createInterface } from 'node:readline';
import { App, json } from 'unibus';
import { z } from 'zod';
import { alice, env, SMALL, socketPath, test, until } from './fixture.js';
import { LIMITS } from './scripted.js';

test('an app connects at its first use, and runs its tasks with their policies, children, schedules and metrics', async () => {
  const log: string[] = [];
  await using app = new App('tasks.shop', { env, log: (line) => log.push(line), onError() {} });
  let [working, most] = [0, 0];
  const row = app.task('row', { input: z.object({ n: z.number('not 4111') }), tenant: 'n' }, async ({ n }, job) => {
    most = Math.max(most, ++working);
    await job.step('work', () => until(() => most === 2));
    working--;
    return `${n} of ${job.tenant}`;
  });
  const rows = app.task('rows', async (args: { count: number }, job) => {
    const children = await row.spawnAll(
      job,
      Array.from({ length: args.count }, (_, n) => ({ n })),
    );
    return [await (await row.spawn(job, { n: 9 })).result(), ...(await children.results())];
  });
  const flaky = app.task('flaky', { retryFor: '1h', attempts: 7, backoffMs: 1 }, (_: object, job) => {
    if (!job.isLastAttempt) throw new Error('down');
    return job.attempt;
  });
  app.task('report', { cron: '30 2 * * *', zone: 'Europe/Berlin' }, () => {});

  const first = flaky.submit({}, { timeoutMs: 0 }); // starts the gateway
  await assert.rejects(first, { code: 'room-not-found', mayBeStored: false, message: /unibus room create tasks.shop --queue/ });
  const queue = await alice.createRoom('tasks.shop', { queue: true, history: SMALL });
  const tags = { 'scheduled-by': 'code' };
  await queue.schedule('flaky', { service: 'flaky', cron: '* * * * * *', tags });
  await until(async () => Number((await queue.schedules())[0]?.nextAt) < Date.now());
  await queue.schedule('gone', { service: 'gone', cron: '@yearly', tags });
  await queue.schedule('rows', { service: 'rows', cron: '@yearly' });
  const [own, chosen] = await flaky.submitAll([{}, flaky.request({}, { attempts: 2 })]);
  const running = app.run({ concurrency: 2, metrics: '127.0.0.1:0' });

  assert.deepEqual([await own?.result(), await chosen?.result()], [7, 2]);
  assert.deepEqual(await (await rows.submit({ count: 3 })).result(), ['9 of 9', '0 of 0', '1 of 1', '2 of 2']);
  assert.equal(most, 2);
  assert.deepEqual((await (await queue.submit('row', '{"n": 5}')).result()).json(), '5 of undefined');
  await assert.rejects((await queue.submit('row', json({ n: '4111' }))).result(), { code: 'invalid-input', message: /'row': n$/ });
  await assert.rejects((await queue.submit('rows', '[1]')).result(), { code: 'invalid-input' });

  await until(() => log.some((line) => line.includes('working on tasks.shop')));
  assert.deepEqual((await queue.schedules()).map(({ name, zone, tags }) => [name, zone, tags]).sort(), [
    ['gone', 'UTC', tags],
    ['report', 'Europe/Berlin', tags],
    ['rows', 'UTC', undefined],
  ]);
  assert.equal((await queue.stats()).services.find(({ service }) => service === 'flaky')?.doneTotal, 2, 'the missed tick has made no job');
  assert.match(log.join('\n'), /removed the schedule flaky.*unibus job unschedule tasks.shop gone/s);
  const metrics = await fetch(String(/http:\S+metrics/.exec(log.join('\n'))));
  assert.match(await metrics.text(), /unibus_worker_attempts_total{[^}]*service="flaky"/);
  await app.close();
  await running;
});

test('the error of a submission says whether the job may be stored', async () => {
  const path = socketPath(randomUUID());
  const seen: { service: string; timeout_ms: number }[] = [];
  let greet = () => {};
  await using _server = createServer((socket) => {
    const say = (message: object) => socket.write(`${JSON.stringify(message)}\n`);
    createInterface(socket).on('line', (line) => {
      const { id, method, params } = JSON.parse(line);
      if (method === 'hello') greet = () => say({ id, result: { protocol: 1, version: '0.8.0', limits: LIMITS } });
      if (method === 'rooms.join') say({ id, result: { room_id: 'r', queue: true } });
      if (method?.startsWith('jobs.submit')) seen.push(params);
      if (params.service === 'lost') socket.destroy();
      else if (params.service && params.service !== 'silent') say({ id, error: { message: '', data: { code: params.service } } });
    });
  }).listen(path);
  await using app = new App('r', { env: { UNIBUS_GATEWAY: path }, log() {} });
  const early = app.task('early', () => {});
  const greeted = async () => {
    const last = greet;
    await until(() => greet !== last);
  };

  await Promise.all([assert.rejects(early.submit({}, { timeoutMs: 20 }), { code: 'not-sent', mayBeStored: false }), greeted()]);
  greet();
  const queue = await app.queue();
  await assert.rejects(queue.submit('queue-full', '', { timeoutMs: 5000 }), { code: 'queue-full', mayBeStored: false });
  await assert.rejects(queue.submit('outcome-unknown'), { mayBeStored: true });
  await assert.rejects(queue.submit('silent', '', { timeoutMs: 20 }), { code: 'outcome-unknown', mayBeStored: true });
  await Promise.all([assert.rejects(queue.submit('lost'), { name: 'GatewayError', mayBeStored: true }), greeted()]);
  await assert.rejects(queue.submit('late', '', { timeoutMs: 20 }), { code: 'not-sent', mayBeStored: false });
  await assert.rejects(early.submitAll([{}], { timeoutMs: 20 }), { name: 'BulkSubmitError', code: 'not-sent', mayBeStored: false });
  greet();
  await assert.rejects(queue.submit('not-sent', '', { timeoutMs: 5000 }), { mayBeStored: false });

  assert.deepEqual(
    seen.map(({ service }) => service),
    ['queue-full', 'outcome-unknown', 'silent', 'lost', 'not-sent'],
  );
  assert(Number(seen[0]?.timeout_ms) <= 5000);
});
