import assert from 'node:assert/strict';
import { once } from 'node:events';
import { PermanentError, RetryAfterError, type WorkerJob } from 'unibus';
import { alice, reported, SMALL, sharedRoom, test, until } from './fixture.js';

const HOUR = 3_600_000;
let shared: ReturnType<typeof sharedRoom> | undefined;
const queue = () => (shared ??= sharedRoom('queue.shared', { queue: true }));

test('a job of a queue keeps its options', async () => {
  const [mine, theirs] = await queue();
  const at = new Date('2999-01-02');
  const job = await mine.submit('later', 'a', { key: 'k', at, priority: 3, timeLimitMs: 1.5, backoffMs: 7, headers: { Sent_At: 'x' } });
  const again = await mine.submit('later', 'b', { key: 'k' });
  assert.deepEqual([mine.queue, job.duplicate, again.duplicate, again.id], [true, undefined, true, job.id]);

  const found = await theirs.job(job.id.slice(0, 10));
  const { text, headers, timeLimitMs, backoffMs } = await found.content();
  assert.deepEqual([found.phase, found.dueAt, found.priority], ['delayed', at, 3]);
  assert.deepEqual([text, headers, timeLimitMs, backoffMs], ['a', { sent_at: 'x' }, 2, 7]);
  assert.equal((await mine.stats()).services.find(({ service }) => service === 'later')?.delayed, 1);
  assert.deepEqual([await job.cancel(), await job.cancel()], [true, false]);
  assert.equal((await mine.jobs({ phases: ['cancelled'], limit: 1 }))[0]?.id, job.id);
  await assert.rejects(mine.submit('later', '', { at: new Date('soon') }), RangeError);
  await assert.rejects(mine.submit('later', '', { delayMs: Number.NaN }), RangeError);
  await assert.rejects(mine.submit('later', '', { delay: 5000 } as object), /no option delay: give delayMs/);
});

test('Infinity asks for the most attempts and the longest times, not for the defaults', async () => {
  const [mine] = await queue();
  const longestMs = 3650 * 24 * HOUR;

  const alone = await mine.submit('tireless', '', { attempts: Infinity });
  const bulk = await mine.submitAll([{ service: 'tireless', attempts: Infinity }]);
  const file = await mine.files.put(Uint8Array.of(1), { name: 'lasting', keepMs: Infinity });
  const { roomId } = await alice.createRoom('queue.lasting', { history: { maxAgeMs: Infinity } });

  for (const { id } of [alone, ...bulk]) assert.equal((await mine.job(id)).maxAttempts, 1000);
  assert(Number(file.expiresAt) > Date.now() + longestMs - HOUR);
  assert.equal((await alice.rooms()).find((room) => room.roomId === roomId)?.history?.maxAgeMs, longestMs);
});

test('a room with history refuses jobs and workers', async () => {
  const room = await alice.createRoom('queue.history', { history: SMALL });

  await assert.rejects(room.submit('wrong'), { code: 'room-not-a-queue' });
  await assert.rejects(room.work('wrong', String), { code: 'room-not-a-queue' });
});

test('steps have the same values in each attempt, and the handler chooses between retry and failure', async () => {
  const [mine, theirs] = await queue();
  const values = ['', '7', '\ud83d', Uint8Array.of(55), null, undefined, false, 1.5, { sent_at: [{ text: 'ü' }] }];
  const runs: unknown[] = [];
  let calls = 0;
  await using _ = await mine.work('steps', async ({ step, attempt, headers }) => {
    runs.push(await Promise.all(values.map((value, index) => step(`${index}`, () => ++calls && value))));
    throw attempt === 1 ? new RetryAfterError('limited', 'soon', 0.5) : new PermanentError('bad', `${headers.why}`);
  });
  const job = await theirs.submit('steps', '', { backoffMs: HOUR, headers: { why: 'never' } });

  await assert.rejects(job.result(), { code: 'bad', message: /never/ });
  assert(await job.retry());
  await assert.rejects(job.result(), { code: 'bad' });
  assert.deepEqual([calls, runs], [values.length, [values, values, values]]);
  assert.deepEqual(
    (await theirs.job(job.id)).errors?.map(({ code }) => code),
    ['limited', 'bad', 'bad'],
  );
  assert(await job.forget());
});

test('a job sleeps even if its handler catches that, and frees its slot', async () => {
  const [mine, theirs] = await queue();
  const errors = reported.length;
  const awake: string[] = [];
  const handler = async (job: WorkerJob) => {
    void job.progress('tired');
    await job.sleep('nap', Number(job.text)).catch(() => {});
    await job.step('wake', () => awake.push(job.text));
  };
  const service = await mine.work('sleep', handler, { concurrency: 1 });
  const long = await theirs.submit('sleep', `${HOUR}`);
  await (await theirs.submit('sleep', '300', { attempts: 1 })).result();

  await service.close(); // parks the idle run
  const { steps, progress } = await theirs.job(long.id);
  assert.deepEqual([steps, progress, awake, reported.length], [['nap'], 'tired', ['300'], errors]);
});

test('a group waits until a cancelled handler has ended, and a time limit aborts the signal', async () => {
  const [mine, theirs] = await queue();
  const seen: string[] = [];
  let mayEnd = false;
  await using _ = await mine.work('group', async ({ text, signal }) => {
    seen.push(text);
    if (text !== 'hangs') return;
    await once(signal, 'abort');
    seen.push(signal.reason.code);
    await until(() => mayEnd);
  });
  const first = await theirs.submit('group', 'hangs', { group: 'g' });
  const second = await theirs.submit('group', 'next', { group: 'g' });
  await until(() => seen.length === 1);
  await first.cancel();
  await until(() => seen.length >= 2);
  await (await theirs.submit('group', 'other')).result();
  assert((await theirs.job(first.id)).cancelling);
  mayEnd = true;
  await second.result();

  await assert.rejects((await theirs.submit('group', 'hangs', { timeLimitMs: 2000, attempts: 1 })).result(), { code: 'time-limit' });
  assert.deepEqual(seen, ['hangs', 'cancelled', 'other', 'next', 'hangs', 'time-limit']);
});

test('giving up costs an attempt, and closing the service costs none', async () => {
  const [mine, theirs] = await queue();
  let attempts = 0;
  const service = await mine.work('close', (job) => (++attempts === 1 ? job.giveUp() : new Promise<void>(() => {})));
  const { id } = await theirs.submit('close', '', { leaseMs: HOUR });
  await until(() => attempts === 2);
  await service.close({ graceMs: 0 });

  await until(async () => (await theirs.jobs({ phases: ['waiting'] })).some((job) => job.id === id));
  const job = await theirs.job(id);
  assert.deepEqual([job.attempts, job.errors?.map(({ code }) => code)], [1, ['abandoned']]);
});

test('a schedule makes jobs within the rate limit', async () => {
  const [mine, theirs] = await queue();
  const schedule = await theirs.schedule('often', { cron: '* * * * * *', service: 'tick', body: 'now' });
  assert.deepEqual([await mine.schedules(), schedule.zone], [[schedule], 'UTC']);
  const taken: string[] = [];
  await using _ = await mine.work('tick', ({ text }) => void taken.push(text), { rateLimit: { starts: 1, periodMs: HOUR } });

  await until(async () => taken.length > 0 && (await theirs.jobs({ phases: ['waiting'] })).some((job) => job.schedule === 'often'));
  assert.deepEqual([await theirs.unschedule('often'), await theirs.unschedule('often'), taken], [true, false, ['now']]);
});
