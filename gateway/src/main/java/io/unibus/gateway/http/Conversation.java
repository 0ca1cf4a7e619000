package io.unibus.gateway.http;

import io.unibus.gateway.Gateway;
import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.session.GatewaySession;
import io.unibus.gateway.session.QueuedOutlet;
import io.unibus.gateway.view.GatewayException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * The session of one HTTP exchange, and what it says, in order. Other exchanges refer to its stream by its {@link #name},
 * and to an incoming one by that and {@code @N}. Thread-safe; the exchange that opens it closes it.
 */
final class Conversation implements AutoCloseable {
    private static final Json MAIN = Json.of(0);
    private static final int MAX_QUEUED = 1024;

    /** One thing that the session has said. */
    sealed interface Event {}

    /** The stream is in effect, or an incoming one has ended. */
    record Notice(String name, Optional<String> id, JsonMap data) implements Event {}

    record Value(Json stream, long seq, JsonMap value) implements Event {
        boolean isIncoming() {
            return !stream.equals(MAIN);
        }
    }

    record Result(JsonMap result) implements Event {}

    record Failure(GatewayException error) implements Event {}

    private final String name = UUID.randomUUID().toString();
    private final Map<Json, CompletableFuture<JsonMap>> others = new ConcurrentHashMap<>();
    private final AtomicLong lastId = new AtomicLong();
    private final Inbox inbox = new Inbox();
    private final GatewaySession session;
    private volatile boolean hasOwnPath;
    private volatile boolean hasSucceeded;

    Conversation(Gateway gateway) {
        this.session = gateway.open(inbox);
    }

    String name() {
        return name;
    }

    /** Returns the name of the conversation to which a stream belongs. */
    static String ownerOf(String stream) {
        return stream.replaceFirst("@.*", "");
    }

    /** Returns the name by which other exchanges refer to a stream of the session. */
    String nameOf(Json stream) {
        return stream instanceof Json.Text incoming ? name + incoming.value() : name;
    }

    void begin(String operation, JsonMap params, int bytes) {
        session.request(MAIN, operation, params, bytes);
    }

    /** Begins the request with a body that this server has put into a file. */
    void beginWithFile(String operation, JsonMap params, Path body) {
        hasOwnPath = true;
        begin(operation, params.with("path", body.toString()), 0);
    }

    /** Begins another exchange's request, whose param {@code stream} names a stream of this conversation. */
    CompletableFuture<JsonMap> refer(String operation, JsonMap params, int bytes) {
        String incoming = params.requiredText("stream").substring(name.length());
        Json id = Json.of(lastId.incrementAndGet());
        CompletableFuture<JsonMap> answer = new CompletableFuture<>();
        others.put(id, answer);
        session.request(id, operation, params.with("stream", incoming.isEmpty() ? MAIN : Json.of(incoming)), bytes);
        return answer;
    }

    /** Returns the next event; empty if none comes in time. */
    Optional<Event> next(Duration wait) throws InterruptedException {
        return inbox.next(wait, session::resume);
    }

    void ack(Value taken) {
        session.ack(taken.stream(), taken.seq());
    }

    /** Ends the wait for events, without blocking. */
    void giveUp() {
        inbox.add(new Failure(new GatewayException("cancelled", "the client has gone")), 1);
    }

    @Override
    public void close() {
        if (hasSucceeded && !others.isEmpty()) {
            // The finish that has led to the end of a call may be a moment from its own answer.
            CompletableFuture.allOf(others.values().toArray(CompletableFuture<?>[]::new))
                    .orTimeout(1, TimeUnit.SECONDS)
                    .handle((done, failure) -> true)
                    .join();
        }
        session.close();
        inbox.stop();
    }

    private final class Inbox extends QueuedOutlet<Event> {
        private volatile Optional<String> start = Optional.empty();

        Inbox() {
            super(MAX_QUEUED, 0);
        }

        @Override
        public boolean mayNamePaths() {
            return hasOwnPath;
        }

        @Override
        public void beginsAfter(Supplier<String> cursor) {
            start = Optional.of(cursor.get());
        }

        @Override
        public void open(Json stream) {
            add(new Notice("open", start, about(stream)), 1);
        }

        @Override
        public void item(Json stream, long seq, JsonMap value) {
            add(new Value(stream, seq, value), 1);
        }

        @Override
        public void end(Json stream) {
            add(new Notice("end", Optional.empty(), about(stream)), 1);
        }

        @Override
        public void cancelled(Json stream, GatewayException error) {
            add(new Notice("cancelled", Optional.empty(), about(stream).with("error", Problems.document(error))), 1);
        }

        private JsonMap about(Json stream) {
            return Json.object().with("stream", nameOf(stream));
        }

        @Override
        public void result(Json id, JsonMap result) {
            if (id.equals(MAIN)) {
                hasSucceeded = true;
                add(new Result(result), 1);
            } else {
                Optional.ofNullable(others.remove(id)).ifPresent(answer -> answer.complete(result));
            }
        }

        @Override
        public void error(Json id, GatewayException error) {
            if (id.equals(MAIN)) {
                add(new Failure(error), 1);
            } else {
                Optional.ofNullable(others.remove(id)).ifPresent(answer -> answer.completeExceptionally(error));
            }
        }
    }
}
