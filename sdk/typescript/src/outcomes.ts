import type { Gateway } from './gateway.js';
import { LONGEST_TIMER_MS, within } from './waiting.js';

const LEAST_MS = 1000;
/** How long the gateway may take to answer after its time-out. */
const ANSWER_MS = 5000;

type Flushed = { unstored: { id: string; service: string }[] };

/** Waits until the gateway has stored the outcomes of this program's jobs, and warns of each that it has not. Never rejects. */
export async function flushOutcomes(gateway: Gateway, graceMs: number): Promise<void> {
  if (!gateway.isConnected) return;
  const timeoutMs = Math.min(Math.ceil(Math.max(graceMs, LEAST_MS)), LONGEST_TIMER_MS);
  const flush = (signal: AbortSignal) => gateway.request<Flushed>('flush', { timeoutMs, signal }, 'answer');
  const flushed = await within(timeoutMs + ANSWER_MS, undefined, flush).catch(() => undefined);
  if (!flushed) gateway.log('unibus: the gateway has not confirmed that the last results are stored: see its log for jobs that run again');
  for (const { id, service } of flushed?.unstored ?? []) {
    gateway.log(
      `unibus: the outcome of job ${id} of the service ${service} was not stored before the bus closed, so the job may run again: ` +
        'give the drain more time than a node needs to restart',
    );
  }
}
