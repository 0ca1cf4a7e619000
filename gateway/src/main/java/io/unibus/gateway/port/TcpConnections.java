package io.unibus.gateway.port;

import io.unibus.gateway.thread.DaemonThreads;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;

/** The open connections of one end of a port, with the threads and buffers that they share. Thread-safe; the creator closes it. */
final class TcpConnections implements AutoCloseable {
    private static final int LARGE_BUFFERS = 32;

    final ExecutorService threads = Executors.newCachedThreadPool(DaemonThreads.named("port-connection"));
    private final Semaphore largeBuffers = new Semaphore(LARGE_BUFFERS);
    private final Set<TcpConnection> open = ConcurrentHashMap.newKeySet();

    /** Takes over a socket. Until both directions have ended in order, closing resets it, and so does the death of this process. */
    TcpConnection adopt(SocketChannel socket) throws IOException {
        TcpConnection connection = new TcpConnection(socket, threads, largeBuffers, open::remove);
        open.add(connection);
        try {
            socket.setOption(StandardSocketOptions.SO_LINGER, 0);
            socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
            socket.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
            if (threads.isShutdown()) {
                throw new IOException("the port is closed");
            }
            return connection;
        } catch (IOException e) {
            connection.close();
            throw e;
        }
    }

    int count() {
        return open.size();
    }

    @Override
    public void close() {
        threads.shutdown();
        open.forEach(TcpConnection::close);
    }
}
