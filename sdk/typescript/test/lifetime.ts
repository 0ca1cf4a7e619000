import assert from 'node:assert/strict';
import { once } from 'node:events';
import { alice, directory, isGone, lastGateway, next, open, privateGatewayTest, script, texts } from './fixture.js';

privateGatewayTest('connecting says why it fails', async () => {
  await assert.rejects(open({ env: { PATH: `${directory}/empty` } }), { code: 'gateway-missing', message: /Install unibus/ });
  await assert.rejects(open({ executable: directory }), { code: 'gateway-missing' });
  const broken = await script('broken', 'echo "not JSON"; printf "there is no Java" >&2; exit 78');
  await assert.rejects(open({ executable: broken }), { code: 'gateway-lost', message: /status 78\n {2}there is no Java/ });
  await assert.rejects(open({ profile: 'nobody' }), { code: 'no-identity', message: /nobody/ });
  assert(await isGone(await lastGateway()));
});

privateGatewayTest('connecting can be given up, and leaves no process', async () => {
  const abort = new AbortController();
  const executable = await script('silent', 'echo $$ >&2; exec sleep 600');

  await assert.rejects(open({ executable, signal: abort.signal, log: (pid) => abort.abort(Number(pid)) }));
  assert(await isGone(abort.signal.reason));
});

privateGatewayTest('a dead gateway fails all that waits', async () => {
  const { roomId } = await alice.createRoom('lifetime.dead');
  await using bus = await open();
  const room = await bus.room(roomId);
  const service = await room.serve('wait', async function* ({ signal }) {
    handlerAborted = once(signal, 'abort');
    yield 'begun';
    await handlerAborted;
  });
  let handlerAborted: Promise<unknown> | undefined;
  const call = await room.call('wait');
  await next(call);
  const lost = { name: 'GatewayError', code: 'gateway-lost', message: /SIGKILL/ };
  const waiting = [texts(await room.subscribe()), texts(call), room.request('wait'), service.closed, bus.run()];
  const failed = waiting.map((promise) => assert.rejects(promise, lost));

  process.kill(await lastGateway(), 'SIGKILL');
  await Promise.all([...failed, handlerAborted]);
  await assert.rejects(room.publish('late'), lost);
});
