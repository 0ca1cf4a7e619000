// Handlers as users write them who have not read about replays. NaturalExpectations.java says what each must give.
// The signal 'go' comes when the job has parked, so a wait for it causes a replay.
// The last release ignores the options that it lacks.
import { setTimeout as pause } from 'node:timers/promises';
import type { StepOptions, WorkerJob } from 'unibus';
import { limitOf, range, type World } from './world.js';

const INDEPENDENT: StepOptions = { independent: true };

class BusyError extends Error {}

class DeclinedError extends Error {
  readonly reason: string;

  constructor({ reason }: { reason: string }) {
    super('the bank has declined the card');
    this.reason = reason;
  }
}

class Reply {
  readonly status = 404;
  readonly headers = { server: 'shop' };

  json(): { reason: string } {
    return { reason: 'gone' };
  }
}

class HttpError extends Error {
  readonly response = new Reply();
}

/** Throws an error in its first calls, and later has an effect. */
function flaky(job: WorkerJob, world: World, effect: string, outages: number, error: Error = new BusyError('503')): string {
  if (world.count(job, effect) <= outages) throw error;
  return world.record(job, effect);
}

/** Runs a step that takes a while, and after its outages has the effect of its name. */
function act(job: WorkerJob, world: World, effect: string, { outages = 0, ms = 0 } = {}, options: StepOptions = {}): Promise<string> {
  return job.step(effect, () => pause(ms).then(() => flaky(job, world, effect, outages)), options);
}

// Tries that the handler makes itself

export async function threeTries(job: WorkerJob, world: World): Promise<void> {
  function call(): void {
    world.record(job, 'try');
    throw new BusyError('503');
  }
  for (const _ of range(3)) {
    try {
      return await job.step('call', call);
    } catch {
      await job.sleep('backoff', 7000);
    }
  }
}

export async function retryLoop(job: WorkerJob, world: World): Promise<void> {
  while (true) {
    try {
      await act(job, world, 'call', { outages: 2 });
      break;
    } catch (error) {
      if (!(error instanceof BusyError)) throw error;
      await job.sleep('backoff', 6000);
    }
  }
  await job.waitForSignal('go');
  await act(job, world, 'ship');
}

// Paths that change between runs. The runs after the first stand for a later hour, or for a new deployment.

export async function timerThenRead(job: WorkerJob, world: World): Promise<void> {
  const isInTime = await Promise.race([job.step('stock', () => pause(3000, true)), pause(1000, false)]);
  await pause(4000);
  await act(job, world, isInTime ? 'ship' : 'refund');
  await job.waitForSignal('go');
}

export async function clockChooses(job: WorkerJob, world: World): Promise<void> {
  await act(job, world, world.isFirst(job, 'run') ? 'express' : 'standard');
  await job.waitForSignal('go');
}

export async function renamedStep(job: WorkerJob, world: World): Promise<void> {
  await job.step(world.isFirst(job, 'run') ? 'charge' : 'take money', () => world.record(job, 'charge'));
  await job.waitForSignal('go');
}

export async function sameNameOtherArgument(job: WorkerJob, world: World): Promise<void> {
  const way = world.isFirst(job, 'run') ? 'invoice' : 'card';
  await job.step('pay', () => world.record(job, way));
  await job.waitForSignal('go');
  await job.step('receipt', () => world.record(job, `receipt for ${way}`));
}

export async function addedStep(job: WorkerJob, world: World, options?: StepOptions): Promise<void> {
  if (!world.isFirst(job, 'run')) await act(job, world, 'check', {}, options);
  await act(job, world, 'pack');
  await job.waitForSignal('go');
  await act(job, world, 'ship');
}

export function addedIndependent(job: WorkerJob, world: World): Promise<void> {
  return addedStep(job, world, INDEPENDENT);
}

export async function addedAfterLastStep(job: WorkerJob, world: World): Promise<void> {
  await act(job, world, 'pack');
  if (!world.isFirst(job, 'run')) await act(job, world, 'check');
  await job.waitForSignal('go');
  await act(job, world, 'ship');
}

export async function removedStep(job: WorkerJob, world: World): Promise<void> {
  await act(job, world, 'pack');
  if (world.isFirst(job, 'run')) await act(job, world, 'check');
  await job.waitForSignal('go');
  await act(job, world, 'ship');
}

export async function removedWithStub(job: WorkerJob, world: World): Promise<void> {
  await act(job, world, 'pack');
  if (world.isFirst(job, 'run')) await act(job, world, 'check');
  else await job.step('check', () => {});
  await job.waitForSignal('go');
  await act(job, world, 'ship');
}

export async function unsentMails(job: WorkerJob, world: World, options?: StepOptions): Promise<void> {
  for (const i of range(4)) {
    if (!world.effects(job).includes(`mail ${i}`)) await act(job, world, `mail ${i}`, { outages: i === 2 ? 1 : 0 }, options);
  }
}

export function unsentIndependent(job: WorkerJob, world: World): Promise<void> {
  return unsentMails(job, world, INDEPENDENT);
}

/** Fails once half of the first attempt's calls are done. */
async function callUntilOutage(job: WorkerJob, world: World, i: number): Promise<void> {
  await pause(200);
  if (job.attempt === 1 && world.effects(job).length >= 10) throw new BusyError('503');
  world.record(job, `call ${i}`);
}

function jitter(): Promise<void> {
  return pause(Math.random() * 500);
}

export async function shuffledLimit(job: WorkerJob, world: World): Promise<void> {
  const limit = limitOf(2);
  await Promise.all(range(20).map((i) => jitter().then(() => limit(() => job.step(`call ${i}`, () => callUntilOutage(job, world, i))))));
}

export async function shuffledLimitInside(job: WorkerJob, world: World): Promise<void> {
  const limit = limitOf(2);
  await Promise.all(range(20).map((i) => job.step(`call ${i}`, () => jitter().then(() => limit(() => callUntilOutage(job, world, i))))));
}

// Fallbacks

export async function ownClass(job: WorkerJob, world: World): Promise<void> {
  try {
    await job.step('card', () => flaky(job, world, 'card', 1, new DeclinedError({ reason: 'limit' })));
  } catch (error) {
    if (!(error instanceof DeclinedError)) throw error;
    await act(job, world, error.reason === 'limit' ? 'invoice' : 'block');
  }
  await job.waitForSignal('go');
}

export async function localClass(job: WorkerJob, world: World): Promise<void> {
  class ExpiredError extends Error {}
  try {
    await job.step('card', () => flaky(job, world, 'card', 1, new ExpiredError()));
  } catch (error) {
    if (!(error instanceof ExpiredError)) throw error;
    await act(job, world, 'invoice');
  }
  await job.waitForSignal('go');
}

export async function wrappedError(job: WorkerJob, world: World): Promise<void> {
  try {
    await job.step('card', () => Promise.any([pause(0).then(() => flaky(job, world, 'card', 1))]));
  } catch (error) {
    if (!(error instanceof AggregateError && error.errors.every((each) => each instanceof BusyError))) throw error;
    await act(job, world, 'invoice');
  }
  await job.waitForSignal('go');
}

async function updateOrCreate(job: WorkerJob, world: World, isMissing: (response: Reply) => boolean): Promise<void> {
  try {
    await job.step('update', () => flaky(job, world, 'update', 1, new HttpError('status 404')));
  } catch (error) {
    if (!(error instanceof HttpError && isMissing(error.response))) throw error;
    await act(job, world, 'create');
  }
  await job.waitForSignal('go');
}

export function responseStatus(job: WorkerJob, world: World): Promise<void> {
  return updateOrCreate(job, world, (response) => response.status === 404);
}

export function responseMethod(job: WorkerJob, world: World): Promise<void> {
  return updateOrCreate(job, world, (response) => response.json().reason === 'gone');
}

export async function errorThenSignal(job: WorkerJob, world: World): Promise<void> {
  try {
    await act(job, world, 'card', { outages: 1 });
  } catch {
    await job.waitForSignal('go');
    await act(job, world, 'transfer');
  }
}

export async function fallbackThenFailingStep(job: WorkerJob, world: World): Promise<void> {
  await act(job, world, 'card', { outages: 1 }).catch(() => act(job, world, 'invoice'));
  await act(job, world, 'ship', { outages: 1 });
}

export function fallbackRetriedByHand(job: WorkerJob, world: World): Promise<void> {
  return fallbackThenFailingStep(job, world);
}

// Errors that the handler throws again after another step

export async function saga(job: WorkerJob, world: World, options?: StepOptions): Promise<void> {
  await act(job, world, 'charge');
  try {
    await act(job, world, 'ship', { outages: 1 }, options);
  } catch (error) {
    await act(job, world, 'refund');
    throw error;
  }
}

export function sagaWithTries(job: WorkerJob, world: World): Promise<void> {
  return saga(job, world, { attempts: 5 });
}

export async function undoAndRethrow(job: WorkerJob, world: World): Promise<void> {
  await act(job, world, 'reserve');
  try {
    await act(job, world, 'charge', { outages: 1 });
  } catch (error) {
    if (error instanceof BusyError) await act(job, world, 'release');
    throw error;
  }
  await act(job, world, 'ship');
}

/** Lets all work end, and then throws its first error. */
async function settle(work: Promise<unknown>[]): Promise<void> {
  for (const outcome of await Promise.allSettled(work)) {
    if (outcome.status === 'rejected') throw outcome.reason;
  }
}

export async function parallelUndo(job: WorkerJob, world: World): Promise<void> {
  try {
    await settle([act(job, world, 'hotel', { ms: 300 }), act(job, world, 'flight', { outages: 1 })]);
  } catch (error) {
    await act(job, world, 'release');
    throw error;
  }
  await act(job, world, 'confirm');
}

export async function alertAndRethrow(job: WorkerJob, world: World, options?: StepOptions): Promise<void> {
  try {
    await act(job, world, 'upload', { outages: 2 });
  } catch (error) {
    await act(job, world, 'alert', {}, options);
    throw error;
  }
}

export function alertIndependent(job: WorkerJob, world: World): Promise<void> {
  return alertAndRethrow(job, world, INDEPENDENT);
}

export async function loopThenRaise(job: WorkerJob, world: World, options?: StepOptions): Promise<void> {
  const errors: unknown[] = [];
  for (const i of range(3)) {
    try {
      await act(job, world, `shop ${i}`, { outages: i === 0 ? 1 : 0 }, options);
    } catch (error) {
      errors.push(error);
    }
  }
  if (errors.length > 0) throw errors[0];
}

export function loopIndependent(job: WorkerJob, world: World): Promise<void> {
  return loopThenRaise(job, world, INDEPENDENT);
}

// Batches in which some steps fail

/** Starts the steps of a batch behind a limit, some of which fail once. */
function calls(job: WorkerJob, world: World, permits: number, failing: number[], count = 12, options?: StepOptions): Promise<string>[] {
  const limit = limitOf(permits);
  return range(count).map((i) => limit(() => act(job, world, `call ${i}`, { outages: failing.includes(i) ? 1 : 0, ms: 50 }, options)));
}

async function awaitAndCleanUp(work: Promise<unknown>[]): Promise<void> {
  try {
    await Promise.all(work);
  } finally {
    await pause(1000);
  }
}

export function lockSlowCleanUp(job: WorkerJob, world: World): Promise<void> {
  return awaitAndCleanUp(calls(job, world, 1, [2]));
}

export function lockIndependent(job: WorkerJob, world: World): Promise<void> {
  return awaitAndCleanUp(calls(job, world, 1, [2], 12, INDEPENDENT));
}

export async function batchBehindLock(job: WorkerJob, world: World): Promise<void> {
  await Promise.all(calls(job, world, 1, [4]));
}

export function batchSlowCleanUp(job: WorkerJob, world: World): Promise<void> {
  return awaitAndCleanUp(calls(job, world, 3, [2]));
}

export function settledWithoutLimit(job: WorkerJob, world: World): Promise<void> {
  return settle(calls(job, world, 12, [0, 3, 4, 7, 9, 11]));
}

export function settledBehindLimit(job: WorkerJob, world: World): Promise<void> {
  return settle(calls(job, world, 3, [0, 4]));
}

export function settledOutage(job: WorkerJob, world: World): Promise<void> {
  return settle(calls(job, world, 3, range(23).slice(3), 30));
}
