package io.unibus.gateway.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.unibus.gateway.forward.ReplyTypes;
import io.unibus.gateway.http.Conversation.Event;
import io.unibus.gateway.http.Conversation.Failure;
import io.unibus.gateway.http.Conversation.Notice;
import io.unibus.gateway.http.Conversation.Result;
import io.unibus.gateway.http.Conversation.Value;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.loopback.Exchange;
import io.unibus.gateway.loopback.HttpProblem;
import io.unibus.gateway.view.Content;
import io.unibus.gateway.view.GatewayException;
import io.unibus.protocol.frame.MessageType;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;

/**
 * Writes what a conversation says as an HTTP answer, in one of three forms. An item is acknowledged only once it is
 * written. A failure after the status breaks the connection, so that no client takes the part for the whole.
 */
final class Answers {
    static final String EVENT_STREAM = "text/event-stream";

    private static final Duration KEEP_ALIVE = Duration.ofSeconds(15);

    private Answers() {}

    /** Answers with the result, as JSON. */
    static void whole(Exchange exchange, Conversation conversation) throws IOException, InterruptedException {
        while (!exchange.isStarted()) {
            if (next(conversation) instanceof Result done) {
                json(exchange, 200, "application/json", done.result());
            }
        }
    }

    /** Answers with the bytes of a call's parts. The status waits for the first, since that decides it and the type. */
    static void parts(Exchange exchange, Conversation conversation) throws IOException, InterruptedException {
        Optional<String> announced = Optional.empty();
        try {
            for (Event event = next(conversation); !(event instanceof Result); event = next(conversation)) {
                if (event instanceof Value item) {
                    Content part = Content.read(item.value()).orElseThrow();
                    if (!exchange.isStarted()) {
                        announced = ReplyTypes.announcedFailure(part.type());
                        startReply(exchange, part.type(), announced);
                    }
                    exchange.write(part.bytes());
                    conversation.ack(item);
                }
            }
        } catch (GatewayException e) {
            // The failure that the status has announced follows a complete body.
            if (!announced.equals(Optional.of(e.code()))) {
                throw e;
            }
        }
        if (!exchange.isStarted()) {
            exchange.respond(204);
        }
    }

    private static void startReply(Exchange exchange, MessageType type, Optional<String> failure) throws IOException {
        exchange.setHeader("Content-Type", ReplyTypes.contentType(type));
        exchange.setHeader("Content-Security-Policy", "sandbox"); // another member has written it
        failure.ifPresent(code -> exchange.setHeader("Unibus-Error", code));
        exchange.start(failure.map(Problems::statusOfServer).orElse(200));
    }

    private static Event next(Conversation conversation) throws InterruptedException {
        Optional<Event> event = Optional.empty();
        while (event.isEmpty()) {
            event = conversation.next(KEEP_ALIVE);
        }
        if (event.get() instanceof Failure failure) {
            throw failure.error();
        }
        return event.get();
    }

    /**
     * Answers with server-sent events, from the moment at which the stream is in effect.
     *
     * @param isConfirmed true if the client acknowledges the items itself
     */
    static void events(Exchange exchange, Conversation conversation, boolean isConfirmed)
            throws IOException, InterruptedException {
        Event first = next(conversation);
        exchange.setHeader("Content-Type", EVENT_STREAM);
        exchange.start(200);
        for (Optional<Event> next = Optional.of(first); ; next = conversation.next(KEEP_ALIVE)) {
            if (next.isEmpty()) {
                exchange.write(": keep-alive\n\n".getBytes(UTF_8));
            } else if (next.get() instanceof Notice notice) {
                // The id comes last, for scripts that find the name and the data by their lines.
                exchange.write(framed(
                        "event: " + notice.name() + "\ndata: ", notice.data(), "\n" + idLine(notice.id()) + "\n"));
            } else if (next.get() instanceof Value item) {
                writeItem(exchange, conversation, item);
                if (!isConfirmed) {
                    conversation.ack(item);
                }
            } else if (next.get() instanceof Failure failure) {
                write(exchange, "event: error\n", Problems.document(failure.error()));
                throw failure.error();
            } else if (next.get() instanceof Result done) {
                write(exchange, "event: result\n", done.result());
                return;
            }
        }
    }

    private static void writeItem(Exchange exchange, Conversation conversation, Value item) throws IOException {
        JsonMap data = item.value().with("seq", item.seq());
        if (item.isIncoming()) {
            write(exchange, "event: part\n", data.with("stream", conversation.nameOf(item.stream())));
            return;
        }
        write(
                exchange,
                idLine(data.text("cursor")),
                data.withOptional("stream", data.get("stream").map(conversation::nameOf)));
    }

    private static String idLine(Optional<String> cursor) {
        return cursor.map(id -> "id: " + id + "\n").orElse("");
    }

    private static void write(Exchange exchange, String head, JsonMap data) throws IOException {
        exchange.write(framed(head + "data: ", data, "\n\n"));
    }

    /** Returns JSON between two texts, without making a string of what may be large. */
    private static byte[] framed(String before, JsonMap data, String after) {
        byte[] head = before.getBytes(UTF_8);
        byte[] json = data.toBytes();
        byte[] tail = after.getBytes(UTF_8);
        return ByteBuffer.allocate(head.length + json.length + tail.length)
                .put(head)
                .put(json)
                .put(tail)
                .array();
    }

    static void json(Exchange exchange, int status, String type, JsonMap body) throws IOException {
        exchange.respond(status, type, framed("", body, "\n"));
    }

    static void fail(Exchange exchange, GatewayException error) throws IOException {
        if (exchange.isStarted()) {
            exchange.abort();
        } else {
            json(exchange, Problems.status(error), HttpProblem.CONTENT_TYPE, Problems.document(error));
        }
    }
}
