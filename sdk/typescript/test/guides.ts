// Runs the TypeScript examples of the manual's guides, as they stand in the pages. They have no type annotations.
import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { compileFunction } from 'node:vm';
import * as unibus from 'unibus';
import { z } from 'zod';
import { alice, directory, packageRoot, SMALL, test, until } from './fixture.js';

/** Runs the first block of a page that contains the text, and returns what it has printed. Worker and caller share one client. */
async function run(page: string, text: string, variables: object): Promise<string> {
  const blocks = (await readFile(join(packageRoot, '../../docs/guides', page), 'utf8')).match(/(?<=```ts\n).*?(?=```)/gs);
  const code = blocks?.find((block) => block.includes(text));
  assert(code, `${page} has no example with ${text}`);
  let output = '';
  const write = (printed: string) => (output += printed);
  const scope = { ...unibus, bus: { run() {} }, console: { log: write }, process: { stdout: { write } }, ...variables };
  await compileFunction(`return (async () => {${code}})()`, Object.keys(scope), { filename: page })(...Object.values(scope));
  return output;
}

test('the guide to messages', async () => {
  const room = await alice.createRoom('guide.messages', { history: true });
  const book = ({ text }: unibus.Message) => Promise.reject(new Error(`booked ${text}`));

  assert.equal(await run('messages.md', 'room.publish', { room }), 'Build 42 is green');
  assert.equal(await run('messages.md', 'room.history', { room }), 'Build 42 is green');
  await assert.rejects(run('messages.md', 'saved:', { room, book }), /booked Build 42/);
  await room.publish('restart');
  await run('messages.md', 'confirm()', { room });
  await using messages = await room.subscribe({ saved: 'bot', from: 'beginning' });
  assert.equal(await run('messages.md', 'timeoutMs', { messages }), 'Nothing new');
});

test('the guide to calls', async () => {
  const room = await alice.createRoom('guide.calls');

  assert.equal(await run('calls.md', "serve('greet'", { room }), 'Hello, Alice');
  assert.equal(await run('calls.md', "serve('ask'", { room }), 'You asked: Why? ');
  assert.equal(await run('calls.md', "serve('echo'", { room }), 'onelast');
});

test('the guides to jobs', async () => {
  const room = await alice.createRoom('guide.jobs', { queue: true, history: SMALL });

  assert.equal(await run('jobs.md', 'greeting-17', { room }), 'HELLO');
  await run('jobs.md', 'priority:', { room });
  await run('jobs.md', 'submitAll', { room });
  await run('job-retries.md', 'PermanentError', { room, bankIsBusy: () => false });
  await run('job-retries.md', 'attempts:', { room });
  await until(async () => (await room.jobs({ phases: ['done'] })).length === 6);

  await run('jobs.md', 'delayMs:', { room });
  await run('jobs.md', 'cron:', { room });
  assert.equal((await room.jobs()).length, 2);
  assert.equal((await room.schedules())[0]?.zone, 'Europe/Berlin');
  await assert.rejects((await room.submit('charge', '17')).result(), { code: 'bad-order' });

  assert.equal(await run('jobs.md', 'input:', { room, z }), '500');
  await run('job-steps.md', 'job.step', { room, askModel: String });
  const { id } = await room.submit('article', 'tea');
  await until(async () => (await room.job(id)).steps?.includes('cool-off') === true);
});

test('the guides to searches, pauses and tenants', async () => {
  const room = await alice.createRoom('guide.tenants', { queue: true, history: SMALL });

  assert.equal(await run('jobs.md', 'searchJobs', { room }), 'shout 4711');
  await run('jobs.md', 'runNow', { room });
  assert.equal((await room.jobs({ phases: ['waiting'] })).length, 2);
  for (const example of ['tenant:', 'tenantRate:', 'debounceMs:']) await run('jobs.md', example, { room, send() {}, text: 'draft' });
  assert.deepEqual([await run('jobs.md', 'ifBusy:', { room }), await run('jobs.md', 'ifBusy:', { room })], ['false', 'true']);
  await until(async () => (await room.jobs({ phases: ['done'] }))[0]?.tenant === 'acme');
});

test('the guides to flows, output and values', async () => {
  const room = await alice.createRoom('guide.flows', { queue: true, history: SMALL });

  assert.equal(await run('job-flows.md', 'job.spawn', { room }), 'HIGH TIDE');
  const effects: string[] = [];
  const [reserve, release, charge] = ['reserve', 'release', 'charge'].map((effect) => () => effects.push(effect));
  const ship = () => Promise.reject(new unibus.PermanentError('lost', 'The parcel is lost'));
  await run('job-steps.md', 'undo:', { room, reserve, release, charge, ship, refund: (id: number) => effects.push(`refund ${id}`) });
  await run('job-flows.md', 'job.withdraw', { room });
  const [order, discount] = [await room.submit('order', 'tea'), await room.submit('discount', '')];
  await assert.rejects(order.result(), { code: 'lost' });
  await until(async () => (await room.questions()).length === 1);
  await discount.answer('yes');
  assert.deepEqual([(await discount.result()).text, ...effects], ['yes', 'reserve', 'charge', 'refund 2', 'release']);
  assert.equal(await run('job-steps.md', 'job.emit', { room }), 'high tide ');
  assert.equal(await run('job-flows.md', 'values.put', { room }), 'large');
});

test('the guides to files and large jobs', async (t) => {
  const room = await alice.createRoom('guide.files', { queue: true, history: SMALL });
  const before = process.cwd();
  t.after(() => process.chdir(before));
  process.chdir(directory);
  await writeFile('report.pdf', 'sales');
  await writeFile('data.csv', new Uint8Array(1_000_000));

  assert.equal(await run('files.md', 'keepMs', { room }), '5');
  await run('files.md', 'measure', { room, writeFile, pathToFileURL });
  assert.deepEqual([await readFile('copy.pdf', 'utf8'), await readFile('size.txt', 'utf8')], ['sales', '1000000']);
});
