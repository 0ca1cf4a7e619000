// Submits and runs the same handler as a task and under `work`, for TaskBenchmark. Its arguments are the source tree and the queue.
import assert from 'node:assert/strict';
import { answerCommands, importLibrary, millisOf, sideBySide } from './commands.mjs';

const SLOTS = 16;
const text = 'x'.repeat(1024);

const [tree, name] = process.argv.slice(2);
const { App, json } = await importLibrary(tree);
const app = new App(name);

/** @type {(args: {number: number, text: string}) => number} */
const length = (args) => args.number + args.text.length;
const task = app.task('task', length);
const stop = new AbortController();
const running = app.run({ concurrency: SLOTS, signal: stop.signal });
await (await task.submit({ number: 0, text })).result();
const queue = await app.queue();
await queue.work('work', (job) => json(length(job.json())), { concurrency: SLOTS });

/** @type {(jobs: number, run: (number: number) => Promise<number>) => Promise<number>} */
async function perSecond(jobs, run) {
  let next = 0;
  const repeat = async () => {
    for (let number = next++; number < jobs; number = next++) assert.equal(await run(number), number + text.length);
  };
  return (1000 * jobs) / (await millisOf(() => sideBySide(2 * SLOTS, repeat)));
}

/** @type {(service: string) => (number: number) => Promise<number>} */
const submitterOf = (service) => async (number) => (await (await queue.submit(service, json({ number, text }))).result()).json();

await answerCommands(
  {
    work: (jobs) => perSecond(jobs, submitterOf('work')),
    task: (jobs) => perSecond(jobs, submitterOf('task')),
    app: (jobs) => perSecond(jobs, async (number) => (await task.submit({ number, text })).result()),
  },
  () => {
    stop.abort();
    return running;
  },
);
