package io.unibus.streams.jetstream;

import io.nats.client.Message;
import io.nats.client.support.Status;
import io.unibus.store.nats.ApiSubjects;
import java.io.IOException;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Receives the messages of one direct get, which any replica of a stream answers. Used by one thread.
 *
 * <p>When a header occurs several times, the last value counts: the server appends its own headers to those of the
 * publisher, which may have the same names.
 */
final class DirectGet {

    private final StreamReplies replies;
    private @Nullable Message reply;
    private long previous;

    private DirectGet(StreamReplies replies) {
        this.replies = replies;
    }

    static DirectGet send(StreamReplies replies, String stream, MessageQuery query) {
        replies.send(0, ApiSubjects.DIRECT_GET + stream, null, query.toBytes());
        return new DirectGet(replies);
    }

    /** Waits for the next message. Returns false if the {@link #end} has come instead. */
    boolean advance() throws IOException, InterruptedException {
        reply = replies.next();
        return !reply.isStatusMessage();
    }

    /** Adds messages to a list, until it has a size or the end has come. */
    void addTo(List<StreamRecord> records, int size) throws IOException, InterruptedException {
        while (records.size() < size && advance()) {
            records.add(record());
        }
    }

    private StreamRecord record() throws IOException {
        try {
            return new StreamRecord(
                    Long.parseLong(header("Nats-Sequence")),
                    OffsetDateTime.parse(header("Nats-Time-Stamp")).toInstant().truncatedTo(ChronoUnit.MILLIS),
                    StreamRecord.idIn(Objects.requireNonNull(reply().getHeaders())),
                    reply().getData());
        } catch (NumberFormatException | DateTimeParseException e) {
            throw new IOException("a message has no sequence or no time", e);
        }
    }

    /** Returns the {@link #record}, and checks that it names the one before it. Must be called once for each message. */
    StreamRecord recordWithoutGap() throws IOException {
        if (!header("Nats-Last-Sequence").equals(String.valueOf(previous))) {
            throw new IOException("a message was lost on its way");
        }
        StreamRecord record = record();
        previous = record.sequence();
        return record;
    }

    String subject() throws IOException {
        return header("Nats-Subject");
    }

    /** Returns whether the replica has no further message that matches the query. */
    boolean isLastMatch() throws IOException {
        return header("Nats-Num-Pending").equals("0");
    }

    /** Returns how far the replica was, which the end of an answer to {@link MessageQuery#lastOfEach} tells. */
    long lastSequenceOfReplica() throws IOException {
        return Long.parseLong(header("Nats-UpTo-Sequence"));
    }

    Status end() {
        return reply().getStatus();
    }

    private String header(String name) throws IOException {
        return Optional.ofNullable(reply().getHeaders())
                .map(headers -> headers.getLast(name))
                .orElseThrow(() -> new IOException("a message lacks " + name));
    }

    private Message reply() {
        return Objects.requireNonNull(reply);
    }
}
