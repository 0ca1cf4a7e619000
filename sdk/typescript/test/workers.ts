import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { alice, open, sharedRoom, test, testBus, texts, until } from './fixture.js';

test('thousands of waiting calls keep their order, and hold up nothing else', async () => {
  const [worker, caller] = await sharedRoom('workers.burst');
  const numbers = Array.from({ length: 2000 }, (_, i) => String(i)); // more than the budget of other requests
  const replies = Promise.all(numbers.map((number) => caller.request('echo', number, { wait: true, timeoutMs: 0 })));

  await caller.publish('not held up');
  await using _other = await worker.serve('other', () => 'free');
  assert.deepEqual(await texts(caller.stream('other', '', { wait: true })), ['free']);

  const started: string[] = [];
  await using _echo = await worker.serve('echo', async (call) => String(started.push(await call.text()) - 1), { concurrency: 1 });
  assert.deepEqual(
    (await replies).map(({ text }) => text),
    numbers,
  );
  assert.deepEqual(started, numbers);
});

test('a cancelled call holds its slot until its handler has ended', async () => {
  const [worker, caller] = await sharedRoom('workers.slot');
  const events = new EventEmitter();
  const abort = new AbortController();
  await using _ = await worker.serve(
    'slow',
    async (call) => {
      if (abort.signal.aborted) return 'next';
      abort.abort();
      await once(call.signal, 'abort');
      events.emit('cancelled');
      await once(events, 'end');
      return 'late';
    },
    { concurrency: 1 },
  );

  await Promise.all([once(events, 'cancelled'), assert.rejects(caller.request('slow', '', { signal: abort.signal }))]);
  await assert.rejects(caller.request('slow'), { code: 'busy' });
  events.emit('end');
  assert.equal((await caller.request('slow', '', { wait: true })).text, 'next');
});

test('a client waits by default, and drains at SIGTERM for the time that it chose', async (t) => {
  const [{ roomId }, caller] = await sharedRoom('workers.drain');
  await using bus = await open({ wait: true });
  const room = await bus.room(roomId);
  const events = new EventEmitter();
  await room.serve('slow', async () => String(await once(events, 'end')), { concurrency: 1 });
  const first = room.request('slow');
  const second = room.request('slow');
  await until(() => events.listenerCount('end') > 0);
  await assert.rejects(room.request('slow', '', { wait: false }), { code: 'busy' });
  for (const reply of [first, second]) await Promise.all([reply, until(() => events.emit('end'))]);

  const last = caller.request('slow', '', { wait: true });
  await until(() => events.listenerCount('end') > 0);
  await assert.rejects(bus.run({ drainMs: Number.NaN }), RangeError);
  const others = process.listeners('SIGTERM');
  const running = bus.run({ drainMs: 60_000 });
  t.mock.timers.enable({ apis: ['setTimeout'] });
  process.listeners('SIGTERM').at(-1)?.('SIGTERM'); // a real signal would end the test runner
  t.mock.timers.tick(59_000);
  t.mock.timers.reset();
  await caller.members();
  events.emit('end', 'drained');
  assert.equal((await last).text, 'drained');
  await running;
  assert.deepEqual(process.listeners('SIGTERM'), others);
});

test('calls beyond the share of a service time out, and leave space for other services', async () => {
  const [worker, caller] = await sharedRoom('workers.share');
  const abort = new AbortController();
  const body = 'x'.repeat(200_000);
  const options = { wait: true, timeoutMs: 0, signal: abort.signal };
  const burst = Promise.allSettled(Array.from({ length: 100 }, () => caller.request('absent', body, options)));
  const held = caller.request('absent', 'held', { wait: true });

  await assert.rejects(caller.request('absent', '', { wait: true, timeoutMs: 20 }), { code: 'busy', ran: 'no' });
  await using _other = await worker.serve('other', () => 'free');
  assert.equal((await caller.request('other', body, { wait: true })).text, 'free');

  abort.abort();
  await burst;
  await using _absent = await worker.serve('absent', (call) => call.text());
  assert.equal((await held).text, 'held');
});

test('run rejects with the error of the last service, once nothing listens', async () => {
  await using bus = await testBus.connect('dismissed', { log() {}, onError() {} });
  const owner = await alice.createRoom('workers.removed');
  await owner.invite(bus.endpoint);
  const worker = await bus.room(owner.roomId);
  const service = await worker.serve('echo', () => '');
  const events = await bus.events();
  let failure: unknown;
  const running = bus.run().catch((error) => (failure = error));

  await owner.remove(bus.endpoint);
  await assert.rejects(service.closed, { code: 'removed' });
  await bus.rooms();
  assert.equal(failure, undefined);

  await events.close();
  await assert.rejects(service.closed, await running);
  await assert.rejects(bus.run(), { code: 'removed' });
});

test('a time limit does not count while another handler holds the event loop', async () => {
  const room = await alice.createRoom('steps.limits', { queue: true });
  const short = { service: 'render', body: '0', timeLimitMs: 2000, attempts: 1 };
  const jobs = await room.submitAll([short, { service: 'render', body: '2500' }, short, short]);
  await using _ = await room.work('render', ({ text }) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, Number(text)));
  for (const job of jobs) assert.equal((await job.result()).attempt, 1);
});

test("a deadline reaches the handler's signal", async () => {
  const [worker, caller] = await sharedRoom('workers.deadline');
  let isAborted = false;
  await using _ = await worker.serve('wait', async (call) => {
    if ((await call.text()) === 'find the worker') return;
    if (!call.signal.aborted) await once(call.signal, 'abort');
    isAborted = true;
  });
  await caller.request('wait', 'find the worker', { wait: true });

  await assert.rejects(caller.request('wait', '', { timeoutMs: 1000 }), { code: 'deadline', ran: 'unknown' });
  await until(() => isAborted);
});
