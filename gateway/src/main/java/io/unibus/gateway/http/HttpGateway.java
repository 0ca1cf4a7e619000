package io.unibus.gateway.http;

import io.unibus.client.file.FileUpload;
import io.unibus.gateway.Gateway;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.loopback.Exchange;
import io.unibus.gateway.loopback.HttpProblem;
import io.unibus.gateway.loopback.LoopbackServer;
import io.unibus.gateway.operation.Operations;
import io.unibus.gateway.view.GatewayException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Answers the {@linkplain Route routes} from a gateway, and serves their description. Thread-safe. */
public final class HttpGateway implements LoopbackServer.Handler {
    private static final int BODY_BYTES = 16 << 20;

    /** The limits of the server that this handler needs. */
    public static final LoopbackServer.Limits LIMITS = LoopbackServer.Limits.ofBody(FileUpload.MAX_BYTES);

    private static final int BODY_WAIT_SECONDS = 10;

    /** The number of calls with {@code wait} and of {@link #WAITS}. The other exchanges are left for requests such as handlers' answers. */
    private static final int WAITING_CALLS = LIMITS.exchanges() * 3 / 4;

    private static final Set<String> WAITS = Set.of("jobs.wait", "jobs.output", "values.watch");

    private final Semaphore waitingCalls = new Semaphore(WAITING_CALLS);
    private final Gateway gateway;
    private final Map<String, Conversation> streams = new ConcurrentHashMap<>();

    /** Bounds the bytes of bodies that are being read, and that the gateway's own limits do not count yet. */
    private final Semaphore bodyBytes = new Semaphore(2 * BODY_BYTES);

    public HttpGateway(Gateway gateway) {
        this.gateway = gateway;
    }

    @Override
    public void handle(Exchange exchange) throws IOException, InterruptedException {
        if (exchange.path().equals("/openapi.yaml") && exchange.method().equals("GET")) {
            try (InputStream yaml = Objects.requireNonNull(HttpGateway.class.getResourceAsStream("openapi.yaml"))) {
                exchange.respond(200, "application/yaml", yaml.readAllBytes());
            }
            return;
        }
        try {
            List<String> segments = RequestParams.segments(exchange.path());
            Route route = find(exchange, segments);
            if (route.operation().equals("files.put")) {
                upload(
                        exchange,
                        route.operation(),
                        RequestParams.readUpload(route, exchange)
                                .withAll(route.match(segments).orElseThrow()));
                return;
            }
            byte[] body = readBody(exchange);
            JsonMap params = RequestParams.read(route, exchange, body)
                    .withAll(route.match(segments).orElseThrow());
            if (route.path().startsWith("/streams/")) {
                refer(exchange, route.operation(), params, body.length);
            } else {
                converse(exchange, route.operation(), params, body.length);
            }
        } catch (HttpProblem problem) {
            throw problem;
        } catch (RuntimeException e) {
            Answers.fail(exchange, GatewayException.of(e));
        }
    }

    private static Route find(Exchange exchange, List<String> segments) {
        List<Route> fitting = Route.ALL.stream()
                .filter(route -> route.match(segments).isPresent())
                .toList();
        if (fitting.isEmpty()) {
            throw new HttpProblem(404, "not-found", "There is no such route: see /openapi.yaml.");
        }
        for (Route route : fitting) {
            if (route.method().equals(exchange.method())) {
                return route;
            }
        }
        String allowed = String.join(", ", fitting.stream().map(Route::method).toList());
        exchange.setHeader("Allow", allowed);
        throw new HttpProblem(405, "method-not-allowed", "This route takes " + allowed + ".");
    }

    private void upload(Exchange exchange, String operation, JsonMap params) throws IOException, InterruptedException {
        Path body = Files.createTempFile("unibus-upload", "");
        try (OutputStream out = Files.newOutputStream(body);
                Conversation conversation = new Conversation(gateway)) {
            exchange.limitBody(body.toFile().getUsableSpace() / 2);
            exchange.body().transferTo(out);
            exchange.onGone(conversation::giveUp);
            conversation.beginWithFile(operation, params, body);
            Answers.whole(exchange, conversation);
        } finally {
            Files.deleteIfExists(body);
        }
    }

    private byte[] readBody(Exchange exchange) throws IOException, InterruptedException {
        exchange.limitBody(BODY_BYTES);
        int most = exchange.header("Transfer-Encoding").isPresent()
                ? BODY_BYTES
                : exchange.header("Content-Length").map(Integer::parseInt).orElse(0);
        if (!bodyBytes.tryAcquire(most, BODY_WAIT_SECONDS, TimeUnit.SECONDS)) {
            throw new GatewayException("overloaded", "too many bodies are being sent at once: try again");
        }
        try {
            return exchange.body().readAllBytes();
        } finally {
            bodyBytes.release(most);
        }
    }

    private void converse(Exchange exchange, String operation, JsonMap params, int bytes)
            throws IOException, InterruptedException {
        boolean isRaw = (operation.equals("call") || operation.equals("files.read"))
                && !exchange.header("Accept").orElse("").contains(Answers.EVENT_STREAM)
                && !params.bool("two_way").orElse(false);
        int waiting = params.bool("wait").orElse(false) || WAITS.contains(operation) ? 1 : 0;
        if (!waitingCalls.tryAcquire(waiting)) {
            throw new GatewayException(
                    "overloaded",
                    WAITING_CALLS
                            + " waits for results, output or values, or calls with wait are open over HTTP: make fewer at once, or use gateway --stdio");
        }
        try (Conversation conversation = new Conversation(gateway)) {
            exchange.onGone(conversation::giveUp);
            conversation.begin(operation, params, bytes);
            if (isRaw) {
                Answers.parts(exchange, conversation);
            } else if (Operations.isStream(operation)) {
                boolean isConfirmed =
                        operation.equals("subscribe") && params.text("saved").isPresent();
                stream(exchange, conversation, isConfirmed);
            } else {
                Answers.whole(exchange, conversation);
            }
        } finally {
            waitingCalls.release(waiting);
        }
    }

    private void stream(Exchange exchange, Conversation conversation, boolean isConfirmed)
            throws IOException, InterruptedException {
        streams.put(conversation.name(), conversation);
        try {
            Answers.events(exchange, conversation, isConfirmed);
        } finally {
            streams.remove(conversation.name());
        }
    }

    /** Runs an operation on the stream of another exchange. */
    private void refer(Exchange exchange, String operation, JsonMap params, int bytes)
            throws IOException, InterruptedException {
        Conversation owner = streams.get(Conversation.ownerOf(params.requiredText("stream")));
        if (owner == null) {
            throw new GatewayException(
                    "unknown-stream", "no such stream is open: it ends with the connection that reads its events");
        }
        CompletableFuture<JsonMap> answer = owner.refer(operation, params, bytes);
        exchange.onGone(() -> answer.completeExceptionally(new GatewayException("cancelled", "the client has gone")));
        try {
            Answers.json(exchange, 200, "application/json", answer.get());
        } catch (ExecutionException e) {
            throw GatewayException.of(Objects.requireNonNullElse(e.getCause(), e));
        }
    }
}
