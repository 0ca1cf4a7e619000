// Restate for StepBenchmark, with one partition and without TLS. Its arguments are the prefix of npm, and the role.
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http2';
import { createRequire } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';
import { answerCommands } from './commands.mjs';
import { call, retryUntil, runServer } from './servers.mjs';
import { clientCommands, SIGNAL, workerCommands, workflow } from './steps.mjs';

const HOST = '127.0.14.2';
const ADMIN = `http://${HOST}:9070`;
const INGRESS = `http://${HOST}:8080`;
const WORKER_PORT = 9080;
/** When a long wait is suspended. The default is a minute. */
const SUSPEND_MS = 700;

const [prefix, role] = process.argv.slice(2);

/** @type {Record<string, () => Promise<void>>} */
const roles = {
  async server() {
    const program = `${prefix}/node_modules/@restatedev/restate-server-linux-${process.arch}/bin/restate-server`;
    const options = `--base-dir data --bind-ip ${HOST} --listen-mode tcp --no-logo --log-filter warn`;
    const env = {
      DO_NOT_TRACK: '1',
      RESTATE_DISABLE_TELEMETRY: 'true',
      RESTATE_ADVERTISED_HOST: HOST,
      RESTATE_DEFAULT_NUM_PARTITIONS: '1',
    };
    await runServer([program, ...options.split(' ')], { env }, () => call(`${ADMIN}/deployments`));
  },

  async worker() {
    process.env.RESTATE_LOGGING = 'WARN';
    const restate = createRequire(`${prefix}/`)('@restatedev/restate-sdk');
    const handlers = {
      run: (context, plan) =>
        workflow(
          plan,
          (name, work) => context.run(name, work),
          () => context.promise('go'),
        ),
      signal: (context, text) => context.promise('go').resolve(text),
    };
    const services = [
      restate.workflow({ name: 'short', handlers }),
      restate.workflow({ name: 'long', handlers, options: { inactivityTimeout: SUSPEND_MS } }),
    ];
    await once(createServer(restate.createEndpointHandler({ services })).listen(WORKER_PORT, HOST), 'listening');
    await answerCommands(workerCommands);
  },

  async client() {
    const run = (id, plan) => call(`${INGRESS}/short/${id}/run`, plan);
    await retryUntil('the worker is registered', () => call(`${ADMIN}/deployments`, { uri: `http://${HOST}:${WORKER_PORT}` }));
    await retryUntil('a workflow runs', () => run(randomUUID(), { steps: 0 }));
    const commands = clientCommands({
      run,
      async begin(id, plan) {
        const path = `${plan.wait}/${id}`;
        await call(`${INGRESS}/${path}/run/send`, plan);
        return async () =>
          (await Promise.all([call(`${INGRESS}/restate/workflow/${path}/attach`), call(`${INGRESS}/${path}/signal`, SIGNAL)]))[0];
      },
      parked: () => sleep(2 * SUSPEND_MS),
    });
    await answerCommands(commands);
  },
};

await roles[role]();
