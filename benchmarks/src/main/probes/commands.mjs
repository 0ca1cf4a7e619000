// What the probes of the parts waits and steps share. Each line of input is a command with numbers, and gets one line as its answer.
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';

const PATIENCE_MS = 300_000;

/**
 * Says `ready`, answers commands until the input ends or one fails, and then ends the process.
 * @param {Record<string, (...numbers: number[]) => unknown>} commands
 * @param {() => unknown} [close]
 * @returns {Promise<never>}
 */
export async function answerCommands(commands, close) {
  console.log('ready');
  try {
    for await (const line of createInterface({ input: process.stdin })) {
      const [name, ...numbers] = line.split(' ');
      console.log(String((await commands[name](...numbers.map(Number))) ?? 'done'));
    }
  } finally {
    await close?.();
  }
  process.exit();
}

/** @type {(tree: string, module?: string) => Promise<any>} */
export const importLibrary = (tree, module = 'index') => import(pathToFileURL(`${tree}/target/typescript/${module}.js`).href);

/** @type {(action: () => Promise<unknown>) => Promise<number>} */
export async function millisOf(action) {
  const begin = performance.now();
  await action();
  return performance.now() - begin;
}

/** @type {<T>(count: number, action: () => Promise<T>) => Promise<T[]>} */
export const sideBySide = (count, action) => Promise.all(Array.from({ length: count }, action));

/** @type {(what: string, holds: () => unknown, pauseMs?: number) => Promise<void>} */
export async function waitUntil(what, holds, pauseMs = 100) {
  const deadline = performance.now() + PATIENCE_MS;
  while (!(await holds())) {
    if (performance.now() > deadline) throw new Error(`Waited in vain until ${what}`);
    await sleep(pauseMs);
  }
}
