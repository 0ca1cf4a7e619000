package io.unibus.gateway.port.http;

import io.unibus.gateway.loopback.BearerToken;
import io.unibus.gateway.loopback.HttpProblem;
import io.unibus.gateway.loopback.LoopbackAddress;
import io.unibus.gateway.port.PortAcceptor;
import io.unibus.gateway.port.PortService;
import io.unibus.gateway.port.RemotePort;
import io.unibus.gateway.thread.DaemonThreads;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/** Listens on loopback, and carries each HTTP request to a port of a room. The creator closes it, which resets open responses. */
public final class HttpListener implements AutoCloseable {
    /** The connections beyond the limit that are told so at one time. Further ones are closed. */
    private static final int MAX_REFUSALS = 64;

    /**
     * The bounds of a listener.
     *
     * @param idle the wait for the head of a client's next request
     * @param slot the wait of a balanced request for a free slot
     */
    public record Limits(int connections, Duration idle, Duration slot) {
        public static final Limits DEFAULT =
                new Limits(PortService.MAX_CONNECTIONS, Duration.ofMinutes(2), Duration.ofMinutes(10));
    }

    /**
     * The settings of a listener.
     *
     * @param token what clients must send, if anything
     * @param balances whether requests go to all instances instead of one
     */
    public record Settings(Optional<BearerToken> token, boolean balances, Limits limits) {}

    private final PortAcceptor acceptor;
    private final ListenerPolicy policy;
    private final RequestRouter router;
    private final Limits limits;
    private final Consumer<String> log;
    private final ExecutorService threads = Executors.newCachedThreadPool(DaemonThreads.named("port-http"));
    private final Set<ClientSocket> open = ConcurrentHashMap.newKeySet();
    private final Semaphore places;

    private HttpListener(PortAcceptor acceptor, RemotePort port, Settings settings, Consumer<String> log) {
        this.acceptor = acceptor;
        this.limits = settings.limits();
        this.policy = new ListenerPolicy(settings.token());
        this.router = new RequestRouter(port, settings.balances(), limits.slot());
        this.places = new Semaphore(limits.connections());
        this.log = log;
    }

    /** Starts to listen, or throws why the address cannot be used. */
    public static HttpListener start(LoopbackAddress address, RemotePort port, Settings settings, Consumer<String> log)
            throws IOException {
        HttpListener listener = new HttpListener(PortAcceptor.bind(address), port, settings, log);
        listener.threads.execute(() -> listener.acceptor.acceptAll(listener::admit, log));
        return listener;
    }

    /** Returns the address with the port that it got. */
    public LoopbackAddress address() {
        return acceptor.address();
    }

    private void admit(SocketChannel socket) {
        ClientSocket client = new ClientSocket(socket, limits.idle());
        open.add(client);
        if (open.size() > limits.connections() + MAX_REFUSALS || threads.isShutdown()) {
            open.remove(client);
            client.close();
            return;
        }
        boolean hasPlace = places.tryAcquire();
        threads.execute(() -> {
            try (client) {
                serve(client, hasPlace);
            } catch (IOException | RejectedExecutionException ignored) {
                // The client has gone or was idle, or the listener is closing.
            } finally {
                open.remove(client);
                places.release(hasPlace ? 1 : 0);
            }
        });
    }

    private void serve(ClientSocket client, boolean hasPlace) throws IOException {
        try {
            if (!hasPlace) {
                throw new HttpProblem(
                        503, "busy", "This listener has " + limits.connections() + " connections already: close some.");
            }
            boolean hasMore = true;
            while (hasMore) {
                ClientRequest request = client.readRequest();
                hasMore = new ListenerExchange(client, request, log).carry(policy.admit(request), router, threads);
            }
        } catch (HttpProblem problem) {
            log.accept(client + " was refused: " + problem.getMessage());
            client.refuse(problem);
        }
    }

    @Override
    public void close() throws IOException {
        try (acceptor) {
            threads.shutdownNow();
            open.forEach(ClientSocket::close);
        }
    }
}
