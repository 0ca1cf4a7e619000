package io.unibus.cluster.node;

import io.unibus.cluster.Await;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Asks a node all the time whether it lives, each time on a connection of its own. Used by one thread. */
final class LivenessProbe {
    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final byte[] QUESTION =
            "GET /livez HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    private final InetSocketAddress address;
    private volatile Duration slowest = Duration.ZERO;

    LivenessProbe(URI node) {
        this.address = new InetSocketAddress(node.getHost(), node.getPort());
    }

    /** Asks until it is told to end; fails when the node does not say that it lives. */
    void run(BooleanSupplier end) {
        while (!end.getAsBoolean()) {
            long begin = System.nanoTime();
            try (Socket socket = HttpFuzzer.connect(address)) {
                socket.getOutputStream().write(QUESTION);
                Optional<Integer> status =
                        new ResponseReader(socket.getInputStream()).next(false).map(ResponseReader.Response::status);
                if (!status.equals(Optional.of(200))) {
                    throw new AssertionError("/livez answers " + status);
                }
            } catch (IOException e) {
                throw new AssertionError("/livez does not answer", e);
            }
            Duration time = Duration.ofNanos(System.nanoTime() - begin);
            slowest = time.compareTo(slowest) > 0 ? time : slowest;
            Await.pause(PAUSE);
        }
    }

    /** Returns the longest time from connecting to the end of an answer. */
    Duration slowest() {
        return slowest;
    }
}
