// Stored files, and the temporary files through which bytes reach the gateway.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { Readable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import type { Gateway } from './gateway.js';
import { DIRECTORY_ENDING } from './platform.js';
import { snapshotBody } from './snapshots.js';
import { RequestedStream } from './streams.js';
import type { Abortable, Content, ListFilesOptions, PutOptions, StoredFile } from './types.js';
import { ignore } from './waiting.js';
import type { Fields } from './wire.js';

type Bytes = Uint8Array | Iterable<Uint8Array> | AsyncIterable<Uint8Array>;

/** The stored files of a room. A `name` may be an id, and otherwise means its sender's newest file. */
export interface Files {
  /** Stores a file, and announces it. A string is a path. Bytes and streams need a `name`, and pass through a temporary file. */
  put(source: string | URL | Uint8Array | Iterable<Uint8Array> | AsyncIterable<Uint8Array>, options?: PutOptions): Promise<StoredFile>;
  /** Downloads a file, and gives its path. A file `to` is replaced. In a directory, it gets a safe name and replaces nothing. */
  get(name: string, to?: string | URL, options?: Abortable): Promise<string>;
  /** Reads a file as verified chunks, and throws if it cannot reach the end. */
  read(name: string, options?: Abortable): AsyncIterable<Uint8Array>;
  /** Describes a file. Fails as `file-not-found`, or as `file-ambiguous` if several members have used the name. */
  find(name: string, options?: Abortable): Promise<StoredFile>;
  /** Lists the files that this member can read, oldest first. With `all`, lists all that takes space, of every `kind`. */
  list(options?: ListFilesOptions): Promise<StoredFile[]>;
  /** Deletes a file. Only its sender and the room's owners may. */
  delete(name: string, options?: Abortable): Promise<void>;
}

export function filesOf(gateway: Gateway, room: string): Files {
  const request = <T>(method: string, params: Abortable & Fields) => gateway.request<T>(method, { ...params, room });
  return {
    put: (source, options) =>
      withCopies(async (copies) => {
        if (source instanceof Readable) source.on('error', ignore); // it may fail before the copy reads it, which then throws
        const isPath = typeof source === 'string' || source instanceof URL;
        const name = options?.name ?? (isPath ? basename(absolute(source)) : undefined);
        if (name === undefined) throw new TypeError('A file that is no path needs the option name');
        const params = { ...options, name };
        const path = isPath ? absolute(source) : await copies.of(snapshotBytes(source), params.signal);
        return await request<StoredFile>('files.put', { ...params, path });
      }),
    get: async (name, to = '.', options = {}) =>
      (await request<{ path: string }>('files.get', { ...options, name, path: absolute(to) })).path,
    read(name, options) {
      let parts: RequestedStream<Content> | undefined;
      return {
        // Each loop asks the stream, since a generator that was left would look complete.
        async *[Symbol.asyncIterator]() {
          parts ??= new RequestedStream<Content>(gateway, 'files.read', { signal: options?.signal, room, name }, 'stream');
          for await (const part of parts) yield part.data;
        },
      };
    },
    async find(name, options) {
      const { safeName: _, ...file } = await request<StoredFile & { safeName?: string }>('files.get', { signal: options?.signal, name });
      return file;
    },
    list: async (options) => (await request<{ files: StoredFile[] }>('files.list', { ...options })).files,
    delete: async (name, options) => {
      await request('files.delete', { ...options, name });
    },
  };
}

/** Streams and generators are read piece by piece, and so cannot be copied. */
function snapshotBytes(source: Bytes): Bytes {
  if (Array.isArray(source)) return source.map((piece) => snapshotBody(piece));
  return source instanceof Uint8Array ? snapshotBody(source) : source;
}

/** Resolves a path here, since the gateway does not follow this program's directory. A final slash stays. */
export function absolute(path: string | URL): string {
  return path instanceof URL ? fileURLToPath(path) : resolve(path) + (DIRECTORY_ENDING.test(path) ? '/' : '');
}

/** Temporary files, which {@link withCopies} removes. */
export class Copies {
  readonly #directories: string[] = [];

  async newPath(): Promise<string> {
    const directory = await mkdtemp(join(tmpdir(), 'unibus-'));
    this.#directories.push(directory);
    return join(directory, 'content');
  }

  async of(content: string | Bytes, signal?: AbortSignal): Promise<string> {
    const path = await this.newPath();
    await writeFile(path, content, { signal });
    return path;
  }

  /** Tries more than once, since a cancelled download may still create its file. */
  async remove(): Promise<void> {
    for (const directory of this.#directories) await rm(directory, { recursive: true, force: true, maxRetries: 3 });
  }
}

export async function withCopies<T>(work: (copies: Copies) => Promise<T>): Promise<T> {
  const copies = new Copies();
  try {
    return await work(copies);
  } finally {
    await copies.remove();
  }
}
