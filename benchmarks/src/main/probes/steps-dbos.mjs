// DBOS for StepBenchmark, on PostgreSQL with TLS and synchronous commits. Its arguments are the prefix of npm, and the role.
// The queues of DBOS poll, so it gets its fastest form: the worker starts a workflow itself, on a plain HTTP request.
import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { chmod, chown, readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { answerCommands } from './commands.mjs';
import { call, runServer } from './servers.mjs';
import { clientCommands, SIGNAL, workerCommands, workflow } from './steps.mjs';

const HOST = '127.0.14.1';
const DATABASE_PORT = 15432;
const WORKER_PORT = 18080;
const NOBODY = 65534;

const [prefix, role] = process.argv.slice(2);

/** @type {Record<string, () => Promise<void>>} */
const roles = {
  async server() {
    const user = process.getuid() === 0 ? { uid: NOBODY, gid: NOBODY } : {}; // PostgreSQL refuses to run as root
    const tool = (name) => join(process.env.POSTGRES_BIN ?? '', name);
    const run = (program, words) => promisify(execFile)(program, words.split(' '), user);
    await writeFile('password', randomUUID(), { mode: 0o600 });
    if (user.uid) await Promise.all([chmod('..', 0o711), chown('.', NOBODY, NOBODY), chown('password', NOBODY, NOBODY)]);
    await run(tool('initdb'), '-D data -U bench -E UTF8 --no-locale -A scram-sha-256 --pwfile password');
    await run('openssl', 'req -x509 -newkey rsa:2048 -nodes -subj /CN=bench -keyout data/server.key -out data/server.crt');
    const address = `-h ${HOST} -p ${DATABASE_PORT}`;
    const options = `-D data ${address} --unix_socket_directories= --ssl=on --fsync=on --synchronous_commit=on`;
    await runServer([tool('postgres'), ...options.split(' ')], user, () => run(tool('pg_isready'), address));
  },

  async worker() {
    const { DBOS } = createRequire(`${prefix}/`)('@dbos-inc/dbos-sdk');
    const step = (name, work) => DBOS.runStep(work, { name });
    const flow = DBOS.registerWorkflow((plan) => workflow(plan, step, () => DBOS.recv('go', 3600)), { name: 'flow' });
    const systemDatabaseUrl = `postgresql://bench:${await readFile('password')}@${HOST}:${DATABASE_PORT}/postgres?sslmode=no-verify`;
    DBOS.setConfig({
      name: 'bench',
      systemDatabaseUrl,
      applicationVersion: '1',
      enableOTLP: false,
      runAdminServer: false,
      logLevel: 'error',
    });
    await DBOS.launch();
    const waiting = new Map(); // a handle from the start gives the result without polling
    const server = createServer({ keepAliveTimeout: 0 }, async (request, response) => {
      const { id, plan } = await json(request);
      const answer = async (handle) => response.end(JSON.stringify(await handle.getResult({ pollingIntervalMs: 10 })));
      if (request.url === '/signal') {
        await DBOS.send(id, SIGNAL, 'go');
        return answer(waiting.get(id) ?? DBOS.retrieveWorkflow(id));
      }
      const handle = await DBOS.startWorkflow(flow, { workflowID: id })(plan);
      if (request.url === '/run') return answer(handle);
      waiting.set(id, handle);
      response.end();
    });
    await once(server.listen(WORKER_PORT, HOST), 'listening');
    await answerCommands(workerCommands);
  },

  async client() {
    const worker = `http://${HOST}:${WORKER_PORT}`;
    const commands = clientCommands({
      run: (id, plan) => call(`${worker}/run`, { id, plan }),
      async begin(id, plan) {
        await call(`${worker}/begin`, { id, plan });
        return () => call(`${worker}/signal`, { id });
      },
      async parked() {}, // a workflow stays in its worker's memory
    });
    await answerCommands(commands);
  },
};

await roles[role]();
