package io.unibus.mcp.stdio;

import io.unibus.client.CallException;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.json.LineStream;
import io.unibus.gateway.thread.DaemonThreads;
import io.unibus.mcp.Envelope;
import io.unibus.mcp.RemoteServer;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Stands in for a remote MCP server on a client's pipes. Messages pass unchanged. Each request gets the server's response or an
 * error of the bridge; after a server's loss the next request finds another, and only the {@link SessionSetup} is sent twice.
 * The client learns of the new server by notifications, or else by one error. Any thread may close it.
 */
public final class StdioBridge implements AutoCloseable {
    private final OutputStream toClient;
    private final Consumer<String> log;
    private final SessionOpener opener;
    private final SessionSetup setup = new SessionSetup();
    /** The sessions whose servers' requests the client has not answered. Each server counts its ids anew. */
    private final Map<Json, ClientSession> askers = new ConcurrentHashMap<>();

    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    private volatile boolean isInputOpen = true;
    /** True if a request has failed for want of a server since a server last responded. */
    private volatile boolean hasReportedLoss;
    /** True if the server was replaced in a way that only an error can tell. Used by the thread that reads the client. */
    private boolean owesError;

    /**
     * @param servers connects to the room if necessary; called again after it has failed
     * @param timeout the time for which a request waits for a node, a worker and a free place
     * @param log takes lines for people, which may have any characters
     */
    public StdioBridge(Supplier<RemoteServer> servers, Duration timeout, OutputStream toClient, Consumer<String> log) {
        this.toClient = toClient;
        this.log = log;
        this.opener = new SessionOpener(servers, timeout, new FromServer());
    }

    /** Relays until the client's input has ended and the server has finished, or the client reads no more, or this is closed. */
    public void run(InputStream fromClient) {
        DaemonThreads.start("mcp-from-client", () -> read(new LineStream(fromClient)));
        ended.join();
    }

    private void read(LineStream lines) {
        try {
            while (!ended.isDone() && lines.nextLine()) {
                fromClient(RpcLine.read(lines));
            }
            isInputOpen = false;
            Optional<ClientSession> session = opener.latest();
            if (session.isPresent()) {
                session.get().finish();
            }
        } catch (IOException e) {
            log.accept("cannot read from the client: " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            close();
        }
    }

    private void fromClient(RpcLine line) throws InterruptedException {
        Envelope envelope = line.envelope();
        if (!envelope.isMessage()) {
            write(line.malformedError());
        } else if (envelope.isResponse()) {
            Optional.ofNullable(askers.remove(envelope.id()))
                    .ifPresent(asker -> asker.write(line.isTooLarge() ? line.tooLargeError() : line.bytes()));
        } else if (line.isTooLarge()) {
            refuseTooLarge(line, this::write);
        } else {
            setup.fromClient(line);
            owesError &= !envelope.isInitialize();
            boolean isSent = opener.latest().map(session -> send(line, session)).orElse(false);
            if (!isSent && envelope.isRequest()) { // a notification is about a server that is gone
                sendToNewServer(line);
            }
        }
    }

    /** Sends a message, or answers it with the error that is owed. Returns false if the session has ended. */
    private boolean send(RpcLine line, ClientSession session) {
        Envelope envelope = line.envelope();
        // A client gives up a server whose ping fails, and a list is what it needs now.
        if (!owesError
                || !envelope.isRequest()
                || envelope.method().equals("ping")
                || envelope.method().endsWith("/list")) {
            return session.send(line);
        }
        owesError = false;
        fail(
                envelope.id(),
                "server-replaced",
                "the MCP server was restarted, so its tools, state and subscriptions may have changed."
                        + " This request was not sent: send it again");
        return true;
    }

    private void sendToNewServer(RpcLine request) throws InterruptedException {
        try {
            SessionOpener.Opened opened = opener.open(setup);
            tell(opened.changes().notifications());
            owesError |= !opened.changes().isComplete() && !hasReportedLoss;
            if (!send(request, opened.session())) {
                throw opened.session().reason();
            }
        } catch (CallException e) {
            String message = String.valueOf(e.getMessage());
            log.accept(message);
            fail(request.envelope().id(), e.code(), message);
        }
    }

    private void fail(Json request, String code, String message) {
        hasReportedLoss = true;
        setup.forget(request);
        write(RpcLine.error(request, code, message));
    }

    private void tell(List<JsonMap> notifications) {
        notifications.forEach(notification -> write(RpcLine.lineOf(notification)));
    }

    private void refuseTooLarge(RpcLine line, Consumer<byte[]> sender) {
        if (line.envelope().isRequest()) {
            sender.accept(line.tooLargeError());
        } else {
            log.accept("a notification of more than 16 MiB was not relayed");
        }
    }

    private void write(byte[] line) {
        try {
            synchronized (toClient) {
                toClient.write(line);
                toClient.flush();
            }
        } catch (IOException e) {
            close(); // the client has gone
        }
    }

    @Override
    public void close() {
        opener.close();
        ended.complete(true);
    }

    private final class FromServer implements ClientSession.Receiver {
        @Override
        public void receive(ClientSession session, RpcLine line) {
            Envelope envelope = line.envelope();
            if (!envelope.isMessage()) {
                log.accept("a line of the server is no JSON-RPC, and was not relayed");
                if (envelope.kind() == Envelope.Kind.NO_JSON
                        && !envelope.method().isEmpty()
                        && !envelope.id().equals(Json.NULL)) {
                    session.write(line.malformedError());
                }
            } else if (envelope.isResponse()) {
                hasReportedLoss = false;
                setup.fromServer(line);
                write(line.isTooLarge() ? line.tooLargeError() : line.bytes());
            } else if (line.isTooLarge()) {
                refuseTooLarge(line, session::write);
            } else if (envelope.isRequest() && askers.putIfAbsent(envelope.id(), session) != null) {
                // The user's answer to a lost server's question must not count for this one.
                session.write(RpcLine.error(
                        envelope.id(),
                        CallException.BUSY,
                        "the client has not answered an earlier request with this id"));
            } else {
                if (envelope.isCancellation()) {
                    askers.remove(envelope.requestId(), session);
                }
                write(line.bytes());
            }
        }

        @Override
        public void lost(List<Json> openRequests, CallException reason) {
            if (!ended.isDone() && (isInputOpen || !openRequests.isEmpty())) {
                log.accept(String.valueOf(reason.getMessage()));
            }
            String message = reason.getMessage() + ". This request may have run, and is not sent again";
            openRequests.forEach(id -> fail(id, reason.code(), message));
            if (!ended.isDone() && isInputOpen && !hasReportedLoss) {
                tell(setup.resourceUpdates()); // or a client that only listens would wait forever
            }
        }
    }
}
