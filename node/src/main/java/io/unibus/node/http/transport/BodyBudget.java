package io.unibus.node.http.transport;

import java.net.InetAddress;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the memory of the bodies of all requests that are not complete, and of those from one address. A body is held up
 * to twice: while it grows, and as a copy for its route. Thread-safe.
 */
public final class BodyBudget {
    private static final long MAX_BYTES =
            Math.min(64L * 1024 * 1024, Runtime.getRuntime().maxMemory() / 8);

    private final AtomicLong held = new AtomicLong();
    private final AddressQuota addresses = new AddressQuota(MAX_BYTES / 4);

    /** Returns whether more bytes of a client may be held. They count until {@link #release}. */
    boolean hold(InetAddress client, long bytes) {
        if (held.get() > MAX_BYTES || !addresses.take(client, bytes)) {
            return false;
        }
        held.addAndGet(bytes);
        return true;
    }

    void release(InetAddress client, long bytes) {
        held.addAndGet(-bytes);
        addresses.release(client, bytes);
    }
}
