// Tests the library's rules for UNIBUS_GATEWAY against a scripted gateway.
import assert from 'node:assert/strict';
import { createHash, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdir, mkdtemp, open as openFile, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer, type Socket } from 'node:net';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import type { TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { deflateSync } from 'node:zlib';
import { directory, HANG_LIMIT_MS, open, socketPath, test, until } from './fixture.js';
import { LIMITS } from './scripted.js';

const SEED = `SU${'A'.repeat(56)}`;
const OTHER_SEED = `SU${'B'.repeat(56)}`;
const PROFILE = `# seed=${OTHER_SEED}\nversion=1\nseed=${SEED}\n`;
const PARTS = ['a'.repeat(256 << 10), 'b'.repeat(256 << 10), 'c'];
const LEFTOVER = `.unibus-${createHash('sha256').update('f/report').digest('hex').slice(0, 32)}.part`;
const RESULTS: Record<string, object> = {
  'rooms.list': { rooms: [] },
  'rooms.join': { room_id: 'r' },
  'jobs.get': { id: 'j', service: 's' },
  flush: { unstored: [] },
  'jobs.search': { jobs: [], loss: 'Jobs are lost.' },
  'jobs.wait': { type: 'text/plain', text: 'done' },
  'steps.store': { type: 'text/plain', text: '' },
  'files.get': { id: 'f', size: PARTS.join('').length, safe_name: 'report' },
};

function scriptedGateway(t: TestContext, path = socketPath(randomUUID())) {
  const digest = createHash('sha256').update(SEED).digest('hex');
  const hello = { protocol: 1, version: '0.8.0', endpoint: 'first', seed_sha256: digest, limits: LIMITS };
  const methods: string[] = [];
  const connections: Socket[] = [];
  const heldMethods = new Set(['files.read']);
  const held: { id: number; params: { kept?: string; timeout_ms?: number } }[] = [];
  const server = createServer((socket) => {
    connections.push(socket);
    createInterface(socket).on('line', (line) => {
      const { id, method, params } = JSON.parse(line);
      methods.push(method);
      if (heldMethods.has(method)) held.push({ id, params });
      else if (id) socket.write(`${JSON.stringify({ id, result: method === 'hello' ? hello : RESULTS[method] })}\n`);
    });
  }).listen(path);
  t.after(() => server.close());
  const say = (message: object) => connections.at(-1)?.write(`${JSON.stringify(message)}\n`);
  const sendParts = async (read: number, numbers: number[]) => {
    await until(() => held.length > read);
    const stream = held[read]?.id;
    say({ method: 'open', params: { stream } });
    for (const [index, number] of numbers.entries()) {
      const value = { type: 'text/plain', text: PARTS[number], offset: number << 18 };
      say({ method: 'item', params: { stream, seq: index + 1, value } });
    }
    if (numbers.includes(PARTS.length - 1)) say({ id: stream, result: {} });
  };
  return { env: { UNIBUS_GATEWAY: path }, hello, methods, connections, heldMethods, held, say, sendParts };
}

/** Makes a directory with a leftover of two parts, and calls `fail` in place of the write that copies the second. */
async function folderWithLeftover(t: TestContext, fail: () => never): Promise<string> {
  const folder = await mkdtemp(join(directory, 'leftover-'));
  await using file = await openFile(join(folder, LEFTOVER), 'w');
  await file.writeFile(PARTS.slice(0, 2).join(''));
  t.mock.method(Object.getPrototypeOf(file) as typeof file, 'write').mock.mockImplementationOnce(fail, 1);
  return folder;
}

test('only an identity in the options gives a private gateway', async () => {
  const options = { env: { UNIBUS_GATEWAY: join(directory, 'unibus/below-a-file') }, executable: '/absent' };

  await assert.rejects(open({ ...options, profile: 'bot', state: directory }), { message: /Cannot start/ });
  await assert.rejects(open({ ...options, args: ['--identity', 'seed'] }), { message: /Cannot start/ });
  await assert.rejects(open({ ...options, state: directory }), { code: 'bad-options', message: /state/ });
  await assert.rejects(open(options), { code: 'gateway-missing', message: /unibus gateway --socket/ });
});

test('the socket is read as people type it', async (t) => {
  const path = socketPath('typed');
  const { connections } = scriptedGateway(t, path);
  const literal = scriptedGateway(t, `${path}  `);
  const typed = [` ${path}\r`, `"${path}" `, `'unix://${path}'`, `unix:${path}`, '~/typed', '$HOME/typed'];
  for (const UNIBUS_GATEWAY of [...typed, `${path}  `]) await (await open({ env: { UNIBUS_GATEWAY, HOME: dirname(path) } })).close();
  assert.deepEqual([connections.length, literal.connections.length], [typed.length, 1]);

  const before = process.cwd();
  process.chdir(dirname(path));
  await using bus = await open({ env: { UNIBUS_GATEWAY: 'typed' } }).finally(() => process.chdir(before));
  connections.at(-1)?.destroy();
  assert.deepEqual(await bus.rooms(), []);
});

test('an old gateway is refused with its version', async (t) => {
  const { env, hello } = scriptedGateway(t);
  for (const version of ['0.7.0', '0.7.12-SNAPSHOT', '0.2.0']) {
    hello.version = version;
    const message = `The gateway is unibus ${version}, and this package needs 0.8.0 or later: upgrade the gateway`;
    await assert.rejects(open({ env }), { name: 'GatewayError', code: 'gateway-incompatible', message });
  }
  for (const version of ['0.8.0', '0.8.0-SNAPSHOT', '0.10.0', '1.0.0']) {
    hello.version = version;
    await using bus = await open({ env });
    assert.equal(bus.version, version);
  }
});

test('an old queue gains flows', async (t) => {
  const { env } = scriptedGateway(t);
  await using bus = await open({ env });
  const old = await bus.room('r');
  assert.equal(old.flows, false);
  await old.upgrade();
  assert.equal(old.flows, true);
});

test('a search tells of a loss', async (t) => {
  const { env } = scriptedGateway(t);
  const logged: string[] = [];
  await using bus = await open({ env, log: (line) => logged.push(line) });
  const search = (await bus.room('r')).searchJobs({ key: 'order-1' });

  for await (const job of search) assert.fail(job.id);

  assert.deepEqual([search.loss, logged], ['Jobs are lost.', ['A search for jobs may be incomplete: Jobs are lost.']]);
});

/** Offers the service `s`, whose jobs race a step against their signal. A step runs until the test ends it. */
async function scriptedWorker(t: TestContext, concurrency: number) {
  const gateway = scriptedGateway(t);
  const { env, heldMethods, held, say } = gateway;
  heldMethods.add('work');
  const log: string[] = [];
  const bus = await open({ env, log: (line) => log.push(line) });
  const steps: { id: string; end(value: string): void }[] = [];
  const offering = (await bus.room('r')).work(
    's',
    ({ id, step, signal }) => Promise.race([step('work', () => new Promise((end) => steps.push({ id, end }))), once(signal, 'abort')]),
    { concurrency },
  );
  await until(() => held.length === 1);
  const stream = held[0]?.id;
  say({ method: 'open', params: { stream } });
  const deliver = (id: string) => {
    const value = { stream: `@${randomUUID()}`, id, service: 's', stored_steps: 0, type: 'text/plain', text: '' };
    say({ method: 'item', params: { stream, seq: 1, value } });
  };
  return { ...gateway, bus, service: await offering, log, steps, deliver, endOffer: () => say({ id: stream, result: {} }) };
}

test('work that outlives its gateway keeps its share of the limit for all services', async (t) => {
  const { env, heldMethods, held, say, connections } = scriptedGateway(t);
  heldMethods.add('work');
  const log: string[] = [];
  await using bus = await open({ env, log: (line) => log.push(line) });
  const queue = await bus.room('r');
  const ends: (() => void)[] = [];
  const offers = ['a', 'b'].map((name) => queue.work(name, () => new Promise<void>((end) => ends.push(end)), { totalConcurrency: 1 }));
  await until(() => held.length === 2);
  for (const { id } of held) say({ method: 'open', params: { stream: id } });
  const value = { stream: '@1', id: 'j', service: 'a', type: 'text/plain', text: '' };
  say({ method: 'item', params: { stream: held[0]?.id, seq: 1, value } });
  await until(() => ends.length === 1);

  connections.at(-1)?.destroy();
  await until(() => log.some((line) => line.includes('the worker waits for its cancelled handlers')));
  await bus.rooms();
  assert.equal(held.length, 2);
  ends[0]?.();
  await until(() => held.length === 4);
  for (const { id } of held.slice(2)) say({ id, result: {} });
  for (const service of await Promise.all(offers)) await service.closed;
});

test('work that outlives its gateway keeps its slot, and its job waits for it', async (t) => {
  const { bus, service, connections, held, log, steps, deliver, endOffer } = await scriptedWorker(t, 2);
  await using _bus = bus;
  for (const id of 'ab') deliver(id);
  await until(() => steps.length === 2);
  connections.at(-1)?.destroy();
  await until(() => log.some((line) => line.includes('hold all its slots')));
  await bus.rooms();
  assert.equal(held.length, 1);

  steps[1]?.end('');
  await until(() => held.length === 2);
  for (const id of 'acd') deliver(id);
  await until(() => steps.length >= 3);
  await bus.rooms();
  assert.equal(steps.map(({ id }) => id).join(''), 'abc');
  steps[0]?.end('');
  await until(() => steps[3]?.id === 'a');
  endOffer();
  await service.close({ graceMs: 0 });
  for (const { end } of steps) end('');
});

test("a closing bus waits for its outcomes within a service's grace", async (t) => {
  const { bus, service, methods, heldMethods, held, log, steps, say, deliver, endOffer } = await scriptedWorker(t, 1);
  heldMethods.add('flush');
  deliver('a');
  await until(() => steps.length === 1);
  const closing = service.close({ graceMs: 10 * HANG_LIMIT_MS }).then(() => bus.close());
  endOffer();
  steps[0]?.end('');
  await until(() => held.length === 2);
  say({ id: held[1]?.id, result: { unstored: [{ id: 'a', service: 's' }] } });
  await closing;

  assert(Number(held[1]?.params.timeout_ms) > HANG_LIMIT_MS);
  assert.equal(methods.at(-1), 'flush');
  assert.match(log.join(), /job a of the service s/);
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
  await writeFile(join(directory, '.config/unibus/named'), `\ufeff${PROFILE}`);
  await writeFile(join(directory, 'other.seed'), OTHER_SEED);
  const exported = `'unibus-profile-${deflateSync(PROFILE).toString('base64url')}'`;
  const env = { ...scriptedGateway(t).env, HOME: directory, UNIBUS_PROFILE_SECRET: exported };

  await (await open({ env: { ...env, UNIBUS_PROFILE: '' } })).close();
  await assert.rejects(open({ env: { ...env, UNIBUS_PROFILE_SECRET: '' } }), { code: 'no-identity', message: /set but empty/ });
  await (await open({ env: { ...env, UNIBUS_PROFILE: 'named' } })).close();
  for (const [start, encoding] of [
    ['\ufeff', 'utf16le'],
    ['', 'utf16le'],
    ['# Büro\n', 'latin1'],
  ] as const) {
    await writeFile(join(directory, '.config/unibus/named'), start + PROFILE, encoding);
    await assert.rejects(open({ env: { ...env, UNIBUS_PROFILE: 'named' } }), { code: 'no-identity', message: /save it as UTF-8/ });
  }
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

test('reads go on at the next gateway, and writes do not', async (t) => {
  const { env, connections, heldMethods, held } = scriptedGateway(t);
  await using bus = await open({ env });
  const job = await (await bus.room('r')).job('j');
  heldMethods.add('jobs.wait').add('rooms.list').add('jobs.cancel');
  const [result, rooms, change] = [job.result({ timeoutMs: HANG_LIMIT_MS }), bus.rooms(), job.cancel()];
  await until(() => held.length === 3);

  heldMethods.clear();
  connections.at(-1)?.destroy();
  await assert.rejects(change, { code: 'outcome-unknown' });
  assert.deepEqual([(await result).text, await rooms], ['done', []]);
});

test('a wait without a gateway ends with its time-out, its signal or its bus', async (t) => {
  const { env, connections, heldMethods, held } = scriptedGateway(t);
  await using bus = await open({ env });
  const job = await (await bus.room('r')).job('j');
  heldMethods.add('jobs.wait');
  const abort = new AbortController();
  const [timed, aborted, endless] = [job.result({ timeoutMs: 50 }), job.result({ signal: abort.signal }), job.result()];
  await until(() => held.length === 3);

  await rm(env.UNIBUS_GATEWAY);
  connections.at(-1)?.destroy();
  await assert.rejects(timed, { code: 'deadline' });
  abort.abort();
  await assert.rejects(aborted, { name: 'AbortError' });
  await Promise.all([assert.rejects(endless, { code: 'closed' }), bus.close()]);
});

test('a download resumes at each next gateway', async (t) => {
  const { env, methods, connections, held, sendParts } = scriptedGateway(t);
  const folder = await mkdtemp(join(directory, 'resumed-'));
  await using bus = await open({ env });
  const saving = (await bus.room('r')).files.get('f', folder);
  await sendParts(0, [0]);
  await until(() => methods.includes('ack'));

  connections.at(-1)?.destroy();
  await until(() => held.length === 2);
  connections.at(-1)?.destroy();
  await sendParts(2, [1, 2]);
  assert.equal(held[2]?.params.kept, createHash('sha256').update(String(PARTS[0])).digest('base64url'));
  assert.equal(await readFile(await saving, 'utf8'), PARTS.join(''));
  assert.deepEqual(await readdir(folder), ['report']);
});

test('a download that ends while it copies keeps the leftover', async (t) => {
  const abort = new AbortController();
  const folder = await folderWithLeftover(t, () => {
    abort.abort();
    throw abort.signal.reason;
  });
  await writeFile(join(folder, LEFTOVER.replace('.part', '.copy.part')), 'of a killed program');
  await using bus = await open({ env: scriptedGateway(t).env });

  await assert.rejects((await bus.room('r')).files.get('f', folder, { signal: abort.signal }), { name: 'AbortError' });
  assert.deepEqual([await readdir(folder), (await readFile(join(folder, LEFTOVER))).length], [[LEFTOVER], 512 << 10]);
});

test('a download goes on if the copy fills the disk', async (t) => {
  const { env, held, sendParts } = scriptedGateway(t);
  const folder = await folderWithLeftover(t, () => {
    throw Object.assign(new Error('full'), { code: 'ENOSPC', syscall: 'write' });
  });
  await using bus = await open({ env });
  const saving = (await bus.room('r')).files.get('f', folder);
  await until(() => held.length === 1);

  assert.deepEqual(await readdir(folder), [LEFTOVER]);
  assert.equal(held[0]?.params.kept, createHash('sha256').update(String(PARTS[0])).digest('base64url'));
  await sendParts(0, [1, 2]);
  assert.equal(await readFile(await saving, 'utf8'), PARTS.join(''));
});

test('a download does not deliver the file of a later one', async (t) => {
  const { env, held, say, sendParts } = scriptedGateway(t);
  const folder = await mkdtemp(join(directory, 'rivals-'));
  await using bus = await open({ env });
  const { files } = await bus.room('r');
  const first = files.get('f', join(folder, 'report'));
  await until(() => held.length === 1);
  const second = files.get('f', join(folder, 'report'));

  await sendParts(1, [0]);
  await sendParts(0, [0, 1, 2]);
  assert.equal(await readFile(await first, 'utf8'), PARTS.join(''));
  say({ id: held[1]?.id, error: { message: '', data: { code: 'file-not-found', status: 404 } } });
  await assert.rejects(second, { code: 'file-not-found' });
  assert.deepEqual(await readdir(folder), ['report']);
});
