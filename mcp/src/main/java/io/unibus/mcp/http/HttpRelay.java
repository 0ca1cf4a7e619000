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
            new LoopbackServer.Limits(RequestHead.MAX_BODY_BYTES, 1_024, Duration.ofSeconds(60));

    private final RemoteServer server;
    private final McpService service;
    private final BodyBudget bodies = new BodyBudget();

    public HttpRelay(RemoteServer server, McpService service) {
        this.server = server;
        this.service = service;
    }

    @Override
    public void handle(Exchange exchange) throws IOException {
        checkTarget(exchange);
        try (BodyBudget.Share share = bodies.shareOf(exchange)) {
            forward(exchange, share.read());
        }
    }

    private void forward(Exchange exchange, byte[] body) throws IOException {
        RequestHead head = new RequestHead(exchange.method(), new RelayedHeaders(exchange.headers()), body.length);
        try (OutgoingCall call =
                server.room().stream(requestFor(head).bytes(MessageType.BYTES, head.followedBy(body)))) {
            exchange.onGone(call::cancel);
            relay(call, exchange, body);
        } catch (ClientException e) {
            CallException failure = explain(e, head);
            Json id = RelayErrors.idOf(body).orElse(Json.NULL);
            exchange.respond(
                    RelayErrors.statusOf(failure),
                    "application/json",
                    RelayErrors.response(id, failure).toBytes());
        }
    }

    private static void checkTarget(Exchange exchange) {
        if (!exchange.path().equals(PATH) && !exchange.path().equals(PATH + "/")) {
            throw new HttpProblem(404, "not-found", "The MCP server is at " + PATH + ".");
        }
        if (!RequestHead.METHODS.contains(exchange.method())) {
            exchange.setHeader("Allow", String.join(", ", RequestHead.METHODS));
            throw new HttpProblem(405, "method-not-allowed", "MCP uses GET, POST and DELETE.");
        }
    }

    /** Returns a request to any trusted worker, or within a session to the one that has it. */
    private CallRequest requestFor(RequestHead head) {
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

    private CallException explain(ClientException failure, RequestHead head) {
        if (!(failure instanceof CallException ofCall)) {
            return new CallException(CallException.NO_WORKER, String.valueOf(failure.getMessage()));
        }
        boolean hasLeft =
                ofCall.code().equals(CallException.NO_WORKER) || ofCall.code().equals(CallException.UNKNOWN_SERVICE);
        return hasLeft && head.headers().session().isPresent() ? RelayErrors.unknownSession() : server.explain(ofCall);
    }
}
