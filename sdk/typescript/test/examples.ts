import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { env, find, isGone, lastGateway, lineOf, packageRoot, SHARED, sharedRoom, stop, test, testBus, until } from './fixture.js';

const built = (name: string) => join(packageRoot, `build/examples/${name}.js`);
const read = (path: string) => readFile(join(packageRoot, path), 'utf8');
let room: ReturnType<typeof sharedRoom> | undefined;
const teamChat = () => (room ??= sharedRoom('team.chat', { history: true }));

test("the README's code is that of the examples", async () => {
  const blocks = [...(await read('README.md')).matchAll(/```ts\n(.*?)```/gs)].map((match) => match[1]);

  assert.deepEqual(blocks, [await read('examples/tasks.ts'), await read('examples/answer.ts')]);
});

test('ask gets its answer, and Ctrl-C ends program and gateway without a word', async (t) => {
  await teamChat();
  const answer = spawn(process.execPath, [built('answer')], { env, detached: true });
  t.after(() => stop(answer, 'SIGKILL'));
  await lineOf(answer, /^ready$/);
  const gateway = SHARED ? undefined : await lastGateway();

  const { stdout } = await promisify(execFile)(process.execPath, [built('ask')], {
    env: { ...env, ...(await testBus.variables('bob')) },
  });
  assert.equal(stdout, 'You asked: What broke the build? ');

  let words = '';
  answer.stderr.on('data', (chunk) => (words += chunk));
  process.kill(-Number(answer.pid), 'SIGINT'); // as a terminal does: to the whole group
  assert.deepEqual(await once(answer, 'exit'), [null, 'SIGINT']);
  if (gateway) await until(() => isGone(gateway));
  assert.equal(words, '');
});

test('echo answers what came before it, and leaves no gateway when it is killed', async (t) => {
  const [, theirs] = await teamChat();
  await using messages = await theirs.subscribe();
  await theirs.publish('hello');
  const echo = spawn(process.execPath, [built('echo')], { env, stdio: 'inherit' });
  t.after(() => stop(echo, 'SIGKILL'));

  assert.equal((await find(messages, ({ mine }) => !mine)).text, 'echo: hello');
  const gateway = SHARED ? undefined : await lastGateway();
  if (gateway) assert(!(await isGone(gateway)));
  await stop(echo, 'SIGKILL');
  if (gateway) await until(() => isGone(gateway));
});

test('work does the job of submit, and ends at SIGTERM', async (t) => {
  await testBus.queue('team.jobs', 'admin');
  const worker = spawn(process.execPath, [built('work')], { env, stdio: 'inherit' });
  t.after(() => stop(worker, 'SIGKILL'));

  assert.equal((await promisify(execFile)(process.execPath, [built('submit')], { env })).stdout, '(Polish (Draft week 12))\n');
  await stop(worker, 'SIGTERM');
  assert.equal(worker.exitCode, 0);
});
