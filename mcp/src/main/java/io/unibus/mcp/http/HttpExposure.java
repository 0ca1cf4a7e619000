package io.unibus.mcp.http;

import io.unibus.client.CallException;
import io.unibus.client.call.IncomingCall;
import io.unibus.client.call.ServiceOffer;
import io.unibus.gateway.forward.ForwardRequest;
import io.unibus.gateway.forward.ForwardResponse;
import io.unibus.gateway.forward.HttpField;
import io.unibus.gateway.forward.HttpForwarder;
import io.unibus.gateway.forward.HttpTarget;
import io.unibus.gateway.forward.ServerUnreachableException;
import io.unibus.mcp.ExposedServer;
import io.unibus.mcp.McpService;
import io.unibus.mcp.RefusedMessageException;
import io.unibus.mcp.RootsPolicy;
import io.unibus.mcp.ScreenedMessage;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.frame.MessageType;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/**
 * The server's end: makes each call one request to one URL, and sends the response back as it arrives. Follows no redirect, and
 * uses no proxy. Thread-safe.
 */
public final class HttpExposure implements ExposedServer {
    /** The places for each client: one for a stream of notifications, and the others for requests. */
    private static final int CALLS_PER_CLIENT = 5;

    private static final int MAX_CALLS = 1_024;
    private static final int MAX_SESSIONS = 4_096;
    private static final int MAX_SESSION_LENGTH = 2_048;
    private static final int PIECE_BYTES = 16 << 10;

    private final HttpTarget target;
    private final HttpForwarder forwarder;
    private final int clients;
    private final RootsPolicy roots;
    private final Consumer<String> log;
    private final Semaphore streams;
    private final WorkerTag tag = WorkerTag.random();
    private final SessionOwners sessions = new SessionOwners(MAX_SESSIONS);
    private final Set<IncomingCall> running = ConcurrentHashMap.newKeySet();
    private volatile boolean isClosed;

    /**
     * @param clients the number of streams of notifications at once; four times as many requests have a place beside them
     * @param log takes a line for the operator
     */
    public HttpExposure(URI url, int clients, RootsPolicy roots, Consumer<String> log) {
        this.target = new HttpTarget(url);
        this.forwarder = new HttpForwarder(target);
        this.clients = Math.min(clients, MAX_CALLS / CALLS_PER_CLIENT);
        this.streams = new Semaphore(this.clients);
        this.roots = roots;
        this.log = log;
    }

    /** Returns the services to offer: first the one for this process's sessions, then the one that clients look for. */
    public List<ServiceOffer> offers(McpService service, String description) {
        return List.of(
                ServiceOffer.named(tag.serviceOf(service))
                        .description("The sessions of this process")
                        .concurrency(clients * CALLS_PER_CLIENT),
                ServiceOffer.named(service.service()).description(description).concurrency(clients * CALLS_PER_CLIENT));
    }

    @Override
    public void handle(IncomingCall call) throws IOException, InterruptedException {
        running.add(call);
        try {
            if (isClosed) {
                call.cancel();
            } else {
                InputStream body = new BufferedInputStream(call.input());
                screen(call, RelayedRequestHead.read(body), body);
            }
        } finally {
            running.remove(call);
        }
    }

    private void screen(IncomingCall call, RelayedRequestHead head, InputStream body)
            throws IOException, InterruptedException {
        RelayedHeaders headers = forServer(head.headers(), call.caller().endpoint());
        if (roots == RootsPolicy.PASS || head.length() == 0) {
            admit(call, new RelayedRequestHead(head.method(), headers, head.length()), body);
            return;
        }
        RelayedHeaders none = new RelayedHeaders(Map.of());
        try (ScreenedMessage message = ScreenedMessage.read(body)) {
            if (message.length() == 0) {
                call.send(ResponseHead.TYPE, new ResponseHead(202, none).toBytes());
            } else {
                // With another media type or charset, the server could read these bytes as another message.
                admit(
                        call,
                        new RelayedRequestHead(head.method(), headers.withJsonType(), message.length()),
                        message.content());
            }
        } catch (RefusedMessageException e) {
            call.send(ResponseHead.TYPE, new ResponseHead(400, none.withJsonType()).toBytes());
            call.send(MessageType.BYTES, e.response().toBytes());
        }
    }

    private void admit(IncomingCall call, RelayedRequestHead head, InputStream body)
            throws IOException, InterruptedException {
        ForwardRequest request = request(head, body);
        if (head.listens() && !streams.tryAcquire()) {
            throw new CallException(
                    RelayErrors.TOO_MANY_STREAMS,
                    "the server has reached its limit of listening clients: close one, or raise --concurrency of `unibus mcp expose`");
        }
        try {
            exchange(request, call);
        } finally {
            if (head.listens()) {
                streams.release();
            }
        }
    }

    private RelayedHeaders forServer(RelayedHeaders headers, Endpoint caller) {
        return headers.session()
                .map(session -> tag.unmark(session)
                        .filter(id -> sessions.admits(id, caller))
                        .orElseThrow(RelayErrors::unknownSession))
                .map(headers::withSession)
                .orElse(headers);
    }

    private ForwardRequest request(RelayedRequestHead head, InputStream body) throws IOException {
        List<HttpField> fields = new ArrayList<>(List.of(new HttpField("User-Agent", "unibus")));
        try {
            head.headers().values().forEach((name, value) -> fields.add(new HttpField(name, value)));
        } catch (IllegalArgumentException e) {
            throw new CallException(RelayErrors.BAD_REQUEST, String.valueOf(e.getMessage()));
        }
        return new ForwardRequest(head.method(), target.resolve(""), fields, body, head.length());
    }

    private void exchange(ForwardRequest request, IncomingCall call) throws InterruptedException {
        try (ForwardResponse response = forwarder.send(request)) {
            RelayedHeaders headers = forCaller(response, call.caller().endpoint());
            boolean isSuccess = response.status() / 100 == 2;
            if (isSuccess && request.method().equals("DELETE")) {
                RelayedHeaders.of(request.fields()).session().ifPresent(sessions::forget);
            }
            call.send(ResponseHead.TYPE, new ResponseHead(response.status(), headers).toBytes());
            InputStream body = response.body();
            byte[] piece = new byte[PIECE_BYTES];
            for (int length = body.read(piece); length >= 0; length = body.read(piece)) {
                call.send(MessageType.BYTES, Arrays.copyOf(piece, length));
            }
            if (isSuccess) {
                response.awaitUpload();
            }
        } catch (IOException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            throw failure(e);
        }
    }

    private RelayedHeaders forCaller(ForwardResponse response, Endpoint caller) {
        if (response.status() / 100 == 3) {
            log.accept("the server answers with a redirect, which is not followed: give its final URL to --http");
            throw new CallException(
                    RelayErrors.REDIRECTED, "the exposed URL redirects: its operator must name the final one");
        }
        RelayedHeaders headers = RelayedHeaders.of(response.fields());
        Optional<String> session = headers.session().filter(id -> !id.isEmpty());
        if (session.isEmpty()) {
            return headers;
        }
        if (session.get().length() > MAX_SESSION_LENGTH) {
            throw new CallException(
                    CallException.FAILED,
                    "the server's session id has more than " + MAX_SESSION_LENGTH + " characters");
        }
        sessions.bind(session.get(), caller);
        return headers.withSession(tag.mark(session.get()));
    }

    /** Returns what the caller learns, which never names the server's address. */
    private CallException failure(IOException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CallException known) {
                return known;
            }
        }
        log.accept("no whole response from " + target.url().getAuthority() + ": " + failure);
        return failure instanceof ServerUnreachableException
                ? new CallException(RelayErrors.SERVER_DOWN, "`unibus mcp expose` cannot reach its server: start that")
                : new CallException(CallException.FAILED, "the server has not sent a whole response");
    }

    @Override
    public void close() {
        isClosed = true;
        running.forEach(IncomingCall::cancel);
    }
}
