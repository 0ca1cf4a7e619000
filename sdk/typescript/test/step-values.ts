// A step that has done its work never looks like one that has failed.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { CallError, PermanentError, RetryAfterError, type WorkerJob } from 'unibus';
import { FakeJob } from 'unibus/testing';
import { directory, open, SMALL, test } from './fixture.js';

const panicking = {
  '~standard': {
    validate(): never {
      throw new RangeError('secret');
    },
  },
};

function paying(effects: string[], value: unknown, options = {}) {
  const card = () => {
    effects.push('card');
    return value;
  };
  return async ({ step }: WorkerJob) => {
    await step('card', card, options).catch(() => step('invoice', () => effects.push('invoice')).catch(String));
    return 'paid';
  };
}

test('a value that can never be stored ends the job past every catch', async (t) => {
  t.mock.method(console, 'warn', () => {});
  const cases: [unknown, object, string][] = [
    [new Uint8Array(17 << 20), {}, 'too-large'],
    [new Date(), {}, 'invalid-value'],
    [1, { type: panicking }, 'invalid-value'],
  ];
  for (const [value, options, code] of cases) {
    for (const keepFailure of [false, true]) {
      const [effects, fake] = [[] as string[], new FakeJob('')];
      await assert.rejects(
        fake.run(paying(effects, value, { ...options, keepFailure, attempts: keepFailure ? 3 : 1 })),
        (error) => error instanceof PermanentError && error.code === code && !error.message.includes('secret'),
      );
      assert.deepEqual([effects, fake.steps], [['card'], {}]);
    }
  }
});

test('a stored value that does not fit fails only the attempt', async (t) => {
  t.mock.method(console, 'warn', () => {});
  const effects: string[] = [];
  await assert.rejects(
    new FakeJob('', { steps: { card: 1 } }).run(paying(effects, 1, { type: panicking })),
    (error) => error instanceof CallError && !(error instanceof PermanentError) && error.code === 'invalid-value',
  );

  assert.deepEqual(effects, []);
});

test('a refusal that an earlier release has kept is replayed', async () => {
  const effects: string[] = [];
  await new FakeJob('', { steps: { 'card ↻failed': 'too-large\nThe step has too many bytes' } }).run(paying(effects, 1));

  assert.deepEqual(effects, ['invoice']);
});

test('only the steps that may have caught a refusal store nothing', async (t) => {
  t.mock.method(console, 'warn', () => {});
  const fake = new FakeJob('');
  const running = fake.run(async ({ step }) => {
    let onRefused = (_: string) => {};
    const refused = new Promise<string>((resolve) => {
      onRefused = resolve;
    });
    await Promise.allSettled([
      step('mail', () => refused),
      step('late', () => refused.then(() => step('stock', String)).catch(() => 'sold out')),
      step('order', () => step('card', () => new Date()).catch(() => onRefused('sent'))),
    ]);
  });

  await assert.rejects(running, { code: 'invalid-value' });
  assert.deepEqual(fake.steps, { mail: 'sent' });
});

test('a lack of temporary space fails only the attempt, and a deleted file the job', async (t) => {
  const [draw, sketch] = [t.mock.fn(() => new Uint8Array(1 << 20)), t.mock.fn(String)];
  await using bus = await open({ log() {}, onError() {} });
  const room = await bus.createRoom('steps.pictures', { queue: true, history: SMALL });
  await room.work('picture', async ({ step, attempt }) => {
    const { TMPDIR } = process.env;
    if (attempt === 1) process.env.TMPDIR = join(directory, 'absent');
    try {
      await step('draw', draw, { attempts: 3, backoffMs: 10 }).catch(() => step('sketch', sketch));
    } finally {
      if (TMPDIR === undefined) delete process.env.TMPDIR;
      else process.env.TMPDIR = TMPDIR;
    }
    for (const { id } of await room.files.list({ all: true })) await room.files.delete(id);
    throw new RetryAfterError(0);
  });

  const job = await room.submit('picture', '', { backoffMs: 10 });
  await assert.rejects(job.result(), { code: 'content-missing', message: /'draw' was deleted/ });

  assert.equal((await room.job(job.id)).errors?.map(({ code }) => code).join(), 'local-file,failed,content-missing');
  assert.deepEqual([draw.mock.callCount(), sketch.mock.callCount()], [2, 0]);
});
