package io.unibus.node.bus.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.node.control.MinuteCounter;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class RepeatedGrantsTest {
    private static final Endpoint ALICE = Endpoint.ofPublicKey(new byte[32]);
    private static final RoomId ROOM = new RoomId("own");

    private final AtomicLong nanos = new AtomicLong();
    private final RepeatedGrants grants = new RepeatedGrants(nanos::get);

    @Test
    void sameRoomIsExcessiveUntilTheMinuteEnds() {
        for (int i = 0; i < RepeatedGrants.FREE_PER_ROOM + RepeatedGrants.MOST; i++) {
            assertThat(grants.isExcessive(ALICE, ROOM)).isFalse();
        }

        assertThat(grants.isExcessive(ALICE, ROOM)).isTrue();
        assertThat(grants.isExcessive(ALICE, new RoomId("new"))).isFalse();
        nanos.set(MinuteCounter.PERIOD.toNanos() + 1);
        assertThat(grants.isExcessive(ALICE, ROOM)).isFalse();
    }

    @Test
    void newRoomsAreNeverExcessive() {
        for (int i = 0; i < 1_000; i++) {
            assertThat(grants.isExcessive(ALICE, new RoomId("room" + i / 2))).isFalse();
        }
    }
}
