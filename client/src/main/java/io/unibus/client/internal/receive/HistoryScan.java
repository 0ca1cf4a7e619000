package io.unibus.client.internal.receive;

import io.unibus.client.ClientClosedException;
import io.unibus.client.ClientException;
import io.unibus.client.internal.codec.DecodedMessage;
import io.unibus.client.internal.http.HistoryPages;
import io.unibus.client.internal.runtime.ClientFailures;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.internal.runtime.RetryBackoff;
import io.unibus.client.internal.state.MessagePosition;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Reads a part of a history on a thread of the program, and waits while no node answers. Not thread-safe; the creator closes
 * it.
 */
public final class HistoryScan implements AutoCloseable {
    private static final Duration LONGEST_DELAY = Duration.ofSeconds(2);

    private final HistoryCursor cursor;
    private final long last;
    private final Optional<Instant> oldest;
    private final ClientRuntime runtime;
    private final BooleanSupplier isRoomClosed;
    private final ArrayDeque<DecodedMessage> messages = new ArrayDeque<>();
    private MessagePosition after;
    private boolean needsVerification;

    /**
     * @param isSaved whether the position is a saved one, behind which the history may have gone back
     * @param oldest the time before which messages are skipped
     */
    public HistoryScan(
            HistoryCursor cursor,
            MessagePosition after,
            boolean isSaved,
            long last,
            Optional<Instant> oldest,
            ClientRuntime runtime,
            BooleanSupplier isRoomClosed) {
        this.cursor = cursor;
        this.after = after;
        this.needsVerification = isSaved;
        this.last = last;
        this.oldest = oldest;
        this.runtime = runtime;
        this.isRoomClosed = isRoomClosed;
    }

    public long start() {
        return after.position();
    }

    public long last() {
        return last;
    }

    /**
     * Returns the next message; empty after the last one.
     *
     * @throws ClientClosedException when the room is closed while no node answers
     */
    public Optional<DecodedMessage> next() {
        RetryBackoff backoff = new RetryBackoff(LONGEST_DELAY, runtime::jitter);
        int lateAnswers = 0;
        while (messages.isEmpty()) {
            try {
                if (readFrame()) {
                    continue;
                }
                if (cursor.position() >= last || lateAnswers++ >= HistoryPages.MAX_LATE_ANSWERS) {
                    return Optional.empty();
                }
            } catch (ClientException e) {
                if (!ClientFailures.isTransient(e)) {
                    throw e;
                }
                ClientLog.debug("cannot read the history yet: {0}", e.getMessage());
            }
            needsVerification |= cursor.anchor().isPresent(); // a restore may be the cause
            if (runtime.await(isRoomClosed, backoff.next())) {
                throw new ClientClosedException("the room was closed while its history was read");
            }
        }
        return Optional.of(messages.remove());
    }

    private boolean readFrame() {
        if (needsVerification && cursor.verify(true).rollback().isPresent()) {
            after = MessagePosition.endOf(cursor.position());
        }
        needsVerification = false;
        Optional<List<DecodedMessage>> frame = cursor.next(last);
        cursor.takeGaps(); // the listener has been told of the losses
        frame.ifPresent(all -> all.stream().filter(this::counts).forEach(messages::add));
        return frame.isPresent();
    }

    private boolean counts(DecodedMessage message) {
        return message.position().compareTo(after) > 0
                && oldest.filter(message.origin().sentAt()::isBefore).isEmpty();
    }

    @Override
    public void close() {
        cursor.close();
    }
}
