// The worker of OrdinaryHandlersIT, which also runs with released libraries. WorkerProcess.java describes its lines.
import { createInterface } from 'node:readline';
import { connect, type Service } from 'unibus';
import * as exported from './handlers.js';
import { World } from './world.js';

const handlers = new Map(Object.entries(exported).map(([name, handler]) => [name.toLowerCase(), handler]));
const services = new Map<string, Service>();
const bus = await connect({ executable: process.argv[2] });

async function work(service: string, [room = '', name = '', slots, parksAtOnce]: string[]): Promise<Service> {
  const queue = await bus.room(room);
  const world = new World(queue, service);
  const options = { concurrency: Number(slots), ...(parksAtOnce === 'true' && { parkAtOnce: true }) };
  return queue.work(service, (job) => handlers.get(name)?.(job, world), options);
}

console.log('ready', ...handlers.keys());
for await (const line of createInterface({ input: process.stdin })) {
  const [command, service = '', ...words] = line.split(' ');
  if (command === 'work') services.set(service, await work(service, words));
  else await services.get(service)?.close();
  console.log('did', command, service);
}
await bus.close();
