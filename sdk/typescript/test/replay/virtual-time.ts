// Replaces the clocks and timers of a thread. It also loads the modules that the library does not export.
import { createRequire } from 'node:module';
import process from 'node:process';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';

/** The turns of the event loop in which everything happens that needs no timer. */
const TURNS = 20;

type Timer = { atMs: number; action: () => void };

const timers = new Set<Timer>();
export let nowMs = 0;

export function internal<T>(module: string): Promise<T> {
  return import(new URL(module, pathToFileURL(createRequire(import.meta.url).resolve('unibus'))).href);
}

function setTimer(action: () => void, delayMs: number): Timer {
  const timer = { atMs: nowMs + delayMs, action };
  timers.add(timer);
  return timer;
}

export function pause(delayMs: number): Promise<void> {
  return new Promise((resolve) => (delayMs > 0 ? setTimer(resolve, delayMs) : resolve()));
}

/** Lets time pass until some work has ended, and then drops the timers that are left. */
export async function passUntil(work: Promise<unknown>): Promise<void> {
  let hasEnded = false;
  void work.finally(() => (hasEnded = true));
  for (;;) {
    for (let turn = 0; turn < TURNS; turn++) await nextTurn();
    if (hasEnded) return timers.clear();
    if (timers.size === 0) throw new Error('The run hangs');
    nowMs = Math.min(...[...timers].map(({ atMs }) => atMs));
    for (const timer of [...timers]) {
      if (timer.atMs === nowMs && timers.delete(timer)) timer.action();
    }
  }
}

const { realTimers } = await internal<typeof import('../../dist/run/clock.js')>('run/clock.js');
for (const owner of [globalThis, realTimers]) {
  Object.assign(owner, { setTimeout: setTimer, clearTimeout: (timer: Timer) => timers.delete(timer) });
}
performance.now = () => nowMs;
process.uptime = () => nowMs / 1000;
