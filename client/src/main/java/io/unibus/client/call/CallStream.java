package io.unibus.client.call;

import io.unibus.client.CallException;
import io.unibus.protocol.frame.MessageType;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.IntPredicate;

/**
 * One side of a call: what it sends, and what the other side has sent. Both arrive whole, once and in order, or the call fails.
 * One thread may send while another reads. Read either by parts, or as a stream of bytes, or whole.
 *
 * <p>Methods wait as long as the call lives, and throw {@link CallException} once it has failed; parts that arrived before stay
 * readable. An interrupt of a waiting thread cancels the call.
 */
public interface CallStream extends Iterable<CallPart> {
    /** Sends text as one part, like {@link #send(MessageType, byte[])}. */
    default void send(String text) {
        send(MessageType.TEXT, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Sends a copy of the bytes as one part, at once. Waits while the other program is 1 MiB or 1,024 parts behind. */
    void send(MessageType type, byte[] bytes);

    /**
     * Returns a stream that sends any number of bytes. It collects up to 64 KiB until it is flushed or closed, or this side ends.
     * A failure of the call is the cause of its {@link java.io.IOException}.
     */
    OutputStream output();

    /** Returns the next part, of at most 16 MiB; empty after the last one. */
    Optional<CallPart> next();

    /**
     * Returns the next part like {@link #next()}, for a program that limits the memory of many calls together.
     *
     * @param mayHold asked with the part's length whenever that grows; false fails the read as {@code too-large}
     */
    Optional<CallPart> next(IntPredicate mayHold);

    /**
     * Returns the bytes of all parts as they arrive, in bounded memory. A failure of the call is the cause of its {@link
     * java.io.IOException}.
     */
    InputStream input();

    /** Waits for the other side's end, and returns the bytes of all parts that were not read, at most 16 MiB. */
    byte[] bytes();

    /** Returns {@link #bytes} decoded as UTF-8; invalid bytes are replaced by U+FFFD. */
    default String text() {
        return new String(bytes(), StandardCharsets.UTF_8);
    }

    /** Ends the call on both sides as {@code cancelled}, unless it is over. Any thread may call it. */
    void cancel();
}
