// Makes calls with the TypeScript library, in the room of its argument. GatewayBenchmark describes its input and output.
import { randomBytes } from 'node:crypto';
import { createInterface } from 'node:readline';
import { connect } from '../../../../sdk/typescript/dist/index.js';

const BODY = randomBytes(1024);

async function takeTurn(room, inFlight, millis) {
  const micros = [];
  const begin = performance.now();
  const keepCalling = async () => {
    for (let sent = performance.now(); sent < begin + millis; sent = performance.now()) {
      await room.request('echo', BODY);
      micros.push((performance.now() - sent) * 1e3);
    }
  };
  await Promise.all(Array.from({ length: inFlight }, keepCalling));
  const perSecond = (micros.length * 1e3) / (performance.now() - begin);
  micros.sort((a, b) => a - b);
  console.log(`${perSecond} ${micros[Math.floor(micros.length / 2)]} ${micros[Math.floor(micros.length * 0.99)]}`);
}

const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
console.log('loaded');
await lines.next();
const bus = await connect();
try {
  const room = await bus.room(process.argv[2]);
  await room.publish('hi');
  for await (const line of lines) {
    await takeTurn(room, ...line.split(' ').map(Number));
  }
} finally {
  await bus.close();
}
