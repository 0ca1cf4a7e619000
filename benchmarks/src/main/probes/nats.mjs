// Makes requests with nats.js over TLS.
// Its arguments are the npm prefix that has nats.js, the server, the directory of the admin's files, and the subject.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { takeTurns } from './turns.mjs';

const [prefix, servers, admin, subject] = process.argv.slice(2);
const { connect, nkeyAuthenticator } = createRequire(resolve(prefix, 'package.json'))('@nats-io/transport-node');

await takeTurns(async () => {
  const nats = await connect({
    servers,
    noAsyncTraces: true,
    tls: { caFile: resolve(admin, 'ca.pem') },
    authenticator: nkeyAuthenticator(Buffer.from(readFileSync(resolve(admin, 'admin.seed'), 'utf8').trim())),
    inboxPrefix: `${subject}.replies`,
  });
  return { call: (body) => nats.request(subject, body, { timeout: 30_000 }), close: () => nats.close() };
});
