import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import type { Socket } from 'node:net';
import process from 'node:process';
import { createInterface } from 'node:readline';
import { UnibusError } from '../errors.js';
import { requirePosix, spawnApart } from '../platform.js';
import { type Deferred, deferred, ignore, settled } from '../waiting.js';

/** In a checkout, the first start builds the jar. */
const ANSWER_MS = 300_000;
const EXIT_MS = 20_000;

const nodes = new Map<string, SharedNode>();

/** Sends a request to the node of this process, which it starts if none runs, and returns the result. */
export async function ask(executable: string, request: string): Promise<string> {
  requirePosix('test-node', 'A test bus', 'use the fakes');
  let node = nodes.get(executable);
  if (!node?.isRunning) {
    node = new SharedNode(executable);
    nodes.set(executable, node);
  }
  return node.ask(request);
}

/** The child `unibus test-node`. It ends with its input, and so with this process, which it keeps running only while an answer is due. */
class SharedNode {
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #waiting: Deferred<string>[] = [];
  readonly #lastWords: string[] = [];
  readonly #closed = deferred();
  readonly #ready: Promise<string>;
  readonly #atExit = () => this.#stop('The test node was stopped');
  #failure: UnibusError | undefined;

  constructor(executable: string) {
    const child = spawnApart(executable, ['test-node'], { ...process.env, UNIBUS_PROFILE_SECRET: undefined });
    this.#child = child;
    this.#ready = this.#answer();
    this.#ready.catch(() => this.#stop('The test node did not start'));
    const advice = 'Install unibus (docs/operation/install.md) and put it on the PATH, or give TestBus the option executable';
    child.on('error', ({ message }) => this.#stop(`Cannot start '${executable}' (${message}). ${advice}`));
    child.on('close', () => {
      this.#closed.resolve();
      this.#stop('The test node has ended');
    });
    if (child.pid === undefined) return;

    child.stdin.on('error', ignore); // the exit that follows says more than a broken pipe
    for (const output of [child.stdout, child.stderr]) createInterface(output).on('line', (line) => this.#read(line));
    child.unref();
    for (const pipe of child.stdio) (pipe as Socket).unref();
    process.once('beforeExit', this.#atExit);
  }

  get isRunning(): boolean {
    return !this.#failure;
  }

  async ask(request: string): Promise<string> {
    await this.#ready;
    if (this.#failure) throw this.#failure;
    this.#child.stdin.write(`${request.replace(/[\r\n]/g, ' ')}\n`);
    return this.#answer();
  }

  #answer(): Promise<string> {
    const answer = deferred<string>();
    this.#waiting.push(answer);
    const overdue = setTimeout(() => this.#stop(`The test node did not answer within ${ANSWER_MS / 1000} s`), ANSWER_MS);
    return answer.promise.finally(() => clearTimeout(overdue));
  }

  #read(line: string): void {
    const text = line.slice(line.indexOf(' ') + 1);
    if (line.startsWith('ok ')) this.#waiting.shift()?.resolve(text);
    else if (line.startsWith('error ')) this.#waiting.shift()?.reject(new UnibusError('test-node', `The test node reports: ${text}`));
    else this.#lastWords.push(line);
  }

  #stop(why: string): void {
    if (this.#failure) return;
    this.#failure = new UnibusError('test-node', [why, ...this.#lastWords].join('\n  '));
    for (const answer of this.#waiting.splice(0)) answer.reject(this.#failure);
    if (this.#child.pid === undefined) return;
    process.off('beforeExit', this.#atExit);
    this.#child.stdin.end();
    void settled(this.#closed.promise, EXIT_MS).then(() => this.#child.kill('SIGKILL'));
  }
}
