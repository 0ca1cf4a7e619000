import assert from 'node:assert/strict';
import { once } from 'node:events';
import { CallError, PermanentError } from 'unibus';
import { alice, bob, find, next, reported, SMALL, sharedRoom, test, texts, until } from './fixture.js';

test('a request has its caller, headers and bytes', async () => {
  const [worker, caller] = await sharedRoom('calls.request');
  await using _echo = await worker.serve('echo', (call) => call.bytes());
  await using _who = await worker.serve('who', (call) => `${call.caller.endpoint} ${call.headers.trace_id}`);
  const bytes = Uint8Array.from({ length: 2_000_000 }, (_, i) => i % 251);

  const reply = await caller.request('echo', bytes);
  assert.deepEqual([reply.data, reply.worker.endpoint], [bytes, alice.endpoint]);
  assert.equal((await caller.request('who', undefined, { headers: { trace_id: '7' } })).text, `${bob.endpoint} 7`);
});

test('a worker reads on after its half-close', async () => {
  const [worker, caller] = await sharedRoom('calls.half');
  await using _ = await worker.serve('store', async (call) => {
    await call.send('ready');
    await call.finish();
    if ((await call.text()) !== 'small') throw new CallError('full', 'no space');
  });
  const store = async (text: string) => {
    await using call = await caller.halfCloseCall('store');
    assert.deepEqual(await texts(call), ['ready']);
    await call.finish(text);
    await call.ended();
  };

  await store('small');
  await assert.rejects(store('large'), { code: 'full' });
});

test('a call goes to the named instance', async () => {
  const [worker, caller] = await sharedRoom('calls.instance');
  await using _one = await worker.serve('twice', () => '');
  await using _two = await caller.serve('twice', () => '');

  const instance = (await caller.request('twice')).worker.id;
  for (let i = 0; i < 20; i++) assert.equal((await caller.request('twice', '', { instance })).worker.id, instance);
});

test("a caller gets the code that a handler chose, and none of the worker's secrets", async () => {
  const [worker, caller] = await sharedRoom('calls.errors');
  const secret = new RangeError('secret');
  await using _ = await worker.serve('fail', async function* (call) {
    const kind = await call.text();
    yield 'first';
    throw kind === 'secret' ? secret : new CallError(kind, 'no such build');
  });

  const reply = caller.stream('fail', 'not-found');
  assert.equal((await next(reply)).text, 'first');
  await assert.rejects(reply.next(), { name: 'CallError', code: 'not-found', message: /no such build/, ran: 'yes' });
  await assert.rejects(caller.request('fail', 'secret'), { code: 'failed', message: /RangeError$/ });
  assert.deepEqual(reported.splice(0), [secret]);
  await assert.rejects(caller.request('fail', 'Not a Code!'), { code: 'failed', message: /Not a Code!: no such build/ });
  await assert.rejects(caller.request('nobody'), { code: 'no-worker', ran: 'no' });
});

test('a slow reader holds up a generator, and break ends it', async () => {
  const [worker, caller] = await sharedRoom('calls.flow');
  let [yielded, read, isEnded] = [0, 0, false];
  await using _ping = await worker.serve('ping', () => 'pong');
  await using _flood = await worker.serve('flood', async function* () {
    try {
      for (; ; yielded++) yield new Uint8Array(256 * 1024);
    } finally {
      isEnded = true;
    }
  });

  for await (const _ of caller.stream('flood')) {
    for (let i = 0; i < 3; i++) assert.equal((await caller.request('ping')).text, 'pong');
    assert(yielded - read < 24, `${yielded} parts were sent, and ${read} read`);
    if (++read === 40) break;
  }
  await until(() => isEnded);
  assert.deepEqual(reported, []);
});

test("an abort reaches the handler's signal", async () => {
  const [worker, caller] = await sharedRoom('calls.abort');
  const abort = new AbortController();
  let aborted = 0;
  await using _ = await worker.serve('wait', async ({ signal }) => {
    abort.abort();
    await once(signal, 'abort');
    aborted++;
  });

  await assert.rejects(caller.request('wait', '', { signal: abort.signal }), { name: 'AbortError' });
  await until(() => aborted === 1);
});

test('both sides of a call talk in turns', async () => {
  const [worker, caller] = await sharedRoom('calls.both');
  await using _ = await worker.serve('upper', async (call) => {
    for await (const part of call) await call.send(part.text.toUpperCase());
    return 'bye';
  });

  await using call = await caller.call('upper');
  await call.send('a');
  assert.equal((await next(call)).text, 'A');
  await call.finish('b');
  assert.deepEqual(await texts(call), ['B', 'bye']);
  assert.equal(call.worker?.endpoint, alice.endpoint);
});

test('a service that closes finishes its calls, and cancels those that outstay their grace', async () => {
  const [worker, caller] = await sharedRoom('calls.close');
  await using presence = await caller.presence();
  const service = await worker.serve('last', async function* (call) {
    yield 'begun';
    yield await call.text();
  });
  await find(presence, ({ instance }) => instance.services.some(({ name }) => name === 'last'));
  assert((await caller.present()).some(({ endpoint }) => endpoint === alice.endpoint));
  const [quick, slow] = [await caller.call('last'), await caller.call('last')];
  await Promise.all([next(quick), next(slow)]);

  const closing = service.close();
  await service.closed;
  await quick.finish('done');
  assert.deepEqual(await texts(quick), ['done']);
  await service.close({ graceMs: 0 });
  await assert.rejects(texts(slow), { code: 'cancelled' });
  await closing;
});

test('a job waits for its worker, and comes again when it was given up', async () => {
  const [worker, submitter] = await sharedRoom('calls.jobs', { queue: true, history: SMALL });
  const job = await submitter.submit('upper', 'abc', { key: 'one', leaseMs: 1000 });
  await using _ = await worker.work('upper', (job) => {
    if (job.text === '') throw new PermanentError('empty', 'nothing to do');
    return job.attempt === 1 ? job.giveUp() : job.text.toUpperCase();
  });

  const result = await job.result();
  assert.deepEqual([result.text, result.worker, result.attempt > 1], ['ABC', alice.endpoint, true]);
  assert.equal((await submitter.job(job.id)).state, 'done');
  await assert.rejects((await submitter.submit('upper', '')).result(), { name: 'CallError', code: 'empty' });
  assert.deepEqual(
    (await submitter.jobs({ phases: ['failed', 'done'] })).map(({ error }) => error),
    ['empty', undefined],
  );
});
