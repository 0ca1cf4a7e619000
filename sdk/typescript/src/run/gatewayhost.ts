import type { Gateway, StreamId } from '../gateway.js';
import { encode, type Fields } from '../wire.js';
import type { History, Poll, RunEvent, RunHost, WatchAnswer, WatchState } from './host.js';
import type { RunOperation } from './operation.js';
import type { Page, StepPages } from './pages.js';

const EVENTS_PER_LINE = 200;

/** The queue, as a run reaches it through the gateway. */
export class GatewayHost implements RunHost {
  readonly #gateway: Gateway;
  readonly #job: { stream: StreamId; signal: AbortSignal };
  readonly #storedSteps: number;
  readonly #pages: StepPages;
  #watch: StreamId | undefined;

  constructor(gateway: Gateway, stream: StreamId, signal: AbortSignal, storedSteps: number, pages: StepPages) {
    this.#gateway = gateway;
    this.#job = { stream, signal };
    this.#storedSteps = storedSteps;
    this.#pages = pages;
  }

  async past(): Promise<History> {
    if (this.#storedSteps === 0) return { steps: [], events: [] };
    const { steps, events, undos, mayDiverge, ...page } = await this.#request<Required<History> & Page>('runs.past', {});
    this.#pages.begin(steps, page);
    return { steps, events, undos, mayDiverge };
  }

  note(events: RunEvent[]): void {
    const { stream, signal } = this.#job;
    signal.throwIfAborted();
    for (let from = 0; from < events.length; from += EVENTS_PER_LINE) {
      this.#gateway.notifyWithNext('runs.note', { stream, events: events.slice(from, from + EVENTS_PER_LINE).map(encode) });
    }
  }

  setHeld(held: boolean): void {
    const { stream, signal } = this.#job;
    if (!signal.aborted) this.#gateway.notify('runs.note', { stream, events: [], held });
  }

  save(withdraw: string[]): Promise<unknown> {
    return this.#request('runs.save', { withdraw });
  }

  watch(waits: readonly RunOperation[], state: WatchState): Promise<WatchAnswer> {
    if (state === 'idle') this.#pages.clear();
    if (this.#watch !== undefined) this.#gateway.forget(this.#watch);
    return new Promise((end, fail) => {
      const params = { ...this.#job, waits: waits.map(({ stored }) => stored), state };
      this.#watch = this.#gateway.start('runs.watch', params, 'answer', { end, fail });
      if (state === 'busy' && waits.length === 0) this.#gateway.forget(this.#watch);
    });
  }

  park(waits: string[]): Promise<unknown> {
    return this.#request('runs.park', { waits });
  }

  restart(): Promise<unknown> {
    return this.#request('runs.park', { waits: [], atOnce: true });
  }

  stick(reason: string): Promise<unknown> {
    return this.#request('runs.park', { waits: [], stuck: reason });
  }

  nowMs(): number {
    return Date.now();
  }

  async pause(name: string, untilMs: number): Promise<Poll<void>> {
    const { pending, endedMs } = await this.#request<{ pending?: boolean; endedMs?: number }>('sleep', { name, untilMs, pending: true });
    return pending ? 'pending' : { value: undefined, endedMs };
  }

  oweUndo(name: string): Promise<unknown> {
    return this.#request('undos.owe', { name });
  }

  settleUndo(name: string): Promise<unknown> {
    return this.#request('undos.settle', { name });
  }

  #request<T>(method: string, params: Fields): Promise<T> {
    return this.#gateway.request(method, { ...this.#job, ...params }, 'part');
  }
}
