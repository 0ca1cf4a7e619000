// The TypeScript worker of UndoWorkersIT, which explains its words.
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect, PermanentError, type WorkerJob } from 'unibus';

const [executable = ''] = process.argv.slice(2);

async function handle(job: WorkerJob): Promise<void> {
  const [name = '', ...words] = job.text.split(' ');
  const mayGo = () => existsSync(`${name}.go`);
  const path = () => (mayGo() ? 'new' : 'old');
  const write = (effect: string) => appendFileSync(name, `${effect} `);
  const awaitGo = async (effect: string) => {
    write(effect);
    while (!mayGo()) await sleep(50, undefined, { signal: job.signal });
  };
  const work = async (word: string) => {
    if (word === 'slow') await awaitGo('working');
    write(`+${word}`);
    return word;
  };
  const undo = async (word: string) => {
    if (word === 'flaky' && !readFileSync(name, 'utf8').includes('error')) {
      write('error');
      throw new Error('The warehouse is busy');
    }
    if (word === 'broken' && !mayGo()) throw new PermanentError('closed', 'The warehouse is closed');
    if (word === 'hang' && !mayGo()) await awaitGo('hanging');
    write(`-${word}`);
  };
  const special: Record<string, () => Promise<unknown>> = {
    sleep: () => job.sleep('sleep', 3_600_000),
    nap: () => job.sleep('nap', 1000),
    signal: () => job.waitForSignal('go'),
    child: async () => await job.join([await job.spawn('child', 'order', `${name} flaky sleep`)]),
    work: () => job.step('work', () => awaitGo('working')),
    path: () => job.step(path(), () => write(path())),
    fail: () => Promise.reject(new PermanentError('sold-out', 'Nothing is left')),
  };
  for (const word of words) {
    try {
      await (special[word]?.() ?? job.step(word, () => work(word), { undo }));
    } catch (error) {
      if (!(error instanceof PermanentError)) await job.step('fallback', () => write('fallback'));
      throw error;
    }
  }
}

const bus = await connect({ executable });
await (await bus.room('orders')).work('order', handle, { concurrency: 16, parkAtOnce: true });
await text(process.stdin);
await bus.close();
