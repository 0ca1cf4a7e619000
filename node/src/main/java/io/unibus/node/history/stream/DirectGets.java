package io.unibus.node.history.stream;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import io.unibus.store.errors.StoreException;
import io.unibus.store.kv.ConnectionSource;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads batches of messages with JetStream's direct get, which any replica of a stream answers. Thread-safe.
 *
 * <p>When a header occurs several times, the last value counts: the server appends its own headers to those of the
 * publisher, which may have the same names.
 */
final class DirectGets {
    private final ConnectionSource connections;
    private final LongSupplier nanoTime;

    DirectGets(ConnectionSource connections, LongSupplier nanoTime) {
        this.connections = connections;
        this.nanoTime = nanoTime;
    }

    /**
     * Reads a batch as {@link HistoryStreams#batch} does. Returns the messages that arrived before an error or
     * time-out.
     */
    List<HistoryRecord> batch(String stream, long from, int count, long bytes, Duration limit) {
        String request = "{\"seq\":" + from + ",\"batch\":" + count + ",\"max_bytes\":" + bytes + "}";
        try {
            Connection connection = connections.connection();
            String inbox = connection.createInbox();
            Subscription answers = connection.subscribe(inbox);
            try {
                connection.publish("$JS.API.DIRECT.GET." + stream, inbox, request.getBytes(StandardCharsets.US_ASCII));
                return collect(answers, nanoTime.getAsLong() + limit.toNanos());
            } finally {
                if (answers.isActive()) {
                    answers.unsubscribe();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new HistoryUnavailableException("interrupted");
        } catch (StoreException | IllegalStateException e) {
            throw new HistoryUnavailableException(String.valueOf(e.getMessage()));
        }
    }

    private List<HistoryRecord> collect(Subscription answers, long deadline) throws InterruptedException {
        List<HistoryRecord> records = new ArrayList<>();
        while (true) {
            long left = deadline - nanoTime.getAsLong();
            @Nullable Message message = left > 0 ? answers.nextMessage(Duration.ofNanos(left)) : null;
            if (message == null || message.isStatusMessage()) { // end of the batch, no such message, or time-out
                return records;
            }
            Optional<HistoryRecord> record = record(message);
            if (record.isEmpty()) {
                return records;
            }
            records.add(record.get());
        }
    }

    static Optional<HistoryRecord> record(Message message) {
        @Nullable Headers headers = message.getHeaders();
        if (headers == null) {
            return Optional.empty();
        }
        Optional<Instant> time = last(headers, "Nats-Time-Stamp").flatMap(DirectGets::time);
        Optional<Long> sequence = last(headers, "Nats-Sequence").flatMap(DirectGets::number);
        if (time.isEmpty() || sequence.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                new HistoryRecord(sequence.get(), time.get(), HistoryRecord.idIn(headers), message.getData()));
    }

    private static Optional<String> last(Headers headers, String name) {
        return Optional.ofNullable(headers.getLast(name));
    }

    private static Optional<Long> number(String text) {
        try {
            return Optional.of(Long.parseLong(text));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    private static Optional<Instant> time(String text) {
        try {
            return Optional.of(OffsetDateTime.parse(text).toInstant().truncatedTo(ChronoUnit.MILLIS));
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }
}
