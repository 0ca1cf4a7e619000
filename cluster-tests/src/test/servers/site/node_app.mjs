// The application for pm2. It does the same as flask_app.py.
import { appendFileSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { json as readJson } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect, GatewayError, json } from 'unibus';

const TRANSIENT_CODES = ['unreachable', 'outcome-unknown', 'not-ready', 'node-restarted', 'history-unavailable'];
const release = JSON.parse(readFileSync('release.json', 'utf8'));

async function perform(key, step, seconds) {
  appendFileSync('effects.log', `${key} ${step} ${release.name} ${process.pid}\n`);
  await sleep(seconds * 1000);
  return `${step} ${key}`;
}

async function fulfil(job) {
  const { key, seconds } = job.json();
  return json([
    await job.step('reserve', () => perform(key, 'reserve', 0)),
    await job.step('charge', () => perform(key, 'charge', seconds)),
    await job.step('ship', () => perform(key, 'ship', 0)),
    await perform(key, 'return', 0.05),
  ]);
}

const bus = await connect({ waitForNodeMs: 60_000, restartGateway: true });
const queue = await bus.room('team.jobs');
const service = await queue.work('order', fulfil, {
  concurrency: release.concurrency,
  rateLimit: { starts: release.starts, periodMs: 1000 },
});

const server = createServer(async (request, response) => {
  try {
    const order = await readJson(request);
    const job = await queue.submit('order', json(order), { key: order.key });
    response.end((await job.result({ timeoutMs: 60_000 })).text);
  } catch (error) {
    console.error(error);
    response.writeHead(error instanceof GatewayError || TRANSIENT_CODES.includes(error.code) ? 503 : 500).end(String(error.code));
  }
});
server.listen(Number(process.env.WEB_PORT), process.env.WEB_HOST, () => process.send('ready'));

process.once('SIGINT', async () => {
  await new Promise((resolve) => server.close(resolve));
  await service.close({ graceMs: 60_000 });
  await bus.close();
  process.exit(0);
});
