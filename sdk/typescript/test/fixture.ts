import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { after, before, test as nodeTest, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { type Bus, type ConnectOptions, type CreateRoomOptions, connect, type Room, type Stream } from 'unibus';
import { TestBus } from 'unibus/testing';

/** The limit of each wait for something that must happen. It only ends a test that hangs. */
export const HANG_LIMIT_MS = 120_000;
/** Says whether each user has one shared gateway, through which all its buses and programs connect. */
export const SHARED = Boolean(process.env.SDK_TEST_SHARED);
/** The size of a queue whose size does not matter. All suites share one node, whose budget holds only 27 of the default size. */
export const SMALL = { maxBytes: 16 << 20 };
export const packageRoot = fileURLToPath(new URL('../..', import.meta.url));
export const directory = await mkdtemp(join(tmpdir(), 'unibus-ts-'));
const sockets = await mkdtemp('/tmp/unibus-ts-'); // TMPDIR may be too long for a socket
const launcher = resolve(process.env.SDK_TEST_UNIBUS ?? join(packageRoot, '../../bin/unibus'));

/** Provides Alice's profile as the default, and a `unibus` on the PATH that notes its process id. */
export const env: NodeJS.ProcessEnv = {
  ...process.env,
  PATH: `${directory}${delimiter}${process.env.PATH}`,
  XDG_CONFIG_HOME: join(directory, 'config'),
  XDG_STATE_HOME: join(directory, 'state'),
  UNIBUS_IDENTITY: undefined,
  UNIBUS_URL: undefined,
  UNIBUS_GATEWAY: undefined,
  LAUNCHER: launcher,
};

/** A test bus whose clients follow {@link SHARED}. */
class SuiteBus extends TestBus {
  readonly #gateways = new Map<string, Promise<AsyncDisposable>>();
  readonly #clients: Bus[] = [];

  /** Returns the variables with which a program acts as this user. */
  async variables(name: string): Promise<NodeJS.ProcessEnv> {
    const UNIBUS_PROFILE = await this.profile(name);
    if (!SHARED) return { UNIBUS_PROFILE };
    if (!this.#gateways.has(name)) this.#gateways.set(name, sharedGateway(UNIBUS_PROFILE, socketPath(name)));
    await this.#gateways.get(name);
    return { UNIBUS_PROFILE, UNIBUS_GATEWAY: socketPath(name) };
  }

  override async connect(name: string, options?: ConnectOptions): Promise<Bus> {
    if (!SHARED) return await super.connect(name, options);
    const bus = await connect({ ...options, executable: '/absent', env: await this.variables(name) });
    this.#clients.push(bus);
    return bus;
  }

  override async close(): Promise<void> {
    await Promise.all(this.#clients.map((bus) => bus.close()));
    for (const gateway of this.#gateways.values()) await (await gateway)[Symbol.asyncDispose]();
    await super.close();
  }
}

export let alice: Bus;
export let bob: Bus;
/** The errors that Alice's handlers have reported. */
export const reported: unknown[] = [];
export const testBus = new SuiteBus({ executable: launcher });

before(
  async () => {
    await script('unibus', 'echo $$ >"$0.pid"; exec "$LAUNCHER" "$@"');
    Object.assign(env, await testBus.variables('admin'));
    [alice, bob] = await Promise.all([
      testBus.connect('admin', { env, log() {}, onError: (error) => reported.push(error) }),
      testBus.connect('bob', { env, log() {} }),
    ]);
  },
  { timeout: 600_000 }, // the launcher may have to build the jar
);

after(async () => {
  await testBus.close();
  await rm(sockets, { recursive: true });
  await rm(directory, { recursive: true });
});

export function test(name: string, body: (t: TestContext) => Promise<void>): void {
  void nodeTest(name, { timeout: 2 * HANG_LIMIT_MS }, body); // so that a wait fails first, and names its condition
}

/** Declares a test of the child process itself, which is left out if the gateways are shared. */
export function privateGatewayTest(name: string, body: (t: TestContext) => Promise<void>): void {
  if (!SHARED) test(name, body);
}

export function socketPath(name: string): string {
  return join(sockets, name);
}

/** Starts a gateway, which ends with the input of its command, and so at the latest with this process. */
export async function sharedGateway(profile: string, socket: string): Promise<AsyncDisposable> {
  const child = spawn(launcher, ['gateway', '--profile', profile, '--socket', socket, '--', 'sh', '-c', 'echo ready; exec cat'], { env });
  const exited = once(child, 'close'); // the gateway holds standard error until it ends
  await lineOf(child, /^ready$/);
  return {
    async [Symbol.asyncDispose]() {
      child.stdin.destroy();
      await exited;
    },
  };
}

export function open(options?: ConnectOptions): Promise<Bus> {
  return connect({ env, log() {}, ...options });
}

/** Creates a room of Alice and Bob, and returns it as each of them has it. */
export async function sharedRoom(subject: string, options?: CreateRoomOptions): Promise<[Room, Room]> {
  const room = await alice.createRoom(subject, { name: 'alice', ...options });
  await room.invite(bob.endpoint, { name: 'bob' });
  return [room, await bob.room(room.roomId)];
}

export async function script(name: string, text: string): Promise<string> {
  await writeFile(join(directory, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  return join(directory, name);
}

/** Waits for a line of standard output, and fails with standard error if it never comes. */
export async function lineOf(child: ChildProcess, pattern: RegExp): Promise<void> {
  let log = '';
  child.stderr?.on('data', (chunk) => (log += chunk));
  assert(child.stdout);
  for await (const line of createInterface(child.stdout)) {
    if (pattern.test(line)) return;
  }
  assert.fail(`No line matches ${pattern}:\n${log}`);
}

export async function stop(child: ChildProcess, signal: NodeJS.Signals): Promise<void> {
  if (child.kill(signal)) await once(child, 'exit');
}

export async function until(condition: () => boolean | Promise<boolean>): Promise<void> {
  const deadline = performance.now() + HANG_LIMIT_MS;
  while (!(await condition())) {
    assert(performance.now() < deadline, `Still false: ${condition}`);
    await sleep(10);
  }
}

export async function next<T>(stream: Stream<T>): Promise<T> {
  const { done, value } = await stream.next();
  assert(!done, 'The stream has ended');
  return value;
}

export async function find<T>(stream: Stream<T>, matches: (value: T) => boolean): Promise<T> {
  for (;;) {
    const value = await next(stream);
    if (matches(value)) return value;
  }
}

export async function texts(stream: AsyncIterable<{ text: string }>): Promise<string[]> {
  const all = [];
  for await (const { text } of stream) all.push(text);
  return all;
}

/** Counts a zombie as gone: an orphan stays one where the first process of a container reaps nothing. */
export async function isGone(pid: number): Promise<boolean> {
  try {
    return /\) Z /.test(await readFile(`/proc/${pid}/stat`, 'utf8'));
  } catch {
    return true;
  }
}

/** Returns the process id of the gateway that was started last. */
export async function lastGateway(): Promise<number> {
  return Number(await readFile(join(directory, 'unibus.pid'), 'utf8'));
}
