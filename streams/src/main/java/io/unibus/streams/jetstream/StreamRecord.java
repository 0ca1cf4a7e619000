package io.unibus.streams.jetstream;

import io.nats.client.impl.Headers;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A stored message.
 *
 * @param sequence its sequence in the stream, or its position in a shared history
 * @param time when it was stored, by the clock of the stream's leader
 * @param id the {@code Nats-Msg-Id} that its publisher has set; empty if there is none, or not one of printable ASCII
 * @param data the payload as it was published; not copied
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record StreamRecord(long sequence, Instant time, Optional<String> id, byte[] data) {
    private static final Pattern PRINTABLE = Pattern.compile("[!-~]{1,1024}");

    /** Returns the id that a message with these headers has for readers. */
    public static Optional<String> idIn(Headers headers) {
        return Optional.ofNullable(headers.getFirst("Nats-Msg-Id")).filter(PRINTABLE.asMatchPredicate());
    }
}
