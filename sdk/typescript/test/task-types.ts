// The compiler checks these calls, and each refusal that it should make fails the build if it is missing.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { App, type WorkerJob } from 'unibus';
import { FakeQueue } from 'unibus/testing';
import { z } from 'zod';

type Same<A, B> = (<T>() => T extends A ? 1 : 2) extends <T>() => T extends B ? 1 : 2 ? true : false;
/** Compiles only if the value has exactly this type. */
const typed =
  <Wanted>() =>
  <T>(value: T, ..._proof: Same<T, Wanted> extends true ? [] : [never]) =>
    value;

type Tree = { name: string; children: Tree[] };
interface Mail {
  customer: number;
  to: string;
  copies?: string[];
}

const app = new App('types.jobs');
const email = app.task('email', { tenant: 'customer', tags: ['to'] }, async (args: Mail, job) => ({
  id: job.id,
  at: new Date(0),
  to: args.to,
}));
const report = app.task('report', { cron: '30 2 * * *' }, async () => {});
const walk = app.task('walk', (tree: Tree) => tree);
const keyed = app.task('keyed', { key: ({ id }) => `order-${id.toFixed()}` }, (args: { id: number }) => args.id);
const stepped = app.task('stepped', { key: ({ id }) => `order-${id}` }, (args: { id: number }, job) => job.step('id', () => args.id));
const remind = app.task('remind', { input: z.object({ due: z.string().transform((text) => new Date(text)) }), group: 'due' }, ({ due }) =>
  due.getTime(),
);
const loose = app.task('loose', (args: { at?: Date; map?: Map<string, string>; big?: bigint; deep?: { at: Date }[] }) => typeof args);

test('the compiler sees the arguments and the result of a task', async (t) => {
  new FakeQueue(app, t);
  const parent = app.task('parent', async (_: object, job: WorkerJob) => {
    const child = await walk.spawn(job, { name: 'a', children: [] });
    const children = await remind.spawnAll(job, [{ due: '1970-01-02' }]);
    return [typed<string>()((await child.result()).name), typed<number[]>()(await children.results())];
  });

  const sent = typed<{ id: string; at: string; to: string }>()(await (await email.submit({ customer: 7, to: 'a' })).result());
  assert.equal(sent.at, '1970-01-01T00:00:00.000Z');
  assert.equal(typed<null>()(await (await report.submit()).result()), null);
  assert.equal(typed<number>()(await (await keyed.submit({ id: 1 })).result()), 1);
  assert.equal(typed<number>()(await (await stepped.submit({ id: 2 })).result()), 2);
  assert.deepEqual(await (await parent.submit()).result(), ['a', [86_400_000]]);

  // @ts-expect-error an argument is missing
  await email.submit({ customer: 7 });
  // @ts-expect-error an argument has another type
  await email.submitAll([{ customer: '7', to: 'a' }]);
  // @ts-expect-error an argument is misspelt
  await email.submit({ customer: 7, to: 'a', copy: [] });
  // @ts-expect-error all arguments are missing
  await assert.rejects(email.submit(), /argument customer, which is missing/);
  // @ts-expect-error the key would be the same for all
  await assert.rejects(stepped.submit({ di: 1 }), /key of the task 'stepped' contains 'undefined'/);
  // @ts-expect-error a schema takes its input, and not its output
  await assert.rejects(remind.submit({ due: 17 }), { name: 'TypeError', message: /invalid: due: / });
  // @ts-expect-error the tenant is no argument
  app.task('misspelt', { tenant: 'custmer' }, (args: Mail) => args.to);
});

test('the compiler and the library refuse arguments that are no plain JSON', async (t) => {
  const queue = new FakeQueue(app, t);
  const circle: Tree = { name: 'a', children: [] };
  circle.children.push(circle);

  // @ts-expect-error
  await assert.rejects(loose.submit({ at: new Date() }), /argument at of the task 'loose' is no plain JSON, but of the type Date/);
  // @ts-expect-error
  await assert.rejects(loose.submit({ map: new Map() }), /argument map .* Map/);
  // @ts-expect-error
  await assert.rejects(loose.submit({ big: 1n }), /argument big .* bigint/);
  // @ts-expect-error
  await assert.rejects(loose.submitAll([{}, { deep: [{ at: new Date() }] }]), /argument deep\.0\.at /);
  await assert.rejects(keyed.submit({ id: Number.NaN }), /argument id .* NaN/);
  await assert.rejects(walk.submit(circle), /argument children\.0 .* contains itself/);
  assert.deepEqual(queue.submitted, []);
});

test('what people know from other libraries, or misspell, is refused with what to write', async () => {
  const define = (options: object) => () => app.task('other', options, () => {});
  const submit = (options: object) => report.submit({}, options);

  await assert.rejects(submit({ jobId: 'a' }), /no option jobId: write key/);
  await assert.rejects(submit({ delay: 5000 }), /delayMs .* in milliseconds/);
  await assert.rejects(submit({ backoff: { type: 'exponential', delay: 1000 } }), /write backoffMs/);
  await assert.rejects(submit({ repeat: { pattern: '* * * * *' } }), /give the task cron/);
  await assert.rejects(submit({ removeOnComplete: true }), /leave it out/);
  await assert.rejects(submit({ retryFor: '1h' }), /give it to app\.task/);
  await assert.rejects(submit({ priorty: 1 }), /write priority/);
  await assert.rejects(report.submit('name' as never, {}), /one plain object/);
  assert.throws(define({ limiter: { max: 10, duration: 1000 } }), /rateLimit: { starts/);
  assert.throws(define({ tenantRate: [10, 60] }), /write { starts: 10, periodMs: 60_000 }/);
  assert.throws(define({ retry_for: '1h' }), /write retryFor/);
  assert.throws(define({ timeLimit: 5 }), /write timeLimitMs, in milliseconds/);
  assert.throws(define({ retryFor: 3600 }), /a time with its unit/);
  for (const retryFor of ['1M', 'P5M', 'P', 'P1DT', 'P1H']) assert.throws(define({ retryFor }), /a time with its unit/);
  assert.throws(define({ concurrency: '5' }), /needs a number as its option concurrency/);
  assert.throws(define({ cron: '@daily', input: z.object({ day: z.string() }) }), /must run without arguments/);
  assert.throws(() => app.task('other', (() => {}) as never, { concurrency: 5 } as never), /and then its handler/);
  assert.throws(() => app.task('email', () => {}), /two tasks named 'email'/);
  assert.throws(() => new App('a', { connection: {} } as never), /unibus join/);
  await assert.rejects(app.run({ only: ['emial'] }), /no task 'emial'/);
  await assert.rejects(email({ customer: 7, to: 'a' }), /takes its job/);
  assert.equal(await keyed({ id: 3 }), 3);
});
