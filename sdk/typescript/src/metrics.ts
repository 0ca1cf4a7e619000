// The metrics of a queue, which the gateway serves to Prometheus.
import type { Gateway } from './gateway.js';
import type { Abortable } from './types.js';
import { deferred, ignore, onAbort } from './waiting.js';

/** A server of `/metrics`. Like a service, it goes on with the gateway that follows a lost one. */
export interface MetricsServer extends AsyncDisposable {
  /** The host and the port on which it listens. */
  readonly address: string;
  /** Resolves when the server is closed, and rejects if it ends otherwise. */
  readonly closed: Promise<void>;
  close(): Promise<void>;
}

export async function serveMetrics(gateway: Gateway, room: string, listen: string, { signal }: Abortable = {}): Promise<MetricsServer> {
  const [opened, closed] = [deferred(), deferred()];
  let isWithdrawn = false;
  const close = () => {
    isWithdrawn = true;
    gateway.cancel(id);
    return closed.promise.catch(ignore);
  };
  const server = { address: listen, closed: closed.promise, close, [Symbol.asyncDispose]: close };
  const params = { room, listen, signal };
  const id = gateway.start('jobs.metrics', params, 'endless', {
    item({ address }) {
      server.address = String(address);
      opened.resolve();
    },
    end() {
      opened.resolve();
      closed.resolve();
    },
    fail(error) {
      opened.reject(error);
      if (isWithdrawn || gateway.isClosed) closed.resolve();
      else closed.reject(error);
    },
  });
  const stopListening = onAbort(signal, (reason) => {
    opened.reject(reason);
    void close();
  });
  void closed.promise.catch(ignore).then(stopListening);
  await opened.promise;
  return server;
}
