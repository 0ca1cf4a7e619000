import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { App, PermanentError } from 'unibus';
import { FakeJob, FakeQueue } from 'unibus/testing';

function faked(t: TestContext): [App, FakeQueue] {
  const app = new App('fake.jobs', { executable: '/absent' });
  return [app, new FakeQueue(app, t)];
}

test('a fake queue records submissions, and honours keys, skips and debounce', async (t) => {
  const [app, queue] = faked(t);
  const ran: string[] = [];
  const note = (args: { id: number; text: string }) => void ran.push(args.text);
  const charge = app.task('charge', { key: 'id', tenant: 'id', tags: ['text'] }, note);
  const sync = app.task('sync', { ifBusy: 'skip' }, note);
  const index = app.task('index', { group: 'id', debounceMs: 5000 }, (args: { id: number; text: string }) => ran.push(args.text));

  const charges = await charge.submitAll([{ id: 1, text: 'a' }, charge.request({ id: 1, text: 'b' }, { priority: 1 })], { delayMs: 9 });
  const syncs = [await sync.submit({ id: 1, text: 'c' }), await sync.submit({ text: 'c', id: 1 }), await sync.submit({ id: 2, text: 'd' })];
  const replaced = await index.submit({ id: 1, text: 'e' });
  void index.submit({ id: 1, text: 'f' });
  assert.equal(ran.length, 0);
  await queue.drain();

  assert.deepEqual(ran, ['a', 'c', 'd', 'f']);
  assert.deepEqual(
    [...charges, ...syncs].map(({ duplicate }) => duplicate),
    [undefined, true, undefined, true, undefined],
  );
  assert.deepEqual(
    { ...queue.submitted[0] },
    {
      ...{ id: charges[0]?.id, task: 'charge', args: { id: 1, text: 'a' }, key: '1', group: undefined, tenant: '1', tags: { text: 'a' } },
      ...{ delayMs: 9, priority: 0, phase: 'done', attempts: 1, result: null, error: undefined },
    },
  );
  assert.deepEqual([queue.submitted.length, await replaced.result()], [4, 4]);
  assert.deepEqual(
    [(await charge.submit({ id: 1, text: 'g' })).duplicate, (await sync.submit({ id: 1, text: 'c' })).duplicate],
    [true, undefined],
  );
  for await (const { id } of (await app.queue()).searchJobs({ tags: { text: 'a' } })) ran.push(id);
  assert.deepEqual(ran.slice(4), [charges[0]?.id]);
});

test('an app finds a job by its id alone, and a failed one can be forgotten', async (t) => {
  const [app, queue] = faked(t);
  const half = app.task('half', { key: 'n' }, ({ n }: { n: number }) => {
    if (n % 2) throw new PermanentError('odd');
    return { half: n / 2 };
  });
  const [even, odd] = [await app.job((await half.submit({ n: 4 })).id), await half.submit({ n: 3 })];
  await queue.drain({ check: false });

  assert.deepEqual([(await even.info()).service, await even.result()], ['half', { half: 2 }]);
  assert.deepEqual([await even.forget(), await odd.forget(), (await half.submit({ n: 3 })).duplicate], [false, true, undefined]);
  await assert.rejects(app.job(odd.id), { code: 'job-not-found' });
});

test('a fake job without content serves the direct call of a task', async (t) => {
  const [app] = faked(t);
  const report = app.task('report', (_args, job) => job.step('write', () => 'written'));

  assert.equal((await new FakeJob().run((job) => report({}, job))).text, 'written');
});

test('a fake queue follows the retry policy, undoes, and tells a final failure', async (t) => {
  const [app, queue] = faked(t);
  const effects: string[] = [];
  const down = new Error('down');
  const failing = (name: string, options: object) =>
    app.task(name, options, async (_: object, job) => {
      await job.step('reserve', () => null, { undo: () => effects.push(`${name} released`) });
      if (job.isLastAttempt) effects.push(`${name} ${job.attempt}`);
      throw down;
    });
  const [plain, day] = [failing('plain', { attempts: 3 }), failing('day', { retryFor: '24h' })];
  const broken = app.task('broken', () => Promise.reject(new PermanentError('bad', 'It is bad')));

  await Promise.all([plain.submit(), day.submit(), day.submit({}, { attempts: 2 })]);
  await assert.rejects(queue.drain(), (error) => error === down);
  assert.deepEqual(effects, ['plain 3', 'plain released', 'day 36', 'day released', 'day 2', 'day released']);
  const job = await broken.submit();
  await queue.drain({ check: false });
  await assert.rejects(job.result(), { name: 'CallError', code: 'bad' });
  assert.equal(queue.submitted.at(-1)?.attempts, 1);
});

for (const retryFor of ['P1D', 'PT1440M', 'pt23h60m']) {
  test(`a fake queue retries for a day with ${retryFor}`, async (t) => {
    const [app, queue] = faked(t);
    await app.task('down', { retryFor }, () => Promise.reject(new Error('down'))).submit();
    await queue.drain({ check: false });
    assert.equal(queue.submitted[0]?.attempts, 36);
  });
}

test('a fake queue runs children, and leaves a job open for its answer, its cancel or its time-out', async (t) => {
  const [app, queue] = faked(t);
  const effects: string[] = [];
  const approve = app.task('approve', async (_: object, job) => {
    if (job.attempt === 1) throw new Error('once');
    return (await job.ask('ship', 'Ship it?', { choices: ['yes', 'no'], timeoutMs: 3_600_000 }))?.text ?? 'late';
  });
  const later = app.task('later', (args: { id: number }) => void effects.push(`later ${args.id}`));
  const order = app.task('order', { tenant: 'id' }, async (args: { id: number }, job) => {
    await job.step('reserve', () => effects.push(`reserve ${args.id}`), { undo: () => effects.push(`release ${args.id}`) });
    await job.sleep('pause', 60_000);
    const verdict = await (await approve.spawn(job)).result();
    await later.spawn(job, args, { delayMs: 1000 });
    return verdict;
  });

  const [answered, cancelled, forgotten] = await order.submitAll([{ id: 1 }, { id: 2 }, { id: 3 }]);
  await queue.drain();
  assert.deepEqual(
    queue.spawned.map(({ tenant, phase, attempts }) => `${tenant} ${phase} ${attempts}`),
    ['1 delayed 2', '2 delayed 2', '3 delayed 2'],
  );
  await assert.rejects(async () => answered?.result(), { code: 'deadline' });
  const asking = await approve.job(String((await (await app.queue()).questions())[0]?.job));
  await assert.rejects(asking.answer('perhaps'), { code: 'invalid-answer' });
  await asking.answer('yes');
  await cancelled?.cancel();

  assert.equal(await answered?.result(), 'yes');
  await assert.rejects(async () => cancelled?.result(), { code: 'cancelled' });
  await queue.drain({ timeouts: true });
  assert.equal(await forgotten?.result(), 'late');
  assert.deepEqual(effects.sort(), ['later 1', 'later 3', 'release 2', 'reserve 1', 'reserve 2', 'reserve 3']);
});

test('a fake queue takes signals, ends an endless chain, and gives the app its queue back', async (t) => {
  const [app, queue] = faked(t);
  const wait = app.task('wait', async (_: object, job) => (await Promise.race([job.waitForSignal('go'), job.ask('go', 'Go?')])).text);
  const again = app.task('again', async (): Promise<void> => void (await again.submit()));

  const job = await wait.submit();
  await queue.drain();
  await job.signal('go', 'now');
  assert.equal(await job.result(), 'now');
  await again.submit();
  await assert.rejects(queue.drain(), /1000 rounds/);
  await assert.rejects((await app.queue()).stats(), { code: 'not-faked' });
  assert.throws(() => new FakeQueue(app), /has a FakeQueue already/);
  queue.close();
  await assert.rejects(wait.submit(), { code: 'gateway-missing', mayBeStored: false });
});
