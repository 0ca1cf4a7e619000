// Starts programs and servers, and ends them.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout } from 'node:timers/promises';

const WAIT_MILLIS = 90_000;
export const [launcher, nodeUrl, directory, postgres] = process.argv.slice(2);

/** @type {Array<() => unknown>} */
export const cleanups = [];

export async function cleanUp() {
  for (const cleanup of cleanups.splice(0).reverse()) {
    await cleanup();
  }
}

/** A child process, with all that it has printed. */
export class Program {
  output = '';
  hasEnded = false;

  /**
   * @param {string[]} command
   * @param {import('node:child_process').SpawnOptionsWithoutStdio} [options]
   */
  constructor([name, ...words], options) {
    this.child = spawn(name, words, { cwd: directory, killSignal: 'SIGKILL', ...options });
    for (const stream of [this.child.stdout, this.child.stderr]) {
      stream.on('data', (text) => {
        this.output += text;
      });
    }
    this.ended = once(this.child, 'close')
      .catch((error) => {
        this.output += error;
      })
      .then(() => {
        this.hasEnded = true;
      });
    cleanups.push(() => {
      this.child.kill(options?.killSignal ?? 'SIGKILL');
      return this.ended;
    });
  }

  /** @param {RegExp} pattern */
  async prints(pattern) {
    const deadline = performance.now() + WAIT_MILLIS;
    while (!pattern.test(this.output) && !this.hasEnded && performance.now() < deadline) {
      await setTimeout(10);
    }
    return pattern.exec(this.output) ?? assert.fail(`${this.child.spawnargs.join(' ')} did not print ${pattern}:\n${this.output}`);
  }

  async succeeds() {
    await this.ended;
    assert.equal(this.child.exitCode, 0, this.output);
    return this.output;
  }
}

/**
 * @param {'alice' | 'bob'} person
 * @param {string} words
 */
export function unibus(person, words) {
  return new Program([launcher, ...words.split(' '), '--url', nodeUrl, '--identity', `${directory}/${person}.seed`]);
}

/**
 * Returns the port of `unibus port connect`.
 *
 * @param {Program} connect
 */
export async function portOf(connect) {
  return (await connect.prints(/listening on 127\.0\.0\.1:(\d+)\n/))[1];
}

/**
 * Makes a server listen on a free port of loopback, and returns that.
 *
 * @param {import('node:http').Server} server
 */
export async function listen(server) {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  cleanups.push(() => server.close().closeAllConnections());
  return /** @type {import('node:net').AddressInfo} */ (server.address()).port;
}
