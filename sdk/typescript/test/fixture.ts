import assert from 'node:assert/strict';
import type { ChildProcess } from 'node:child_process';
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
export const packageRoot = fileURLToPath(new URL('../..', import.meta.url));
export const directory = await mkdtemp(join(tmpdir(), 'unibus-ts-'));
const launcher = resolve(process.env.SDK_TEST_UNIBUS ?? join(packageRoot, '../../bin/unibus'));

/** Provides Alice's profile as the default, and a `unibus` on the PATH that notes its process id. */
export const env: NodeJS.ProcessEnv = {
  ...process.env,
  PATH: `${directory}${delimiter}${process.env.PATH}`,
  XDG_CONFIG_HOME: join(directory, 'config'),
  XDG_STATE_HOME: join(directory, 'state'),
  UNIBUS_IDENTITY: undefined,
  UNIBUS_URL: undefined,
  LAUNCHER: launcher,
};

export let alice: Bus;
export let bob: Bus;
/** The errors that Alice's handlers have reported. */
export const reported: unknown[] = [];
export const testBus = new TestBus({ executable: launcher });

before(
  async () => {
    await script('unibus', 'echo $$ >"$0.pid"; exec "$LAUNCHER" "$@"');
    env.UNIBUS_PROFILE = await testBus.profile('admin');
    [alice, bob] = await Promise.all([
      testBus.connect('admin', { env, log() {}, onError: (error) => reported.push(error) }),
      testBus.connect('bob', { env, log() {} }),
    ]);
  },
  { timeout: 600_000 }, // the launcher may have to build the jar
);

after(async () => {
  await testBus.close();
  await rm(directory, { recursive: true });
});

export function test(name: string, body: (t: TestContext) => Promise<void>): void {
  void nodeTest(name, { timeout: 2 * HANG_LIMIT_MS }, body); // so that a wait fails first, and names its condition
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
