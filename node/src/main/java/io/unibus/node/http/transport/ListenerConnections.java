package io.unibus.node.http.transport;

import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.AttachmentKey;
import io.undertow.util.Headers;
import io.unibus.gateway.loopback.HeadErrorConduit;
import io.unibus.node.http.exchange.Problem;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.xnio.ChannelListener;
import org.xnio.Options;
import org.xnio.StreamConnection;
import org.xnio.channels.Configurable;

/**
 * The connections of one listener, each of which is within the limits and filters of HTTP until it is closed or upgraded to
 * another protocol. Thread-safe.
 */
public final class ListenerConnections {
    private static final AttachmentKey<ListenerConnections> OF_REQUEST =
            AttachmentKey.create(ListenerConnections.class);

    private final Map<StreamConnection, Served> served = new ConcurrentHashMap<>();
    private final SendBuffers sendBuffers = new SendBuffers();
    private @Nullable Configurable listener;
    private int limit;

    private record Served(HeadErrorConduit headErrors, Runnable release) {}

    ListenerConnections() {}

    /** Takes over the limit of connections of a listener that accepts none yet. */
    synchronized void limit(Configurable channel) throws IOException {
        listener = channel;
        limit = channel.getOption(Options.CONNECTION_HIGH_WATER);
    }

    /** Returns a handler whose requests may be upgraded. */
    HttpHandler upgradable(HttpHandler next) {
        return exchange -> {
            if (exchange.getRequestHeaders().contains(Headers.UPGRADE)) {
                exchange.putAttachment(OF_REQUEST, this);
            }
            exchange.addResponseCommitListener(answered -> {
                if (!answered.isUpgrade()) {
                    SendBuffers.fix(answered.getConnection());
                }
            });
            next.handleRequest(exchange);
        };
    }

    /**
     * Serves HTTP on a new connection.
     *
     * @param release runs once, when the connection no longer counts for its address
     */
    void serve(StreamConnection connection, ChannelListener<StreamConnection> http, Runnable release) {
        HeadErrorConduit headErrors = HeadErrorConduit.install(
                connection,
                "16 KiB, 64 fields and 32 parameters",
                detail -> Problem.of(400, "http-400", detail).answer().body().bytes());
        served.put(connection, new Served(headErrors, release));
        connection.setCloseListener(closed -> leave(connection)); // XNIO adds each listener to the earlier ones
        http.handleEvent(connection);
    }

    /** Frees the connection of an upgraded request from the limits and filters of HTTP. Called on its I/O thread. */
    public static void upgraded(HttpServerExchange request, StreamConnection connection) throws IOException {
        // Undertow would close the connection at the first write after a quiet time of that length.
        connection.setOption(Options.WRITE_TIMEOUT, 0);
        ListenerConnections all = request.getAttachment(OF_REQUEST);
        all.leave(connection);
        all.sendBuffers.growOrFix(connection);
        all.changeLimit(1);
        connection.setCloseListener(closed -> all.changeLimit(-1));
    }

    private void leave(StreamConnection connection) {
        @Nullable Served left = served.remove(connection);
        if (left != null) {
            left.headErrors().switchOff();
            left.release().run();
        }
    }

    /** Makes room for upgraded connections, which XNIO counts until they are closed. */
    private synchronized void changeLimit(int change) {
        limit += change;
        if (listener != null) {
            try {
                listener.setOption(Options.CONNECTION_HIGH_WATER, limit);
                listener.setOption(Options.CONNECTION_LOW_WATER, limit);
            } catch (IOException | RejectedExecutionException e) {
                listener = null; // it is closed
            }
        }
    }
}
