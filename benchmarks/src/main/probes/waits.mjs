// A worker or a submitter for WaitBenchmark. Its arguments are the source tree that has the library, and the queue.
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { answerCommands, importLibrary, millisOf, sideBySide, waitUntil } from './commands.mjs';

const SUBMITTERS = 32;
const JOBS_PER_MAIL = 100;

const [tree, queue] = process.argv.slice(2);
const bus = await (await importLibrary(tree)).connect();
const room = await bus.room(queue);
/** @type {import('unibus').SubmittedJob[]} */
let orders = [];
let orderedAt = 0;

/** @type {(job: unknown, index: number) => boolean} */
const sendsMail = (_, index) => index % JOBS_PER_MAIL === 0;

/** @type {Record<string, Parameters<import('unibus').Room['work']>[1]>} */
const handlers = {
  plain: (job) => job.text,
  async parent(job) {
    const children = await job.spawnAll('child', Array(Number(job.text)).fill({ service: 'plain', body: 'x' }));
    return String((await job.join(children)).length);
  },
  async order(job) {
    const mail = async () => {
      const template = await readFile(new URL(import.meta.url));
      await job.step('mail', () => template.length);
    };
    if (job.text === 'mail') await Promise.all([mail(), job.waitForSignal('approve')]);
    else await job.ask('approve', `Approve ${job.id}?`);
  },
};

/** @type {(service: string, text: string) => Promise<void>} */
async function expectEcho(service, text) {
  assert.equal((await (await room.submit(service, text)).result()).text, text);
}

await answerCommands(
  {
    async work(concurrency, parks) {
      const options = { concurrency, parkAtOnce: parks === 1 };
      for (const [service, handler] of Object.entries(handlers)) await room.work(service, handler, options);
    },

    plain(count) {
      let left = count;
      const keepSubmitting = async () => {
        while (left-- > 0) await expectEcho('plain', 'x');
      };
      return millisOf(() => sideBySide(SUBMITTERS, keepSubmitting));
    },

    children: (count) => millisOf(() => expectEcho('parent', String(count))),

    /** Submits jobs that wait, and gives the milliseconds until all are parked. */
    async order(count) {
      const requests = Array.from({ length: count }, (_, index) => ({ service: 'order', body: sendsMail(_, index) ? 'mail' : 'ask' }));
      orderedAt = Date.now();
      orders = await room.submitAll(requests);
      await waitUntil('all jobs are parked', async () => {
        const stats = (await room.stats()).services.find(({ service }) => service === 'order');
        assert.ok(!stats?.failedTotal, 'A job has failed');
        return stats?.delayed === count;
      });
      return Date.now() - orderedAt;
    },

    /** Gives the milliseconds until the last question. It reads their times afterwards, since polling the list would slow the worker. */
    async asked() {
      const questions = await room.questions();
      assert.equal(questions.length, orders.length - orders.filter(sendsMail).length, 'A question is missing');
      return questions.reduce((last, { askedAt }) => Math.max(last, askedAt.getTime()), 0) - orderedAt;
    },

    async checkMails() {
      for (const job of orders.filter(sendsMail)) assert.ok(await job.stepValue('mail'), `The mail of job ${job.id} is missing`);
    },
  },
  () => bus.close(),
);
