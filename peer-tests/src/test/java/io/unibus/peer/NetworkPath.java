package io.unibus.peer;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** Forwards connections to a server, at 512 kbit/s for each connection and direction. */
final class NetworkPath implements AutoCloseable {
    private static final int BYTES_PER_SECOND = 64_000;

    final AtomicLong uploaded = new AtomicLong();
    volatile boolean isFrozen;

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();
    private final URI server;
    private final Gate gate;

    /** Decides whether a connection is forwarded, and may talk to its client first. */
    interface Gate {
        boolean admits(Socket client) throws IOException;
    }

    NetworkPath(URI server, Gate gate) throws IOException {
        this.server = server;
        this.gate = gate;
        var unused = threads.submit(this::acceptUntilClosed);
    }

    URI url() {
        return URI.create(server.getScheme() + "://127.0.0.1:" + listener.getLocalPort());
    }

    private Void acceptUntilClosed() throws IOException {
        while (true) {
            Socket client = listener.accept();
            sockets.add(client);
            threads.execute(() -> serve(client));
        }
    }

    private void serve(Socket client) {
        try (client) {
            if (gate.admits(client)) {
                Socket far = new Socket(server.getHost(), server.getPort());
                sockets.add(far);
                threads.execute(() -> copy(client, far, uploaded));
                copy(far, client, new AtomicLong());
            }
        } catch (IOException ended) {
            sockets.remove(client);
        }
    }

    private void copy(Socket from, Socket to, AtomicLong total) {
        byte[] part = new byte[8_192];
        try (to) {
            for (int count; (count = from.getInputStream().read(part)) > 0; ) {
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(count) / BYTES_PER_SECOND);
                total.addAndGet(count);
                if (!isFrozen) {
                    to.getOutputStream().write(part, 0, count);
                }
            }
        } catch (IOException ended) {
            sockets.remove(to);
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        threads.shutdown();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
