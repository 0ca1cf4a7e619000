// Tests that writes have the order and the content of their calls.
import assert from 'node:assert/strict';
import { buffer as readAll } from 'node:stream/consumers';
import { FakeJob } from 'unibus/testing';
import { alice, open, SMALL, test } from './fixture.js';

const SMALL_QUEUE = { queue: true, history: SMALL };

test('the jobs of a group keep their order and their bytes, at any size', async () => {
  const room = await alice.createRoom('writes.group', SMALL_QUEUE);
  const [small, large, group] = [Buffer.alloc(1), Buffer.alloc(1_000_000), 'g'];
  function* requests() {
    for (const n of [3, 4]) yield { service: 's', body: large.fill(n), group };
  }
  const [, , , , , last, file] = await Promise.all([
    room.submit('s', large.fill(1), { group }),
    assert.rejects(room.submit('s', '', { group, priority: Number.NaN }), RangeError),
    room.submit('s', small.fill(2), { group }),
    room.submitAll(requests()),
    room.submit('s', { type: 'image/png', data: large.fill(5) }, { group }),
    room.submit('s', small.fill(6), { group }),
    room.files.put(small.fill(7), { name: 'seven' }),
    [small.fill(0), large.fill(0)],
  ]);

  const seen: unknown[] = [];
  await using _ = await room.work('s', ({ data }) => void seen.push(data[0]));
  await last.result();
  assert.deepEqual([...seen, ...(await readAll(room.files.read(file.id)))], [1, 2, 3, 4, 5, 6, 7]);
});

test('a submission in a slow hook holds up only its group, and a closing bus waits for it', async () => {
  const queue = await alice.createRoom('writes.hook', SMALL_QUEUE);
  let release = () => {};
  const released = new Promise<void>((resolve) => (release = resolve));
  await using bus = await open({ hook: ({ headers }, next) => (headers.slow ? released.then(next) : next()) });
  const room = await bus.room(queue.roomId);
  const abort = new AbortController();
  const first = room.submit('s', 'a', { group: 'g', headers: { slow: 'yes' } });
  const aborted = room.submit('s', 'never', { group: 'g', signal: abort.signal });
  const second = room.submit('s', 'b', { group: 'g' });
  abort.abort();
  await assert.rejects(aborted, { name: 'AbortError' });
  const other = await room.submit('s', 'c', { group: 'h' });

  setImmediate(release);
  await bus.close();
  assert.deepEqual(
    (await queue.jobs()).map(({ id }) => id),
    [other.id, (await first).id, (await second).id],
  );
});

test('children have the bytes and the headers of their calls', async () => {
  const job = new FakeJob('');
  const [body, headers] = [Buffer.from('a'), { n: '1' }];
  await job.run(async ({ spawn, spawnAll }) => {
    const spawns = [spawn('one', 's', body, { headers }), spawnAll('many', [{ service: 's', body: body.fill('b'), headers }])];
    body.fill('c');
    headers.n = '2';
    await Promise.all(spawns);
  });
  assert.deepEqual(
    job.spawned.map((child) => child.text + child.headers?.n),
    ['a1', 'b1'],
  );
});

test('output joins a cut emoji, and replaces a lone half', async () => {
  const job = new FakeJob('');
  await job.run(async ({ emit, step }) => {
    for (const text of ['a\ud83d', '\ude00b', '\ud83d', 'c\ude00']) await emit(text);
    await step('cut', () => emit({ type: 'text/markdown', text: 'd\ud83d' }));
    await emit('e\ud83d');
  });
  assert.deepEqual(
    job.emitted.map(({ text }) => text),
    ['a', '😀b', '\ufffdc\ufffd', 'd', '\ufffd', 'e', '\ufffd'],
  );
});
