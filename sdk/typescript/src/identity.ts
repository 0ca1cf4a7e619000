// Finds the seed of the identity that the environment names, which a shared gateway must have too.
import { Buffer, isUtf8 } from 'node:buffer';
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { constants, open } from 'node:fs/promises';
import { homedir } from 'node:os';
import { isAbsolute, join } from 'node:path';
import { inflateSync } from 'node:zlib';
import { UnibusError } from './errors.js';
import { isPipe, readPipe } from './pipe.js';
import type { Environment } from './platform.js';

const MAX_BYTES = 1 << 20;
const SECRET = 'UNIBUS_PROFILE_SECRET';
const NOT_UTF_8 = 'it is not text in UTF-8, but perhaps UTF-16 or Latin-1: save it as UTF-8';
const LIKE_A_SECRET = /SU[A-Z2-7]{16}|unibus-profile-|[^/]{40}|\n/;

export interface NamedIdentity {
  variable: string;
  seedSha256: string;
}

export async function namedIdentity(env: Environment, signal: AbortSignal | undefined): Promise<NamedIdentity | undefined> {
  const present = ['UNIBUS_IDENTITY', 'UNIBUS_PROFILE', SECRET].filter((name) => env[name] !== undefined);
  if (present.length === 0) return undefined;
  const variable = present.find((name) => env[name]);
  if (!variable) {
    throw new UnibusError('no-identity', `${present.at(-1)} is set but empty: give it a value, or unset it to use the gateway's identity`);
  }
  try {
    const seed = seedIn(variable === SECRET ? String(env[SECRET]) : await read(fileOf(variable, env), signal));
    return { variable, seedSha256: createHash('sha256').update(seed).digest('hex') };
  } catch (error) {
    signal?.throwIfAborted();
    const { code, message, path } = error as NodeJS.ErrnoException;
    const advice = "correct it, or unset it to use the gateway's";
    throw new UnibusError(
      'no-identity',
      `Cannot read the identity of ${variable}${placeOf(variable, env)} (${path ? code : message}): ${advice}`,
    );
  }
}

/** Names the file in an error, unless the variable's value may be a misplaced secret. */
function placeOf(variable: string, env: Environment): string {
  if (variable === SECRET) return '';
  const path = fileOf(variable, env);
  return LIKE_A_SECRET.test(String(env[variable])) && !existsSync(path) ? ', whose value looks like a secret' : ` in ${path}`;
}

/** Drops one pair of quotes, since no shell has seen a value in a unit or an env file. */
export function unquoted(value: string): string {
  return value.replace(/^(["'])(.*)\1$/, '$2');
}

export function withHome(path: string, env: Environment): string {
  return path.replace(/^(~|\$HOME|\$\{HOME\})(?=\/)/, () => env.HOME || homedir());
}

function fileOf(variable: string, env: Environment): string {
  const value = unquoted(String(env[variable]));
  if (variable !== 'UNIBUS_PROFILE' || !/^[\p{L}\p{N}_-]+$/u.test(value)) return withHome(value, env);
  const config = env.XDG_CONFIG_HOME ?? '';
  return join(isAbsolute(config) ? config : withHome('~/.config', env), 'unibus', value);
}

async function read(path: string, signal: AbortSignal | undefined): Promise<string> {
  if (isPipe(path)) return await readPipe(path, signal);
  const file = await open(path, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    const { buffer, bytesRead } = await file.read({ buffer: Buffer.alloc(MAX_BYTES) });
    const content = buffer.subarray(0, bytesRead);
    // UTF-16 without a mark would pass as UTF-8, but for its NULs.
    if (!isUtf8(content) || content.includes(0)) throw new Error(NOT_UTF_8);
    return content.toString();
  } finally {
    await file.close();
  }
}

function seedIn(content: string): string {
  const exported = /^\W*unibus-profile-([\w-]+)\W*$/.exec(content.replace(/\s/g, ''))?.[1];
  const text = exported ? inflateSync(Buffer.from(exported, 'base64url'), { maxOutputLength: MAX_BYTES }).toString() : content;
  const seed = /^[^#\r\n]*?\b(SU[A-Z2-7]{56})\b/m.exec(text)?.[1];
  if (!seed) throw new Error('it holds no seed');
  return seed;
}
