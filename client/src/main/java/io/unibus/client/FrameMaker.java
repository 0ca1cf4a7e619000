package io.unibus.client;

import io.unibus.protocol.Epoch;
import io.unibus.protocol.frame.FrameMessage;
import io.unibus.protocol.frame.FrameRules;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Makes frames from the messages in a room's outbox. Used by one thread at a time. */
final class FrameMaker {
    /** The maximum age at which a frame is sent again, a minute less than that at which receivers refuse it. */
    private static final Duration MAX_AGE = FrameRules.MAX_CLOCK_DIFFERENCE.minusMinutes(1);
    /** The same for a frame of an epoch that has ended since. */
    private static final Duration MAX_AGE_AFTER_REKEY = FrameRules.PREVIOUS_EPOCH_GRACE.minusSeconds(10);

    private final String subject;
    private final RoomCodec codec;
    private final RoomOutbox outbox;
    private final SentIds ids;
    private final InstantSource clock;
    private final Runnable wakeSender;

    /**
     * @param subject to which the room's frames are published
     * @param wakeSender called when a frame could not be made, since further messages may wait
     */
    FrameMaker(
            String subject, RoomCodec codec, RoomOutbox outbox, SentIds ids, InstantSource clock, Runnable wakeSender) {
        this.subject = subject;
        this.codec = codec;
        this.outbox = outbox;
        this.ids = ids;
        this.clock = clock;
        this.wakeSender = wakeSender;
    }

    /** Returns the next frame; empty when no message waits. Fails the receipts of messages that cannot be sent. */
    Optional<OutgoingFrame> next() {
        return next(ids::next);
    }

    /** Returns the next frame like {@link #next()}, but without a message id, so that it is sent without headers. */
    Optional<OutgoingFrame> nextWithoutId() {
        return next(() -> "");
    }

    private Optional<OutgoingFrame> next(Supplier<String> id) {
        List<PendingMessage> messages = outbox.take(codec.batchesMessages());
        return messages.isEmpty() ? Optional.empty() : make(id.get(), messages);
    }

    /** Returns a new frame with the same messages, sealed with the current key. */
    Optional<OutgoingFrame> remake(OutgoingFrame frame, boolean withNewId) {
        return make(withNewId ? ids.next() : frame.id(), frame.messages());
    }

    /** Returns whether this client has published a frame with an id lately. */
    boolean hasMade(String id) {
        return ids.contains(id);
    }

    private boolean isRepeatable(Epoch epoch, Instant madeAt) {
        long rekeys = codec.epoch().number() - epoch.number();
        Duration maxAge = rekeys == 0 ? MAX_AGE : MAX_AGE_AFTER_REKEY;
        return codec.detectsDuplicates() && rekeys <= 1 && clock.instant().isBefore(madeAt.plus(maxAge));
    }

    private Optional<OutgoingFrame> make(String id, List<PendingMessage> messages) {
        List<FrameMessage> contents =
                messages.stream().map(PendingMessage::message).toList();
        try {
            Epoch epoch = codec.epoch();
            Instant madeAt = clock.instant();
            return Optional.of(new OutgoingFrame(
                    outbox, subject, id, epoch, () -> isRepeatable(epoch, madeAt), codec.encode(contents), messages));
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
