package io.unibus.gateway.port;

import io.unibus.gateway.loopback.LoopbackAddress;
import java.io.IOException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** The listening socket of a port. Whoever binds it closes it. */
public final class PortAcceptor implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /** Takes over an accepted socket, without blocking. */
    public interface Admission {
        void admit(SocketChannel socket) throws IOException;
    }

    private final ServerSocketChannel server;
    private final LoopbackAddress address;

    private PortAcceptor(ServerSocketChannel server, LoopbackAddress address) {
        this.server = server;
        this.address = address;
    }

    /** Binds an address, or throws why it cannot be used. */
    public static PortAcceptor bind(LoopbackAddress address) throws IOException {
        ServerSocketChannel server = ServerSocketChannel.open();
        try {
            server.socket().bind(address.socketAddress(), PortService.MAX_CONNECTIONS);
        } catch (IOException e) {
            server.close();
            throw e;
        }
        return new PortAcceptor(server, address.withPort(server.socket().getLocalPort()));
    }

    /** Returns the address with the port that it got. */
    public LoopbackAddress address() {
        return address;
    }

    /** Accepts connections until it is closed. */
    public void acceptAll(Admission admission, Consumer<String> log) {
        while (server.isOpen() && !Thread.currentThread().isInterrupted()) {
            try {
                admission.admit(server.accept());
            } catch (IOException | RejectedExecutionException e) {
                if (server.isOpen()) {
                    log.accept("cannot accept a connection: " + e.getMessage());
                    LockSupport.parkNanos(PAUSE.toNanos());
                }
            }
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
