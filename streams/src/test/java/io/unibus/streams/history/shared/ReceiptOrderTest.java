package io.unibus.streams.history.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.protocol.RoomId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ReceiptOrderTest {
    private static final RoomId ROOM = new RoomId("room");

    private final List<Long> published = new ArrayList<>();
    private long now;
    private final ReceiptOrder order =
            new ReceiptOrder((room, record) -> published.add(record.mark().sequence()), () -> now);

    private static ShardRecord record(long sequence, int size) {
        return new ShardRecord(RecordMark.before(1).next(sequence, 0, size).at(sequence), true, PeerMessage.NONE);
    }

    private void passTimeout() {
        now += ReceiptOrder.TIMEOUT.toNanos();
        order.tick();
    }

    @Test
    void ownReceiptWaitsOnlyForTheEarlierOnesOfItsRoom() {
        order.stored(ROOM, record(1, 1), false);
        order.stored(ROOM, record(2, 1), true);
        order.stored(new RoomId("other"), record(3, 1), true);
        assertThat(published).containsExactly(3L);

        order.published(ROOM, 1);
        assertThat(published).containsExactly(3L, 2L);
    }

    @Test
    void receiptOfASilentWriterIsPublishedInItsPlace() {
        order.stored(ROOM, record(1, 1), false);
        order.stored(ROOM, record(2, 1), true);

        passTimeout();

        assertThat(published).containsExactly(1L, 2L);
    }

    @Test
    void receiptThatOvertakesItsRecordIsNotRepeated() {
        order.published(ROOM, 1);
        order.tick();
        order.stored(ROOM, record(1, 1), false);

        passTimeout();

        assertThat(published).isEmpty();
    }

    @Test
    void recordsBeyondTheLimitDoNotWait() {
        order.stored(ROOM, record(1, (int) ReceiptOrder.MAX_WAITING_BYTES), false);
        order.stored(ROOM, record(2, 1), false);

        assertThat(published).containsExactly(1L);
    }
}
