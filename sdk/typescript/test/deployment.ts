import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  alice,
  directory,
  HANG_LIMIT_MS,
  lastGateway,
  next,
  open,
  privateGatewayTest,
  SMALL,
  script,
  test,
  testBus,
  until,
} from './fixture.js';

privateGatewayTest('the next gateway takes over, with a profile from a pipe and after a failed start', async () => {
  const profile = join(directory, 'profile.pipe');
  execFileSync('mkfifo', ['-m', '600', profile]);
  const executable = await script('flaky', 'rm "$0.broken" 2>/dev/null && exit 78; exec unibus "$@"');
  const written = writeFile(profile, await readFile(await testBus.profile('bob')));
  let log = '';
  await using bus = await open({ profile, executable, restartGateway: true, waitForNodeMs: HANG_LIMIT_MS, log: (line) => (log += line) });
  await written;
  const running = bus.run();
  const room = await bus.createRoom();
  const ends: (() => void)[] = [];
  await room.serve('echo', async (call) => {
    const text = await call.text();
    await new Promise<void>((resolve) => ends.push(resolve));
    return text;
  });
  const dropped = await room.serve('dropped', () => '');
  const messages = await room.subscribe();
  const queue = await bus.createRoom('restart.results', { queue: true, history: SMALL });
  const result = (await queue.submit('late', 'done')).result();
  const old = room.request('echo', 'old');
  await until(() => ends.length === 1);

  await writeFile(`${executable}.broken`, '');
  process.kill(await lastGateway(), 'SIGKILL');
  await assert.rejects(old, { name: 'GatewayError', code: 'outcome-unknown', message: /SIGKILL/ });
  await assert.rejects(next(messages), { code: 'gateway-lost' });
  await dropped.close();
  await until(() => log.includes('status 78'));

  const reply = room.request('echo', 'new', { wait: true });
  await until(() => ends.length === 2);
  for (const end of ends) end();
  assert.equal((await reply).text, 'new');
  await room.serve('dropped', () => ''); // which a second offer would refuse
  await queue.work('late', ({ text }) => text);
  assert.equal((await result).text, 'done');
  await bus.close();
  await running;
});

test('more waits than the gateway gets hold up nothing', async () => {
  const queue = await alice.createRoom('waits.many', { queue: true });
  const [never, soon] = await Promise.all([queue.submit('never'), queue.submit('soon', 'done')]);
  const waits = Array.from({ length: 10_300 }, () => never.result().catch(({ code }) => code));

  await assert.rejects(never.result({ timeoutMs: 50 }), { code: 'deadline' });
  await using _service = await queue.work('soon', ({ text }) => text);
  assert.equal((await soon.result()).text, 'done');
  await never.cancel();
  assert.deepEqual(new Set(await Promise.all(waits)), new Set(['cancelled']));
});

test('handlers that wait in all slots are told', async () => {
  let log = '';
  await using bus = await open({ log: (line) => (log += line) });
  const queue = await bus.createRoom('waits.slots', { queue: true });
  await queue.submit('split');

  const service = await queue.work('split', async ({ signal }) => (await (await queue.submit('split')).result({ signal })).text, {
    concurrency: 2,
  });
  await until(() => log.includes('all 2 slots of the service split'));
  await service.close({ graceMs: 0 });

  const shared = { totalConcurrency: 1 };
  await using _inner = await queue.work('inner', () => '', shared);
  const outer = await queue.work('outer', async ({ signal }) => (await (await queue.submit('inner')).result({ signal })).text, shared);
  await queue.submit('outer');
  await until(() => log.includes('all 1 slots of this worker'));
  await outer.close({ graceMs: 0 });
});
