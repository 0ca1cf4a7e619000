// Replaces the shop of the examples in the trials. It writes each effect to a file, and has the faults that other files order.
import { appendFileSync, existsSync, readFileSync, rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { RetryAfterError } from 'unibus';
import { currentTurn } from 'unibus/agents';

export async function readOrder(order: number) {
  await act(order, 'lookup');
  const file = `order-${order}.txt`;
  return existsSync(file) ? readFileSync(file, 'utf8') : 'A lamp';
}

export async function payBack(order: number, amount: number, key: string) {
  await act(order, `refund ${amount} ${key}`);
  return takeFault('row', order) ? { paidAt: new Date() } : 'Refunded.';
}

async function act(order: number, effect: string) {
  if (takeFault('reset', order)) throw new Error('reset by peer');
  if (takeFault('busy', order)) throw new RetryAfterError('busy', 'The shop is busy.', 1000);
  const hangs = takeFault('slow', order); // before the effect, at which a trial kills the worker
  appendFileSync(`effects-${order}`, `${effect}\n`);
  if (hangs) await sleep(600_000, undefined, { signal: currentTurn().job.signal });
}

function takeFault(name: string, order: number): boolean {
  const file = `${name}-${order}`;
  if (!existsSync(file)) return false;
  rmSync(file);
  return true;
}
