// Keeps the submissions to a group in the order of their calls, although some must first be copied, staged or passed through a hook.
import type { Abortable } from './types.js';
import { deferred, untilAborted } from './waiting.js';

/** Names the function among a request's params that is called when no later request can overtake it. */
export const ON_QUEUED = Symbol('onQueued');
/** Names the function that is called when the request has left for the gateway, so that giving it up no longer prevents its effect. */
export const ON_WRITTEN = Symbol('onWritten');

export type QueuedParams = Abortable & { [ON_QUEUED]?: (() => void) | undefined; [ON_WRITTEN]?: () => void };

/** The place of one submission. */
export interface WriteTurn {
  /** Resolves when the earlier submissions to its groups are queued or have failed. */
  ready(signal: AbortSignal | undefined): Promise<unknown>;
  /** Lets the next one go, though never before the earlier ones. It may be called again. */
  end(): void;
}

export class WriteOrder {
  readonly #last = new Map<string, Promise<unknown>>();

  /** Is true if a submission that is queued at once overtakes no other. */
  get isIdle(): boolean {
    return this.#last.size === 0;
  }

  /** Takes the next place in the groups of some jobs. Returns nothing if they have none. */
  take(room: string, jobs: readonly { service: string; group?: string | undefined }[]): WriteTurn | undefined {
    const grouped = jobs.filter(({ group }) => typeof group === 'string');
    if (grouped.length === 0) return undefined;
    const keys = [...new Set(grouped.map(({ service, group }) => `${room} ${service} ${group}`))];
    const earlier = Promise.all(keys.map((key) => this.#last.get(key)));
    const ended = deferred();
    const passed = Promise.all([earlier, ended.promise]).then(() => {
      for (const key of keys) if (this.#last.get(key) === passed) this.#last.delete(key);
    });
    for (const key of keys) this.#last.set(key, passed);
    return { ready: (signal) => untilAborted(earlier, signal), end: ended.resolve };
  }

  /** Resolves when all turns that were taken so far have ended. */
  drained(): Promise<unknown> {
    return Promise.all(this.#last.values());
  }
}
