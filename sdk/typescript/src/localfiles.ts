// Reads and saves this program's files by the rules, and with the errors, that a private gateway has for paths.
import { randomUUID } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { link, lstat, open, rename, rm, stat, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { UnibusError } from './errors.js';
import { ignore } from './waiting.js';

const PART_BYTES = 256 << 10;

export async function checkSlash(path: string): Promise<void> {
  if (!path.endsWith('/') || (await isDirectory(path))) return;
  throw new UnibusError('local-file', `${path} ends in a slash, but there is no such directory: create it, or name a file`);
}

export async function* readParts(path: string): AsyncGenerator<Uint8Array> {
  await checkSlash(path);
  try {
    const before = await stat(path);
    if (!before.isFile()) throw new UnibusError('local-file', `${path} is no regular file`);
    yield* createReadStream(path, { highWaterMark: PART_BYTES });
    const after = await stat(path);
    if (after.size !== before.size || after.mtimeMs !== before.mtimeMs)
      throw new UnibusError('file-changed', `${path} has changed while it was read: store it again when it is complete`);
  } catch (error) {
    throw explained(error, path);
  }
}

/** Writes a hidden file, names it when it is complete, and returns its path. A file `target` is replaced, but nothing in a directory. */
export async function saveParts(parts: AsyncIterable<Uint8Array>, target: string, safeName: string): Promise<string> {
  const replaces = !(await isDirectory(target));
  const path = replaces ? target : join(target, basename(safeName));
  const hidden = join(dirname(path), `.unibus-${randomUUID()}.part`);
  try {
    await write(parts, hidden, await replacedMode(path, replaces));
    await (replaces ? rename(hidden, path) : renameUnlessTaken(hidden, path));
  } catch (error) {
    throw explained(error, path);
  } finally {
    await rm(hidden).catch(ignore);
  }
  await syncDirectory(dirname(path)).catch(ignore); // not each file system can
  return path;
}

async function replacedMode(path: string, replaces: boolean): Promise<number | undefined> {
  const status = await lstat(path).catch(ignore);
  if (!status) return undefined;
  if (replaces && status.isFile()) return status.mode & 0o777;
  throw new UnibusError('local-file', `${path} exists, and is not replaced: remove it, or name another target`);
}

async function write(parts: AsyncIterable<Uint8Array>, path: string, mode: number | undefined): Promise<void> {
  const file = await open(path, 'wx', mode);
  try {
    if (mode !== undefined) await file.chmod(mode).catch(ignore); // a file system may have no modes
    await writeFile(file, parts);
    await file.sync();
  } finally {
    await file.close();
  }
}

/** Uses a link where the file system has them, since that fails if the name is taken. */
async function renameUnlessTaken(hidden: string, path: string): Promise<void> {
  try {
    await link(hidden, path);
  } catch {
    await replacedMode(path, false);
    await rename(hidden, path);
  }
}

async function syncDirectory(path: string): Promise<void> {
  const directory = await open(path);
  await directory.sync().finally(() => directory.close());
}

async function isDirectory(path: string): Promise<boolean> {
  return (await stat(path).catch(ignore))?.isDirectory() ?? false;
}

function explained(cause: unknown, path: string): unknown {
  if (!(cause instanceof Error && 'syscall' in cause && 'code' in cause)) return cause;
  const usual: Record<string, string> = {
    ENOENT: `there is no file or directory ${path}: check the path`,
    EACCES: `this user may not use ${path}: check its permissions`,
  };
  return new UnibusError('local-file', usual[String(cause.code)] ?? `${path}: ${cause.message}`, { cause });
}
