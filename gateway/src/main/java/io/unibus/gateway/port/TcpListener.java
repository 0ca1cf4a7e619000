package io.unibus.gateway.port;

import io.unibus.client.CallException;
import io.unibus.client.ClientException;
import io.unibus.client.call.CallRequest;
import io.unibus.client.call.OutgoingCall;
import io.unibus.gateway.loopback.LoopbackAddress;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Listens on loopback, and carries each connection to a port of a room. The creator closes it, which resets the open connections. */
public final class TcpListener implements AutoCloseable {
    /** The time in which a client can still take the bytes that came before the failure of its call. */
    private static final long LAST_BYTES_MILLIS = 1_000;

    private final PortAcceptor server;
    private final RemotePort port;
    private final boolean admitsAnyOrigin;
    private final Consumer<String> log;
    private final TcpConnections connections = new TcpConnections();

    private TcpListener(PortAcceptor server, RemotePort port, boolean admitsAnyOrigin, Consumer<String> log) {
        this.server = server;
        this.port = port;
        this.admitsAnyOrigin = admitsAnyOrigin;
        this.log = log;
    }

    /** Starts to listen, or throws why the address cannot be used. */
    public static TcpListener start(
            LoopbackAddress address, RemotePort port, boolean admitsAnyOrigin, Consumer<String> log)
            throws IOException {
        PortAcceptor server = PortAcceptor.bind(address);
        TcpListener listener = new TcpListener(server, port, admitsAnyOrigin, log);
        listener.connections.threads.execute(() -> server.acceptAll(listener::admit, log));
        return listener;
    }

    /** Returns the address with the port that it got. */
    public LoopbackAddress address() {
        return server.address();
    }

    private void admit(SocketChannel socket) throws IOException {
        String client = socket.socket().getInetAddress().getHostAddress() + ":"
                + socket.socket().getPort();
        TcpConnection connection = connections.adopt(socket);
        if (connections.count() > PortService.MAX_CONNECTIONS) {
            connection.close();
            log.accept(client + " was refused: " + PortService.MAX_CONNECTIONS + " connections are open already");
        } else {
            connections.threads.execute(() -> carry(connection, client));
        }
    }

    private void carry(TcpConnection connection, String client) {
        try (connection;
                OutgoingCall call = port.atPinnedInstance(this::open)) {
            log.accept(client + " connected to " + port.service().name() + " of "
                    + PortService.memberOf(call.worker().orElseThrow()));
            relay(connection, call, client);
        } catch (ClientException e) {
            log.accept(client + " was refused: " + e.getMessage());
        }
    }

    /** Returns a call whose server has accepted. No byte of the client is read before, so another instance can still be tried. */
    private OutgoingCall open(CallRequest request) {
        OutgoingCall call = port.room().call(request.halfClose());
        call.next(length -> length == 0);
        return call;
    }

    private void relay(TcpConnection connection, OutgoingCall call, String client) {
        call.whenFailed(failure -> {
            CompletableFuture.delayedExecutor(LAST_BYTES_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(connection::close);
            log.accept(client + " was reset: " + failure.getMessage());
        });
        try {
            connection.relay(
                    call,
                    call::finish,
                    admitsAnyOrigin
                            ? Optional.empty()
                            : Optional.of(new WebPageGuard(address().port())));
            call.awaitEnd();
        } catch (ProtocolException e) {
            log.accept(client + " was refused: " + e.getMessage()
                    + "; if the server checks its callers itself, give --any-origin");
            call.cancel();
        } catch (IOException | CallException e) {
            call.cancel();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() throws IOException {
        try (connections) {
            server.close();
        }
        connections.threads.shutdownNow();
    }
}
