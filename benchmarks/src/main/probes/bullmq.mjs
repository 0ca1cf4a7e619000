// Submits jobs to BullMQ, or works on them. JobProbe and cost_peer.py describe its input and output.
// Its arguments are the npm prefix that has BullMQ, and the port and the certificate of Redis.
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { createInterface } from 'node:readline';

const [prefix, port, certificate] = process.argv.slice(2);
const { FlowProducer, Queue, QueueEvents, Worker } = createRequire(resolve(prefix, 'package.json'))('bullmq');
const connection = { host: '127.0.0.1', port: Number(port), tls: { ca: readFileSync(certificate) } };
const CONTENT = 'x'.repeat(1024);

/**
 * Returns the results a second. It follows the events itself, since `waitUntilFinished` costs one more request for each job.
 *
 * @param {string} name
 * @param {number} inFlight
 * @param {number} millis the most time
 * @param {number} count the most jobs
 * @returns {Promise<number>}
 */
async function run(name, inFlight, millis, count) {
  const queue = new Queue(name, { connection });
  const events = new QueueEvents(name, { connection, lastEventId: `${Date.now() - 1}-0` });
  /** @type {Map<string, (value?: unknown) => void>} */
  const waiting = new Map();
  events.on('completed', (/** @type {{ jobId: string }} */ { jobId }) => waiting.get(jobId)?.());
  await Promise.all([queue.waitUntilReady(), events.waitUntilReady()]);
  const begin = performance.now();
  const keepSubmitting = async () => {
    while (performance.now() < begin + millis && waiting.size < count) {
      const jobId = randomUUID();
      await Promise.all([new Promise((done) => waiting.set(jobId, done)), queue.add('nothing', CONTENT, { jobId })]);
    }
  };
  await Promise.all(Array.from({ length: inFlight }, keepSubmitting));
  const perSecond = (waiting.size * 1000) / (performance.now() - begin);
  await Promise.all([queue.close(), events.close()]);
  return perSecond;
}

/**
 * Returns the milliseconds until a parent of that many children has its result, or as many plain jobs have theirs.
 *
 * @param {string} name
 * @param {number} count
 * @param {boolean} hasParent
 * @returns {Promise<number>}
 */
async function time(name, count, hasParent) {
  const awaited = hasParent ? `${name}-parents` : name;
  const producer = hasParent ? new FlowProducer({ connection }) : new Queue(name, { connection });
  const events = new QueueEvents(awaited, { connection, lastEventId: `${Date.now()}-0` });
  let left = hasParent ? 1 : count;
  const ended = new Promise((done) => events.on('completed', () => --left === 0 && done(undefined)));
  const children = Array.from({ length: count }, () => ({ name: 'nothing', queueName: name, data: CONTENT }));
  await Promise.all([producer.waitUntilReady(), events.waitUntilReady()]);
  const begin = performance.now();
  await (hasParent ? producer.add({ name: 'parent', queueName: awaited, children }) : producer.addBulk(children));
  await ended;
  const millis = performance.now() - begin;
  await Promise.all([producer.close(), events.close()]);
  return millis;
}

/**
 * @param {{ getChildrenValues(): Promise<object> }} parent
 * @returns {Promise<number>}
 */
async function join(parent) {
  return Object.keys(await parent.getChildrenValues()).length;
}

let name = '';
/** @type {{ waitUntilReady(): Promise<unknown>, close(): Promise<void> } | undefined} */
let worker;
/** @type {{ waitUntilReady(): Promise<unknown>, close(): Promise<void> } | undefined} */
let parents;
for await (const line of createInterface(process.stdin)) {
  const [command, first, second] = line.split(' ');
  let answer = 0;
  if (command === 'use') {
    name = second;
  } else if (command === 'run') {
    answer = await run(name, Number(first), Number(second), Infinity);
  } else if (command === 'count') {
    answer = await run(name, Number(first), Infinity, Number(second));
  } else if (command === 'work') {
    worker = new Worker(name, async () => '', { connection, concurrency: Number(first) });
    await worker?.waitUntilReady();
  } else if (command === 'parents') {
    parents = new Worker(`${name}-parents`, join, { connection });
    await parents?.waitUntilReady();
  } else if (command === 'flow' || command === 'batch') {
    answer = await time(name, Number(first), command === 'flow');
  } else if (command === 'stop') {
    await worker?.close();
  } else {
    throw new Error(`there is no command ${command}`);
  }
  console.log(answer);
}
await worker?.close();
await parents?.close();
