package io.unibus.cluster;

import io.unibus.gateway.port.TcpTarget;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.ServerSocketChannel;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/** A TCP server that returns what it gets. A whole request ends with its only {@link #END}. Closed by whoever opened it. */
final class EchoServer implements AutoCloseable {
    static final byte END = '\n';

    private static final int BACKLOG = 50;
    private static final int BUFFER_BYTES = 8 << 10;

    private final ServerSocketChannel server;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicInteger truncated = new AtomicInteger();

    private EchoServer(ServerSocketChannel server) {
        this.server = server;
    }

    static EchoServer open() throws IOException {
        EchoServer echo = new EchoServer(
                ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), BACKLOG));
        echo.threads.execute(echo::acceptAll);
        return echo;
    }

    TcpTarget target() {
        return new TcpTarget(
                server.socket().getInetAddress().getHostAddress(),
                server.socket().getLocalPort());
    }

    /** Returns how many requests have ended in order although they were not whole. */
    int truncated() {
        return truncated.get();
    }

    private void acceptAll() {
        try {
            while (true) {
                Socket socket = server.accept().socket();
                threads.execute(() -> echo(socket));
            }
        } catch (IOException closed) {
            // The test has ended.
        }
    }

    private void echo(Socket socket) {
        try (socket) {
            socket.setSoLinger(true, 0);
            InputStream in = socket.getInputStream();
            byte[] buffer = new byte[BUFFER_BYTES];
            byte last = 0;
            for (int length = in.read(buffer); length > 0; length = in.read(buffer)) {
                socket.getOutputStream().write(buffer, 0, length);
                last = buffer[length - 1];
            }
            if (last != END) {
                truncated.incrementAndGet();
            }
            socket.setSoLinger(false, 0);
        } catch (IOException reset) {
            // The client counts it.
        }
    }

    /** Interrupts the threads, which closes their channels. */
    @Override
    public void close() throws IOException {
        server.close();
        threads.shutdownNow();
    }
}
