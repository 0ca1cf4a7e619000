// Times the features of a queue in TypeScript. Its arguments are the source tree and the queue, and FeatureProbe.java lists the commands.
// The name of an interface makes the later commands use that one. The handlers always run here.
import assert from 'node:assert/strict';
import { answerCommands, importLibrary, millisOf } from './commands.mjs';
import * as ways from './feature-ways.mjs';

const TENANTS = 50;
const PAGE = 25;

const [tree, name] = process.argv.slice(2);
const { App, PermanentError } = await importLibrary(tree);
const app = new App(name);
const echo = app.task('echo', (args) => args.text);
const stop = new AbortController();
const running = app.run({ signal: stop.signal });
const queue = await app.queue();
const numbers = (size) => Array.from({ length: Number(size) }, (_, number) => String(number));
let undone = 0;

const handlers = {
  plain: (job) => job.tenant ?? job.text,
  async steps(job) {
    for (const number of numbers(2 * job.text)) await job.step(`step${number}`, () => 'x');
    return job.text;
  },
  async tries(job) {
    let tries = 0;
    const work = () => (tries++ % 2 ? 'x' : Promise.reject(new Error('the first try fails')));
    for (const number of numbers(job.text)) await job.step(`step${number}`, work, { attempts: 2, backoffMs: 1 });
    return String(tries / 2);
  },
  async undo(job) {
    for (const number of numbers(job.text)) await job.step(`step${number}`, () => 'x', { undo: () => undone++ });
    throw new PermanentError('refused', 'The steps must be undone.');
  },
  async children(job) {
    const requests = numbers(job.text).map((body) => ({ service: 'plain', body }));
    const results = await job.join(await job.spawnAll('child', requests));
    return results.every((result, number) => result.text === String(number)) ? String(results.length) : 'wrong';
  },
};
for (const [service, handler] of Object.entries(handlers)) await queue.work(service, handler);

const library = {
  submitAll: (jobs) => queue.submitAll(jobs.map(({ text, debounce_ms, ...rest }) => ({ ...rest, body: text, debounceMs: debounce_ms }))),
  results: (jobs) => Promise.all(jobs.map(async (job) => (await job.result()).text)),
  runNow: (job) => job.runNow(),
  show: async (id) => (await queue.job(id)).info(),
  stats: () => queue.stats(),
  async count(filter, limit) {
    let count = 0;
    for await (const _ of queue.searchJobs({ ...filter, limit })) count++;
    return count;
  },
};
let way = library;
const [open] = await queue.jobs({ phases: ['delayed'], limit: 1 });
/** The id of the latest job of each service and size. */
const ran = new Map();

/** Lets the gateway of an interface read the log to its end. The commands have none. */
const catchUp = () => way.close && way.stats();

async function use(open) {
  await way.close?.();
  way = await open(name);
  await catchUp();
}

/** Checks the results that the interface reads: all, or else that of the job with this index. */
async function expectResults(jobs, index, expected) {
  const results = await way.results(jobs, index);
  assert.ok(index in results && results.every((text, number) => text === expected(number)), `a result of ${results} is wrong`);
}

async function runList(size, request, expected = String) {
  await expectResults(await way.submitAll(numbers(size).map(request)), size - 1, expected);
}

async function runOne(service, size) {
  const job = await queue.submit(service, String(size));
  ran.set(`${service} ${size}`, job.id);
  assert.equal((await job.result()).text, String(size));
}

const timed = {
  plain: (size) => runList(size, (text) => ({ service: 'plain', text })),
  tenants: (size) => runList(size, (tenant) => ({ service: 'plain', text: '0', tenant })),
  async tasks(size) {
    const request = (text) => ({ service: 'echo', type: 'application/json', text: JSON.stringify({ text }) });
    if (way !== library) return runList(size, request, (number) => `"${number}"`);
    const jobs = await echo.submitAll(numbers(size).map((text) => ({ text })));
    assert.deepEqual(await Promise.all(jobs.map((job) => job.result())), numbers(size));
  },
  async debounce(size) {
    const burst = await way.submitAll(numbers(size).map((text) => ({ service: 'plain', text, group: 'one', debounce_ms: 3_600_000 })));
    await way.runNow(burst.at(-1));
    await expectResults(burst, 0, () => String(size - 1));
  },
  steps: (size) => runOne('steps', size),
  tries: (size) => runOne('tries', size),
  children: (size) => runOne('children', size),
  async undo(size) {
    undone = 0;
    await assert.rejects(runOne('undo', size), { code: 'refused' });
    assert.equal(undone, size);
  },
  show: async () => assert.equal((await way.show(open.id)).phase, 'delayed'),
  stats: async (size) => assert.ok((await way.stats()).services.some((service) => service.delayed === (2 * size) / 3)),
  oldest: async () => assert.equal(await way.count({ tags: { order: '0' } }, PAGE), 1),
  latest: async () => assert.ok((await way.count({}, PAGE)) > 0),
  tenant: async (size) => assert.equal(await way.count({ tenant: '0' }, PAGE), Math.min(PAGE, size / TENANTS)),
  scan: async (size) => assert.equal(await way.count({}, size + 1), size),
  metrics: async (size) => assert.ok((await way.metrics()).includes(`"delayed"} ${(2 * size) / 3}`)),
  agents: async () => assert.deepEqual((await way.ask('queue.conversations')).unanswered, []),
  async overview(size) {
    await Promise.all([timed.stats(size), timed.latest(), way.ask('queue.preview', { changes: ['retry', 'forget'] })]);
    assert.equal((await way.ask('queue.endings')).endings.length, Math.min(1000, size / 3));
    await way.ask('queue.health');
  },
};

const stories = {
  plain: (job) => job.phase === 'done',
  steps: (job, size) => job.steps.length >= 2 * size,
  tries: (job, size) => job.steps.length >= size,
  undo: (job) => job.undo === 'undone',
  children: (job, size) => job.child_counts.done === size,
};

const commands = { TypeScript: () => use(() => library) };
for (const [label, open] of Object.entries(ways)) commands[label] = () => use(open);
for (const [command, action] of Object.entries(timed)) commands[command] = (size) => millisOf(() => action(size));
for (const [service, isRight] of Object.entries(stories)) {
  commands[`${service}-story`] = async (size) => {
    if (!ran.has(`${service} ${size}`)) await runOne(service, size).then(catchUp);
    return millisOf(async () => assert.ok(isRight(await way.show(ran.get(`${service} ${size}`)), size)));
  };
}
await answerCommands(commands, async () => {
  await way.close?.();
  stop.abort();
  await running;
});
