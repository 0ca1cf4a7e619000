package io.unibus.mcp.stdio;

import io.unibus.client.CallException;
import io.unibus.gateway.json.Json;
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
 * error of the bridge; after a server's loss the next request finds another, and only the handshake is sent twice. Any thread may
 * close it.
 */
public final class StdioBridge implements AutoCloseable {
    private final OutputStream toClient;
    private final Consumer<String> log;
    private final SessionOpener opener;
    private final Handshake handshake = new Handshake();
    /** The sessions whose servers' requests the client has not answered. Each server counts its ids anew. */
    private final Map<Json, ClientSession> askers = new ConcurrentHashMap<>();

    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    private volatile boolean isInputOpen = true;

    /**
     * @param servers connects to the room if necessary; called again after it has failed
     * @param patience the time for which a request waits for a node, a worker and a free place
     * @param log takes lines for people, which may have any characters
     */
    public StdioBridge(Supplier<RemoteServer> servers, Duration patience, OutputStream toClient, Consumer<String> log) {
        this.toClient = toClient;
        this.log = log;
        this.opener = new SessionOpener(servers, patience, new FromServer());
    }

    /** Relays until the client's input has ended and the server has finished, or the client reads no more, or this is closed. */
    public void run(InputStream fromClient) {
        Daemons.start("mcp-from-client", () -> read(new LineStream(fromClient)));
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
            handshake.fromClient(line);
            boolean isSent = opener.latest().map(session -> session.send(line)).orElse(false);
            if (!isSent && envelope.isRequest()) { // a notification is about a server that is gone
                sendToNewServer(line);
            }
        }
    }

    private void sendToNewServer(RpcLine request) throws InterruptedException {
        try {
            ClientSession session = opener.open(handshake);
            if (!session.send(request)) {
                throw session.reason();
            }
        } catch (CallException e) {
            String message = String.valueOf(e.getMessage());
            log.accept(message);
            write(RpcLine.error(request.envelope().id(), e.code(), message));
        }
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
            } else if (envelope.isResponse()) {
                handshake.fromServer(envelope);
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
            openRequests.forEach(id -> write(RpcLine.error(id, reason.code(), message)));
        }
    }
}
