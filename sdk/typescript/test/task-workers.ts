// Tasks in processes of their own: the command, scripts, stop signals, and another language.
import assert from 'node:assert/strict';
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { promisify } from 'node:util';
import { App, json } from 'unibus';
import {
  alice,
  directory,
  env,
  isGone,
  lastGateway,
  packageRoot,
  privateGatewayTest,
  SMALL,
  script,
  stop,
  test,
  until,
} from './fixture.js';

const project = join(directory, 'tasks');
const WORK = join(packageRoot, 'dist/work.js');
let prepared: Promise<void> | undefined;

async function file(name: string, text: string): Promise<string> {
  prepared ??= mkdir(join(project, 'node_modules'), { recursive: true }).then(() =>
    symlink(packageRoot, join(project, 'node_modules/unibus')),
  );
  await prepared;
  await writeFile(join(project, name), text);
  return name;
}

function run(program: string, args: string[], variables: NodeJS.ProcessEnv = {}): Promise<{ stdout: string }> {
  return promisify(execFile)(program, args, { cwd: project, env: { ...env, ...variables } });
}

function work(t: TestContext, args: string[], variables: NodeJS.ProcessEnv = {}): ChildProcess & { said(text: string): Promise<void> } {
  const child = spawn(process.execPath, [WORK, ...args], { cwd: project, env: { ...env, ...variables } });
  let log = '';
  for (const output of [child.stdout, child.stderr]) output.on('data', (chunk) => (log += chunk));
  t.after(() => stop(child, 'SIGKILL'));
  const said = (text: string) =>
    until(() => {
      assert(log.includes(text) || child.exitCode === null, log);
      return log.includes(text);
    });
  return Object.assign(child, { said });
}

test('a worker logs each failed attempt once, and says whether the job gives up', async (t) => {
  const tasks = await file(
    'failing.mjs',
    `import { once } from 'node:events';
    import { App, PermanentError, RetryAfterError } from 'unibus';
    export const app = new App('failing.jobs');
    app.task('fail', { attempts: 2, backoffMs: 10, timeLimitMs: 1000 }, async ({ how }, job) => {
      if (how === 'slow') return void (await once(job.signal, 'abort'));
      throw { permanent: new PermanentError('gone'), later: new RetryAfterError(10) }[how] ?? new Error('down');
    });`,
  );
  const queue = await alice.createRoom('failing.jobs', { queue: true, history: SMALL });
  const worker = work(t, [tasks]);
  let log = '';
  worker.stderr?.on('data', (chunk) => (log += chunk));
  const jobs = await queue.submitAll(['permanent', 'later', 'plain', 'slow'].map((how) => ({ service: 'fail', body: json({ how }) })));
  for (const [index, { id }] of jobs.entries()) await worker.said(`${id} (service fail, attempt ${index ? 2 : 1})`);

  const verdicts = jobs.map(({ id }) =>
    log
      .split('\n')
      .filter((line) => line.includes(id))
      .map((line) => /has failed, and (.*?):/.exec(line)?.[1]),
  );
  assert.deepEqual(verdicts, [['gives up'], ...Array(3).fill(['will be tried again', 'gives up'])], log);
});

privateGatewayTest('a worker creates its queue under dev, survives its gateway with its metrics, and drains', async (t) => {
  const tasks = await file(
    'slow.mjs',
    `import { once } from 'node:events';
    import { App } from 'unibus';
    setInterval(() => {}, 1000); // as a pool of connections does
    new App('tasks.dev').task('slow', async () => {
      const signalled = once(process, 'SIGTERM');
      console.log('begun');
      await signalled;
      return 'drained';
    });`,
  );
  const worker = work(t, [tasks, '--concurrency=3', '--metrics', '127.0.0.1:0', '--drain', '2m'], { UNIBUS_DEV: '1' });
  await worker.said('working on tasks.dev, 3 jobs at a time: slow');
  const queue = await alice.room('tasks.dev');
  t.after(() => queue.delete());

  process.kill(await lastGateway(), 'SIGKILL');
  const job = await queue.submit('slow');
  await worker.said('begun');
  worker.kill('SIGTERM');

  assert.deepEqual(await once(worker, 'close'), [0, null]);
  assert.equal((await job.result()).json(), 'drained');
  await worker.said('stopping: running jobs get 120 s');
  await assert.rejects(worker.said('no longer served'));
});

privateGatewayTest('a worker waits for its node until it is stopped', async (t) => {
  const refusal = '{"id":1,"error":{"message":"No node answers","data":{"code":"unreachable"}}}';
  const executable = await script('no-node', `read -r line; echo "$@" >&2; echo '${refusal}'`);
  const tasks = await file(
    'waiting.mjs',
    `import { App } from 'unibus'; new App('a', { executable: '${executable}' }).task('a', () => {});`,
  );
  const worker = work(t, [tasks]);

  await worker.said('--wait-for-node=60s');
  await worker.said('cannot connect yet, and will try again: No node answers');
  worker.kill('SIGTERM');
  assert.deepEqual(await once(worker, 'exit'), [0, null]);
});

test('the command says what is wrong with its arguments or its file', async () => {
  const two = await file(
    'two.mjs',
    "import { App } from 'unibus'; export const [a, b] = [new App('a'), new App('b')]; a.task('x', () => {});",
  );
  const runs = await file('runs.mjs', "import { App } from 'unibus'; await new App('a').run();");
  const refused = (args: string[], stderr: RegExp, code = 2) => assert.rejects(run(process.execPath, [WORK, ...args]), { code, stderr });

  await refused([], /Name one file/);
  await refused(['absent.js'], /no file absent\.js/);
  await refused([two, '--concurrency', 'many'], /--concurrency cannot be 'many'/);
  await refused([two], /several apps: .* two\.mjs:app/);
  await refused([`${two}:a`, '--only', 'x,y'], /no task 'y': it has x/);
  await refused([`${two}:b`], /defines no task/);
  await refused([`${two}:a`, '--profile', 'nobody'], /nobody/, 78);
  await refused([runs], /take app\.run\(\) out/, 1);
});

test('a script of CommonJS that has submitted ends by itself, and so does its gateway', async () => {
  const queue = await alice.createRoom('tasks.script', { queue: true, history: SMALL });
  await using _worker = await queue.work('double', (job) => json(2 * job.json<{ n: number }>().n));
  const submit = await file(
    'submit.cjs',
    `import('unibus').then(async ({ App }) => {
      const double = new App('tasks.script').task('double', () => {});
      console.log(await (await double.submit({ n: 21 }, { timeoutMs: 0 })).result());
    });`,
  );

  assert.equal((await run(process.execPath, [submit])).stdout, '42\n');
  if (!env.UNIBUS_GATEWAY) await until(async () => isGone(await lastGateway()));
});

test('a task of Python and one of TypeScript submit and serve each other', async () => {
  await alice.createRoom('tasks.mixed', { queue: true, history: SMALL });
  await using app = new App('tasks.mixed', { env, log() {} });
  type Text = { text: string; times: number };
  const repeat = app.task('repeat', (_: Text): string[] => assert.fail('Python serves it'));
  const index = app.task('index', { ifBusy: 'skip' }, (_: Text) => {});
  app.task('shout', async (args: { text: string }, job) => {
    const child = await repeat.spawn(job, { text: args.text.toUpperCase(), times: 2 });
    return (await child.result()).join(' ');
  });
  const program = await file(
    'mixed.py',
    `import asyncio, unibus
app = unibus.App("tasks.mixed", timeout=120)

@app.task
def repeat(text: str, times: int) -> list[str]:
    return [text] * times

@app.task
def shout(text: str) -> str: ...

@app.task(if_busy="skip")
def index(times: int, text: str) -> None: ...

async def main():
    worker = asyncio.create_task(app.arun(only=["repeat"]))
    print(ascii(await (await shout.asubmit(text="gr\\u00fcn")).result(timeout=120)), (await index.asubmit(1, "\\u00fc")).duplicate)
    worker.cancel()
    await asyncio.wait([worker])

asyncio.run(main())
`,
  );

  await index.submit({ text: 'ü', times: 1 }, { timeoutMs: 0 });
  const running = app.run({ only: ['shout'] });
  const { stdout } = await run('python3', ['-B', program], { PYTHONPATH: join(packageRoot, '../python/src') });

  assert.equal(stdout, "'GR\\xdcN GR\\xdcN' True\n");
  await app.close();
  await running;
});
