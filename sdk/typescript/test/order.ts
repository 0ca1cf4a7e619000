// What a run says to a scripted gateway, also after a worker in another language.
import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import type { WorkerJob } from 'unibus';
import { test } from './fixture.js';
import { type Event, linesOf, NEW } from './scripted.js';

/** Makes an event whose age leaves a timeout of 50 ms. */
function event(kind: string, name: string, fields?: Partial<Event>): Event {
  return { kind, use: `1 ${name}`, age_ms: -4950, ...fields };
}

test('order: a new job asks for nothing, except about a bad name', async () => {
  assert.deepEqual(await linesOf(NEW, () => 'x'), ['finish x']);
  assert.deepEqual(await linesOf(NEW, ({ step }) => step('a', () => 'x')), ['runs.note begin 1 a', 'steps.store a', 'finish x']);
  assert.equal((await linesOf(NEW, ({ step }) => step('', String)))[0], 'steps.find');
});

test('order: what follows a native time-out is saved before it starts', async () => {
  const lines = await linesOf(NEW, async ({ step }) => {
    await Promise.race([step('a', () => pause(200, '')), pause(70)]);
    await step('b', String);
  });
  assert.deepEqual(lines.slice(0, 2), ['runs.note begin 1 a, begin 1 b', 'runs.save']);
});

test('order: stored steps without events follow the ledger', async () => {
  const lines = await linesOf({ steps: ['b', 'a'], events: [] }, ({ step }) => Promise.race([step('a', String), step('b', String)]));
  assert.equal(lines.at(-1), 'finish b');
});

test('order: a step that stays away holds the job up only if it binds', async () => {
  for (const fields of [{}, { role: 'binds', loose: true }, { role: 'free' }, { role: 'binds' }]) {
    const events = [event('begin', 'a'), event('begin', 'gone', fields), event('end', 'gone'), event('end', 'a')];
    const lines = await linesOf({ steps: ['gone', 'a'], events }, ({ step }) => step('a', String).then(() => step('b', String)));
    const binds = fields.role === 'binds' && !fields.loose;
    assert.deepEqual([lines.includes('steps.store b'), /at its first pace.*'b' without 'gone'/.test(lines.join())], [!binds, binds]);
  }
});

test('order: a stuck job takes no further step for its mark', async () => {
  const events = [event('begin', 'a', { role: 'binds' }), event('end', 'a'), { kind: 'pace', use: '', age_ms: 0, counts: '1 b' }];
  const lines = await linesOf({ steps: ['a'], events }, ({ step }) => step('b', String).catch(() => 'caught'));
  assert.match(lines.slice(3).join(), /^runs\.park a replay has begun 'b' without 'a', .* independent[^,]*, [^,]*,cancel$/);
});

test('order: an error is saved before its fallback starts, but not before another try', async () => {
  const fail = () => Promise.reject(new Error());
  const after = (name: string) => linesOf(NEW, ({ step }) => step('a', fail).catch(() => step(name, String)));
  assert.deepEqual(await after('b'), ['runs.note begin 1 a, fail 1 a, begin 1 b', 'runs.save', 'steps.store b', 'finish']);
  assert.deepEqual(await after('a'), ['runs.note begin 1 a, fail 1 a, begin 2 a', 'steps.store a', 'finish']);
  assert.deepEqual(await linesOf(NEW, ({ step }) => step('a', fail)), ['finish failed']);
});

test('order: an error that cannot be restored leaves the job stuck, whoever catches it', async () => {
  const events = [event('begin', 'card', { role: 'binds' }), event('fail', 'card', { error: '{"python":"bank:Declined"}' })];
  const lines = await linesOf({ steps: ['other'], events }, ({ step }) => step('card', String).catch(() => step('invoice', String)));
  assert.match(lines.join(), /^runs\.past,runs\.park the error of 'card' cannot be replayed.*,cancel$/);
});

test('order: a kept error of 0.7.0 is thrown again, and a value wins over an error that an old worker has ignored', async () => {
  const pay = ({ step }: WorkerJob) => step('card', String).catch(({ code, delayMs }) => `${code} ${delayMs}`);
  const kept = [event('begin', 'card'), event('fail', 'card'), event('keep', 'card', { error: '70\nbusy\nLater' })];
  assert.equal((await linesOf({ steps: ['other'], events: kept }, pay)).at(-1), 'finish busy 70');

  const failed = [event('begin', 'card', { role: 'binds' }), event('fail', 'card', { error: '{"code":"no","message":""}' })];
  const events = [...failed, event('begin', 'invoice', { role: 'binds' }), event('end', 'invoice')];
  assert.equal((await linesOf({ steps: ['invoice', 'card'], events }, pay)).at(-1), 'finish card');
});

test('order: a step that was cancelled does not start again', async () => {
  const events = [event('begin', 'card'), event('cancel', 'card', { age_ms: 600_000 })];
  const lines = await linesOf({ steps: ['other'], events }, ({ step }) => Promise.race([step('card', String), pause(20, 'late')]));
  assert.deepEqual(lines, ['runs.past', 'runs.note held true', 'runs.note held false', 'finish late']);
});
