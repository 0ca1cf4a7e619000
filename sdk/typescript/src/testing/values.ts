import { UnibusError } from '../errors.js';
import type { WithJson } from '../json.js';
import { StreamLoops } from '../loops.js';
import { checkVersion, type Values } from '../roomvalues.js';
import type { Stream } from '../streams.js';
import type { Abortable, Body, SharedValue, ValueChange, ValueInfo, ValueOptions } from '../types.js';
import { ChangeWaits, onAbort } from '../waiting.js';
import { ENDPOINT, smallContentOf } from './content.js';

/** The values of a queue in memory, for code that takes `room.values`. Their writer is `alice`. */
export class FakeValues implements Values {
  readonly #values = new Map<string, WithJson<SharedValue>>();
  readonly #watchers = new Set<(name: string) => void>();
  #version = 0;

  constructor(initial: Record<string, Body> = {}) {
    for (const [name, body] of Object.entries(initial)) this.#store(name, body);
  }

  async get(name: string, options?: Abortable): Promise<WithJson<SharedValue> | undefined> {
    this.#check(name, options);
    return this.#values.get(name);
  }

  async put(name: string, body: Body, options?: ValueOptions): Promise<number> {
    this.#check(name, options);
    return this.#store(name, body);
  }

  async delete(name: string, options?: ValueOptions): Promise<boolean> {
    this.#check(name, options);
    const existed = this.#values.delete(name);
    if (existed) for (const watcher of this.#watchers) watcher(name);
    return existed;
  }

  async list(prefix: string = '', options?: Abortable): Promise<ValueInfo[]> {
    options?.signal?.throwIfAborted();
    return this.#sorted(prefix).map(({ type, text, data, ...info }) => info);
  }

  async watch(prefix: string = '', options?: Abortable): Promise<Stream<ValueChange>> {
    options?.signal?.throwIfAborted();
    const unread = new Set(this.#sorted(prefix).map(({ name }) => name));
    const waits = new ChangeWaits();
    const watcher = (name: string) => {
      if (name.startsWith(prefix)) unread.add(name);
      waits.wake();
    };
    const close = () => {
      this.#watchers.delete(watcher);
      unread.clear();
      waits.wake();
      stopListening();
    };
    const stopListening = onAbort(options?.signal, close);
    this.#watchers.add(watcher);
    const take = (): IteratorResult<ValueChange, undefined> | undefined => {
      options?.signal?.throwIfAborted();
      const [name] = unread;
      if (name === undefined) return this.#watchers.has(watcher) ? undefined : { done: true, value: undefined };
      unread.delete(name);
      const value = this.#values.get(name);
      return { done: false, value: value ? { name, value } : { name } };
    };
    const loops = new StreamLoops<ValueChange>({
      read: () => waits.first(take, undefined) as Promise<IteratorResult<ValueChange, undefined>>,
      isUnfinished: () => this.#watchers.has(watcher),
      close,
    });
    return {
      next: ((timed?: { timeoutMs: number }) => loops.read(() => waits.first(take, timed?.timeoutMs))) as Stream<ValueChange>['next'],
      return: () => loops.leaveLoop(),
      close,
      [Symbol.asyncIterator]: () => loops.begin(),
      [Symbol.asyncDispose]: async () => loops.leaveBlock(),
    };
  }

  #sorted(prefix: string): SharedValue[] {
    return [...this.#values.values()].filter(({ name }) => name.startsWith(prefix)).sort((a, b) => (a.name < b.name ? -1 : 1));
  }

  #check(name: string, options: ValueOptions | undefined): void {
    const { ifVersion, signal } = checkVersion(options);
    signal?.throwIfAborted();
    if (name.length < 1 || name.length > 256) throw new UnibusError('invalid-params', 'The name of a value has 1 to 256 characters');
    if (ifVersion !== undefined && ifVersion !== (this.#values.get(name)?.version ?? 0)) {
      throw new UnibusError('value-changed', `The value '${name}' does not have version ${ifVersion}: get it, and try again`);
    }
  }

  #store(name: string, body: Body): number {
    const version = ++this.#version;
    this.#values.set(name, Object.assign(smallContentOf('A value', body), { name, version, writer: ENDPOINT, writerName: 'alice' }));
    for (const watcher of this.#watchers) watcher(name);
    return version;
  }
}
