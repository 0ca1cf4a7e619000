package io.unibus.gateway.loopback;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.undertow.server.AbstractServerConnection;
import io.undertow.server.HttpServerExchange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.xnio.XnioExecutor;

/**
 * Notices that a client has closed its connection while it waits for an answer. Undertow does not read between the end
 * of a request and the end of its answer, and so would notice only at a later write. Thread-safe.
 */
final class ClientWatch {
    private static final long INTERVAL_MILLIS = 100;

    private final HttpServerExchange request;
    private final CompletableFuture<@Nullable Void> gone = new CompletableFuture<>();

    @GuardedBy("this")
    private XnioExecutor.@Nullable Key next;

    @GuardedBy("this")
    private boolean stopped;

    @GuardedBy("this")
    private boolean tookBytes;

    ClientWatch(HttpServerExchange request) {
        this.request = request;
    }

    /** Returns what completes when the client has gone. */
    CompletableFuture<@Nullable Void> gone() {
        return gone;
    }

    synchronized void start() {
        try {
            next = stopped
                    ? null
                    : request.getIoThread().executeAfter(this::look, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            stopped = true; // the server is closing
        }
    }

    /**
     * Leaves the connection to Undertow again, which must happen before the end of the answer is written.
     *
     * @return whether the connection can serve another request: not if the watch has read the start of one
     */
    synchronized boolean stop() {
        stopped = true;
        if (next != null) {
            next.remove();
        }
        return !tookBytes;
    }

    private void look() {
        if (hasClosed()) {
            gone.complete(null);
        } else {
            start();
        }
    }

    private synchronized boolean hasClosed() {
        if (stopped || !request.isRequestComplete()) {
            return false;
        }
        try {
            int read = ((AbstractServerConnection) request.getConnection())
                    .getOriginalSourceConduit()
                    .read(ByteBuffer.allocate(256));
            tookBytes |= read > 0;
            return read < 0;
        } catch (IOException e) {
            return true;
        }
    }
}
