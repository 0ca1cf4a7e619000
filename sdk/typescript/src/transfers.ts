import { setTimeout as sleep } from 'node:timers/promises';
import { Budget } from './budget.js';
import { CallError, UnibusError } from './errors.js';
import type { Gateway, Lane } from './gateway.js';
import type { FilePart, PartSource } from './hiddenfile.js';
import { checkSlash, readParts, saveParts } from './localfiles.js';
import { RequestedStream } from './streams.js';
import type { Abortable, FileReference } from './types.js';
import { deferred, onAbort } from './waiting.js';
import type { Fields } from './wire.js';

/** Each has at most 1,000 files, and the gateway holds 16,384. */
const UPLOADS = 16;
const SAVES = 8;
const OVERLOAD_MS = 60_000;
const RETRY_MS = 100;
const WITH_PATH = new Set(['files.get', 'files.put', 'reply', 'jobs.submit', 'schedules.set']);
const LISTS: Record<string, string> = { 'jobs.submit_all': 'jobs', 'children.spawn': 'children' };

type Params = Abortable & Fields;

/** Carries out the requests that name local files, for a shared gateway, which takes no path. They take turns. */
export class Transfers {
  readonly #gateway: Gateway;
  readonly #uploads = new Budget(UPLOADS, 0);
  readonly #saves = new Budget(SAVES, 0);

  constructor(gateway: Gateway) {
    this.#gateway = gateway;
  }

  /** Returns the result of a request that names a path, and nothing for any other. */
  translate(method: string, params: Params, lane: Lane): Promise<unknown> | undefined {
    if (!holdersOf(method, params)?.some(({ path }) => path)) return undefined;
    if (method === 'files.get') return this.#saveInTime(params);
    if (method === 'reply') return this.#upload(method, params, lane); // it may wait for space for long, and its service's slots bound it
    return inTurn(this.#uploads, params.signal, () => this.#upload(method, params, lane));
  }

  /** Gives a function the params that stand for a local file, so that it gets its answer in the order of the gateway's answers. */
  async staged<T>(path: string, signal: AbortSignal, use: (source: Fields) => Promise<T>): Promise<T> {
    const stage = new RequestedStream<never>(this.#gateway, 'stage', { signal }, 'result');
    try {
      await fill(stage, path, signal);
      stage.check();
      return await use({ staged: stage.id });
    } finally {
      stage.close();
    }
  }

  async #upload(method: string, params: Params, lane: Lane): Promise<unknown> {
    const { signal } = params;
    const stages: RequestedStream<never>[] = [];
    try {
      const holders = holdersOf(method, params)?.map((holder) => ({ ...holder })) ?? [];
      for (const holder of holders.filter(({ path }) => path)) {
        const stage = new RequestedStream<never>(this.#gateway, 'stage', { signal }, 'result');
        stages.push(stage);
        await fill(stage, String(holder.path), signal);
        Object.assign(holder, { path: undefined, staged: stage.id });
      }
      for (const stage of stages) stage.check(); // a gateway that follows a lost one does not have its copies
      const list = LISTS[method];
      return await this.#gateway.request(method, { ...params, ...(list ? { [list]: holders } : holders[0]) }, lane);
    } finally {
      for (const stage of stages) stage.close();
    }
  }

  async #saveInTime({ room, name, path, timeoutMs, signal: given }: Params): Promise<Fields> {
    const abort = new AbortController();
    const { signal } = abort;
    const message = 'the file was not downloaded within the time-out: give a longer one';
    const giveUp = () => abort.abort(new CallError('deadline', message, { ran: 'unknown' }));
    const timer = timeoutMs ? setTimeout(giveUp, Math.min(Number(timeoutMs), 2 ** 31 - 1)) : undefined;
    const stopListening = onAbort(given, (reason) => abort.abort(reason));
    try {
      await checkSlash(String(path));
      return await inTurn(this.#saves, signal, async () => {
        const file = await this.#gateway.request<FileReference & { safeName: string }>('files.get', { room, name, signal }, 'part');
        const read: PartSource['read'] = (kept) => this.#open({ room, name: file.id, kept: kept.toString('base64url'), signal });
        return { ...file, path: await saveParts({ ...file, read, signal }, String(path), file.safeName) };
      });
    } finally {
      clearTimeout(timer);
      stopListening();
    }
  }

  /** Waits while the program's own streams take all that the gateway allows. */
  async #open(params: Params): Promise<AsyncIterable<FilePart>> {
    const deadline = performance.now() + OVERLOAD_MS;
    for (;;) {
      try {
        return await new RequestedStream<FilePart>(this.#gateway, 'files.read', params, 'part').opened();
      } catch (error) {
        if (!(error instanceof UnibusError && error.code === 'overloaded') || performance.now() > deadline) throw error;
      }
      await sleep(RETRY_MS);
    }
  }
}

async function fill(stage: RequestedStream<never>, path: string, signal: AbortSignal | undefined): Promise<void> {
  await stage.opened();
  for await (const part of readParts(path)) await stage.send(part, { signal });
}

/** Returns the objects of a request in which the protocol allows a path. */
function holdersOf(method: string, params: Fields): Fields[] | undefined {
  const list = LISTS[method];
  if (list) return params[list] as Fields[];
  return WITH_PATH.has(method) ? [params] : undefined;
}

async function inTurn<T>(budget: Budget, signal: AbortSignal | undefined, work: () => Promise<T>): Promise<T> {
  const turn = deferred();
  const claim = { bytes: 0, start: turn.resolve };
  const stopListening = onAbort(signal, turn.reject);
  budget.add(claim);
  try {
    await turn.promise;
    return await work();
  } finally {
    stopListening();
    budget.remove(claim);
  }
}
