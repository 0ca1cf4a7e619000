// Stored files, and the contents of jobs that are files.
import { Buffer } from 'node:buffer';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { CallError } from './errors.js';
import type { Gateway } from './gateway.js';
import { withJson } from './json.js';
import { RequestedStream } from './streams.js';
import type { Abortable, Body, Content, FileReference, JobBody, LargeContent, PutOptions, StoredFile } from './types.js';
import { encodeBody, type Fields, isObject } from './wire.js';

const RECORD_BYTES = 896 << 10;
const LOADED_BYTES = 16 << 20;

type Bytes = Uint8Array | Iterable<Uint8Array> | AsyncIterable<Uint8Array>;

/** The stored files of a room. A `name` may be an id, and otherwise means its sender's newest file. */
export interface Files {
  /** Stores a file, and announces it. A string is a path. Bytes and streams need a `name`, and pass through a temporary file. */
  put(source: string | Uint8Array | Iterable<Uint8Array> | AsyncIterable<Uint8Array>, options?: PutOptions): Promise<StoredFile>;
  /** Downloads a file, and gives its path. A file `to` is replaced. In a directory, it gets a safe name and replaces nothing. */
  get(name: string, to?: string, options?: Abortable): Promise<string>;
  /** Reads a file as verified chunks, and throws if it cannot reach the end. */
  read(name: string, options?: Abortable): AsyncIterable<Uint8Array>;
  /** Describes a file. Fails as `file-not-found`, or as `file-ambiguous` if several members have used the name. */
  find(name: string, options?: Abortable): Promise<StoredFile>;
  /** Lists the files that this member can read, oldest first. */
  list(options?: Abortable): Promise<StoredFile[]>;
  /** Deletes a file. Only its sender and the room's owners may. */
  delete(name: string, options?: Abortable): Promise<void>;
}

export function filesOf(gateway: Gateway, room: string): Files {
  const request = <T>(method: string, params: Abortable & Fields) => gateway.request<T>(method, { ...params, room });
  return {
    put: (source, options) =>
      withCopies(gateway, async (copies) => {
        const name = options?.name ?? (typeof source === 'string' ? basename(source) : undefined);
        if (name === undefined) throw new TypeError('A file that is no path needs the option name');
        const path = typeof source === 'string' ? resolve(source) : await copies.of(source, options?.signal);
        return await request<StoredFile>('files.put', { ...options, name, path });
      }),
    get: async (name, to = '.', options = {}) =>
      (await request<{ path: string }>('files.get', { ...options, name, path: resolve(to) })).path,
    read: (name, options) =>
      chunksOf(() => new RequestedStream<Content>(gateway, 'files.read', { ...options, room, name } as Abortable & Fields, 'stream')),
    find: (name, options) => request('files.get', { ...options, name }),
    list: async (options) => (await request<{ files: StoredFile[] }>('files.list', { ...options })).files,
    delete: async (name, options) => {
      await request('files.delete', { ...options, name });
    },
  };
}

export async function* chunksOf(open: () => AsyncIterable<Content> | Iterable<Content>): AsyncGenerator<Uint8Array> {
  for await (const part of open()) yield part.data;
}

/** The temporary files through which large contents reach the gateway, since a line has a limit. */
export class Copies {
  readonly #gateway: Gateway;
  readonly #directories: string[] = [];

  constructor(gateway: Gateway) {
    this.#gateway = gateway;
  }

  async of(content: string | Bytes, signal?: AbortSignal): Promise<string> {
    const directory = await mkdtemp(join(tmpdir(), 'unibus-'));
    this.#directories.push(directory);
    await writeFile(join(directory, 'content'), content, { signal });
    return join(directory, 'content');
  }

  /** Returns the params of a job's content or result. */
  async encode(body: JobBody | undefined): Promise<Fields> {
    if (isPath(body)) {
      this.#gateway.checkFiles();
      return { path: resolve(body.path), type: body.type };
    }
    if (body === undefined || !isLarge(body, this.#gateway)) return encodeBody(body);
    const type = typeof body === 'string' ? 'text/plain' : body instanceof Uint8Array ? undefined : body.type;
    return { path: await this.of(contentOf(body)), type };
  }

  async remove(): Promise<void> {
    for (const directory of this.#directories) await rm(directory, { recursive: true, force: true });
  }
}

function contentOf(body: Body): string | Uint8Array {
  if (!isObject(body) || body instanceof Uint8Array) return body;
  return 'data' in body ? body.data : body.text;
}

/** Returns whether a content reaches the gateway as a path. */
export function isLarge(body: JobBody | undefined, gateway: Gateway): boolean {
  return isPath(body) || (gateway.hasFiles && body !== undefined && contentOf(body)?.length > RECORD_BYTES);
}

export function isPath(body: JobBody | undefined): body is Extract<JobBody, { path: string }> {
  return isObject(body) && 'path' in body && !('data' in body || 'text' in body);
}

export async function withCopies<T>(gateway: Gateway, work: (copies: Copies) => Promise<T>): Promise<T> {
  const copies = new Copies(gateway);
  try {
    return await work(copies);
  } finally {
    await copies.remove();
  }
}

/** Adds `chunks` to a received content. If that is a file, it also fetches the bytes, provided that they fit into memory. */
export async function load<T extends Content>(
  files: Files,
  content: T & { file?: FileReference },
  options?: Abortable,
): Promise<T & LargeContent> {
  const { file } = content;
  let chunks: LargeContent['chunks'] = () => chunksOf(() => [content]);
  if (file) {
    const read = () => files.read(file.id, { signal: options?.signal });
    const whole = file.size <= LOADED_BYTES ? await concat(read()) : undefined;
    if (!whole) chunks = read;
    const data = () => {
      if (whole) return whole;
      throw new CallError('too-large', 'The content has more than 16 MiB: read it with chunks()');
    };
    withJson(
      Object.defineProperties(content, {
        data: { get: data, enumerable: !!whole },
        text: { get: () => data().toString(), enumerable: !!whole },
      }),
    );
  }
  return Object.defineProperty(content, 'chunks', { value: chunks }) as T & LargeContent;
}

async function concat(chunks: AsyncIterable<Uint8Array>): Promise<Buffer> {
  const all: Uint8Array[] = [];
  for await (const chunk of chunks) all.push(chunk);
  return Buffer.concat(all);
}
