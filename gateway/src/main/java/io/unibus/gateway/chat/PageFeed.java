package io.unibus.gateway.chat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.unibus.gateway.Gateway;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.loopback.Exchange;
import io.unibus.gateway.loopback.HttpProblem;
import io.unibus.gateway.session.GatewaySession;
import io.unibus.gateway.session.QueuedOutlet;
import io.unibus.gateway.view.GatewayException;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;

/**
 * The session of one tab. All that it says goes over one connection, as lines of JSON: first {@code feed}, its name;
 * then an {@code event}, or the {@code id} of a request with {@code open}, {@code item}, {@code result} or {@code error};
 * last perhaps {@code displaced}. Thread-safe; the exchange that reads it closes it.
 */
final class PageFeed implements AutoCloseable {
    private static final Duration KEEP_ALIVE = Duration.ofSeconds(5);
    private static final int MAX_QUEUED = 1024;
    private static final JsonMap DISPLACED = Json.object().with("displaced", true);

    private record Line(JsonMap content, Runnable whenWritten) {}

    private final String name = UUID.randomUUID().toString();
    private final Inbox inbox = new Inbox();
    private final PageOperations operations;
    private final GatewaySession session;
    private volatile boolean isDisplaced;

    PageFeed(Gateway gateway, PageOperations operations) {
        this.operations = operations;
        this.session = gateway.open(inbox, operations::find);
    }

    String name() {
        return name;
    }

    /** Begins the request in a body: {@code id}, {@code method} and {@code params}. Its answer is a line. */
    void request(byte[] body) {
        Json id;
        String method;
        JsonMap params;
        try {
            JsonMap request = Json.parse(body) instanceof JsonMap object ? object : Json.object();
            id = Json.of(request.requiredInteger("id"));
            method = request.requiredText("method");
            params = request.object("params").orElse(Json.object());
        } catch (RuntimeException e) {
            throw new HttpProblem(400, "invalid-request", "The body must be an object with id, method and params.");
        }
        if (!operations.has(method)) {
            throw new HttpProblem(400, "unknown-method", "The page has no such method: use `unibus gateway`.");
        }
        session.request(id, method, params, body.length);
    }

    void tell(JsonMap event) {
        queue(Json.object().with("event", event));
    }

    /** Ends the feed, and tells the page not to open another by itself. */
    void displace() {
        isDisplaced = true;
        queue(DISPLACED);
    }

    private void queue(JsonMap content) {
        inbox.add(new Line(content, () -> {}), 1);
    }

    /** Writes lines until the client has gone, or the feed is displaced. An empty line shows that the gateway lives. */
    void writeTo(Exchange exchange) throws IOException, InterruptedException {
        exchange.onGone(this::displace);
        exchange.setHeader("Content-Type", "application/x-ndjson");
        exchange.start(200);
        exchange.write((Json.object().with("feed", name) + "\n").getBytes(UTF_8));
        while (true) {
            Optional<Line> line = inbox.next(KEEP_ALIVE, session::resume);
            if (isDisplaced) {
                exchange.write((DISPLACED + "\n").getBytes(UTF_8));
                return;
            }
            exchange.write(line.map(next -> next.content() + "\n").orElse("\n").getBytes(UTF_8));
            line.ifPresent(written -> written.whenWritten().run());
        }
    }

    @Override
    public void close() {
        session.close();
        inbox.stop();
    }

    private final class Inbox extends QueuedOutlet<Line> {
        Inbox() {
            super(MAX_QUEUED, 0);
        }

        private JsonMap about(Json id) {
            return Json.object().with("id", id);
        }

        @Override
        public void open(Json stream) {
            queue(about(stream).with("open", true));
        }

        @Override
        public void item(Json stream, long seq, JsonMap value) {
            add(new Line(about(stream).with("item", value), () -> session.ack(stream, seq)), 1);
        }

        @Override
        public void result(Json id, JsonMap result) {
            queue(about(id).with("result", result));
        }

        @Override
        public void error(Json id, GatewayException error) {
            queue(about(id).with("error", error.toJson()));
        }
    }
}
