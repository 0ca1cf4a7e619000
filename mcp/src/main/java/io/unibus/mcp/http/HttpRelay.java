package io.unibus.mcp.http;

import io.unibus.client.CallException;
import io.unibus.client.ClientException;
import io.unibus.client.call.CallPart;
import io.unibus.client.call.CallRequest;
import io.unibus.client.call.OutgoingCall;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.loopback.Exchange;
import io.unibus.gateway.loopback.HttpProblem;
import io.unibus.gateway.loopback.LoopbackServer;
import io.unibus.mcp.McpService;
import io.unibus.mcp.RemoteServer;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.frame.MessageType;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;

/** The client's end: makes each exchange one call, which ends when the client closes its connection. Thread-safe. */
public final class HttpRelay implements LoopbackServer.Handler {
    public static final String PATH = "/mcp";
    /** Allows five times as many exchanges as a worker takes streams, so that those leave room for requests. */
    public static final LoopbackServer.Limits LIMITS =
            new LoopbackServer.Limits(RelayedRequestHead.MAX_BODY_BYTES, 1_024, Duration.ofSeconds(60));

    /** The time for which a stream of notifications waits for its worker. Clients give up such a stream after a few failures. */
    private static final Duration LISTENER_TIMEOUT = Duration.ofSeconds(30);

    /** A search for a worker that took longer had no node, and says nothing about the worker. */
    private static final Duration LONGEST_SEARCH = Duration.ofSeconds(10);

    private static final Duration PAUSE = Duration.ofMillis(250);

    private final RemoteServer server;
    private final McpService service;
    private final RelayBudget bodies = new RelayBudget();

    public HttpRelay(RemoteServer server, McpService service) {
        this.server = server;
        this.service = service;
    }

    @Override
    public void handle(Exchange exchange) throws IOException, InterruptedException {
        checkTarget(exchange);
        try (RelayBudget.Share share = bodies.shareOf(exchange)) {
            forward(exchange, share.read());
        }
    }

    private void forward(Exchange exchange, byte[] body) throws IOException, InterruptedException {
        RelayedRequestHead head =
                new RelayedRequestHead(exchange.method(), new RelayedHeaders(exchange.headers()), body.length);
        // Only a GET is repeated, since a node could falsely report that a request has reached no worker.
        boolean mayRepeat =
                head.method().equals("GET") && head.headers().session().isPresent();
        long start = System.nanoTime();
        Optional<CallException> failure = attempt(exchange, head, body);
        while (mayRepeat
                && failure.filter(HttpRelay::foundNoWorker).isPresent()
                && !exchange.isGone()
                && System.nanoTime() - start < LISTENER_TIMEOUT.toNanos()) {
            Thread.sleep(PAUSE.toMillis());
            failure = attempt(exchange, head, body);
        }
        if (failure.isPresent()) {
            int status = RelayErrors.statusOf(failure.get());
            if (status == 503) {
                exchange.setHeader("Retry-After", "1");
            }
            Json id = RelayErrors.idOf(body).orElse(Json.NULL);
            exchange.respond(
                    status,
                    "application/json",
                    RelayErrors.response(id, failure.get()).toBytes());
        }
    }

    /** Makes one call, and returns its failure if the client has got no response. */
    private Optional<CallException> attempt(Exchange exchange, RelayedRequestHead head, byte[] body)
            throws IOException, InterruptedException {
        long start = System.nanoTime();
        try (OutgoingCall call =
                server.room().stream(requestFor(head).bytes(MessageType.BYTES, head.followedBy(body)))) {
            exchange.onGone(call::cancel);
            relay(call, exchange, body);
            return Optional.empty();
        } catch (ClientException e) {
            return Optional.of(explain(e, head, Duration.ofNanos(System.nanoTime() - start)));
        }
    }

    private static void checkTarget(Exchange exchange) {
        if (!exchange.path().equals(PATH) && !exchange.path().equals(PATH + "/")) {
            throw new HttpProblem(404, "not-found", "The MCP server is at " + PATH + ".");
        }
        if (!RelayedRequestHead.METHODS.contains(exchange.method())) {
            exchange.setHeader("Allow", String.join(", ", RelayedRequestHead.METHODS));
            throw new HttpProblem(405, "method-not-allowed", "MCP uses GET, POST and DELETE.");
        }
    }

    /** Returns a request to any trusted worker, or within a session to the one that has it. */
    private CallRequest requestFor(RelayedRequestHead head) {
        Optional<WorkerTag> worker =
                head.headers().session().map(id -> WorkerTag.in(id).orElseThrow(RelayErrors::unknownSession));
        CallRequest toAny = server.request();
        return worker.map(tag -> CallRequest.to(tag.serviceOf(service))
                        .from(toAny.workers().toArray(Endpoint[]::new)))
                .orElse(toAny);
    }

    /** Passes the response on. Throws a failure of the call only while the client has not got a status. */
    private static void relay(OutgoingCall call, Exchange exchange, byte[] request) throws IOException {
        ResponseHead head = ResponseHead.read(call.next());
        head.headers().values().forEach(exchange::setHeader);
        exchange.start(head.status());
        try {
            for (CallPart part : call) {
                exchange.write(part.bytes());
            }
        } catch (CallException e) {
            Optional<Json> id = RelayErrors.idOf(request).filter(waiting -> head.isEventStream());
            if (id.isEmpty()) {
                throw new IOException("the response is incomplete", e);
            }
            // Clients wait on after a broken stream. The empty lines end an event that has arrived in part.
            String event = "\n\nevent: message\ndata: " + RelayErrors.response(id.get(), e) + "\n\n";
            exchange.write(event.getBytes(StandardCharsets.UTF_8));
        }
    }

    private CallException explain(ClientException failure, RelayedRequestHead head, Duration taken)
            throws InterruptedException {
        if (!(failure instanceof CallException ofCall)) {
            return new CallException(CallException.NO_WORKER, String.valueOf(failure.getMessage()));
        }
        Optional<WorkerTag> worker = head.headers().session().flatMap(WorkerTag::in);
        if (worker.isEmpty() || !foundNoWorker(ofCall)) {
            return server.explain(ofCall);
        }
        return taken.compareTo(LONGEST_SEARCH) < 0
                        && server.isWithdrawn(worker.get().serviceOf(service))
                ? RelayErrors.unknownSession()
                : RelayErrors.workerAway();
    }

    private static boolean foundNoWorker(CallException failure) {
        return failure.code().equals(CallException.NO_WORKER) || failure.code().equals(CallException.UNKNOWN_SERVICE);
    }
}
