// unibus for StepBenchmark. Its arguments are the source tree that has the library, the queue, and the role: worker or client.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { answerCommands, importLibrary, waitUntil } from './commands.mjs';
import { clientCommands, IN_FLIGHT, SIGNAL, work, workerCommands, workflow } from './steps.mjs';

/** Any rate limit parks a job at each wait, since it has to count the continuation. */
const GENEROUS_LIMIT = { starts: 1000, periodMs: 1000 };

const [tree, queue, role] = process.argv.slice(2);
const { connect, json } = await importLibrary(tree);
const bus = await connect();
const room = await bus.room(queue);
let runs = 0;
let requests = 0;

/** @type {Parameters<import('unibus').Room['work']>[1]} */
async function takeTurns(job) {
  const { turns, waitMs, asks } = job.json();
  runs++;
  for (let turn = 0; turn < turns; turn++) {
    await job.step(`step${turn}`, () => work(turn, 4096));
    await (asks ? job.ask(`wait${turn}`, 'Go on?') : job.sleep(`wait${turn}`, waitMs));
  }
}

/** @returns {Promise<typeof workerCommands>} */
async function startWorker() {
  const handler = (job) =>
    workflow(
      job.json(),
      (name, action) => job.step(name, action),
      async () => (await job.waitForSignal('go')).text,
    );
  await room.work('flow', handler, { concurrency: IN_FLIGHT });
  return {
    ...workerCommands,
    /** Offers the service of turns, and from then on counts all lines to the gateway, notifications too. */
    async offerTurns() {
      await room.work('turns', takeTurns, { rateLimit: GENEROUS_LIMIT });
      const { prototype } = (await importLibrary(tree, 'batch')).LineBatch;
      const { add } = prototype;
      prototype.add = function (...line) {
        requests++;
        add.apply(this, line);
      };
    },
    /** Gives the count since the last call. */
    requests(turns) {
      assert.equal(runs, turns + 1, `The handler has run ${runs} times for ${turns} waits: is the machine busy?`);
      const count = requests;
      runs = requests = 0;
      return count;
    },
  };
}

/** @returns {typeof workerCommands} */
function startClient() {
  const submit = (key, plan) => room.submit('flow', json(plan), { key });
  return {
    ...clientCommands({
      run: async (id, plan) => (await (await submit(id, plan)).result()).text,
      async begin(id, plan) {
        const job = await submit(id, plan);
        return async () => (await Promise.all([job.result(), job.signal('go', SIGNAL)]))[0].text;
      },
      parked: () => waitUntil('the job is delayed', async () => (await room.stats()).services.some(({ delayed }) => delayed > 0)),
    }),
    async sleeps(turns, waitMs) {
      await (await room.submit('turns', json({ turns, waitMs }))).result();
    },
    async questions(turns, waitMs) {
      const job = await room.submit('turns', json({ turns, asks: true }));
      for (let turn = 0; turn < turns; turn++) {
        await waitUntil(`question ${turn} is open`, async () => (await job.question())?.name === `wait${turn}`, 20);
        await sleep(waitMs);
        await job.answer(SIGNAL, { question: (await job.question())?.id });
      }
      await job.result();
    },
  };
}

await answerCommands(role === 'worker' ? await startWorker() : startClient(), () => bus.close());
