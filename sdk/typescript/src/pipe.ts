// A profile from a pipe. The program reads it, since no gateway inherits the pipe, and a later one would find it empty.

import { constants, existsSync, openSync, statSync } from 'node:fs';
import { Socket } from 'node:net';
import { UnibusError } from './errors.js';
import { type Environment, HAS_FIFOS } from './platform.js';
import type { Abortable } from './types.js';
import { onAbort } from './waiting.js';

const TIMEOUT_MS = 30_000;
/** Linux allows a variable 128 KiB. */
const MAX_BYTES = 100_000;

/** Gives the environment that holds the chosen profile, if that comes from a pipe. */
export async function withPipedProfile(
  env: Environment,
  { profile, identity, signal }: Abortable & { profile?: string | undefined; identity?: string | undefined },
): Promise<Environment | undefined> {
  const chosen = profile ?? (env.UNIBUS_IDENTITY ? undefined : env.UNIBUS_PROFILE);
  if (identity !== undefined || !chosen || !isPipe(chosen)) return undefined;
  const secret = await readPipe(chosen, signal).catch(({ message }: Error) => {
    signal?.throwIfAborted();
    throw new UnibusError('no-identity', `Cannot use the profile ${chosen}: ${message}`);
  });
  // As an option, a profile counts for more than these variables.
  const overruled = { UNIBUS_IDENTITY: undefined, UNIBUS_URL: undefined, UNIBUS_STATE: env.UNIBUS_IDENTITY ? undefined : env.UNIBUS_STATE };
  return { ...env, ...(profile ? overruled : {}), UNIBUS_PROFILE: undefined, UNIBUS_PROFILE_SECRET: secret };
}

/** Leaves it to the gateway to refuse a pipe into which all users can write. */
export function isPipe(profile: string): boolean {
  if (!HAS_FIFOS || !/[/.]/.test(profile) || !existsSync(profile)) return false;
  const status = statSync(profile);
  return status.isFIFO() && !(status.mode & constants.S_IWOTH);
}

export async function readPipe(path: string, signal: AbortSignal | undefined): Promise<string> {
  const pipe = new Socket({ fd: openSync(path, constants.O_RDONLY | constants.O_NONBLOCK), readable: true, writable: false });
  const giveUp = () => pipe.destroy(new Error(`no program has written and closed the pipe within ${TIMEOUT_MS / 1000} s`));
  const timer = setTimeout(giveUp, TIMEOUT_MS);
  const stopListening = onAbort(signal, giveUp);
  let text = '';
  try {
    for await (const chunk of pipe.setEncoding('utf8')) {
      text += chunk;
      if (pipe.bytesRead > MAX_BYTES || text.includes('\0')) throw new Error('the pipe holds no profile in UTF-8');
    }
  } finally {
    clearTimeout(timer);
    stopListening();
  }
  if (!text) throw new Error('the pipe is empty: its writer has failed, or it was read before');
  return text;
}
