// Handlers that catch every error in a loop, although their run is over.
import assert from 'node:assert/strict';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { WorkerJob } from 'unibus';
import { agent } from 'unibus/agents';
import { FakeJob } from 'unibus/testing';
import { open, SMALL, test, until } from './fixture.js';

const GIVEN_UP = /^The handler of job [0-9a-f]{32} \(service \w+, attempt 1\) is given up.*let a JobSleep pass/;

/** Calls until that succeeds. The bound lets a test fail where it would otherwise freeze. */
async function insist(call: () => Promise<unknown>, caught: unknown[] = []): Promise<void> {
  while (caught.length < 10_000) {
    try {
      return void (await call());
    } catch (error) {
      caught.push(error);
    }
  }
}

test('refusals: a handler that catches its JobSleep is given up, and its job goes on', async (t) => {
  const warn = t.mock.method(console, 'warn', () => {});
  const loops: ((job: WorkerJob) => Promise<unknown>)[] = [
    ({ sleep }) => sleep('nap', 1),
    ({ progress, sleep }) => progress('waiting').then(() => sleep('nap', 1)),
    ({ emit, sleep }) => emit('waiting').then(() => sleep('nap', 1)),
    ({ withdraw, sleep }) => withdraw('old').then(() => sleep('nap', 1)),
  ];
  for (const loop of loops) {
    const caught: unknown[] = [];
    const result = await new FakeJob('').run((job) => insist(() => loop(job), caught).then(() => 'done'));
    assert.deepEqual([result.text, caught.length], ['done', 1 + 2000]);
  }
  assert.deepEqual(
    warn.mock.calls.map((call) => GIVEN_UP.test(call.arguments[0])),
    loops.map(() => true),
  );
});

test('refusals: so is an agent that catches each error of its tools', async (t) => {
  t.mock.method(console, 'warn', () => {});
  const caught: unknown[] = [];
  const job = new FakeJob('');
  await job.run(
    agent(async (turn) => {
      await insist(() => turn.tool('nap', '{}', () => turn.job.sleep('nap', 1)), caught);
      await turn.model((say) => say('Awake.'));
    }),
  );
  assert.equal(caught.length, 1 + 2000);
});

test('refusals: a cancelled or failed attempt ends with its own error, also from inside a step', async (t) => {
  const warn = t.mock.method(console, 'warn', () => {});
  const cancelled = new FakeJob('');
  const afterCancel = cancelled.run(({ step }) => {
    cancelled.cancel('time-limit');
    return insist(() => step('poll', String));
  });
  await assert.rejects(afterCancel, { code: 'time-limit' });

  const afterFailure = new FakeJob('').run(({ step, ask }) => step('outer', () => insist(() => ask('empty', ''))));
  await assert.rejects(afterFailure, { code: 'invalid-question' });
  assert.deepEqual(
    warn.mock.calls.map((call) => GIVEN_UP.test(call.arguments[0])),
    [true, true],
  );
});

test('refusals: a loop that outlives its handler stops', async (t) => {
  const warn = t.mock.method(console, 'warn', () => {});
  const caught: unknown[] = [];
  await new FakeJob('').run(({ step }) => void nextTurn().then(() => insist(() => step('poll', String), caught)));
  await until(() => warn.mock.callCount() === 1);
  assert.equal(caught.length, 2000);
});

test('refusals: work that goes on emitting after a cancel is not given up', async () => {
  const fake = new FakeJob('');
  let parts = 0;
  const running = fake.run(async ({ emit }) => {
    fake.cancel();
    for (; parts < 2100; parts++) await nextTurn(void emit('token'));
  });
  await assert.rejects(running, { code: 'cancelled' });
  assert.equal(parts, 2100);
});

test('refusals: a handler that is given up frees its slot, and holds up no drain', async () => {
  const lines: string[] = [];
  await using bus = await open({ log: (line) => lines.push(line) });
  const queue = await bus.createRoom('refusals.slot', { queue: true, history: SMALL });
  const handler = async ({ text, step, signal }: WorkerJob) => {
    if (text === 'quick') return 'done';
    await new Promise((resolve) => signal.addEventListener('abort', resolve));
    await insist(() => step('poll', String));
    return await new Promise(() => {});
  };
  const service = await queue.work('track', handler, { concurrency: 1 });
  const stuck = await queue.submit('track', 'stuck', { timeLimitMs: 1000, attempts: 1 });
  const quick = await queue.submit('track', 'quick');

  await assert.rejects(stuck.result(), { code: 'time-limit' });
  assert.equal((await quick.result()).text, 'done');
  await service.close({ graceMs: 600_000 });
  assert.equal(lines.filter((line) => GIVEN_UP.test(line) && line.includes(stuck.id)).length, 1);
});
