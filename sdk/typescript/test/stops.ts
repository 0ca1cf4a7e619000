// Tests what becomes of the jobs of a program that stops.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { Room } from 'unibus';
import {
  alice,
  directory,
  env,
  HANG_LIMIT_MS,
  lineOf,
  open,
  packageRoot,
  privateGatewayTest,
  SMALL,
  stop,
  test,
  until,
} from './fixture.js';

const THROW = "setImmediate(() => { throw new Error('bug'); })";
const DRAIN = `await bus.run({ drainMs: ${HANG_LIMIT_MS} })`;
const SIGTERM = "process.kill(process.pid, 'SIGTERM')";
const IN_DRAIN = `${SIGTERM}; await service.closed;`;

let stops: Room | undefined;
let services = 0;

/** Runs a program with two jobs that never end, and gives the code of each one's first error. The second is the cause. */
async function errorsAfter(t: TestContext, cause: string, main: string): Promise<unknown[]> {
  stops ??= await alice.createRoom('stops', { queue: true, history: SMALL });
  const [room, service] = [stops, `s${++services}`];
  const jobs = await room.submitAll(['bystander', 'culprit'].map((body) => ({ service, body, backoffMs: 600_000 })));
  const program = `
    import { once } from 'node:events';
    import { connect } from 'unibus';
    const bus = await connect();
    let begun = 0;
    const both = once(process, 'both');
    const service = await (await bus.room('${room.roomId}')).work('${service}', async ({ text }) => {
      if (++begun === 2) process.emit('both');
      await both;
      if (text === 'culprit') { await bus.rooms(); ${cause} }
      await new Promise(() => {});
    });
    ${main}`;
  const child = spawn(process.execPath, ['--input-type=module', '-e', program], { env, cwd: packageRoot, stdio: 'ignore' });
  t.after(() => stop(child, 'SIGKILL'));
  await once(child, 'exit');
  const look = () => Promise.all(jobs.map(({ id }) => room.job(id)));
  await until(async () => (await look()).every(({ phase }) => phase !== 'running'));
  return (await look()).map(({ errors }) => errors?.[0]?.code);
}

const CASES: [name: string, cause: string, main: string, bystander?: string | undefined, culprit?: string][] = [
  ['an exit evicts all jobs', 'process.exit(0)', DRAIN, 'abandoned', 'abandoned'],
  ['an exit in a drain fails its job', `${IN_DRAIN} process.exit(0)`, DRAIN, undefined, 'failed'],
  ['an uncaught error in a drain fails its job', `${IN_DRAIN} ${THROW}`, DRAIN, undefined, 'failed'],
  ['a handler that waits for the end of its bus fails', 'await bus.close()', 'await bus.run({ drainMs: 0 })', undefined, 'failed'],
  [
    'a listener that closes the bus fails the job of the error',
    THROW,
    "process.on('uncaughtException', () => bus.close()); await bus.run({ drainMs: 0 })",
    undefined,
    'failed',
  ],
  [
    'a rejection that unwinds the program fails its job',
    "Promise.reject(new Error('bug'))",
    "try { throw await once(process, 'unhandledRejection'); } finally { await bus[Symbol.asyncDispose](); }",
    undefined,
    'failed',
  ],
  [
    'an uncaught error of no handler evicts all jobs of a drain',
    SIGTERM,
    `service.closed.then(() => ${THROW}); ${DRAIN}`,
    'abandoned',
    'abandoned',
  ],
  [
    'an error that a drain survives blames no job',
    `${IN_DRAIN} ${THROW}; await once(process, 'uncaughtException'); await service.close({ graceMs: 0 }); process.exit()`,
    DRAIN,
  ],
  ["the program's own exit in a drain releases all jobs", SIGTERM, `service.closed.then(() => process.exit(1)); ${DRAIN}`],
  [
    'a SIGINT that comes twice does not cut the drain short',
    "process.emit('SIGINT'); process.kill(process.pid, 'SIGINT'); throw new Error('drained')",
    DRAIN.replace('await', 'service.closed.then(() => bus.rooms()).then(() => process.exit()); await'),
    undefined,
    'failed',
  ],
];

for (const [name, cause, main, bystander, culprit] of CASES) {
  test(name, async (t) => assert.deepEqual(await errorsAfter(t, cause, main), [bystander, culprit]));
}

privateGatewayTest('a drain lasts until a node is back to store its result, or names the job', async (t) => {
  const [host, identity] = [`127.0.83.${randomInt(2, 255)}`, join(directory, 'drain.seed')];
  const startNode = async () => {
    const args = ['node', '--data-dir', join(directory, 'drain'), '--http', `${host}:18470`, '--nats', `${host}:14250`];
    const child = spawn('unibus', [...args, '--bus-auth', 'off'], { env });
    t.after(() => stop(child, 'SIGTERM'));
    await lineOf(child, /node ready/);
    return child;
  };
  const [node] = await Promise.all([startNode(), once(spawn('unibus', ['identity', 'new', identity], { env }), 'exit')]);
  let log = '';
  const options = { identity, url: `http://${host}:18470`, log: (line: string) => (log += line) };
  await using patient = await open(options);
  await using hasty = await open(options);
  const queue = await patient.createRoom('drain', { queue: true });
  const ends: ((result: string) => void)[] = [];
  const handler = () => new Promise((end) => ends.push(end));
  await queue.work('patient', handler);
  await (await hasty.room('drain')).work('hasty', handler);
  const [kept, dropped] = await queue.submitAll(['patient', 'hasty'].map((service) => ({ service, leaseMs: 600_000 })));
  await until(() => ends.length === 2);

  const drained = patient.run({ drainMs: HANG_LIMIT_MS, signal: AbortSignal.abort() });
  await stop(node, 'SIGTERM');
  for (const end of ends) end('done');
  await hasty.close();
  await startNode();
  await drained;

  assert.deepEqual(log.match(/(?<=unibus: the outcome of job )\w+/g), [dropped?.id]);
  await using reader = await open(options);
  const { phase, attempts } = await (await reader.room('drain')).job(String(kept?.id));
  assert.deepEqual([phase, attempts], ['done', 1]);
});
