// Tests the library's rules for UNIBUS_GATEWAY against a scripted gateway.
import assert from 'node:assert/strict';
import { createHash, randomUUID } from 'node:crypto';
import { mkdir, writeFile } from 'node:fs/promises';
import { createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { deflateSync } from 'node:zlib';
import { directory, HANG_LIMIT_MS, open, socketPath, test, until } from './fixture.js';

const SEED = `SU${'A'.repeat(56)}`;
const OTHER_SEED = `SU${'B'.repeat(56)}`;
const PROFILE = `# seed=${OTHER_SEED}\nversion=1\nseed=${SEED}\n`;

function scriptedGateway(t: TestContext, path = socketPath(randomUUID())) {
  const limits = { line_bytes: 4096, requests: 4096, request_bytes: 4096, streams: 16, waiting_results: 16 };
  const hello = { protocol: 1, endpoint: 'first', seed_sha256: createHash('sha256').update(SEED).digest('hex'), limits };
  const methods: string[] = [];
  const connections: Socket[] = [];
  const server = createServer((socket) => {
    connections.push(socket);
    createInterface(socket).on('line', (line) => {
      const { id, method } = JSON.parse(line);
      methods.push(method);
      if (id) socket.write(`${JSON.stringify({ id, result: method === 'hello' ? hello : { rooms: [] } })}\n`);
    });
  }).listen(path);
  t.after(() => server.close());
  return { env: { UNIBUS_GATEWAY: path }, hello, methods, connections };
}

test('only an identity in the options gives a private gateway', async () => {
  const options = { env: { UNIBUS_GATEWAY: join(directory, 'unibus/below-a-file') }, executable: '/absent' };

  await assert.rejects(open({ ...options, profile: 'bot', state: directory }), { message: /Cannot start/ });
  await assert.rejects(open({ ...options, args: ['--identity', 'seed'] }), { message: /Cannot start/ });
  await assert.rejects(open({ ...options, state: directory }), { code: 'bad-options', message: /state/ });
  await assert.rejects(open(options), { code: 'gateway-missing', message: /unibus gateway --socket/ });
});

test('a late gateway is awaited, and gets pulses', async (t) => {
  const env = { UNIBUS_GATEWAY: socketPath('late') };
  await assert.rejects(open({ env, signal: AbortSignal.timeout(20) }), { name: 'TimeoutError' });
  const connecting = open({ env, waitForNodeMs: HANG_LIMIT_MS });
  await sleep(20); // lets the socket be missing
  const { hello, methods } = scriptedGateway(t, env.UNIBUS_GATEWAY);
  Object.assign(hello, { pulse_ms: 5 });

  await using _bus = await connecting;
  await until(() => methods.join().startsWith('hello,pulse,pulse'));
});

test('the identity of the environment must be that of the gateway', async (t) => {
  await mkdir(join(directory, '.config/unibus'), { recursive: true });
  await writeFile(join(directory, '.config/unibus/named'), `\ufeff${PROFILE}`, 'utf16le');
  await writeFile(join(directory, 'other.seed'), OTHER_SEED);
  const exported = `'unibus-profile-${deflateSync(PROFILE).toString('base64url')}'`;
  const env = { ...scriptedGateway(t).env, HOME: directory, UNIBUS_PROFILE_SECRET: exported };

  await (await open({ env })).close();
  await (await open({ env: { ...env, UNIBUS_PROFILE: 'named' } })).close();
  await assert.rejects(open({ env: { ...env, UNIBUS_PROFILE: 'nobody' } }), { code: 'no-identity', message: /unibus\/nobody/ });
  for (const secret of [SEED, SEED.slice(0, 30), PROFILE, exported.slice(1, -1)]) {
    const hidesIt = ({ message }: Error) => message.includes('looks like a secret') && !message.includes(secret);
    await assert.rejects(open({ env: { ...env, UNIBUS_PROFILE: secret } }), hidesIt);
  }
  await assert.rejects(open({ env: { ...env, UNIBUS_IDENTITY: '~/other.seed' } }), { code: 'identity-mismatch' });
});

test('the next gateway gets requests only if it has the same identity', async (t) => {
  const { env, hello, methods, connections } = scriptedGateway(t);
  let onLoss = () => {};
  await using bus = await open({ env, log: () => onLoss() });
  const cut = () =>
    new Promise<void>((resolve) => {
      onLoss = resolve;
      connections.at(-1)?.destroy();
    });

  await cut();
  await bus.rooms();
  hello.endpoint = 'second';
  await cut();
  await assert.rejects(bus.rooms(), { code: 'identity-mismatch' });
  await assert.rejects(bus.run(), { code: 'identity-mismatch' });
  assert.deepEqual(methods, ['hello', 'hello', 'rooms.list', 'hello']);
});
