import assert from 'node:assert/strict';
import { type CallHandler, type Content, json } from 'unibus';
import { FakeCall, FakeJob } from 'unibus/testing';
import { next, SMALL, sharedRoom, test } from './fixture.js';

const value = { snake_case: [1, null, 'ü\ud800'], camelCase: { type: 'a', text: 'b', sent_at: 'now' } };

test('a JSON value stays the same in messages, calls, parts, jobs and results', async () => {
  const [worker, caller] = await sharedRoom('json.all', { queue: true, history: SMALL });
  await using messages = await worker.subscribe();
  await using _whole = await worker.serve('whole', async (call) => json(await call.json()));
  await using _parts = await worker.serve('parts', async function* (call) {
    for await (const part of call) yield json(part.json());
  });
  await using _jobs = await worker.work('job', (job) => json(job.json()));

  await caller.publish(json(value));
  const job = await caller.submit('job', json(value));
  await using parts = caller.stream('parts', json(value));
  for (const content of [await next(messages), await caller.request('whole', json(value)), await next(parts), await job.result()]) {
    assert.deepEqual([content.type, content.json()], ['application/json', value]);
    assert.equal(structuredClone(content).text, content.text);
  }
});

test('what is no JSON is refused, and the fakes read JSON', async () => {
  for (const bad of [undefined, () => 1, [Number.NaN], { a: new Map() }, 1n]) assert.throws(() => json(bad), TypeError);
  assert.throws(() => new FakeJob('{').json(), SyntaxError);
  assert.equal((await new FakeJob(json(null)).run((job) => json(job.json()))).json(), null);
  assert.equal(await new FakeCall(['1', Uint8Array.of(50)]).json(), 12);
});

test('json() refuses an object whose content it would drop', async () => {
  class Order {
    cents = 48;
  }
  const failure = Object.assign(new Error('declined'), { code: 'card' });
  for (const file of [new ArrayBuffer(4), new Blob(['scan']), new Headers({ a: 'b' }), /a/, Promise.resolve(), failure]) {
    assert.throws(() => json({ file }), /JSON has no/);
  }
  assert.equal(json([{}, [], Object.create(null), new Order(), new Date(0)]).text, '[{},[],{},{"cents":48},"1970-01-01T00:00:00.000Z"]');
});

test('JSON may begin with a byte order mark', async () => {
  const input = { '~standard': { validate: (value: unknown) => ({ value }) } };
  const file = new TextEncoder().encode('\ufeff48\r\n');
  assert.deepEqual([new FakeJob(file).json(), new FakeJob(file).json(input), await new FakeCall(file).json()], [48, 48, 48]);
});

test('a returned object keeps the keys that no body has', async () => {
  for (const type of ['answer', 'text/html']) {
    const answer = { type, text: 'hi', score: 3 };
    assert.deepEqual((await new FakeJob('').run(() => answer)).json(), answer);
    assert.deepEqual((await new FakeCall().run(() => answer)).json(), answer);
    assert.throws(() => new FakeJob(answer), /without other keys/);
  }
  await assert.rejects(
    new FakeJob('').run(() => ({ type: 'image/png', data: Uint8Array.of(1), pages: 3 })),
    { code: 'invalid-value' },
  );
  for (const body of [
    { type: 'answer', text: 'hi' },
    { type: 'text/html', data: Uint8Array.of(104, 105) },
    { type: 'answer', text: 'hi', data: Uint8Array.of(104, 105), attempt: 1 },
  ]) {
    const { type, text } = await new FakeJob('').run(() => body);
    assert.deepEqual([type, text], [body.type, 'hi']);
  }
});

test('content and handlers that know nothing of JSON still fit', async () => {
  const content: Content = { type: 'text/plain', text: '1', data: Uint8Array.of(49) };
  const handler: CallHandler = () => content;
  assert.equal((await new FakeCall().run(handler)).json(), 1);
});
