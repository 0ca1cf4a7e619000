import assert from 'node:assert/strict';
import { FakeCall, FakeJob, TestBus } from 'unibus/testing';
import { directory, script, test } from './fixture.js';

test('a fake call keeps the parts of the reply', async () => {
  const fake = new FakeCall(['a', Uint8Array.of(98)], { name: 'bob', headers: { Lang: 'de' } });
  const reply = await fake.run(async function* ({ text, caller, headers }) {
    yield await text();
    yield ` ${caller.name} ${headers.lang}`;
  });

  assert.deepEqual([reply.text, reply.type, fake.sent.length], ['ab bob de', 'text/plain', 2]);
  await assert.rejects(new FakeCall('', { signal: AbortSignal.abort() }).send('late'), { name: 'AbortError' });
});

test('a fake job gives its result, unless it is given up', async () => {
  assert.equal((await new FakeJob('a', { id: '7', attempt: 2 }).run((job) => job.text + job.id + job.attempt)).text, 'a72');
  await assert.rejects(
    new FakeJob('a').run(({ giveUp }) => giveUp()),
    { code: 'abandoned' },
  );
});

test('a fake job keeps its steps through a sleep, and can be cancelled', async () => {
  const fake = new FakeJob('', { headers: { Lang: 'de' }, steps: { a: 40 } });
  const result = await fake.run(async ({ step, sleep, progress, headers }) => {
    await progress(`${headers.lang}`);
    const total = (await step('a', () => 0)) + (await step('b', async () => fake.reports.length));
    await sleep('nap', 60_000);
    return `${total}`;
  });

  assert.deepEqual([result.text, fake.steps, fake.sleeps, fake.reports], ['41', { a: 40, b: 1 }, { nap: 60_000 }, ['de', 'de']]);
  await assert.rejects(
    fake.run(() => fake.cancel('time-limit')),
    { code: 'time-limit' },
  );
});

test('a step refuses a value that would not come back the same', async () => {
  for (const value of [new Date(), { nested: Uint8Array.of(1) }, new Map(), [Number.NaN], 1n]) {
    await assert.rejects(
      new FakeJob('').step('odd', () => value),
      /The step 'odd' must return/,
    );
  }
});

test('a test bus says why there is no node', async () => {
  await using absent = new TestBus({ executable: `${directory}/absent` });
  await assert.rejects(absent.room('team', 'alice', 'bob'), { code: 'test-node', message: /Install unibus/ });
  await using broken = new TestBus({ executable: await script('no-java', 'echo there is no Java >&2') });
  await assert.rejects(broken.profile('alice'), { code: 'test-node', message: /there is no Java/ });
});
