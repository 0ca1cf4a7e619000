import assert from 'node:assert/strict';
import { json, PermanentError, type Values, type WorkerJob } from 'unibus';
import { FakeJob, FakeValues } from 'unibus/testing';
import { alice, bob, next, SMALL, sharedRoom, test, until } from './fixture.js';

function double(job: WorkerJob): number {
  if (job.text === 'odd') throw new PermanentError('no-number', 'give a number');
  return 2 * Number(job.text);
}

/** Handlers with the result or the code that both a queue and a fake give them. Each job gets the signal `go`. */
const cases: [string, (job: WorkerJob) => Promise<unknown>][] = [
  [
    'n[0] 2,n[1] no-number,n ↻2 deadline',
    async ({ spawn, spawnAll, joinSettled }) => {
      const ended = await joinSettled(
        await spawnAll(
          'n',
          ['1', 'odd'].map((body) => ({ service: 'double', body })),
        ),
      );
      const open = await joinSettled([await spawn('n', 'nobody')], { timeoutMs: 20 });
      return [...ended, ...open].map(({ name, result, error }) => `${name} ${error ? error.code : result.json()}`).join();
    },
  ],
  ['[]', async ({ spawnAll, join }) => join(await spawnAll('none', []))],
  ['deadline', async ({ spawn, join }) => join([await spawn('a', 'nobody')], { timeoutMs: 0 })],
  ['child-unknown', ({ join }) => join([{ name: 'a', id: '' }])],
  ['no-number', ({ spawn }) => spawn('a', 'double', 'odd')],
  ['sent', ({ spawn }) => Promise.all([spawn('a', 'double', '1'), spawn('b', 'double', 'odd', { delayMs: 60_000 })]).then(() => 'sent')],
  ['invalid-child', ({ spawn }) => spawn('a', 'double', '', Object({ key: 'k' }))],
  ['undefined', async ({ waitForSignal }) => String(await waitForSignal('go', { allow: [bob.endpoint], timeoutMs: 20 }))],
  ['signal-name-reused', ({ waitForSignal }) => waitForSignal('go').then(() => waitForSignal('go'))],
  ['step-overlap', ({ waitForSignal }) => Promise.all([waitForSignal('go'), waitForSignal('go')])],
  ['yes', ({ waitForSignal }) => Promise.race([waitForSignal('stop'), waitForSignal('go')])],
  ['yes', ({ waitForSignal, sleep }) => Promise.any([sleep('a', 600_000), waitForSignal('go')])],
  ['short', ({ sleep }) => Promise.race([sleep('long', 600_000), sleep('short', 20).then(() => 'short')])],
  [
    '["2","4"]',
    ({ step, spawn, join }) =>
      Promise.all(['1', '2'].map((n) => step(`tool ${n}`, async () => (await join([await spawn(n, 'double', n)]))[0].text))),
  ],
];

function outcomeOf(result: Promise<{ text: string }>): Promise<string> {
  return result.then(
    ({ text }) => text,
    ({ code }) => code,
  );
}

test('flows: a queue joins children, hears signals, and repeats no permanent failure', async () => {
  const queue = await alice.createRoom('flows.cases', { queue: true });
  const jobs = await queue.submitAll(cases.map((_, index) => ({ service: 'case', body: json(index), backoffMs: 600_000 })));
  await Promise.all(jobs.map((job) => job.signal('go', 'yes')));
  await using _children = await queue.work('double', double);
  await using _parents = await queue.work('case', (job) => cases[job.json<number>()]?.[1](job), { concurrency: 1 });

  for (const [index, job] of jobs.entries()) assert.equal(await outcomeOf(job.result()), cases[index]?.[0]);
});

test('flows: a fake job does what a queue does', async (t) => {
  t.mock.method(console, 'warn', () => {});
  for (const [expected, handler] of cases) {
    const fake = new FakeJob('', { children: { double } });
    assert.deepEqual([fake.sendSignal('go', 'yes'), fake.sendSignal('go', 'yes')], [true, false]);
    assert.throws(() => fake.sendSignal('go', 'no'), { code: 'signal-repeated' });
    assert.equal(await outcomeOf(fake.run(handler)), expected);
  }
});

test('flows: a fake job shows its replays, and never hangs', async () => {
  const fake = new FakeJob('', { children: { double } });
  const handler = async ({ emit, spawn, join, waitForSignal }: WorkerJob) => {
    await emit('run');
    await join([await spawn('a', 'double', '4', { priority: 2 })]);
    await waitForSignal('go');
  };

  await assert.rejects(fake.run(handler), /sendSignal\('go'\)/);
  assert.equal(fake.emitted.map(({ text }) => text).join(), 'run,run');
  assert.equal(fake.spawned.map(({ name, text, priority }) => [name, text, priority]).join(), 'a,4,2');
  await assert.rejects(new FakeJob('').run(handler), /a handler for 'double'/);
  await assert.rejects(fake.waitForSignal('go', { timeoutMs: Number.NaN }), RangeError);
});

test('flows: a fake job ends a handler that waits again after each time-out', async (t) => {
  t.mock.method(console, 'warn', () => {});
  const steps = Object.fromEntries(Array.from({ length: 990 }, (_, index) => [index, '']));
  const remind = async ({ waitForSignal }: WorkerJob) => {
    for (let turn = 0; turn < 20; turn++) await waitForSignal('go', { timeoutMs: 1 });
  };
  const poll = async ({ spawn, joinSettled }: WorkerJob) => {
    const child = await spawn('a', 'nobody');
    for (let turn = 0; turn < 20; turn++) await joinSettled([child], { timeoutMs: 1 });
  };

  for (const handler of [remind, poll]) await assert.rejects(new FakeJob('', { steps }).run(handler), { code: 'too-many-steps' });
});

test('flows: a fake child that waits stays open', async (t) => {
  const ask = t.mock.fn((child: WorkerJob) => child.waitForSignal('go'));
  const fake = new FakeJob('', { children: { ask } });
  const joining = (timeoutMs?: number) => fake.run(async ({ spawn, join }) => join([await spawn('a', 'ask')], { timeoutMs }));

  await assert.rejects(joining(), /would wait for ever/);
  await assert.rejects(joining(1), { code: 'deadline' });
  assert.equal(ask.mock.callCount(), 1);
});

test('flows: a new queue has output and signals, and an upgrade changes nothing', async () => {
  const [queue, ofBob] = await sharedRoom('flows.upgrade', { queue: true, history: SMALL });
  assert.deepEqual([queue.flows, ofBob.flows], [true, true]);
  await using _service = await queue.work('ask', async ({ emit, waitForSignal }) => {
    for (const word of ['may', 'I']) void emit(word);
    return (await waitForSignal('approve', { allow: [bob.endpoint] })).senderName;
  });
  const job = await ofBob.submit('ask');
  await using output = job.output();
  assert.deepEqual([(await next(output)).text, (await next(output)).text], ['may', 'I']);

  await queue.upgrade();
  assert.deepEqual([await job.signal('other'), await job.signal('other')], ['pending', false]);
  await until(async () => (await job.info()).awaitedSignal === 'approve');
  assert.equal(await job.signal('approve'), true);
  assert.equal((await job.result()).text, 'bob');
});

async function useValues(values: Values): Promise<void> {
  const first = await values.put('a/1', json([1]), { ifVersion: 0 });
  await using changes = await values.watch('a/');
  assert.deepEqual((await next(changes)).value?.json(), [1]);
  await values.put('b', Uint8Array.of(255));
  assert.deepEqual((await values.get('b'))?.data, Uint8Array.of(255));
  assert.equal((await values.list('a/')).map(({ name, version, writerName }) => [name, version, writerName]).join(), `a/1,${first},alice`);

  await assert.rejects(values.put('a/1', '', { ifVersion: 0 }), { code: 'value-changed' });
  await assert.rejects(values.put('a/1', '', { ifVersion: Number.NaN }), RangeError);
  await assert.rejects(values.put('a/1', new Uint8Array(65_537)), { code: 'too-large' });
  assert.deepEqual([await values.delete('a/1', { ifVersion: first }), await values.delete('a/1')], [true, false]);
  assert.deepEqual([await next(changes), await values.get('a/1')], [{ name: 'a/1' }, undefined]);
  assert((await values.put('a/1', '')) > first);
}

test('flows: the values of a queue', async () =>
  useValues((await alice.createRoom('flows.values', { queue: true, name: 'alice' })).values));

test('flows: fake values', () => useValues(new FakeValues()));
