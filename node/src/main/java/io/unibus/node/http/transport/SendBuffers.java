package io.unibus.node.http.transport;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.Semaphore;
import org.xnio.IoUtils;
import org.xnio.Options;
import org.xnio.StreamConnection;
import org.xnio.channels.CloseableChannel;

/**
 * Decides which connections keep the kernel's own send buffer. That grows with the line to several MiB, all of which a stalled reader holds.
 * A fixed one carries only its size in a round trip, and can never be made to grow again. Thread-safe.
 */
final class SendBuffers {
    /** Linux doubles it, so it holds about one chunk of a file. */
    private static final int FIXED_BYTES = 128 * 1024;

    private static final int MAX_GROWING = 64;

    private final Semaphore growing = new Semaphore(MAX_GROWING);

    static void fix(CloseableChannel connection) {
        try {
            connection.setOption(Options.SEND_BUFFER, FIXED_BYTES);
        } catch (IOException broken) {
            IoUtils.safeClose(connection);
        }
    }

    /** Lets the buffer of a connection to the bus grow, unless too many do or its other end is on this host, as a proxy may be. */
    void growOrFix(StreamConnection connection) {
        boolean isLocal =
                connection.getPeerAddress(InetSocketAddress.class).getAddress().isLoopbackAddress();
        if (!isLocal && growing.tryAcquire()) {
            connection.setCloseListener(closed -> growing.release());
        } else {
            fix(connection);
        }
    }
}
