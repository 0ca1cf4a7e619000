package io.unibus.client.internal.receive;

import static io.unibus.client.internal.state.MessagePosition.endOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.internal.state.MessagePosition;
import io.unibus.client.internal.state.PositionStore;
import io.unibus.client.internal.state.TransientRoomMemory;
import io.unibus.protocol.RoomId;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class SavedProgressTest {
    private final PositionStore store =
            new TransientRoomMemory().positions(RoomId.generate(Instant.EPOCH, new SecureRandom()), "reader");
    private final SavedProgress progress = new SavedProgress(store);

    @Test
    void positionStaysBehindTheFirstUnconfirmedMessage() {
        progress.moveTo(endOf(1), anchor(1));
        progress.holdFor(new MessagePosition(2, 0), anchor(2));
        progress.holdFor(endOf(2), anchor(2));
        progress.moveTo(endOf(5), anchor(5));
        assertThat(store.read()).contains(endOf(1));

        progress.confirm(1);
        assertThat(store.read()).contains(new MessagePosition(2, 0));
        assertThat(store.anchor().flatMap(FrameAnchor::decode)).isEqualTo(anchor(2));

        progress.confirm(2);
        assertThat(store.read()).contains(endOf(5));
    }

    @Test
    void confirmationFromBeforeARestoreSkipsNothingAfterIt() {
        progress.moveTo(endOf(8), anchor(8));
        progress.holdFor(endOf(9), anchor(9));
        progress.noteRollback();
        progress.holdFor(endOf(3), anchor(3)); // the loss
        progress.holdFor(endOf(4), anchor(4));

        progress.confirm(1);
        progress.saveContext(9, Optional.empty(), Optional.of(new FrameAnchor(9, Instant.EPOCH, 99)));
        assertThat(store.anchor().flatMap(FrameAnchor::decode))
                .as("the anchor that shows the restore to the next reader")
                .isEqualTo(anchor(9));

        progress.confirm(2);

        assertThat(store.read()).contains(endOf(3));
        assertThat(store.anchor().flatMap(FrameAnchor::decode)).isEqualTo(anchor(3));
    }

    private static Optional<FrameAnchor> anchor(long position) {
        return Optional.of(new FrameAnchor(position, Instant.EPOCH, position));
    }
}
