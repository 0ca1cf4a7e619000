package io.unibus.gateway.session;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.view.Content;
import io.unibus.gateway.view.GatewayException;
import java.util.concurrent.atomic.AtomicLong;

/** The limits that {@code hello} states, and what one gateway has in use of them. Thread-safe. */
public final class GatewayLimits {
    static final int REQUESTS = 4096;
    static final long REQUEST_BYTES = 32L << 20;
    static final int STREAMS = 1024;
    static final int WINDOW_ITEMS = 256;
    static final int WINDOW_BYTES = 1 << 20;

    /** The size of the items that wait behind the windows of all streams together. */
    private static final long BACKLOG_BYTES = 64L << 20;

    private final AtomicLong backlogBytes = new AtomicLong();
    private final PartBudget parts = new PartBudget();

    @GuardedBy("this")
    private int requests;

    @GuardedBy("this")
    private long requestBytes;

    @GuardedBy("this")
    private int streams;

    GatewayLimits() {}

    public static JsonMap toJson() {
        return Json.object()
                .with("line_bytes", Content.LINE_BYTES)
                .with("requests", REQUESTS)
                .with("request_bytes", REQUEST_BYTES)
                .with("streams", STREAMS)
                .with("window_items", WINDOW_ITEMS)
                .with("window_bytes", WINDOW_BYTES);
    }

    /**
     * Counts a request, and returns the action that stops counting it, to be run once.
     *
     * @throws GatewayException {@code overloaded}
     */
    synchronized Runnable admit(int bytes, boolean isStream) {
        if (requests >= REQUESTS || requestBytes + bytes > REQUEST_BYTES || (isStream && streams >= STREAMS)) {
            throw new GatewayException(
                    "overloaded",
                    "the gateway has " + requests + " open requests of " + requestBytes + " bytes, " + streams
                            + " of them streams, and takes no more: wait for answers, and try again");
        }
        count(1, bytes, isStream);
        return () -> count(-1, bytes, isStream);
    }

    private synchronized void count(int sign, int bytes, boolean isStream) {
        requests += sign;
        requestBytes += (long) sign * bytes;
        streams += isStream ? sign : 0;
    }

    public PartBudget parts() {
        return parts;
    }

    void addBacklog(long bytes) {
        backlogBytes.addAndGet(bytes);
    }

    boolean isBacklogFull() {
        return backlogBytes.get() > BACKLOG_BYTES;
    }
}
