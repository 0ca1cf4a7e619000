// The one workflow of StepBenchmark, and the commands that measure it in any system.
import assert from 'node:assert/strict';
import { randomBytes, randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { millisOf, sideBySide, waitUntil } from './commands.mjs';

/**
 * @typedef {{steps: number, bytes: number, wait?: 'short' | 'long'}} Plan
 * @typedef {object} Client
 * @property {(id: string, plan: Plan) => Promise<string>} run Runs a workflow, and gives its result.
 * @property {(id: string, plan: Plan) => Promise<() => Promise<string>>} begin Gives a function that signals it and gives its result.
 * @property {() => Promise<unknown>} parked Waits until a long wait has left its worker, if the system does that.
 */

export const IN_FLIGHT = 64;
export const SIGNAL = 'yes';
/** The time in which a workflow stores its last step and begins to wait. */
const SETTLE_MS = 300;
const NOISE = randomBytes(3 << 18).toString('base64');

let works = 0;
let lastWorkAt = 0;
/** @type {number[]} */
let gaps = [];

/** @type {(numbers: number[]) => number} */
const median = (numbers) => numbers.toSorted((a, b) => a - b)[numbers.length >> 1];

/** @type {(index: number, bytes: number) => Promise<string>} */
export async function work(index, bytes) {
  const now = performance.now();
  if (index > 0) gaps.push(now - lastWorkAt);
  lastWorkAt = now;
  works++;
  const from = Math.floor(Math.random() * (NOISE.length - bytes));
  return NOISE.slice(from, from + bytes);
}

/**
 * Runs the workflow. Its result depends on each step and on the signal.
 * @param {Plan} plan
 * @param {(name: string, work: () => Promise<string>) => Promise<string>} step
 * @param {() => Promise<string>} waitForSignal
 * @returns {Promise<string>}
 */
export async function workflow({ steps, bytes, wait }, step, waitForSignal) {
  let length = 0;
  for (let index = 0; index < steps; index++) length += (await step(`step${index}`, () => work(index, bytes))).length;
  return `${length}${wait ? await waitForSignal() : ''}`;
}

/** @type {Record<string, (...numbers: number[]) => unknown>} */
export const workerCommands = {
  reset() {
    works = 0;
    gaps = [];
  },
  /** Gives the median of the milliseconds from the start of one step's work to that of the next. */
  gap: () => median(gaps),
  async awaitSteps(count) {
    await waitUntil(`${count} steps have run`, () => works >= count, 20);
    await sleep(SETTLE_MS);
  },
  checkSteps: (count) => assert.equal(works, count, `${works} steps have run in place of ${count}`),
};

/** @type {(client: Client) => Record<string, (...numbers: number[]) => unknown>} */
export function clientCommands(client) {
  /** @type {(() => Promise<void>)[]} */
  let signals = [];
  /** @type {(steps: number, bytes: number) => Promise<void>} */
  const run = async (steps, bytes) => assert.equal(await client.run(randomUUID(), { steps, bytes }), `${steps * bytes}`);
  /** @type {(jobs: number, plan: Plan) => Promise<void>} */
  async function begin(jobs, plan) {
    const finishes = await sideBySide(jobs, () => client.begin(randomUUID(), plan));
    signals = finishes.map((finish) => async () => assert.equal(await finish(), `${plan.steps * plan.bytes}${SIGNAL}`));
  }
  /** @type {(inFlight: number, steps: number, millis: number) => Promise<number>} */
  async function stepsPerSecond(inFlight, steps, millis) {
    const start = performance.now();
    let done = 0;
    await sideBySide(inFlight, async () => {
      for (; performance.now() < start + millis; done += steps) await run(steps, 1024);
    });
    return (1e3 * done) / (performance.now() - start);
  }
  return {
    rate: (millis) => stepsPerSecond(IN_FLIGHT, 10, millis),
    sequence: (millis) => stepsPerSecond(1, 50, millis),
    async fill(mebibytes) {
      let left = mebibytes;
      await sideBySide(4, async () => {
        while (left-- > 0) await run(16, 1 << 16);
      });
    },
    beginShort: (jobs, steps) => begin(jobs, { steps, bytes: 4096, wait: 'short' }),
    beginLong: (steps) => begin(1, { steps, bytes: 4096, wait: 'long' }),
    parked: client.parked,
    /** Signals the waiting workflows one after the other, and gives the median of the milliseconds until a result. */
    async signal() {
      const millis = [];
      for (const signal of signals) millis.push(await millisOf(signal));
      return median(millis);
    },
  };
}
