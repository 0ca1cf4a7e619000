import { Buffer } from 'node:buffer';
import { createHash, randomUUID } from 'node:crypto';
import { constants, type FileHandle, lstat, open, rename, unlink } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { UnibusError } from './errors.js';
import type { Abortable } from './types.js';
import { ignore } from './waiting.js';

export const PART_BYTES = 256 << 10;

export interface FilePart {
  offset: number;
  data: Uint8Array;
}

export interface PartSource extends Abortable {
  id: string;
  size: number;
  /** Takes the hashes of the parts that are there, and gives those that are wrong or missing. */
  read(kept: Buffer): Promise<AsyncIterable<FilePart>>;
}

/**
 * A download, which grows under a hidden name at which the next one finds it. That one copies the content, then takes the name.
 * Each thus writes and delivers only a file that it has created, and needs no lock, which Node.js could not take.
 */
export class HiddenFile {
  readonly #source: PartSource;
  readonly #mode: number | undefined;
  readonly #resumable: string;
  readonly #copying: string;
  readonly #private: string;

  constructor(source: PartSource, target: string, mode: number | undefined) {
    // Java relies on a lock for its hidden files, so their names must differ from these.
    const key = sha256(`${source.id}/${basename(target)}`).toString('hex', 0, 16);
    this.#source = source;
    this.#mode = mode;
    this.#resumable = join(dirname(target), `.unibus-${key}.part`);
    this.#copying = join(dirname(target), `.unibus-${key}.copy.part`); // fixed, so that a killed copy is replaced
    this.#private = join(dirname(target), `.unibus-${randomUUID()}.part`);
  }

  /** Calls `deliver` with the path of the complete file. */
  async download(deliver: (path: string) => Promise<void>): Promise<void> {
    const file = await this.#create();
    try {
      for await (const part of await this.#source.read(await this.#takeOver(file))) await write(file, part);
      await this.#makePrivate(file);
      await deliver(this.#private);
    } catch (error) {
      if (await names(this.#copying, file)) await unlink(this.#copying).catch(ignore);
      const isUseless = isFinal(error) || (await file.stat()).size === 0;
      if (isUseless && (await names(this.#resumable, file))) await unlink(this.#resumable).catch(ignore);
      throw error;
    } finally {
      await unlink(this.#private).catch(ignore);
      await file.close();
    }
  }

  async #create(): Promise<FileHandle> {
    const file = await open(this.#private, 'wx+', this.#mode);
    if (this.#mode !== undefined) await file.chmod(this.#mode).catch(ignore); // a file system may have no modes
    return file;
  }

  /** Copies as much of the leftover as the disk takes. Replacing it then frees the space for the rest. */
  async #takeOver(file: FileHandle): Promise<Buffer> {
    const hashes: Buffer[] = [];
    await this.#move(file, this.#copying);
    const leftover = await open(this.#resumable, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK).catch(ignore);
    try {
      for await (const part of leftover && (await leftover.stat()).isFile() ? this.#partsOf(leftover) : []) {
        if (part.data.length < PART_BYTES || part.offset + PART_BYTES > this.#source.size) break;
        await write(file, part);
        hashes.push(sha256(part.data));
      }
    } catch {
      this.#source.signal?.throwIfAborted();
    } finally {
      await leftover?.close();
    }
    await this.#move(file, this.#resumable);
    return Buffer.concat(hashes);
  }

  /** Tries to rename the file. Another download may have taken its name, and the new one may be another user's. */
  async #move(file: FileHandle, to: string): Promise<void> {
    for (const name of [this.#private, this.#copying, this.#resumable]) {
      if (await names(name, file)) return rename(name, to).catch(ignore);
    }
  }

  /** Brings the content to the disk under the private name. That takes a copy if another download has taken over. */
  async #makePrivate(file: FileHandle): Promise<void> {
    await file.sync();
    await this.#move(file, this.#private);
    if (await names(this.#private, file)) return;
    await unlink(this.#private).catch(ignore);
    const copy = await this.#create();
    try {
      for await (const part of this.#partsOf(file)) await write(copy, part);
      await copy.sync();
    } finally {
      await copy.close();
    }
  }

  /** Yields parts that share one buffer. */
  async *#partsOf(file: FileHandle): AsyncGenerator<FilePart> {
    const buffer = Buffer.alloc(PART_BYTES);
    for (let offset = 0; ; ) {
      this.#source.signal?.throwIfAborted();
      const { bytesRead } = await file.read(buffer, 0, PART_BYTES, offset);
      if (bytesRead === 0) return;
      yield { offset, data: buffer.subarray(0, bytesRead) };
      offset += bytesRead;
    }
  }
}

async function write(file: FileHandle, { offset, data }: FilePart): Promise<void> {
  for (let done = 0; done < data.length; ) done += (await file.write(data, done, data.length - done, offset + done)).bytesWritten;
}

async function names(path: string, file: FileHandle): Promise<boolean> {
  const [named, own] = await Promise.all([lstat(path, { bigint: true }).catch(ignore), file.stat({ bigint: true })]);
  return named?.ino === own.ino && named.dev === own.dev;
}

/** Says whether the disk or a node has refused, so that no later download would resume. */
function isFinal(error: unknown): boolean {
  if (error instanceof UnibusError && error.status) return error.status < 500 && ![401, 429].includes(error.status);
  return error instanceof Error && 'syscall' in error;
}

function sha256(content: string | Uint8Array): Buffer {
  return createHash('sha256').update(content).digest();
}
