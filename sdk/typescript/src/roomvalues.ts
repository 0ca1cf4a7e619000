// The named values that the members of a queue share.
import type { Gateway } from './gateway.js';
import type { WithJson } from './json.js';
import { RequestedStream, type Stream } from './streams.js';
import type { Abortable, Body, SharedValue, ValueChange, ValueInfo, ValueOptions } from './types.js';
import { encodeBody, type Fields } from './wire.js';

/**
 * The values of a queue. A value has at most 64 KiB, and stays until it is deleted. A write needs the right `send`.
 * Each read sees all writes that were acknowledged before it began.
 */
export interface Values {
  get(name: string, options?: Abortable): Promise<WithJson<SharedValue> | undefined>;
  /** Stores a value, and gives its version. */
  put(name: string, body: Body, options?: ValueOptions): Promise<number>;
  /** Deletes a value, and gives false if there is none. */
  delete(name: string, options?: ValueOptions): Promise<boolean>;
  /** Lists the values whose names begin with a prefix, sorted by name. */
  list(prefix?: string, options?: Abortable): Promise<ValueInfo[]>;
  /** Gives the present values with a prefix, and then their changes. A reader that falls far behind gets only the latest state of a name. */
  watch(prefix?: string, options?: Abortable): Promise<Stream<ValueChange>>;
}

export function valuesOf(gateway: Gateway, room: string): Values {
  const request = <T>(method: string, params: Abortable & Fields) => gateway.request<T>(method, { ...params, room });
  return {
    get: async (name, options) => (await request<{ value?: WithJson<SharedValue> }>('values.get', { ...options, name })).value,
    put: async (name, body, options) =>
      (await request<{ version: number }>('values.put', { ...checkVersion(options), ...encodeBody(body), name })).version,
    delete: async (name, options) => (await request<{ changed: boolean }>('values.delete', { ...checkVersion(options), name })).changed,
    async list(prefix, options) {
      let all: ValueInfo[] = [];
      for (;;) {
        const page = await request<{ values: ValueInfo[]; more: boolean }>('values.list', { ...options, prefix, after: all.at(-1)?.name });
        all = all.concat(page.values);
        if (!page.more) return all;
      }
    },
    watch: (prefix, options) => new RequestedStream<ValueChange>(gateway, 'values.watch', { ...options, room, prefix }, 'endless').opened(),
  };
}

/** Refuses what JSON would turn into null, since the write would then have no condition. */
export function checkVersion(options: ValueOptions = {}): ValueOptions {
  const { ifVersion = 0 } = options;
  if (!Number.isSafeInteger(ifVersion) || ifVersion < 0) throw new RangeError(`The option ifVersion cannot be ${ifVersion}`);
  return options;
}
