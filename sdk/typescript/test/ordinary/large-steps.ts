// The TypeScript worker of LargeStepWorkersIT, which also runs with released libraries.
import { text } from 'node:stream/consumers';
import { connect, type WorkerJob } from 'unibus';

const [room = '', letter = '', executable] = process.argv.slice(2);

async function handle(job: WorkerJob): Promise<string> {
  const outcomes: string[] = [];
  for (const size of job.text.split(' ')) {
    const value = await job.step(`page ${outcomes.length}`, () => letter.repeat(Number(size)));
    outcomes.push(`${value.at(-1)}${value.length}`);
  }
  await job.step('last', () => '');
  await job.waitForSignal('go');
  return outcomes.join(' ');
}

const bus = await connect(executable ? { executable } : {});
await (await bus.room(room)).work('pages', handle, { concurrency: 8 });
await text(process.stdin);
await bus.close();
