// Takes turns of calls for a probe. GatewayBenchmark describes its input and output.
import { randomBytes } from 'node:crypto';
import { createInterface } from 'node:readline';

const BODY = randomBytes(1024);

async function takeTurn(call, inFlight, millis) {
  const micros = [];
  const begin = performance.now();
  const keepCalling = async () => {
    for (let sent = performance.now(); sent < begin + millis; sent = performance.now()) {
      await call(BODY);
      micros.push((performance.now() - sent) * 1e3);
    }
  };
  await Promise.all(Array.from({ length: inFlight }, keepCalling));
  const perSecond = (micros.length * 1e3) / (performance.now() - begin);
  micros.sort((a, b) => a - b);
  console.log(`${perSecond} ${micros[Math.floor(micros.length / 2)]} ${micros[Math.floor(micros.length * 0.99)]}`);
}

/** @param {() => Promise<{call: (body: Uint8Array) => Promise<unknown>, close: () => Promise<void>}>} open */
export async function takeTurns(open) {
  const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
  console.log('loaded');
  await lines.next();
  const { call, close } = await open();
  try {
    await call(BODY);
    console.log('answered');
    for await (const line of lines) {
      await takeTurn(call, ...line.split(' ').map(Number));
    }
  } finally {
    await close();
  }
}
