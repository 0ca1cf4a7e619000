// Handlers as their users would write them. Expectations.java says what each must give.
// Each waits once for the signal 'go', which comes when all jobs of its service have parked.
import { appendFileSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import type { WorkerJob } from 'unibus';
import { type Limit, limitOf, range, type World } from './world.js';

class BusyError extends Error {}

/** Runs a step that takes a while, and then has the effect of its name. */
function act(job: WorkerJob, world: World, effect: string, ms = 0): Promise<string> {
  return job.step(effect, () => pause(ms).then(() => world.record(job, effect)));
}

async function finish(job: WorkerJob, result = 'ok'): Promise<string> {
  await job.waitForSignal('go');
  return result;
}

async function within<T>(ms: number, work: Promise<T>): Promise<T> {
  const signal = AbortSignal.timeout(ms);
  return Promise.race([work, new Promise<never>((_, reject) => signal.addEventListener('abort', () => reject(signal.reason)))]);
}

function isTimeout(error: unknown): boolean {
  return error instanceof Error && error.name === 'TimeoutError';
}

// Limits, retries and timers around steps

async function callWithRetries(job: WorkerJob, world: World, limit: Limit): Promise<string> {
  async function call(i: number): Promise<void> {
    await pause(300);
    if (i % 3 === 0 && world.isFirst(job, `call ${i}`)) throw new BusyError();
    world.record(job, `call ${i}`);
  }
  async function callUntilDone(i: number): Promise<void> {
    try {
      await limit(() => job.step(`call ${i}`, () => call(i)));
    } catch (error) {
      if (!(error instanceof BusyError)) throw error;
      await pause(500);
      await callUntilDone(i);
    }
  }
  await Promise.all(range(12).map(callUntilDone));
  return finish(job);
}

export function limitWithRetries(job: WorkerJob, world: World): Promise<string> {
  return callWithRetries(job, world, limitOf(3));
}

export function sharedLimit(job: WorkerJob, world: World): Promise<string> {
  return callWithRetries(job, world, world.sharedLimit);
}

export async function readThenStep(job: WorkerJob, world: World): Promise<string> {
  const limit = limitOf(3);
  async function upload(i: number): Promise<void> {
    await readFile(new URL(import.meta.url));
    await limit(() => act(job, world, `upload ${i}`, 100 + (i % 3) * 100));
  }
  await Promise.all(range(12).map(upload));
  return finish(job);
}

export async function settledBatch(job: WorkerJob, world: World): Promise<string> {
  const limit = limitOf(3);
  async function call(i: number): Promise<void> {
    await pause(100 + (i % 3) * 200);
    if (i % 4 === 0 && job.attempt === 1) throw new BusyError();
    world.record(job, `call ${i}`);
  }
  const outcomes = await Promise.allSettled(range(12).map((i) => limit(() => job.step(`call ${i}`, () => call(i)))));
  if (outcomes.some(({ status }) => status === 'rejected')) throw new Error('some calls have failed');
  return finish(job);
}

/** The pauses stand for a random jitter, which lets the last two calls begin first in the first run of the second attempt. */
export async function jitteredBatch(job: WorkerJob, world: World): Promise<string> {
  const limit = limitOf(2);
  const jitters = job.attempt === 2 && world.isFirst(job, 'retry') ? [900, 900, 600, 600] : [0, 0, 600, 600];
  async function call(i: number): Promise<void> {
    if (i === 0 && job.attempt === 1) throw await pause(100, new BusyError());
    await pause(400);
    world.record(job, `call ${i}`);
  }
  await Promise.all(jitters.map((ms, i) => pause(ms).then(() => limit(() => job.step(`call ${i}`, () => call(i))))));
  return finish(job);
}

/** The card succeeds only in the second attempt. The third gives the permit to the upload first. */
export async function jitteredReceipt(job: WorkerJob, world: World): Promise<string> {
  const limit = limitOf(1);
  async function charge(): Promise<void> {
    await pause(100);
    if (job.attempt === 1) throw new BusyError();
    world.record(job, 'card');
  }
  async function pay(): Promise<void> {
    if (job.attempt === 3) await pause(300);
    await limit(() => job.step('card', charge));
    await act(job, world, 'receipt');
  }
  await job.waitForSignal('go');
  await Promise.all([pay(), limit(() => act(job, world, 'upload', 300))]);
  if (job.attempt === 2) throw new BusyError();
  return 'ok';
}

export async function ampleTimer(job: WorkerJob, world: World): Promise<string> {
  const limit = limitOf(2);
  async function charge(i: number): Promise<void> {
    await pause(300);
    if (i < 2 && world.isFirst(job, `card ${i}`)) throw new BusyError();
    world.record(job, `card ${i}`);
  }
  async function pay(i: number): Promise<void> {
    const card = () => job.step(`card ${i}`, () => charge(i));
    try {
      await limit(() => within(9000, card()));
    } catch (error) {
      if (error instanceof BusyError) await pay(i);
      else if (isTimeout(error)) await act(job, world, `invoice ${i}`);
      else throw error;
    }
  }
  await act(job, world, 'prepare', 5000);
  await Promise.all(range(6).map(pay));
  return finish(job);
}

export async function unsentMails(job: WorkerJob, world: World): Promise<string> {
  const limit = limitOf(3);
  async function send(i: number): Promise<void> {
    await pause(500 + (i % 3) * 200, undefined, { signal: job.signal });
    if (world.isFirst(job, `mail ${i}`)) world.record(job, `mail ${i}`);
  }
  const unsent = range(36).filter((i) => !world.hasHappened(job, `mail ${i}`));
  await Promise.all(unsent.map((i) => limit(() => job.step(`mail ${i}`, () => send(i)))));
  return finish(job);
}

export async function alertAndRaise(job: WorkerJob, world: World): Promise<string> {
  async function send(): Promise<void> {
    if (job.attempt === 1) throw await pause(8000, new BusyError());
    world.record(job, 'upload');
  }
  const upload = job.step('upload', send).catch(async (error) => {
    await act(job, world, 'alert');
    throw error;
  });
  await Promise.allSettled([upload, act(job, world, 'index', 9000)]);
  await upload;
  return finish(job);
}

export async function pauseBesideTimer(job: WorkerJob, world: World): Promise<string> {
  async function pay(): Promise<void> {
    await act(job, world, 'prepare', 7000);
    if ((await Promise.race([act(job, world, 'card', 2000), pause(6000, 'late')])) === 'late') await act(job, world, 'invoice');
  }
  await Promise.all([pay(), pause(8000).then(() => act(job, world, 'remind'))]);
  return finish(job);
}

// What a handler holds while it waits

export async function scratchFile(job: WorkerJob, world: World): Promise<string> {
  const letter = world.path('letter.txt');
  writeFileSync(letter, job.text);
  await job.sleep('warm up', 3000);
  return finish(job, await job.step('print', () => readFile(letter, 'utf8')));
}

export async function fileLock(job: WorkerJob, world: World): Promise<string> {
  mkdirSync(world.path('deploy.lock'));
  try {
    await act(job, world, 'copy');
    return await finish(job);
  } finally {
    rmdirSync(world.path('deploy.lock'));
  }
}

export async function connectionPool(job: WorkerJob, world: World): Promise<string> {
  if (world.freeConnections === 0) await pause(1000);
  if (world.freeConnections === 0) throw new Error('the pool is exhausted');
  world.freeConnections--;
  try {
    await act(job, world, 'query');
    return await finish(job);
  } finally {
    world.freeConnections++;
  }
}

export async function largePicture(job: WorkerJob, world: World): Promise<string> {
  try {
    if (++world.pictures > 2) throw new RangeError('out of memory');
    await act(job, world, 'scale');
    return await finish(job);
  } finally {
    world.pictures--;
  }
}

export function watchdog(job: WorkerJob, world: World): Promise<string> {
  async function poll(): Promise<string> {
    for (const i of range(7)) {
      await act(job, world, `look ${i}`);
      await job.sleep(`pause ${i}`, 2000);
    }
    return finish(job);
  }
  return within(15_000, poll());
}

/** Stands for a transaction, since Node.js 20 has no SQLite. The entries reach the ledger only if the work succeeds. */
async function transaction(job: WorkerJob, world: World, work: (entries: string[]) => unknown): Promise<void> {
  const entries: string[] = [];
  await work(entries);
  appendFileSync(world.path(`${job.text}.ledger`), entries.map((entry) => `+${entry}`).join(''));
}

function entriesOf(job: WorkerJob, world: World): string {
  return readFileSync(world.path(`${job.text}.ledger`), 'utf8').slice(1);
}

export async function transactionInSteps(job: WorkerJob, world: World): Promise<string> {
  await job.step('debit', () => transaction(job, world, (entries) => entries.push('debit')));
  await job.sleep('cool off', 2000);
  await job.step('credit', () => transaction(job, world, (entries) => entries.push('credit')));
  return finish(job, entriesOf(job, world));
}

export async function transactionAroundWait(job: WorkerJob, world: World): Promise<string> {
  await transaction(job, world, async (entries) => {
    await job.step('debit', () => entries.push('debit'));
    await job.sleep('cool off', 2000);
    await job.step('credit', () => entries.push('credit'));
  });
  return finish(job, entriesOf(job, world));
}

// Time-outs that the handler catches

async function askShop(job: WorkerJob, world: World, i: number): Promise<void> {
  if (job.attempt === 1) {
    await pause(6000);
    throw new BusyError();
  }
  world.record(job, `shop ${i}`);
}

async function askShops(job: WorkerJob, ask: (i: number) => Promise<unknown>): Promise<string> {
  let late: unknown;
  for (const i of range(2)) {
    try {
      await ask(i);
    } catch (error) {
      if (!isTimeout(error)) throw error;
      late = error;
    }
  }
  await job.waitForSignal('go');
  if (late) throw late;
  return 'ok';
}

export function caughtTimeOuts(job: WorkerJob, world: World): Promise<string> {
  const ask = (i: number) => job.step(`shop ${i}`, () => askShop(job, world, i));
  return askShops(job, (i) => within(4000, ask(i)));
}

export function timeOutsInsideSteps(job: WorkerJob, world: World): Promise<string> {
  return askShops(job, (i) => job.step(`shop ${i}`, () => within(4000, askShop(job, world, i))));
}

export async function signalBesideStep(job: WorkerJob, world: World): Promise<string> {
  const [confirmation] = await Promise.all([
    job.waitForSignal('confirmed', { timeoutMs: 2000 }),
    job.step('upload', () => pause(8000).then(() => world.signal(job, 'confirmed'))),
  ]);
  return finish(job, confirmation ? 'confirmed' : 'expired');
}

/** Sends an invoice if the bank does not answer in time. The bank's late answer is a refusal. */
async function payByCardOrInvoice(job: WorkerJob, world: World): Promise<string> {
  const card = job.step('card', () => (world.isFirst(job, 'card') ? pause(6000, 'refused') : world.record(job, 'card')));
  const answer = await Promise.race([card, pause(4000, 'late')]);
  if (answer !== 'late') return answer;
  await act(job, world, 'invoice');
  return 'ok';
}

export async function fallbackThenError(job: WorkerJob, world: World): Promise<string> {
  const result = await finish(job, await payByCardOrInvoice(job, world));
  if (job.attempt === 1) throw new Error('the mail server is down');
  return result;
}

export async function fallbackThenTimeOut(job: WorkerJob, world: World): Promise<string> {
  async function ship(): Promise<void> {
    if (job.attempt === 1) throw await pause(6000, new BusyError());
    world.record(job, 'ship');
  }
  const result = await finish(job, await payByCardOrInvoice(job, world));
  await within(4000, job.step('ship', ship));
  return result;
}

export async function fallbackThenSleep(job: WorkerJob, world: World): Promise<string> {
  function charge(): void {
    if (world.isFirst(job, 'card')) throw new BusyError();
    world.record(job, 'card');
  }
  await job.waitForSignal('go');
  await job.step('card', charge).catch(() => act(job, world, 'invoice'));
  // The jobs do not wake together, since one that finds no slot within a second is replayed.
  await job.sleep('settle', job.text === '0' ? 4000 : 100);
  return 'ok';
}

// Code that lives beside a wait

const queries: (() => void)[] = [];

// This stands for a pooled connection, whose answers come from outside the handler.
setInterval(() => {
  for (const answer of queries.splice(0)) answer();
}, 900).unref();

function query(signal?: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    queries.push(resolve);
    signal?.addEventListener('abort', () => reject(signal.reason));
  });
}

function mail(job: WorkerJob, world: World): Promise<unknown> {
  return job.step('mail', () => {
    world.record(job, 'mail');
    return world.signal(job, 'reply');
  });
}

async function mailAfter(job: WorkerJob, world: World, preparation: Promise<unknown>): Promise<string> {
  await Promise.all([job.waitForSignal('reply'), preparation.then(() => mail(job, world))]);
  return finish(job);
}

export async function heartbeat(job: WorkerJob, world: World): Promise<string> {
  const beating = setInterval(() => writeFileSync(world.path('alive'), ''), 1000);
  try {
    return await finish(job);
  } finally {
    clearInterval(beating);
  }
}

export function mailAfterPause(job: WorkerJob, world: World): Promise<string> {
  return mailAfter(job, world, pause(2500));
}

export async function mailBesidePolling(job: WorkerJob, world: World): Promise<string> {
  await job.waitForSignal('go');
  let isSent = false;
  pause(2500)
    .then(() => act(job, world, 'mail'))
    .then(() => (isSent = true))
    .catch(() => {});
  for (let polls = 0; polls < 24 && !isSent; polls++) await job.sleep('poll', 1000);
  return isSent ? 'ok' : 'late';
}

export async function declinedBesideSleep(job: WorkerJob, world: World): Promise<string> {
  async function charge(): Promise<void> {
    await pause(300);
    if (world.isFirst(job, 'card')) throw new BusyError();
    world.record(job, 'card');
  }
  await job.waitForSignal('go');
  const [card] = await Promise.allSettled([job.step('card', charge), job.sleep('settle', job.text === '0' ? 4000 : 1000)]);
  if (card.status === 'rejected') await act(job, world, 'invoice');
  return 'ok';
}

export function mailAfterQuery(job: WorkerJob, world: World): Promise<string> {
  return mailAfter(job, world, query(job.signal));
}

export async function mailWithCleanUp(job: WorkerJob, world: World): Promise<string> {
  const abort = new AbortController();
  try {
    return await mailAfter(job, world, query(abort.signal));
  } finally {
    abort.abort();
    await pause(1);
  }
}

export async function mailFromCallback(job: WorkerJob, world: World): Promise<string> {
  queries.push(() => mail(job, world).catch(() => {}));
  await job.waitForSignal('reply');
  return finish(job);
}

export async function queryUntilStopped(job: WorkerJob, world: World): Promise<string> {
  await job.waitForSignal('go');
  await Promise.race([job.waitForSignal('stop'), act(job, world, 'work').then(() => query())]);
  return 'ok';
}

export async function errorAfterRace(job: WorkerJob, world: World): Promise<string> {
  await Promise.race([job.sleep('deadline', 86_400_000), act(job, world, 'work')]);
  await query();
  if (job.attempt === 1) throw new BusyError();
  return finish(job);
}

export async function catchAllLoop(job: WorkerJob, world: World): Promise<string> {
  for (const _ of range(5000)) {
    try {
      return await finish(job);
    } catch {}
  }
  return world.record(job, 'spin');
}

// Races whose winner pauses

function offer(job: WorkerJob, name: string, ms: number): Promise<string> {
  return job.step(name, () => pause(ms, name));
}

async function orderFrom(job: WorkerJob, world: World, winner: unknown): Promise<string> {
  await job.step(`order from ${winner}`, () => world.record(job, 'order'));
  return finish(job);
}

export async function raceAfterPause(job: WorkerJob, world: World): Promise<string> {
  return orderFrom(job, world, await Promise.race([offer(job, 'slow', 3000), pause(20).then(() => offer(job, 'fast', 0))]));
}

export async function raceAgainstSleep(job: WorkerJob, world: World): Promise<string> {
  async function negotiate(): Promise<string> {
    await offer(job, 'first', 0);
    await pause(1500);
    return offer(job, 'second', 0);
  }
  return orderFrom(job, world, await Promise.race([job.sleep('deadline', 8000), negotiate()]));
}

export async function deadlineOverGroup(job: WorkerJob, world: World): Promise<string> {
  const compared = offer(job, 'first', 2000).then(() => Promise.all([offer(job, 'second', 3000), offer(job, 'third', 3000)]));
  return orderFrom(job, world, await Promise.race([compared, pause(4000, 'nobody')]));
}

export async function secondDeadline(job: WorkerJob, world: World): Promise<string> {
  async function negotiate(): Promise<string> {
    await offer(job, 'first', 2000);
    await pause(100);
    return offer(job, 'second', 3000);
  }
  await Promise.race([offer(job, 'slow', 8000), pause(500)]);
  return orderFrom(job, world, await Promise.race([negotiate(), pause(4000, 'nobody')]));
}

/** The first attempt fails after its order. In the second, the check fails while the race is replayed. */
export async function raceBesideError(job: WorkerJob, world: World): Promise<string> {
  async function buy(): Promise<void> {
    const offers = [offer(job, 'slow', 2000), offer(job, 'fast', 0)];
    await job.step(`order from ${await Promise.race(offers)}`, () => world.record(job, 'order'));
    await Promise.all(offers);
    if (job.attempt < 3) throw new BusyError();
  }
  const check = () => (job.attempt === 2 ? Promise.reject(new BusyError()) : Promise.resolve());
  await job.waitForSignal('go');
  await Promise.all([job.step('buy', buy), check()]);
  return 'ok';
}
