import { GatewayError, UnibusError } from './errors.js';
import type { Gateway } from './gateway.js';
import type { GatewayProcess, Launch } from './process.js';
import { ignore } from './waiting.js';

const PAUSE_STEP_MS = 1000;
const MAX_PAUSE_MS = 5000;
/** After a gateway that has lived so long, the next starts without a pause. */
const STEADY_MS = 30_000;
const START_MS = 120_000;

/** Starts a gateway in place of each lost one, until the bus is closed. */
export function keepRunning(gateway: Gateway, launch: Launch): void {
  let pauseMs = 0;
  let startedAt = performance.now();
  let timer: NodeJS.Timeout | undefined;
  gateway.onLost = (reason, next) => {
    if (performance.now() - startedAt > STEADY_MS) pauseMs = 0;
    startedAt = performance.now() + pauseMs;
    timer = setTimeout(() => void start(gateway, next, launch), pauseMs);
    pauseMs = Math.min(pauseMs + PAUSE_STEP_MS, MAX_PAUSE_MS);
    gateway.log(`unibus: starting another gateway. ${reason.message}`);
  };
  void gateway.ended.catch(ignore).then(() => clearTimeout(timer));
}

async function start(gateway: Gateway, next: GatewayProcess, launch: Launch): Promise<void> {
  try {
    await gateway.launch(launch, { signal: AbortSignal.timeout(START_MS) });
    if (gateway.inviters.size > 0) await gateway.request('invitations.accept', { from: [...gateway.inviters] });
  } catch (cause) {
    if (cause instanceof UnibusError && cause.code === 'revoked') {
      await gateway.close(undefined, new GatewayError('gateway-lost', `No gateway can connect any more: ${cause.message}`, { cause }));
    } else {
      await next.stop(); // which lets it answer the other requests with its reason
    }
  }
}
