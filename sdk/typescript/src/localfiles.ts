// Reads and saves this program's files by the rules, and with the errors, that a private gateway has for paths.
import { createReadStream } from 'node:fs';
import { link, lstat, open, rename, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { UnibusError } from './errors.js';
import { HiddenFile, PART_BYTES, type PartSource } from './hiddenfile.js';
import { ignore } from './waiting.js';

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

/** Downloads a file, and returns its path. A file `target` is replaced, but nothing in a directory. */
export async function saveParts(source: PartSource, target: string, safeName: string): Promise<string> {
  const replaces = !(await isDirectory(target));
  const path = replaces ? target : join(target, basename(safeName));
  try {
    const hidden = new HiddenFile(source, path, await replacedMode(path, replaces));
    await hidden.download((complete) => (replaces ? rename(complete, path) : renameUnlessTaken(complete, path)));
  } catch (error) {
    throw explained(error, path);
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
