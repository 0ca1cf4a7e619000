// Waits side by side, races and time-outs, in a fake job.
import assert from 'node:assert/strict';
import { AsyncLocalStorage } from 'node:async_hooks';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { RetryAfterError, type WorkerJob } from 'unibus';
import { FakeJob } from 'unibus/testing';
import { packageRoot, test } from './fixture.js';

const DAY = 86_400_000;
const KEEP = { keepFailure: true };

type Handler = (job: WorkerJob, act: (name: string) => Promise<unknown>) => Promise<unknown>;

/** Runs a handler to its end, replays it whole, and gives the work that its `act` steps have done. */
async function effectsOf(handler: Handler, fake = new FakeJob('')): Promise<string> {
  const effects: string[] = [];
  await fake.run(async (job) => {
    await handler(job, (name) => job.step(name, () => effects.push(name)));
    await job.sleep('replay', 1);
  });
  return effects.join();
}

/** Returns work that asks for a retry at first, and then gives the number of its calls. */
function busyOnce(): () => number {
  let calls = 0;
  return () => {
    if (++calls === 1) throw new RetryAfterError('busy', 'Come\nlater', 70);
    return calls;
  };
}

test('branches: sleeps end by their times', async () => {
  const handler: Handler = ({ sleep }, act) => {
    const nap = (name: string, ms: number) => sleep(`before ${name}`, ms).then(() => act(name));
    return Promise.all([nap('day', DAY), nap('2', 2).then(() => nap('4', 2)), nap('3', 3)]);
  };
  assert.equal(await effectsOf(handler), '2,3,4,day');
});

test('branches: a replay has the same winner', async () => {
  const steps: Handler = async ({ step }, act) => {
    const offers = [step('slow', () => pause(20, 'inn')), step('fast', () => 'hotel')];
    await act(await Promise.race(offers));
  };
  assert.equal(await effectsOf(steps), 'hotel');

  const fake = new FakeJob('');
  for (const name of ['b', 'a']) fake.sendSignal(name);
  assert.equal(await effectsOf(async (job, act) => act((await Promise.race(['a', 'b'].map((n) => job.waitForSignal(n)))).name), fake), 'b');
  assert.deepEqual(Object.keys(fake.steps), ['b']);
});

test('branches: a race that outlives its handler has the same winner', async () => {
  const fake = new FakeJob('');
  const gate = new AbortController();
  const handler = async ({ step }: WorkerJob) => {
    const outer = step('outer', async () => {
      const offers = [step('slow', () => once(gate.signal, 'abort').then(() => 'inn')), step('fast', () => 'hotel')];
      await step(await Promise.race(offers), () => gate.abort());
      await Promise.all(offers);
      throw new Error('No connection');
    });
    await Promise.all([outer, gate.signal.aborted && Promise.reject(new Error('No connection'))]);
  };
  await assert.rejects(fake.run(handler), /No connection/);
  await assert.rejects(fake.run(handler), /No connection/);
  assert.deepEqual(Object.keys(fake.steps), ['fast', 'hotel', 'slow']);
});

test('branches: a native time-out around a step has one outcome', async () => {
  const handler: Handler = async ({ step }, act) => act(await Promise.race([step('stock', () => pause(100, 'ship')), pause(20, 'refund')]));
  assert.equal(await effectsOf(handler), 'refund');
});

test('branches: a native time-out that fails the attempt after an independent step is not repeated', async () => {
  const fake = new FakeJob('');
  const gate = new AbortController();
  const handler = async ({ step }: WorkerJob) => {
    if (await Promise.race([step('slow', () => once(gate.signal, 'abort').then(Boolean)), pause(100, false)])) return 'done';
    await step('log', () => gate.abort(), { independent: true });
    throw new Error('Timed out');
  };
  await assert.rejects(fake.run(handler), /Timed out/);
  assert.equal((await fake.run(handler)).text, 'done');
});

test('branches: a step keeps its own time-out, and its late work begins nothing', async () => {
  const late: Promise<unknown>[] = [];
  const handler: Handler = async ({ step, sleep }, act) => {
    const pay = (signal: AbortSignal) => {
      late.push(
        assert.rejects(
          once(signal, 'abort').then(() => act('card')),
          { code: 'step-timeout' },
        ),
      );
      return new Promise(() => {});
    };
    await assert.rejects(step('pay', pay, { timeoutMs: 5 }), { name: 'PermanentError', code: 'step-timeout' });
    await act('invoice');
    assert.equal(await step('quick', (signal) => signal.aborted, { timeoutMs: 40 * DAY }), false);
    assert.equal(await step('plain', (...given: unknown[]) => given.length), 0);
    await assert.rejects(
      step('waits', () => sleep('nap', 1), { timeoutMs: DAY }),
      { code: 'step-overlap' },
    );
    await assert.rejects(step('wrong', String, { timeoutMs: -1 }), RangeError);
  };
  assert.deepEqual([await effectsOf(handler), (await Promise.all(late)).length], ['invoice', 1]);
});

test('branches: the first of two questions wins, and the other is withdrawn', async () => {
  const fake = new FakeJob('');
  fake.answer('b', 'yes');
  const handler: Handler = async ({ ask, withdraw }, act) => {
    const [a, b] = [ask('a', 'Pay?'), ask('b', 'Pay?')];
    await act((await Promise.race([a, b])).text);
    assert.deepEqual([await withdraw('a'), await withdraw('a'), await withdraw('b')], [true, false, false]);
    await assert.rejects(a, { name: 'PermanentError', code: 'question-withdrawn' });
    fake.answer('a', 'late');
  };
  assert.deepEqual([await effectsOf(handler, fake), fake.asked.length], ['yes', 2]);
});

test('branches: withdrawing a question that had ended leaves the job stuck, whoever catches it', async (t) => {
  t.mock.method(console, 'warn', () => {});
  const fake = new FakeJob('');
  await effectsOf(({ ask }) => ask('a', 'Pay?', { timeoutMs: 1 }), fake);
  await assert.rejects(
    fake.run(({ ask, withdraw }) => Promise.allSettled([ask('a', 'Pay?'), withdraw('a')])),
    { name: 'CallError', code: 'replay-diverged' },
  );
});

test('branches: a reminder goes out only while the question is open', async () => {
  const handler: Handler = async ({ ask, sleep }, act) => {
    void sleep('patience', DAY).then(() => act('remind'));
    await act((await ask('a', 'Pay?', { timeoutMs: 2 * DAY }))?.text ?? 'expired');
  };
  const answered = new FakeJob('');
  answered.answer('a', 'yes');
  assert.deepEqual([await effectsOf(handler), await effectsOf(handler, answered)], ['remind,expired', 'yes']);
});

test('branches: a race against a signal runs the undo', async () => {
  const handler: Handler = async ({ waitForSignal, spawn, join }, act) => {
    const stop = waitForSignal('stop').then(() => 'release');
    await act('reserve');
    await act(await Promise.race([stop, join([await spawn('payment', 'pay')]).then(() => 'ship')]));
  };
  const stopped = new FakeJob('');
  stopped.sendSignal('stop');
  assert.equal(await effectsOf(handler, stopped), 'reserve,release');
  assert.equal(await effectsOf(handler, new FakeJob('', { children: { pay: () => 'paid' } })), 'reserve,ship');
  await assert.rejects(effectsOf(handler), /would wait for ever/);
});

test('branches: the waits inside a step end with it', async (t) => {
  t.mock.method(console, 'warn', () => {});
  const fake = new FakeJob('');
  const handler: Handler = async ({ step, sleep }, act) => {
    await step('race', () => Promise.race([sleep('short', 1), sleep('long', 5).finally(() => act('lost'))]));
    await sleep('long', 10);
  };
  assert.deepEqual([await effectsOf(handler, fake), fake.sleeps['long ↻2']], ['', 10]);
});

test('branches: questions behind a lock are asked', async () => {
  const fake = new FakeJob('');
  for (const name of ['a', 'b']) fake.answer(name, `pay ${name}`);
  const handler: Handler = ({ step, ask }, act) => {
    let lock: Promise<unknown> = Promise.resolve();
    const tool = (name: string) => (lock = lock.then(async () => act((await ask(name, 'Pay?')).text)));
    return Promise.all(['a', 'b'].map((name) => step(name, () => tool(name))));
  };
  assert.equal(await effectsOf(handler, fake), 'pay a,pay b');
});

test('branches: one that outlives its run does not act in the next', async (t) => {
  t.mock.method(console, 'warn', () => {});
  assert.equal(await effectsOf(({ sleep }, act) => Promise.all([sleep('nap', 1), pause(20).then(() => act('mail'))])), 'mail');
});

test('branches: a RetryAfterError is kept once the handler goes on to another step', async () => {
  const pay = busyOnce();
  const handler: Handler = async ({ step }, act) => {
    await assert.rejects(step('pay', pay, KEEP), { name: 'RetryAfterError', code: 'busy', message: 'Come\nlater', delayMs: 70 });
    await act('model');
    await act(`paid ${await step('pay', pay, KEEP)}`);
  };
  assert.equal(await effectsOf(handler), 'model,paid 2');
});

test('branches: a RetryAfterError is not kept if the same step follows', async () => {
  const pay = busyOnce();
  const handler: Handler = async ({ step }, act) => act(`paid ${await step('pay', pay, KEEP).catch(() => step('pay', pay, KEEP))}`);
  assert.equal(await effectsOf(handler), 'paid 2');
});

test('branches: a RetryAfterError that is logged and thrown on lets the next attempt work', async () => {
  for (const wrap of [(error: unknown) => error, (cause: unknown) => new Error('', { cause }), () => new RetryAfterError('own', '', 1)]) {
    const [fake, pay] = [new FakeJob(''), busyOnce()];
    const handler = ({ step, sleep }: WorkerJob) =>
      step('pay', pay, KEEP).catch(async (error) => {
        await step('log', String);
        await sleep('replay', 1);
        throw wrap(error);
      });
    await assert.rejects(fake.run(handler));
    assert.equal((await fake.run(handler)).text, '2');
  }
});

test('branches: work runs in the context of its caller', async () => {
  const trace = new AsyncLocalStorage<string>();
  const handler = ({ step }: WorkerJob) => Promise.all(['a', 'b'].map((name) => trace.run(name, () => step(name, () => trace.getStore()))));
  assert.deepEqual((await new FakeJob('').run(handler)).json(), ['a', 'b']);
});

test('branches: a thousand operations side by side take one replay', async () => {
  let runs = 0;
  await new FakeJob('').run(async ({ step, sleep }) => {
    runs++;
    await Promise.all(Array.from({ length: 1000 }, (_, n) => (n % 2 ? step(`${n}`, String) : sleep(`${n}`, n))));
  });
  assert.equal(runs, 2);
});

test('branches: only a foreign unhandled rejection ends the process', async () => {
  const program = `
    import { setTimeout } from 'node:timers/promises';
    import { FakeJob } from 'unibus/testing';
    await new FakeJob('').run(async (job) => {
      job.ask('a', 'Pay?').finally(() => setTimeout(1));
      await job.sleep('park', 1);
      await job.withdraw('a');
      job.step('last', String).then(() => job.step('after the end', String));
    });
    await new FakeJob('').run((job) => (job.sleep('nap', 1).then(String), job.cancel())).catch(String);
    await setTimeout(20);
    console.log('alive');
    await new FakeJob('').run((job) => job.sleep('park', 1).catch(() => void Promise.reject(new Error('foreign'))));`;
  const running = promisify(execFile)(process.execPath, ['--input-type=module', '-e', program], { cwd: packageRoot });
  await assert.rejects(running, { code: 1, stdout: 'alive\n', stderr: /Error: foreign/ });
});

test('branches: a failed attempt frees the lock of a step that waits, and stores nothing for it', async () => {
  const fake = new FakeJob('');
  const running = fake.run(async ({ step, sleep }) => {
    let lock: Promise<unknown> = Promise.resolve();
    const locked = (work: () => unknown) => () => (lock = lock.then(work).catch(String));
    const [nap, next] = [locked(() => sleep('nap', DAY)), locked(() => 'next')];
    await Promise.all([step('a', nap, KEEP), step('b', next), step('c', () => pause(20).then(() => assert.fail('down')))]);
  });

  await assert.rejects(running, /down/);
  assert.deepEqual(Object.keys(fake.steps), ['b']);
});
