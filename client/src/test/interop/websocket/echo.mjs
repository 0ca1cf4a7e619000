// Command: logs in at a node's /bus with an NKey, sends a text to a subject, and prints it when it comes back.
//   node --experimental-websocket websocket/echo.mjs ws://127.0.0.1:8420/bus SEED_FILE SUBJECT TEXT
import { readFileSync } from 'node:fs';
import { nkeyAuthenticator, wsconnect } from '@nats-io/transport-node';

const [url, seedFile, subject, text] = process.argv.slice(2);
const seed = readFileSync(seedFile, 'utf8').match(/^SU[A-Z2-7]+/m)[0];
const connection = await wsconnect({ servers: url, authenticator: nkeyAuthenticator(Buffer.from(seed)), reconnect: false });
const echoes = connection.subscribe(subject, { max: 1, timeout: 10_000 });
connection.publish(subject, text);
for await (const message of echoes) {
  console.log(message.string());
}
await connection.close();
