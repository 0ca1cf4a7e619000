// The worker of the judge, which also runs with released libraries. WorkerProcess.java describes its lines.
import { createInterface } from 'node:readline';
import { connect, type Service, type WorkerJob } from 'unibus';
import { World } from './world.js';

type Handler = (job: WorkerJob, world: World) => Promise<string | undefined>;

const [executable, module] = process.argv.slice(2);
const exported: Record<string, Handler> = await import(`./${module}.js`);
const handlers = new Map(Object.entries(exported).map(([name, handler]) => [name.toLowerCase(), handler]));
const services = new Map<string, Service>();
const bus = await connect({ executable });

async function handle(name: string, job: WorkerJob, world: World): Promise<string> {
  const result = await handlers.get(name)?.(job, world);
  for (let stop = 1; stop <= Number(job.headers.stops ?? 0); stop++) {
    await job.waitForSignal(`go ${stop}`);
    await job.step(`stop ${stop}`, () => {});
  }
  return result ?? 'ok';
}

async function work(service: string, [room = '', name = '', slots, parksAtOnce]: string[]): Promise<Service> {
  const queue = await bus.room(room);
  const world = new World(queue, service);
  return queue.work(service, (job) => handle(name, job, world), { concurrency: Number(slots), parkAtOnce: parksAtOnce === 'true' });
}

console.log('ready', ...handlers.keys());
for await (const line of createInterface({ input: process.stdin })) {
  const [command, service = '', ...words] = line.split(' ');
  if (command === 'work') services.set(service, await work(service, words));
  else await services.get(service)?.close();
  console.log('did', command, service);
}
await bus.close();
