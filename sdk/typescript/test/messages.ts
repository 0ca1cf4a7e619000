import assert from 'node:assert/strict';
import type { Stream } from 'unibus';
import { alice, HANG_LIMIT_MS, next, sharedRoom, test, texts } from './fixture.js';

test('a message keeps its sender, type and bytes, and waits for its reader', async () => {
  const [mine, theirs] = await sharedRoom('messages.content');
  await using messages = await theirs.subscribe();
  const long = '€😀\u2028\n'.repeat(50_000); // many chunks of the pipe, which end within characters
  const bytes = Uint8Array.from({ length: 258 }, (_, i) => i - 1).subarray(1, 257);
  for (const body of [long, bytes, { type: 'application/json', text: '{"a_b":1}' }, '']) await mine.publish(body);

  const first = await next(messages);
  assert.equal(first.text, long);
  assert.deepEqual([first.sender, first.senderName, first.mine], [alice.endpoint, 'alice', false]);
  assert(first.sentAt instanceof Date);
  const second = await next(messages);
  assert.deepEqual([second.type, second.data], ['application/octet-stream', bytes]);
  const third = await next(messages);
  assert.deepEqual([third.type, third.data], ['application/json', new TextEncoder().encode('{"a_b":1}')]);
  assert.equal((await next(messages)).text, '');
});

test("more publishes at once than the gateway's limit keep their order", async () => {
  const [mine, theirs] = await sharedRoom('messages.many', { history: true });
  await using messages = await theirs.subscribe();
  const { signal } = new AbortController();
  const sent = Array.from({ length: 5000 }, (_, i) => `${i}`);
  const published = sent.map((text) => mine.publish(text, { signal }));
  const abort = new AbortController();
  const queued = assert.rejects(mine.publish('never', { signal: abort.signal }), { name: 'AbortError' });
  abort.abort();
  const [receipts] = await Promise.all([Promise.all(published), queued]);
  await mine.publish('last');

  assert(receipts.every((receipt) => receipt.stored));
  for (const text of [...sent, 'last']) assert.equal((await next(messages)).text, text);
});

test('a history is read from a cursor, and by pages', async () => {
  const room = await alice.createRoom('messages.history', { history: { maxAgeMs: 3_600_000 } });
  for (const text of ['a', 'b', 'c']) await room.publish(text);

  assert.equal(room.retention?.maxAgeMs, 3_600_000);
  assert.deepEqual(await texts(room.history()), ['a', 'b', 'c']);
  const { messages, more } = await room.page({ limit: 2 });
  assert.deepEqual([messages.map(({ text }) => text), more], [['b', 'c'], true]);
  assert.deepEqual(await texts(room.history({ after: messages[0]?.cursor })), ['c']);
});

test('a saved position passes only the messages that the loop has finished', async () => {
  const room = await alice.createRoom('messages.saved', { history: true });
  for (const text of ['a', 'b', 'c', 'd']) await room.publish(text);
  const subscribe = () => room.subscribe({ saved: 'reader' });

  await assert.rejects(async () => {
    for await (const { text } of await subscribe()) if (text === 'b') throw new RangeError();
  }, RangeError);

  const second = await subscribe();
  for await (const { text } of second) {
    assert.equal(text, 'b');
    second.confirm();
    break;
  }
  await using third = await subscribe();
  assert.equal((await next(third)).text, 'c');
});

test('a loss is thrown once, and only a read passes it', async () => {
  const room = await alice.createRoom('messages.lost', { history: { maxBytes: 2 << 20 } });
  for (const saved of ['loop', 'reads']) (await room.subscribe({ saved })).close();
  for (let i = 0; i < 8; i++) await room.publish('x'.repeat(400_000));
  (await room.subscribe({ saved: 'loop' })).close();

  await assert.rejects(texts(await room.subscribe({ saved: 'loop' })), { code: 'messages-lost' });
  await using again = await room.subscribe({ saved: 'loop' });
  assert.equal((await next(again)).text[0], 'x');

  await using reads = await room.subscribe({ saved: 'reads' });
  await assert.rejects(reads.next(), { code: 'messages-lost' });
  assert.equal((await next(reads)).afterLoss, true);
});

test('a stream that was left does not look complete to a later loop', async () => {
  const room = await alice.createRoom('messages.left', { history: true });
  const [broken, disposed] = [await room.subscribe(), await room.subscribe()];
  await room.publish('a');
  for await (const _ of broken) break;
  await disposed[Symbol.asyncDispose]();

  for (const stream of [broken, disposed]) await assert.rejects(texts(stream), { code: 'cancelled' });
  await assert.rejects(broken.next(), { code: 'cancelled' });
  const whole = room.history();
  assert.deepEqual(await texts(whole), ['a']);
  await whole[Symbol.asyncDispose]();
  assert.deepEqual(await texts(whole), []);
});

test('a read that has timed out takes and confirms nothing', async () => {
  const room = await alice.createRoom('messages.timed', { history: true });
  const subscribe = () => room.subscribe({ saved: 'reader' });
  const messages = await subscribe();
  await assert.rejects(messages.next({ timeoutMs: Number.NaN }), RangeError);
  for (const text of ['a', 'b']) {
    for (const timeoutMs of [0, 5]) assert.equal(await messages.next({ timeoutMs }), undefined);
    await room.publish(text);
    assert.equal((await messages.next({ timeoutMs: HANG_LIMIT_MS }))?.value?.text, text);
  }
  messages.close();

  await using again = await subscribe();
  assert.equal((await next(again)).text, 'b');
});

test('a stream that a program has written itself needs no timed read', async () => {
  const stream: Stream<{ text: string }> = {
    next: async () => ({ done: true, value: undefined }),
    close() {},
    [Symbol.asyncIterator]: () => stream,
    async [Symbol.asyncDispose]() {},
  };
  assert.deepEqual(await texts(stream), []);
});

test('overlapping reads go on beyond the window, and only confirm moves their position', async () => {
  const room = await alice.createRoom('messages.overlap', { history: true });
  await Promise.all(Array.from({ length: 300 }, (_, i) => room.publish(`${i}`)));
  const subscribe = () => room.subscribe({ saved: 'reader' });
  const first = await subscribe();
  void first.next();
  for (let i = 1; i < 300; i++) assert.equal((await next(first)).text, `${i}`);
  first.close();

  const second = await subscribe();
  assert.equal((await Promise.all([next(second), next(second)]))[0].text, '0');
  second.confirm();
  for (const text of ['2', '3']) assert.equal((await next(second)).text, text);
  second.close();
  await using third = await subscribe();
  assert.equal((await next(third)).text, '2');
});

test('a waiting loop ends when it is closed, and throws when it is aborted', async () => {
  const room = await alice.createRoom('messages.ending');
  const abort = new AbortController();
  const [closed, aborted] = [await room.subscribe(), await room.subscribe({ signal: abort.signal })];
  const ends = [texts(closed), assert.rejects(texts(aborted), RangeError)];
  closed.close();
  abort.abort(new RangeError());

  assert.deepEqual(await Promise.all(ends), [[], undefined]);
  await assert.rejects(room.publish('late', { signal: abort.signal }), RangeError);
});

test('bad input is refused with its code, and the bus goes on', async () => {
  const room = await alice.createRoom('messages.bad');

  await assert.rejects(alice.room('no.such.room'), { name: 'UnibusError', code: 'room-not-found' });
  await assert.rejects(texts(room.history()), { code: 'room-without-history' });
  await assert.rejects(room.publish('x'.repeat(25 << 20)), { code: 'line-too-long' });
  // @ts-expect-error: an object is no body
  await assert.rejects(room.publish({ answer: 42 }), TypeError);
  assert.equal((await room.publish('fine')).stored, false);
});
