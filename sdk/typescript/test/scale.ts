import assert from 'node:assert/strict';
import { BulkSubmitError } from 'unibus';
import { alice, isGone, lastGateway, open, SHARED, test, texts, until } from './fixture.js';

const HOUR = 3_600_000;

test('a bulk submission says what was accepted', async () => {
  const room = await alice.createRoom('queue.bulk', { queue: true });
  const requests = Array.from({ length: 1200 }, (_, index) => ({ service: index === 1100 ? 'no name' : 'bulk', delayMs: HOUR }));
  const error = await room.submitAll(requests).catch((thrown) => thrown);

  assert(error instanceof BulkSubmitError);
  assert.deepEqual([error.code, error.accepted.length], ['invalid-params', 1100]);
  const all = [...error.accepted, ...(await room.submitAll(requests.slice(1101)))];
  assert.deepEqual(
    (await room.jobs({ phases: ['delayed'] })).map(({ id }) => id),
    all.map(({ id }) => id),
  );
});

test('flows: 1,000 children come back in pages and files', async () => {
  const queue = await alice.createRoom('flows.many', { queue: true });
  const bodies = Array.from({ length: 1000 }, (_, index) => `${index}`.padEnd(index === 7 ? 1 << 20 : 2500));
  await using _children = await queue.work('echo', ({ text }) => text, { concurrency: 64 });
  await using _parents = await queue.work('split', async ({ spawnAll, join }) => {
    const results = await join(
      await spawnAll(
        'part',
        bodies.map((body) => ({ service: 'echo', body })),
      ),
    );
    return [results.filter(({ text }, index) => text === bodies[index]).length, results.findIndex(({ file }) => file)];
  });

  assert.deepEqual((await (await queue.submit('split', '', { attempts: 1 })).result()).json(), [1000, 7]);
});

test('flows: a long list is checked first, and joined in parts', async () => {
  const queue = await alice.createRoom('flows.long', { queue: true, history: { maxBytes: 8 << 20 } });
  await using _children = await queue.work('echo', ({ text }) => text);
  await using _parents = await queue.work('import', async ({ text, spawnAll, join, joinSettled }) => {
    const rows = Array.from({ length: Number(text) }, () => ({ service: 'nobody' }));
    const children = await spawnAll('row', [...rows, { service: 'echo', body: 'last' }]);
    await join(children.slice(-1));
    const outcomes = await joinSettled(children, { timeoutMs: 0 });
    return [outcomes.length, outcomes.at(-2)?.error?.code, outcomes.at(-1)?.result?.text];
  });

  const refused = await queue.submit('import', '27000');
  await assert.rejects(refused.result(), { code: 'too-many-children', message: /room resize/ });
  assert.equal((await queue.job(refused.id)).children?.length ?? 0, 0);
  assert.deepEqual((await (await queue.submit('import', '5001')).result()).json(), [5002, 'deadline', 'last']);
});

test('flows: watches keep no other stream out, and free their places', async () => {
  const queue = await alice.createRoom('flows.watches', { queue: true });
  const watches = await Promise.all(Array.from({ length: 1024 }, () => queue.values.watch()));

  await assert.rejects(queue.values.watch(), { code: 'overloaded' });
  await using _service = await queue.work('double', ({ text }) => 2 * Number(text));
  assert.equal((await (await queue.submit('double', '2')).result()).text, '4');
  for (const watch of watches) watch.close();
  await until(() =>
    queue.values
      .watch()
      .then((watch) => watch.close())
      .then(
        () => true,
        () => false,
      ),
  );
});

test('closing sends what was published, and ends loops and gateway', async () => {
  const reader = await alice.createRoom('lifetime.close', { history: true });
  const bus = await open();
  const room = await bus.room(reader.roomId);
  const loop = texts(await room.subscribe());
  const receipts = Promise.all(Array.from({ length: 2000 }, (_, i) => room.publish(`${i}`)));

  await bus.run({ signal: AbortSignal.abort() });
  await Promise.all([receipts, loop]);
  if (!SHARED) assert(await isGone(await lastGateway()));
  assert.equal((await texts(reader.history())).length, 2000);
  await assert.rejects(room.publish('late'), { code: 'closed' });
});
