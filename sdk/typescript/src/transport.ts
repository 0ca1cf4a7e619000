import type { Readable } from 'node:stream';
import type { GatewayError } from './errors.js';
import { ignore } from './waiting.js';
import type { Fields } from './wire.js';

/** The gateway promises to end within 10 s of the end of its input. */
export const EXIT_MS = 12_000;

/** What a transport needs of the answer to `hello`. */
export interface Greeting {
  endpoint: string;
  seedSha256?: string;
  pulseMs?: number;
}

/** Lines to and from one gateway, whether it is a child process or behind a socket. */
export interface Transport {
  readonly helloParams?: Fields;
  /** What the log says after a loss. */
  readonly recovery: string;
  /** Resolves with the reason when the gateway is gone. */
  readonly ended: Promise<GatewayError>;
  /** Reaches a gateway, which gets the lines that were written before too. */
  start(onLine: (line: string) => void, waitForNodeMs: number): void;
  /** Is called right after {@link start}. */
  writeHello(line: string): void;
  /** Takes the answer to `hello`, and throws if this gateway must not be used. */
  admit?(hello: Greeting): void;
  /** Whether no request can have reached the gateway yet. */
  readonly holdsBack?: boolean;
  write(line: string): void;
  /** Ends the gateway's input, and waits for the end, which it forces when the time is over. */
  stop(timeoutMs?: number): Promise<void>;
}

/** Splits at line feeds only, and keeps characters whole across chunks. */
export function readLines(input: Readable, onLine: (line: string) => void): void {
  let rest = '';
  input.setEncoding('utf8');
  input.on('error', ignore);
  input.on('end', () => rest && onLine(rest));
  input.on('data', (chunk: string) => {
    const lines = chunk.split('\n');
    lines[0] = rest + lines[0];
    rest = lines.pop() ?? '';
    for (const line of lines) onLine(line);
  });
}
