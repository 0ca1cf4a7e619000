package io.unibus.client.internal.send;

import io.unibus.client.ClientException;
import io.unibus.client.MessageDroppedException;
import io.unibus.client.internal.codec.RoomCodec;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.frame.FrameMessage;
import io.unibus.protocol.frame.FrameRules;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Makes frames from the messages in a lane's outbox. Used by one thread at a time. */
public final class FrameMaker {
    /** The maximum age at which a frame is sent again, a minute less than that at which receivers refuse it. */
    static final Duration MAX_AGE = FrameRules.MAX_CLOCK_DIFFERENCE.minusMinutes(1);

    private final String subject;
    private final RoomCodec codec;
    private final RoomOutbox outbox;
    private final SentIds ids;
    private final ClientRuntime clock;
    private final Runnable wakeSender;

    /**
     * @param subject to which the lane's frames are published
     * @param wakeSender called when a frame could not be made, since further messages may wait
     */
    public FrameMaker(
            String subject, RoomCodec codec, RoomOutbox outbox, SentIds ids, ClientRuntime clock, Runnable wakeSender) {
        this.subject = subject;
        this.codec = codec;
        this.outbox = outbox;
        this.ids = ids;
        this.clock = clock;
        this.wakeSender = wakeSender;
    }

    /** Returns whether messages wait for a frame. */
    boolean hasWaiting() {
        return outbox.hasWaiting();
    }

    /** Returns the next frame; empty when no message waits. Fails the receipts of messages that cannot be sent. */
    public Optional<OutgoingFrame> next() {
        return next(ids::next);
    }

    /** Returns the next frame for a lane without history. An encrypted one has no id: its session and number identify it. */
    Optional<OutgoingFrame> nextLive() {
        return codec.detectsDuplicates() ? next(() -> "") : next();
    }

    private Optional<OutgoingFrame> next(Supplier<String> id) {
        List<PendingMessage> messages = outbox.take(codec.batchesMessages());
        return messages.isEmpty() ? Optional.empty() : make(id.get(), messages);
    }

    /** Returns a new frame with the same messages, sealed with the current key. */
    Optional<OutgoingFrame> remake(OutgoingFrame frame, boolean withNewId) {
        return make(withNewId ? ids.next() : frame.id(), frame.messages());
    }

    /** Returns whether a frame may go out again. After a rekey, members who were removed could open it. */
    private boolean isRepeatable(Epoch epoch, Instant madeAt, long madeNanos) {
        return codec.detectsDuplicates()
                && codec.epoch().equals(epoch)
                && clock.instant().isBefore(madeAt.plus(MAX_AGE))
                && clock.nanoTime() - madeNanos < MAX_AGE.toNanos();
    }

    private Optional<OutgoingFrame> make(String id, List<PendingMessage> messages) {
        List<FrameMessage> contents =
                messages.stream().map(PendingMessage::message).toList();
        try {
            Epoch epoch = codec.epoch();
            Instant madeAt = clock.instant();
            long madeNanos = clock.nanoTime();
            return Optional.of(new OutgoingFrame(
                    outbox,
                    subject,
                    id,
                    epoch,
                    () -> isRepeatable(epoch, madeAt, madeNanos),
                    codec.encode(contents),
                    messages));
        } catch (RuntimeException e) {
            drop(messages, e);
            return Optional.empty();
        } catch (Error e) {
            drop(messages, e);
            throw e;
        }
    }

    private void drop(List<PendingMessage> messages, Throwable cause) {
        ClientException reason = cause instanceof ClientException known
                ? known
                : new MessageDroppedException(outbox.room(), "it could not be sealed (" + cause.getMessage() + ")");
        outbox.release(messages);
        messages.forEach(message -> message.receipt().completeExceptionally(reason));
        wakeSender.run();
    }
}
