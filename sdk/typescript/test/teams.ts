import assert from 'node:assert/strict';
import type { JobSearch, JobSearchOptions, SubmitOptions, WorkerJob } from 'unibus';
import { FakeJob } from 'unibus/testing';
import { bob, SMALL, sharedRoom, test, until } from './fixture.js';

const HOUR = 3_600_000;
let shared: ReturnType<typeof sharedRoom> | undefined;
const queue = () => (shared ??= sharedRoom('team.shared', { queue: true, history: SMALL }));

async function ids(search: JobSearch): Promise<string[]> {
  const all = [];
  for await (const { id } of search) all.push(id);
  return all;
}

test('tenants take turns within their limits', async () => {
  const [mine, theirs] = await queue();
  const started: unknown[] = [];
  let isReleased = false;
  const send = async ({ tenant, tags }: WorkerJob) => {
    started.push([tenant, tags]);
    await until(() => isReleased);
  };
  const tags = { order: '4711', paid_at: 'noon', type: 'a', text: 'b' }; // the last three look like a time and a content

  const [, , third, fourth] = await mine.submitAll(Array(4).fill({ service: 'mail', tenant: 'acme', tags }));
  await using _worker = await theirs.work('mail', send, { tenantConcurrency: 2, tenantRate: { starts: 3, periodMs: HOUR } });
  await until(() => started.length === 2);
  await mine.submit('mail', '', { tenant: 7n });
  await until(() => started.length === 3);
  assert.deepEqual(started, [
    ['acme', tags],
    ['acme', tags],
    ['7', {}],
  ]);
  isReleased = true;
  await third?.result();
  await (await mine.submit('mail', '', { tenant: 'late' })).result();
  assert.equal((await fourth?.info())?.phase, 'waiting');
});

test('a debounce runs the last content, and a skip finds the open job', async () => {
  const [mine, theirs] = await queue();
  const edit = (text: string) => mine.submit('index', text, { group: 'doc-1', debounceMs: HOUR, maxDelayMs: 2 * HOUR });

  const [first, last] = await Promise.all([edit('a'), edit('b')]);
  const skipped = await theirs.submit('index', 'c', { group: 'doc-1', ifBusy: 'skip' });
  assert.deepEqual([skipped.id, skipped.duplicate, (await first.info()).replacedBy], [last.id, true, last.id]);
  assert.equal(await skipped.runNow(), true);
  await using _worker = await theirs.work('index', (job) => job.text);
  assert.deepEqual([(await first.result()).text, (await last.result()).text], ['b', 'b']);
});

test('children inherit labels, and a scheduled job knows its tick', async () => {
  const [mine, theirs] = await queue();
  let seen: { id: string; tick: Date | undefined; child: string } | undefined;

  await mine.schedule('often', { service: 'report', cron: '* * * * * *', tenant: 'acme', tags: { kind: 'sales' }, ifBusy: 'skip' });
  await using _worker = await theirs.work('report', async (job) => {
    const child = await job.spawn('part', 'nobody', '', { tags: { part: 1 } });
    seen = { id: job.id, tick: job.tick, child: child.id };
    await job.join([child]);
  });
  await until(() => seen !== undefined);
  await theirs.unschedule('often');

  assert(seen);
  const [parent, child] = [await theirs.job(seen.id), await theirs.job(seen.child)];
  assert.deepEqual([seen.tick, parent.tick], [parent.submittedAt, parent.submittedAt]);
  assert.deepEqual(parent.childCounts, { open: 1, done: 0, failed: 0, total: 1 });
  assert.deepEqual([child.tenant, child.tags], ['acme', { kind: 'sales', part: '1' }]);
});

test('a member shares keys, pauses and cancels, and can become an owner', async () => {
  const [mine, theirs] = await sharedRoom('team.control', { queue: true, history: SMALL });

  const job = await mine.submit('charge', '', { key: 'order-1' });
  const same = await theirs.submit('charge', '', { key: 'order-1' });
  assert.deepEqual([same.id, await theirs.pause('charge'), await theirs.pause('charge')], [job.id, true, false]);
  await mine.upgrade();
  const { services, retention, upgradeAdvice } = await mine.stats();
  const pause = services[0]?.pause;
  assert.deepEqual([pause?.memberName, pause?.since instanceof Date, retention.warnings, upgradeAdvice], ['bob', true, [], undefined]);
  assert.deepEqual([await theirs.resume('charge'), await same.acceptNewPath(), await same.cancel({ force: true })], [true, false, true]);
  assert.equal((await same.info()).cancelledByName, 'bob');
  await mine.promote(bob.endpoint);
  assert.deepEqual(
    (await mine.members()).members.map(({ role }) => role),
    ['owner', 'owner'],
  );
});

test('a search filters, and goes on at its cursor', async () => {
  const [mine, theirs] = await queue();
  const soon = new Date(Date.now() + HOUR);
  const search = (options: JobSearchOptions) => ids(theirs.searchJobs(options));
  const jobs = await mine.submitAll(
    Array.from({ length: 120 }, (_, i) => ({ service: 'find', tenant: 9, key: `k${i}`, tags: { odd: i % 2 } })),
  );
  await jobs[3]?.cancel();

  const found = await search({ tenant: 9 });
  assert.deepEqual([found[0], [...found].sort()], [jobs[3]?.id, jobs.map(({ id }) => id).sort()]);
  const page = theirs.searchJobs({ tenant: '9', limit: 7 });
  assert.deepEqual(
    [await ids(page), await search({ tenant: 9, after: page.cursor }), page.loss],
    [found.slice(0, 7), found.slice(7), undefined],
  );
  assert.equal((await search({ service: 'find', tags: { odd: '1' }, phases: ['waiting', 'done'], until: soon })).length, 59);
  assert.deepEqual(await search({ key: 'k3', phases: ['cancelled'], error: 'CANCEL' }), [jobs[3]?.id]);
  assert.deepEqual(await search({ service: 'find', since: soon }), []);
});

test('mistakes with tenants, tags, debounce and searches name their cause', async () => {
  const [mine] = await queue();
  const submit = (options: object) => mine.submit('wrong', '', options as SubmitOptions);

  await assert.rejects(submit({ debounceMs: 5 }), { code: 'invalid-params', message: /group/ });
  await assert.rejects(submit({ debounceMs: 5, group: 'g', key: 'k' }), { code: 'invalid-params', message: /key/ });
  await assert.rejects(submit({ debounceMs: 5, group: 'g', at: new Date() }), { code: 'invalid-params', message: /no other delay/ });
  await assert.rejects(submit({ debounceMs: Number.NaN, group: 'g' }), RangeError);
  for (const labels of [{ tenant: Number.NaN }, { tenant: 2 ** 60 }, { tags: new Map([['a', 'b']]) }, { tags: { order: undefined } }]) {
    await assert.rejects(submit(labels), TypeError);
    assert.throws(() => mine.searchJobs(labels as JobSearchOptions), TypeError);
  }
  assert.throws(() => mine.searchJobs({ tag: 'order=1' } as JobSearchOptions), /no option tag/);
  assert.throws(() => mine.searchJobs({ since: new Date('soon') }), /valid Date/);
  await assert.rejects(mine.work('wrong', String, { tenantRate: [10, 60] as never }), /write { starts: 10, periodMs: 60_000 }/);
});

test('a fake job has labels and a tick, and its children inherit the labels', async () => {
  const children = { part: ({ tenant, tags }: WorkerJob) => [tenant, tags] };
  const fake = new FakeJob('', { tenant: 7, tags: { order: 4711 }, tick: new Date(5), children });

  const result = await fake.run(async (job) => {
    const [part] = await job.join([await job.spawn('a', 'part', '', { tags: { part: 1 } })]);
    return [Number(job.tick), part.json()];
  });

  assert.deepEqual(result.json(), [5, ['7', { order: '4711', part: '1' }]]);
  const debouncing = (job: WorkerJob) => job.spawn('b', 'part', '', { group: 'doc', debounceMs: 5 } as object);
  await assert.rejects(new FakeJob('').run(debouncing), { code: 'invalid-child' });
});
