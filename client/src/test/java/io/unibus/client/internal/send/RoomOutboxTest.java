package io.unibus.client.internal.send;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.unibus.client.ClientClosedException;
import io.unibus.client.MessageDroppedException;
import io.unibus.client.OutboxFullException;
import io.unibus.client.OverflowPolicy;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.frame.FrameBatch;
import io.unibus.protocol.frame.FrameMessage;
import io.unibus.protocol.frame.MessageType;
import io.unibus.testsupport.HangLimit;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class RoomOutboxTest {
    private static final RoomId ROOM = new RoomId("build-room");

    @Test
    void messagesKeepTheirOrder() {
        RoomOutbox outbox = outbox(1_000, OverflowPolicy.FAIL);
        outbox.add(message(1));
        outbox.add(message(2));
        outbox.add(message(3));

        assertThat(lengths(outbox.take(false))).containsExactly(1);
        assertThat(lengths(outbox.take(true))).containsExactly(2, 3);
        assertThat(outbox.take(true)).isEmpty();
    }

    @Test
    void aFrameTakesAsManyAsFit() {
        RoomOutbox outbox = outbox(10_000_000, OverflowPolicy.FAIL);
        for (int i = 0; i < FrameBatch.MAX_MESSAGES + 1; i++) {
            outbox.add(message(1));
        }

        assertThat(outbox.take(true)).hasSize(FrameBatch.MAX_MESSAGES);
        assertThat(outbox.take(true)).hasSize(1);
    }

    @Test
    void messagesTakeSpaceUntilTheyAreDone() {
        RoomOutbox outbox = outbox(10, OverflowPolicy.FAIL);
        outbox.add(message(10));
        List<PendingMessage> taken = outbox.take(true);
        assertThatExceptionOfType(OutboxFullException.class).isThrownBy(() -> outbox.add(message(1)));
        assertThat(outbox.isEmpty()).isFalse();

        outbox.release(taken);

        outbox.add(message(1));
    }

    @Test
    void emptyMessagesTakeSpaceToo() {
        RoomOutbox outbox = outbox(RoomOutbox.OVERHEAD, OverflowPolicy.FAIL);
        outbox.add(message(0));
        assertThat(outbox.take(true)).hasSize(1);
        assertThat(outbox.isEmpty()).isFalse();
        assertThatExceptionOfType(OutboxFullException.class).isThrownBy(() -> outbox.add(message(0)));
    }

    @Test
    void aSingleMessageMayBeLargerThanTheOutbox() {
        RoomOutbox outbox = outbox(10, OverflowPolicy.FAIL);

        outbox.add(message(11));

        assertThat(lengths(outbox.take(true))).containsExactly(11);
    }

    @Test
    void blockedPublisherContinuesWhenThereIsSpace() throws Exception {
        RoomOutbox outbox = outbox(10, OverflowPolicy.BLOCK);
        outbox.add(message(10));
        List<PendingMessage> taken = outbox.take(true);
        Future<PendingMessage> blocked = publishUntilBlocked(outbox, 5);
        assertThat(blocked).isNotDone();

        outbox.release(taken);

        assertThat(blocked.get(HangLimit.SECONDS, TimeUnit.SECONDS).length()).isEqualTo(5);
    }

    @Test
    void blockedPublishersGetSpaceInTheirOrder() throws Exception {
        RoomOutbox outbox = outbox(1_000, OverflowPolicy.BLOCK);
        outbox.add(message(500));
        Future<PendingMessage> large = publishUntilBlocked(outbox, 600);
        Future<PendingMessage> small = publishUntilBlocked(outbox, 1);

        outbox.release(outbox.take(false));

        assertThat(List.of(large.get(), small.get())).isEqualTo(outbox.take(true));
    }

    @Test
    void publisherThatGivesUpLeavesItsTurnToTheNext() throws Exception {
        RoomOutbox outbox = outbox(1_000, OverflowPolicy.BLOCK);
        outbox.add(message(500));
        Future<PendingMessage> large = publishUntilBlocked(outbox, 600);
        Future<PendingMessage> small = publishUntilBlocked(outbox, 1);

        large.cancel(true);

        assertThat(small.get(HangLimit.SECONDS, TimeUnit.SECONDS).length()).isOne();
        assertThat(lengths(outbox.take(true))).containsExactly(500, 1);
    }

    @Test
    void closingFailsBlockedPublishers() {
        RoomOutbox outbox = outbox(10, OverflowPolicy.BLOCK);
        outbox.add(message(10));
        Future<PendingMessage> blocked = publishUntilBlocked(outbox, 5);

        outbox.close(new ClientClosedException("closed"));

        assertThatExceptionOfType(ExecutionException.class)
                .isThrownBy(blocked::get)
                .withCauseInstanceOf(ClientClosedException.class);
    }

    @Test
    void theOldestIsDropped() {
        RoomOutbox outbox = outbox(2 * RoomOutbox.OVERHEAD + 10, OverflowPolicy.DROP_OLDEST);
        PendingMessage first = outbox.add(message(4));
        PendingMessage second = outbox.add(message(5));

        outbox.add(message(3));

        assertThat(first.receipt()).isCompletedExceptionally();
        assertThatExceptionOfType(ExecutionException.class)
                .isThrownBy(() -> first.receipt().get())
                .withCauseInstanceOf(MessageDroppedException.class);
        assertThat(second.receipt()).isNotDone();
        assertThat(lengths(outbox.take(true))).containsExactly(5, 3);
    }

    @Test
    void messagesInFlightAreNotDropped() {
        RoomOutbox outbox = outbox(10, OverflowPolicy.DROP_OLDEST);
        outbox.add(message(10));
        assertThat(outbox.take(true)).hasSize(1);

        assertThatExceptionOfType(OutboxFullException.class).isThrownBy(() -> outbox.add(message(1)));
    }

    @Test
    void closingFailsWaitingMessages() {
        RoomOutbox outbox = outbox(10, OverflowPolicy.BLOCK);
        PendingMessage waiting = outbox.add(message(1));

        outbox.close(new ClientClosedException("closed"));

        assertThat(waiting.receipt()).isCompletedExceptionally();
        assertThatExceptionOfType(ClientClosedException.class).isThrownBy(() -> outbox.add(message(1)));
        assertThat(outbox.isEmpty()).isTrue();
    }

    private static Future<PendingMessage> publishUntilBlocked(RoomOutbox outbox, int length) {
        FutureTask<PendingMessage> task = new FutureTask<>(() -> outbox.add(message(length)));
        Thread publisher = new Thread(task);
        publisher.start();
        while (!task.isDone() && publisher.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }
        return task;
    }

    private static RoomOutbox outbox(long bytes, OverflowPolicy overflow) {
        return new RoomOutbox(ROOM, bytes, overflow);
    }

    private static FrameMessage message(int length) {
        return FrameMessage.wrap(MessageType.BYTES, new byte[length]);
    }

    private static List<Integer> lengths(List<PendingMessage> messages) {
        return messages.stream().map(PendingMessage::length).toList();
    }
}
