import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import type { Socket } from 'node:net';
import { GatewayError } from './errors.js';
import { spawnApart } from './platform.js';
import { EXIT_MS, readLines, type Transport } from './transport.js';
import { deferred, ignore, settled } from './waiting.js';

/** How long last words may take after an exit, since another process may hold the pipes open. */
const LAST_WORDS_MS = 200;
const QUOTED_LOG_LINES = 10;

export interface Launch {
  executable: string;
  args: readonly string[];
  env: Record<string, string | undefined>;
  log(line: string): void;
  /** Lets the program end while the child runs. */
  isBackground: boolean;
}

/** The child process, as lines in and out. It ends with its input, and so with this program, however that ends. */
export class GatewayProcess implements Transport {
  readonly recovery = 'starting another gateway';
  readonly #launch: Launch;
  readonly #ended = deferred<GatewayError>();
  readonly #lastLog: string[] = [];
  readonly #earlyLines: string[] = [];
  #child: ChildProcessWithoutNullStreams | undefined;

  constructor(launch: Launch) {
    this.#launch = launch;
  }

  start(onLine: (line: string) => void, waitForNodeMs: number): void {
    const { executable, args, env, log, isBackground } = this.#launch;
    const patience = waitForNodeMs > 0 ? [`--wait-for-node=${Math.ceil(waitForNodeMs / 1000)}s`] : [];
    let child: ChildProcessWithoutNullStreams;
    try {
      child = spawnApart(executable, ['gateway', '--stdio', ...args, ...patience], { ...env, GATEWAY_IGNORE_SIGNALS: '1' });
    } catch (cause) {
      // Node.js throws some failures of the system, such as that of a batch file, and emits the others.
      if (!(cause instanceof Error && 'syscall' in cause)) throw cause;
      this.#ended.resolve(missing(executable, cause));
      return;
    }
    this.#child = child;
    child.on('error', (cause) => this.#ended.resolve(missing(executable, cause)));
    if (child.pid === undefined) return;

    if (isBackground) for (const handle of [child, ...child.stdio]) (handle as Socket).unref();
    child.stdin.on('error', ignore); // the exit that follows says more than a broken pipe
    for (const line of this.#earlyLines.splice(0)) this.write(line);
    readLines(child.stdout, onLine);
    readLines(child.stderr, (line) => {
      if (this.#lastLog.push(line) > QUOTED_LOG_LINES) this.#lastLog.shift();
      log(line);
    });
    const closed = new Promise((resolve) => child.once('close', resolve));
    child.once('exit', async (status, signal) => {
      await settled(closed, LAST_WORDS_MS);
      for (const pipe of child.stdio) pipe?.destroy();
      const summary = `The unibus gateway has ended ${signal ? `by ${signal}` : `with status ${status}`}`;
      this.#ended.resolve(new GatewayError('gateway-lost', [summary, ...this.#lastLog].join('\n  ')));
    });
  }

  get ended(): Promise<GatewayError> {
    return this.#ended.promise;
  }

  writeHello(line: string): void {
    this.write(line);
  }

  write(line: string): void {
    if (!this.#child) this.#earlyLines.push(line);
    else if (this.#child.pid !== undefined && this.#child.stdin.writable) this.#child.stdin.write(`${line}\n`);
  }

  async stop(timeoutMs = EXIT_MS): Promise<void> {
    if (!this.#child) {
      this.#ended.resolve(new GatewayError('gateway-lost', 'The unibus gateway did not start'));
    } else if (this.#child.pid !== undefined) {
      this.#child.stdin.end();
      await settled(this.ended, timeoutMs);
      this.#child.kill('SIGKILL');
    }
    await this.ended;
  }
}

function missing(executable: string, cause: Error): GatewayError {
  const advice =
    "Install unibus (docs/operation/install.md in its source, or bin/unibus of a checkout), and put it on the PATH or name it: connect({ executable: '/path/to/unibus' })";
  return new GatewayError('gateway-missing', `Cannot start '${executable}' (${cause.message}). ${advice}`, { cause });
}
