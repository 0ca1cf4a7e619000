package io.unibus.node.http.bus;

import io.undertow.server.HttpServerExchange;
import io.undertow.server.ServerConnection;
import io.undertow.util.WorkerUtils;
import io.unibus.node.http.transport.HttpLimits;
import io.unibus.node.http.transport.ListenerConnections;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xnio.IoUtils;
import org.xnio.StreamConnection;
import org.xnio.XnioExecutor;

/**
 * Joins a client's connection to one with the child, and copies their bytes unread. When one side ends, the other is told,
 * and both are closed when it has ended too, or soon after. Used on the I/O thread of both connections, which closes them
 * when the server stops.
 */
final class Splice implements SplicePump.Listener {
    private static final Logger log = LoggerFactory.getLogger(Splice.class);

    private final ServerConnection client;
    private final StreamConnection child;
    private final SpliceBudget budget;
    private final HttpLimits limits;
    private final Runnable release;

    private List<SplicePump> pumps = List.of();
    private XnioExecutor.@Nullable Key deadline;
    private boolean closed;

    /** @param release runs once, when the splice is closed */
    Splice(ServerConnection client, StreamConnection child, SpliceBudget budget, HttpLimits limits, Runnable release) {
        this.client = client;
        this.child = child;
        this.budget = budget;
        this.limits = limits;
        this.release = release;
    }

    /**
     * Takes charge of both connections, before the client gets its answer. Closes them unless it is started in time.
     *
     * @return false if the client's connection is closed already
     */
    boolean open() {
        closeAfter(limits.head());
        client.addCloseListener(connection -> close());
        if (!client.isOpen()) {
            close();
        }
        return !closed;
    }

    /**
     * Begins to copy.
     *
     * @param upgraded the client's connection, after its answer
     * @param greeting the bytes that were read from the child before
     */
    void start(HttpServerExchange request, StreamConnection upgraded, ByteBuffer greeting) {
        cancelDeadline();
        try {
            ListenerConnections.upgraded(request, upgraded);
        } catch (IOException e) {
            close();
        }
        if (!closed) {
            SplicePump toClient = new SplicePump(child, upgraded, budget, limits.idle(), this);
            SplicePump toChild = new SplicePump(upgraded, child, budget, limits.idle(), this);
            pumps = List.of(toClient, toChild);
            toClient.start(greeting);
            toChild.start(ByteBuffer.allocate(0));
        }
    }

    @Override
    public void ended() {
        if (pumps.stream().allMatch(SplicePump::isDrained)) {
            close();
        } else if (deadline == null && !closed) {
            closeAfter(limits.linger());
        }
    }

    @Override
    public void stalled() {
        log.debug("the connection of {} to /bus is closed, since one side does not read", client.getPeerAddress());
        close();
    }

    private void closeAfter(Duration time) {
        deadline = WorkerUtils.executeAfter(child.getIoThread(), this::close, time.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void cancelDeadline() {
        if (deadline != null) {
            deadline.remove();
            deadline = null;
        }
    }

    private void close() {
        cancelDeadline();
        pumps.forEach(SplicePump::dropRest);
        if (!closed) {
            closed = true;
            IoUtils.safeClose(child, client);
            release.run();
        }
    }
}
