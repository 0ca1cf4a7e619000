package io.unibus.client.internal.send;

import io.unibus.client.ClientException;
import io.unibus.client.OutcomeUnknownException;
import io.unibus.client.Receipt;
import io.unibus.client.internal.bus.BusLink;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.RoomId;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;

/** A frame made from published messages, kept until its outcome is known. Immutable. */
public final class OutgoingFrame {
    private final RoomOutbox outbox;
    private final String subject;
    private final String id;
    private final Epoch epoch;
    private final BooleanSupplier repeatable;
    private final byte[] bytes;
    private final List<PendingMessage> messages;

    /**
     * @param outbox that holds the messages
     * @param subject to which it is published
     * @param id its {@code Nats-Msg-Id}; empty when it needs none
     * @param epoch whose key it is sealed with
     * @param repeatable returns whether the frame may be sent again now
     */
    OutgoingFrame(
            RoomOutbox outbox,
            String subject,
            String id,
            Epoch epoch,
            BooleanSupplier repeatable,
            byte[] bytes,
            List<PendingMessage> messages) {
        this.outbox = outbox;
        this.subject = subject;
        this.id = id;
        this.epoch = epoch;
        this.repeatable = repeatable;
        this.bytes = bytes;
        this.messages = messages;
    }

    RoomId room() {
        return outbox.room();
    }

    public String id() {
        return id;
    }

    Epoch epoch() {
        return epoch;
    }

    List<PendingMessage> messages() {
        return messages;
    }

    /** Returns whether the frame may be sent again: its receivers would still accept it, and only once. */
    boolean isRepeatable() {
        return repeatable.getAsBoolean();
    }

    boolean hasBytes(byte[] others) {
        return Arrays.equals(bytes, others);
    }

    int length() {
        return bytes.length;
    }

    /** Returns the bytes as they are published, not copied. */
    public byte[] bytes() {
        return bytes;
    }

    /** Publishes the frame, and returns whether the link accepted it. */
    boolean publishOn(BusLink link) {
        return link.publish(subject, id, bytes);
    }

    boolean isOutboxHalfFull() {
        return outbox.isHalfFull();
    }

    /** Returns whether a thread or an action waits for the receipt of one of its messages. An estimate. */
    boolean isAwaited() {
        return messages.stream().anyMatch(message -> message.receipt().getNumberOfDependents() > 0);
    }

    void complete(Receipt receipt) {
        outbox.release(messages);
        messages.forEach(message -> message.receipt().complete(receipt));
    }

    /** Fails the receipts because nobody can tell whether the frame was delivered. */
    void failAsUnknown(String event, Throwable cause) {
        fail(new OutcomeUnknownException(
                event + ": a message to room " + room() + " may or may not have been delivered", cause));
    }

    void fail(ClientException reason) {
        outbox.release(messages);
        messages.forEach(message -> message.receipt().completeExceptionally(reason));
    }
}
