import { GatewayError, UnibusError } from './errors.js';
import type { Gateway } from './gateway.js';
import type { Transport } from './transport.js';
import { ignore } from './waiting.js';

const PAUSE_STEP_MS = 1000;
const MAX_PAUSE_MS = 5000;
/** After a gateway that has lived so long, the next starts without a pause. */
const STEADY_MS = 30_000;
const START_MS = 120_000;

/** Starts a private gateway in place of each lost one, or connects again to the shared one, until the bus is closed. */
export function keepRunning(gateway: Gateway): void {
  let pauseMs = 0;
  let startedAt = performance.now();
  let timer: NodeJS.Timeout | undefined;
  gateway.onLost = (reason, next) => {
    if (performance.now() - startedAt > STEADY_MS) pauseMs = 0;
    startedAt = performance.now() + pauseMs;
    timer = setTimeout(() => void start(gateway, next), pauseMs);
    if (gateway.isBackground) timer.unref();
    pauseMs = Math.min(pauseMs + PAUSE_STEP_MS, MAX_PAUSE_MS);
    gateway.log(`unibus: ${next.recovery}. ${reason.message}`);
  };
  void gateway.ended.catch(ignore).then(() => clearTimeout(timer));
}

async function start(gateway: Gateway, next: Transport): Promise<void> {
  try {
    await gateway.launch({ signal: AbortSignal.timeout(START_MS) });
    gateway.log('unibus: connected again');
    if (gateway.inviters.size > 0) await gateway.request('invitations.accept', { from: [...gateway.inviters] });
  } catch (cause) {
    if (cause instanceof UnibusError && cause.code === 'revoked') {
      await gateway.close(undefined, new GatewayError('gateway-lost', `No gateway can connect any more: ${cause.message}`, { cause }));
    } else if (cause instanceof GatewayError && cause.code === 'identity-mismatch') {
      await gateway.close(undefined, cause);
    } else {
      await next.stop(); // which lets it answer the other requests with its reason
    }
  }
}
