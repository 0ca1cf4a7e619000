package io.unibus.client;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Decides which thread sends a message, and when the server is asked to confirm what was sent. Both decisions only affect
 * speed: to wake another thread takes about as long as to sign a frame. Guarded by the lock of its {@link OutboxSender}.
 */
final class SendSchedule {
    /** The longest message that its publisher seals, in bytes. Up to here, the signature takes most of the time. */
    static final int SHORT_MESSAGE = 4 << 10;

    /** The time without frames after which a message counts as single, and not as part of a burst. */
    static final Duration PAUSE = Duration.ofNanos(200_000);

    /** The time for which a confirmation is put off while the program ignores its receipts. */
    static final Duration CONFIRMATION_DELAY = Duration.ofMillis(5);

    private final LongSupplier nanoTime;
    private long lastSentAt;
    private long confirmAt;
    private boolean confirmationPending;
    private boolean receiptsAwaited = true;

    SendSchedule(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.lastSentAt = nanoTime.getAsLong() - PAUSE.toNanos();
    }

    /**
     * Returns whether the thread that publishes a message should send it too. The messages of a burst are left to the
     * sender's thread, so that they share frames.
     */
    boolean isForPublisher(int messageLength) {
        return messageLength <= SHORT_MESSAGE && nanoTime.getAsLong() - lastSentAt >= PAUSE.toNanos();
    }

    /** Notes that a frame was sent that the server must confirm. */
    void sent() {
        lastSentAt = nanoTime.getAsLong();
        if (!confirmationPending) {
            confirmationPending = true;
            confirmAt = receiptsAwaited ? lastSentAt : lastSentAt + CONFIRMATION_DELAY.toNanos();
        }
    }

    /** Ends the delay of the confirmation of the frames that were sent. */
    void confirmNow() {
        confirmAt = lastSentAt;
    }

    /**
     * Notes that all frames have their receipts.
     *
     * @param awaited whether the program was waiting for one of them, so that it probably waits for the next ones too
     */
    void confirmed(boolean awaited) {
        confirmationPending = false;
        receiptsAwaited = awaited;
    }

    /** Returns the nanoseconds until the server should be asked: 0 for now, {@link Long#MAX_VALUE} if nothing was sent. */
    long nanosUntilConfirmation() {
        return confirmationPending ? Math.max(0, confirmAt - nanoTime.getAsLong()) : Long.MAX_VALUE;
    }
}
