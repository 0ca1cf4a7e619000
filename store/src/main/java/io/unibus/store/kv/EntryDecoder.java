package io.unibus.store.kv;

import io.nats.client.Message;
import io.nats.client.impl.Headers;
import io.unibus.store.nats.ServerJson;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decodes bucket entries from the messages of the servers: republished messages, answers to direct gets, and the JSON
 * of the leader.
 */
final class EntryDecoder {
    private static final String OPERATION = "KV-Operation";
    private static final String MARKER = "Nats-Marker-Reason";

    /** The form of a time before its {@code Z}, where each 0 stands for a digit. The fraction can be shorter. */
    private static final String PLAIN_UTC = "0000-00-00T00:00:00.000000000";

    private static final int FRACTION = PLAIN_UTC.indexOf('.') + 1;

    private EntryDecoder() {}

    /**
     * Returns the entry that a message carries, with its subject and sequence in the headers; empty when it is not an
     * entry of this bucket.
     */
    static Optional<BucketEntry> of(KvBucket bucket, Message message) {
        Headers headers = message.getHeaders();
        if (headers == null || message.isStatusMessage()) {
            return Optional.empty();
        }
        String subject = headers.getFirst("Nats-Subject");
        long revision = number(headers, "Nats-Sequence");
        Instant time = time(headers.getFirst("Nats-Time-Stamp"));
        if (subject == null
                || !subject.startsWith(bucket.subject(""))
                || revision <= 0
                || time == null
                || !bucket.stream().equals(headers.getFirst("Nats-Stream"))) {
            return Optional.empty();
        }
        boolean deleted = headers.containsKey(MARKER) || isRemoval(headers.getFirst(OPERATION));
        byte[] value = deleted || message.getData() == null ? new byte[0] : message.getData();
        return Optional.of(
                new BucketEntry(subject.substring(bucket.subject("").length()), value, revision, deleted, time));
    }

    /**
     * Returns the entry in the leader's answer to a {@code STREAM.MSG.GET} request; empty when there is none of this
     * bucket.
     */
    static Optional<BucketEntry> of(KvBucket bucket, ServerJson answer) {
        ServerJson message = answer.object("message");
        String subject = message.text("subject");
        long revision = message.number("seq");
        Instant time = time(message.text("time"));
        if (!subject.startsWith(bucket.subject("")) || revision <= 0 || time == null) {
            return Optional.empty();
        }
        boolean deleted = hasRemovalHeaders(message.bytes("hdrs"));
        byte[] value = deleted ? new byte[0] : message.bytes("data");
        return Optional.of(
                new BucketEntry(subject.substring(bucket.subject("").length()), value, revision, deleted, time));
    }

    /** Returns the number in a header; −1 when there is none. */
    static long number(@Nullable Headers headers, String name) {
        String text = headers == null ? null : headers.getFirst(name);
        try {
            return text == null ? -1 : Long.parseLong(text);
        } catch (NumberFormatException e) {
            return -1;
        }
    }

    private static boolean isRemoval(@Nullable String operation) {
        return "DEL".equals(operation) || "PURGE".equals(operation);
    }

    /** Returns whether the headers of a stored message are those of a delete marker. */
    private static boolean hasRemovalHeaders(byte[] headers) {
        return new String(headers, StandardCharsets.UTF_8)
                .lines()
                .map(line -> line.split(":", 2))
                .filter(line -> line.length == 2)
                .anyMatch(line -> line[0].equals(MARKER) || (line[0].equals(OPERATION) && isRemoval(line[1].strip())));
    }

    /** Returns a time in the format of RFC 3339; null when it is absent or malformed. */
    static @Nullable Instant time(@Nullable String text) {
        try {
            if (text == null) {
                return null;
            }
            return isPlainUtc(text)
                    ? plainUtc(text)
                    : OffsetDateTime.parse(text).toInstant();
        } catch (DateTimeException e) {
            return null;
        }
    }

    /**
     * Returns whether a text is a time in the form that the servers write. The general parser would take a sixth of the time that
     * a view needs for an entry.
     */
    private static boolean isPlainUtc(String text) {
        int zone = text.length() - 1;
        boolean fits = zone > FRACTION && zone <= PLAIN_UTC.length() && text.charAt(zone) == 'Z';
        for (int at = 0; fits && at < zone; at++) {
            char next = text.charAt(at);
            fits = PLAIN_UTC.charAt(at) == '0' ? next >= '0' && next <= '9' : next == PLAIN_UTC.charAt(at);
        }
        return fits;
    }

    private static Instant plainUtc(String text) {
        int zone = text.length() - 1;
        int nanos = digits(text, FRACTION, zone);
        for (int at = zone; at < PLAIN_UTC.length(); at++) {
            nanos *= 10;
        }
        return LocalDateTime.of(
                        digits(text, 0, 4),
                        digits(text, 5, 7),
                        digits(text, 8, 10),
                        digits(text, 11, 13),
                        digits(text, 14, 16),
                        digits(text, 17, 19),
                        nanos)
                .toInstant(ZoneOffset.UTC);
    }

    private static int digits(String text, int from, int end) {
        return Integer.parseInt(text, from, end, 10);
    }
}
