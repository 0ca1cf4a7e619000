// The gateway that several programs share, at the Unix socket that UNIBUS_GATEWAY names.
import { Buffer } from 'node:buffer';
import { readlinkSync, statSync } from 'node:fs';
import { createConnection, type Socket } from 'node:net';
import { resolve } from 'node:path';
import process from 'node:process';
import { GatewayError } from './errors.js';
import { type NamedIdentity, unquoted, withHome } from './identity.js';
import type { Environment } from './platform.js';
import { EXIT_MS, type Greeting, readLines, type Transport } from './transport.js';
import { deferred, settled } from './waiting.js';
import type { Fields } from './wire.js';

const PATIENCE_MS = 10_000;
const RETRY_MS = 50;
const TRANSIENT_CODES = new Set(['ENOENT', 'ECONNREFUSED', 'EAGAIN']);
const PULSE = JSON.stringify({ jsonrpc: '2.0', method: 'pulse', params: {} });
/** The longest path of a socket that all systems take. */
const PATH_BYTES = 103;

/** Reads `UNIBUS_GATEWAY` as people type it. The path is absolute if that fits, since the program may change its directory. */
export function socketPathIn(env: Environment): string | undefined {
  const literal = env.UNIBUS_GATEWAY ?? '';
  const path = isSocket(literal) ? literal : withHome(unquoted(literal.trim()).replace(/^unix:(\/\/)?(?=.)/, ''), env);
  if (!path || path.startsWith('/')) return path || undefined;
  return Buffer.byteLength(resolve(path)) > PATH_BYTES ? path : resolve(path);
}

function isSocket(path: string): boolean {
  try {
    return statSync(path).isSocket();
  } catch {
    return false;
  }
}

/** The socket of one bus, and the identity that each gateway there must have. */
export class SharedGateway {
  readonly path: string;
  readonly #identity: NamedIdentity | undefined;
  #endpoint: string | undefined;

  constructor(path: string, identity: NamedIdentity | undefined) {
    this.path = path;
    this.#identity = identity;
  }

  check({ endpoint, seedSha256 }: Greeting): void {
    const mismatch = (reason: string) =>
      new GatewayError('identity-mismatch', `The gateway at ${this.path} acts as ${endpoint}, ${reason}`);
    this.#endpoint ??= endpoint;
    if (this.#endpoint !== endpoint) throw mismatch(`but this bus as ${this.#endpoint}: start the gateway with that identity`);
    if (this.#identity && this.#identity.seedSha256 !== seedSha256) {
      throw mismatch(`but ${this.#identity.variable} names another identity: unset it, or UNIBUS_GATEWAY`);
    }
  }
}

/** One connection. It holds back all lines but `hello` until the gateway has shown the right identity. */
export class GatewaySocket implements Transport {
  readonly recovery = 'waiting for another gateway';
  readonly helloParams: Fields = { pid: process.pid, pidSpace: pidSpace(), pulses: true };
  readonly #shared: SharedGateway;
  readonly #isBackground: boolean;
  readonly #ended = deferred<GatewayError>();
  #hello = '';
  #heldLines: string[] | undefined = [];
  #socket: Socket | undefined;
  /** Makes the next attempt to connect, and later the pulses. */
  #timer: NodeJS.Timeout | undefined;

  constructor(shared: SharedGateway, isBackground: boolean) {
    this.#isBackground = isBackground;
    this.#shared = shared;
  }

  get holdsBack(): boolean {
    return this.#heldLines !== undefined;
  }

  get ended(): Promise<GatewayError> {
    return this.#ended.promise;
  }

  start(onLine: (line: string) => void, waitForNodeMs: number): void {
    this.#connect(onLine, performance.now() + PATIENCE_MS + waitForNodeMs);
  }

  #connect(onLine: (line: string) => void, deadline: number): void {
    const { path } = this.#shared;
    const socket = createConnection({ path });
    this.#socket = this.#isBackground ? socket.unref() : socket;
    const onRefusal = (cause: NodeJS.ErrnoException) => {
      if (!TRANSIENT_CODES.has(String(cause.code)) || performance.now() >= deadline) this.#ended.resolve(missing(path, cause));
      else if (this.#socket) this.#timer = setTimeout(() => this.#connect(onLine, deadline), RETRY_MS);
    };
    socket.once('error', onRefusal).once('connect', () => {
      socket.off('error', onRefusal);
      readLines(socket, onLine);
      socket.once('end', () => this.#end()).once('close', () => this.#end());
      socket.write(`${this.#hello}\n`);
    });
  }

  writeHello(line: string): void {
    this.#hello = line;
  }

  admit(hello: Greeting): void {
    this.#shared.check(hello);
    const held = this.#heldLines ?? [];
    this.#heldLines = undefined;
    for (const line of held) this.write(line);
    if (hello.pulseMs && this.#socket) this.#timer = setInterval(() => this.write(PULSE), hello.pulseMs).unref();
  }

  write(line: string): void {
    if (this.#heldLines) this.#heldLines.push(line);
    else if (this.#socket?.writable) this.#socket.write(`${line}\n`);
  }

  async stop(timeoutMs = EXIT_MS): Promise<void> {
    if (!this.#heldLines) {
      this.#socket?.end();
      await settled(this.ended, timeoutMs);
    }
    this.#end();
    await this.ended;
  }

  #end(): void {
    clearTimeout(this.#timer);
    this.#socket?.destroy();
    this.#socket = undefined;
    this.#ended.resolve(new GatewayError('gateway-lost', `The connection to the unibus gateway at ${this.#shared.path} has ended`));
  }
}

function pidSpace(): string | undefined {
  try {
    return readlinkSync('/proc/self/ns/pid');
  } catch {
    return undefined;
  }
}

function missing(path: string, cause: NodeJS.ErrnoException): GatewayError {
  const advice =
    cause.code === 'EACCES'
      ? "run this program as the gateway's user, or in the group that its --socket-group names"
      : `start 'unibus gateway --socket ${path}', or unset UNIBUS_GATEWAY to get a private gateway`;
  return new GatewayError('gateway-missing', `Cannot reach a gateway at ${path} (${cause.code}): ${advice}`, { cause });
}
