package io.unibus.cluster.hosts;

import io.unibus.cluster.Await;
import io.unibus.cluster.Peer;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/** HTTPS connections to one node that are kept open and used in turn. Closed by whoever made them. */
final class KeptHttpsConnections implements AutoCloseable {
    private static final Duration PACE = Duration.ofMillis(20);
    private static final String END_OF_ANSWER = "live\"}";

    private final List<SSLSocket> sockets = new CopyOnWriteArrayList<>();
    private final AtomicInteger lost = new AtomicInteger();
    private final AtomicInteger answers = new AtomicInteger();
    private final byte[] question;
    private volatile boolean over;

    private KeptHttpsConnections(String host) {
        question = ("GET /livez HTTP/1.1\r\nHost: " + host + "\r\n\r\n").getBytes(StandardCharsets.US_ASCII);
    }

    static KeptHttpsConnections open(int count, URI node, SSLContext trust) throws IOException {
        KeptHttpsConnections connections = new KeptHttpsConnections(node.getAuthority());
        InetSocketAddress address = Peer.addressOf(node.toString());
        for (int i = 0; i < count; i++) {
            SSLSocket socket =
                    (SSLSocket) trust.getSocketFactory().createSocket(address.getAddress(), address.getPort());
            connections.sockets.add(socket);
            socket.setSoTimeout(HangLimit.MILLIS);
            socket.startHandshake();
        }
        return connections;
    }

    /** Sends requests over each connection in turn until {@link #end}, and then one more over each. */
    void run() {
        while (!over) {
            for (SSLSocket socket : sockets) {
                if (!over) {
                    ask(socket);
                    Await.pause(PACE);
                }
            }
        }
        sockets.forEach(this::ask);
    }

    private void ask(SSLSocket socket) {
        try {
            socket.getOutputStream().write(question);
            StringBuilder answer = new StringBuilder();
            while (answer.indexOf(END_OF_ANSWER) < 0) {
                int next = socket.getInputStream().read();
                if (next < 0) {
                    throw new IOException("closed by the node");
                }
                answer.append((char) next);
            }
            answers.incrementAndGet();
        } catch (IOException e) {
            lost.incrementAndGet();
            sockets.remove(socket);
        }
    }

    void end() {
        over = true;
    }

    /** Returns how many connections the node has closed or not answered. */
    int lost() {
        return lost.get();
    }

    int answers() {
        return answers.get();
    }

    @Override
    public void close() {
        over = true;
        try {
            for (SSLSocket socket : sockets) {
                socket.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
