import assert from 'node:assert/strict';
import { AsyncLocalStorage } from 'node:async_hooks';
import { CallError, type Hook, type Operation } from 'unibus';
import { next, open, SMALL, test, texts, until } from './fixture.js';

test('the hook', async (t) => {
  const current = new AsyncLocalStorage<Operation>();
  const ended: string[] = [];
  const reported: unknown[] = [];
  let hook: Hook = async (operation, run) => {
    await Promise.resolve();
    if (!operation.peer) operation.headers.trace = operation.kind;
    const outcome = await current.run(operation, run).catch((error: CallError) => error.code);
    ended.push(`${operation.kind} ${operation.service} ${outcome ?? 'ok'}`);
  };
  const assertEnded = async (...expected: string[]) => {
    await until(() => ended.length >= expected.length);
    assert.deepEqual(ended.splice(0).sort(), expected);
  };
  await using bus = await open({ hook: (operation, run) => hook(operation, run), onError: (error) => reported.push(error) });
  const room = await bus.createRoom('hook.all', { queue: true, history: SMALL });
  const describe = () => JSON.stringify(current.getStore());
  const common = { room: 'hook.all', peer: bus.endpoint };
  await room.serve('ask', describe);

  await t.test('adds headers to a call, and gives its context to the handler', async () => {
    const reply = await room.request('ask', '', { headers: Object.freeze({ own: '1' }) });
    assert.deepEqual(reply.json(), { ...common, kind: 'serve', service: 'ask', headers: { own: '1', trace: 'call' } });
    await assertEnded('call ask ok', 'serve ask ok');
  });

  await t.test('lasts to the end of a stream, and cannot hide its error', async () => {
    await room.serve('talk', async function* (call) {
      yield* call;
      throw new CallError('tired', 'enough');
    });
    const call = await room.call('talk');
    await call.send('one');
    await next(call);
    await assertEnded();
    await call.finish();
    await assert.rejects(call.next(), { code: 'tired' });
    await assertEnded('call talk tired', 'serve talk tired');
    room.stream('talk').close();
    await assertEnded('call talk ok');
  });

  await t.test('surrounds single and bulk jobs', async () => {
    await room.work('do', describe);
    for (const job of [await room.submit('do'), ...(await room.submitAll([{ service: 'do' }, { service: 'do' }]))]) {
      const expected = { ...common, kind: 'work', service: 'do', headers: { trace: 'submit' }, jobId: job.id, attempt: 1 };
      assert.deepEqual((await job.result()).json(), expected);
    }
    await assertEnded('submit do ok', 'submit do ok', 'work do ok', 'work do ok', 'work do ok');
  });

  await t.test('surrounds a spawn as a submit', async () => {
    const queue = await bus.createRoom('hook.flows', { queue: true, history: SMALL });
    await queue.work('split', async ({ spawn, join }) => {
      const [result] = await join([await spawn('a', 'part', '', { headers: Object.freeze({ own: '1' }) })]);
      return result.text;
    });
    await queue.work('part', ({ headers }) => JSON.stringify(headers));
    const job = await queue.submit('split');
    assert.deepEqual((await job.result()).json(), { own: '1', trace: 'submit' });
    await assertEnded('submit part ok', 'submit split ok', 'work part ok', 'work split ok');
  });

  await t.test('fails an operation only before its start', async () => {
    const fault = new Error('of the hook');
    hook = () => Promise.reject(fault);
    await assert.rejects(room.request('ask'), fault);
    await assert.rejects(texts(room.stream('ask')), fault);
    hook = async () => {};
    await assert.rejects(room.call('ask'), /await next/);
    hook = (_, run) => run().then(() => Promise.reject(fault));
    await room.submit('stored');
    assert.deepEqual(reported, [fault]);
  });
});
