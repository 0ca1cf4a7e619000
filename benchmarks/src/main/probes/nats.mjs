// Makes unencrypted requests with nats.js. Its arguments are the npm prefix that has nats.js, and the server.
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { takeTurns } from './turns.mjs';

const [prefix, servers] = process.argv.slice(2);
const { connect } = createRequire(resolve(prefix, 'package.json'))('@nats-io/transport-node');

await takeTurns(async () => {
  const nats = await connect({ servers, noAsyncTraces: true });
  return { call: (body) => nats.request('raw.echo', body, { timeout: 30_000 }), close: () => nats.close() };
});
