package io.unibus.cluster.node;

import io.unibus.cluster.Await;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Many connections that each send a damaged request a few bytes at a time. Used by one thread. */
final class SlowSenders {
    private static final int CONNECTIONS = 50;
    private static final int PIECE = 10;
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final InetSocketAddress address;
    private final RequestDamage requests;
    private final List<SlowRequest> slow = new ArrayList<>();

    SlowSenders(URI node, RequestDamage requests) {
        this.address = new InetSocketAddress(node.getHost(), node.getPort());
        this.requests = requests;
    }

    private static final class SlowRequest {
        private final Socket socket;
        private final byte[] text;
        private int sent;

        SlowRequest(Socket socket, String text) {
            this.socket = socket;
            this.text = text.getBytes(StandardCharsets.ISO_8859_1);
        }

        /** Sends the next piece. Returns whether there is more to send, and the node still takes it. */
        boolean sendPiece() {
            int length = Math.min(PIECE, text.length - sent);
            try {
                socket.getOutputStream().write(text, sent, length);
            } catch (IOException closed) {
                return false;
            }
            sent += length;
            return sent < text.length;
        }
    }

    /** Sends until it is told to end. */
    void run(BooleanSupplier end) {
        try {
            while (!end.getAsBoolean()) {
                while (slow.size() < CONNECTIONS) {
                    slow.add(new SlowRequest(HttpFuzzer.connect(address), requests.nextBroken()));
                }
                for (SlowRequest request : List.copyOf(slow)) {
                    if (!request.sendPiece()) {
                        request.socket.close();
                        slow.remove(request);
                    }
                }
                Await.pause(PAUSE);
            }
            for (SlowRequest request : slow) {
                request.socket.close();
            }
        } catch (IOException e) {
            throw new AssertionError("the node takes no connections", e);
        }
    }
}
