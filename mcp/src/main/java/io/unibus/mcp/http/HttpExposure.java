package io.unibus.mcp.http;

import io.unibus.client.CallException;
import io.unibus.client.call.IncomingCall;
import io.unibus.client.call.ServiceOffer;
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
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpResponse.ResponseInfo;
import java.time.Duration;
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
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(10);
    /** The places for each client: one for a stream of notifications, and the others for requests. */
    private static final int CALLS_PER_CLIENT = 5;

    private static final int MOST_CALLS = 1_024;
    private static final int MOST_SESSIONS = 4_096;
    private static final int MAX_SESSION_LENGTH = 2_048;
    /** A longer body is passed on in pieces, so that callers cannot fill the heap. */
    private static final int WHOLE_BODY_BYTES = 64 << 10;

    private final URI url;
    private final int clients;
    private final RootsPolicy roots;
    private final Consumer<String> log;
    private final Semaphore streams;
    private final WorkerTag tag = WorkerTag.random();
    private final SessionOwners sessions = new SessionOwners(MOST_SESSIONS);
    private final Set<IncomingCall> running = ConcurrentHashMap.newKeySet();
    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .followRedirects(HttpClient.Redirect.NEVER)
            .proxy(HttpClient.Builder.NO_PROXY)
            .connectTimeout(CONNECT_LIMIT)
            .build();
    private volatile boolean isClosed;

    /**
     * @param clients the number of streams of notifications at once; four times as many requests have a place beside them
     * @param log takes a line for the operator
     */
    public HttpExposure(URI url, int clients, RootsPolicy roots, Consumer<String> log) {
        this.url = url;
        this.clients = Math.min(clients, MOST_CALLS / CALLS_PER_CLIENT);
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
                screen(call, RequestHead.read(body), body);
            }
        } finally {
            running.remove(call);
        }
    }

    private void screen(IncomingCall call, RequestHead head, InputStream body)
            throws IOException, InterruptedException {
        RelayedHeaders headers = forServer(head.headers(), call.caller().endpoint());
        if (roots == RootsPolicy.PASS || head.length() == 0) {
            admit(call, new RequestHead(head.method(), headers, head.length()), body);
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
                        new RequestHead(head.method(), headers.withJsonType(), message.length()),
                        message.content());
            }
        } catch (RefusedMessageException e) {
            call.send(ResponseHead.TYPE, new ResponseHead(400, none.withJsonType()).toBytes());
            call.send(MessageType.BYTES, e.response().toBytes());
        }
    }

    private void admit(IncomingCall call, RequestHead head, InputStream body) throws IOException, InterruptedException {
        HttpRequest request = request(head, body);
        if (head.listens() && !streams.tryAcquire()) {
            throw new CallException(
                    RelayErrors.TOO_MANY_STREAMS,
                    "the server has as many listening clients as it takes: close one, or raise --concurrency of `unibus mcp expose`");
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

    private HttpRequest request(RequestHead head, InputStream body) throws IOException {
        HttpRequest.Builder request = HttpRequest.newBuilder(url).method(head.method(), publisher(body, head.length()));
        try {
            head.headers().values().forEach(request::header);
        } catch (IllegalArgumentException e) {
            throw new CallException(RelayErrors.BAD_REQUEST, "a header has a character that HTTP does not allow");
        }
        return request.build();
    }

    private static BodyPublisher publisher(InputStream body, long length) throws IOException {
        return length <= WHOLE_BODY_BYTES
                ? BodyPublishers.ofByteArray(body.readNBytes((int) length))
                : BodyPublishers.fromPublisher(BodyPublishers.ofInputStream(() -> body), length);
    }

    /** Pushes the response to the call, since its stream would ignore an interrupt in Java 17. An interrupt closes the connection. */
    private void exchange(HttpRequest request, IncomingCall call) throws InterruptedException {
        try {
            http.send(request, response -> {
                RelayedHeaders headers = forCaller(response, call.caller().endpoint());
                if (request.method().equals("DELETE") && response.statusCode() / 100 == 2) {
                    RelayedHeaders.of(request.headers()).session().ifPresent(sessions::forget);
                }
                call.send(ResponseHead.TYPE, new ResponseHead(response.statusCode(), headers).toBytes());
                return BodySubscribers.ofByteArrayConsumer(
                        piece -> piece.ifPresent(bytes -> call.send(MessageType.BYTES, bytes)));
            });
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private RelayedHeaders forCaller(ResponseInfo response, Endpoint caller) {
        if (response.statusCode() / 100 == 3) {
            log.accept("the server answers with a redirect, which is not followed: give its final URL to --http");
            throw new CallException(
                    RelayErrors.REDIRECTED, "the exposed URL redirects: its operator must name the final one");
        }
        RelayedHeaders headers = RelayedHeaders.of(response.headers());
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
        log.accept("no whole response from " + url.getAuthority() + ": " + failure);
        return failure instanceof ConnectException || failure instanceof HttpConnectTimeoutException
                ? new CallException(RelayErrors.SERVER_DOWN, "`unibus mcp expose` cannot reach its server: start that")
                : new CallException(CallException.FAILED, "the server has not sent a whole response");
    }

    @Override
    public void close() {
        isClosed = true;
        running.forEach(IncomingCall::cancel);
    }
}
