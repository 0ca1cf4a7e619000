// What a run says to a scripted gateway, also after a worker in another language.
import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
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

test('order: an operation that stays away is skipped with a warning, unless it was loose', async () => {
  for (const loose of [false, true]) {
    const events = [event('begin', 'a'), event('begin', 'gone', { loose }), event('end', 'gone'), event('end', 'a')];
    const lines = await linesOf({ steps: ['gone', 'a'], events }, ({ step }) => step('a', String).then(() => step('b', String)));
    assert.equal(/has not repeated 'gone'.*skip 1 gone/.test(lines.join()), !loose);
  }
});

test('order: a step that was cancelled does not start again', async () => {
  const events = [event('begin', 'card'), event('cancel', 'card', { age_ms: 600_000 })];
  const lines = await linesOf({ steps: ['other'], events }, ({ step }) => Promise.race([step('card', String), pause(20, 'late')]));
  assert.deepEqual(lines, ['runs.past', 'runs.note held true', 'runs.note held false', 'finish late']);
});
