package io.unibus.node.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.bootstrap.health.RecordGate;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import io.unibus.store.MemoryStore;
import io.unibus.store.Outcome;
import io.unibus.store.Rejection;
import io.unibus.store.RoomChange;
import io.unibus.store.RoomState;
import io.unibus.store.StoreFixtures;
import io.unibus.store.errors.StoreUnavailableException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FeatureGateTest {
    private static final HistoryPolicy LIMITS = new HistoryPolicy(Duration.ofDays(1), 1L << 26);
    private static final Endpoint OWNER = StoreFixtures.endpoint(1);

    private final RoomState room = StoreFixtures.done(new MemoryStore()
            .createRoom(StoreFixtures.newRoom(
                    new RoomId("jobs"),
                    new Subject("jobs"),
                    RoomPolicy.DEFAULT.withQueue(LIMITS),
                    OWNER,
                    StoreFixtures.NOW)));
    private final RoomChange rekey = StoreFixtures.rekey(room, "a", List.of(), StoreFixtures.NOW);
    private final RoomChange resize = rekey.withLimits(new HistoryPolicy(Duration.ofDays(1), 1L << 27));

    @Test
    void resizeWaitsForAllNodes() {
        assertThat(gate(4, "n3").admit(resize))
                .isEqualTo(Outcome.refused(new Rejection.NodesOutdated("resized rooms", List.of("n3"))));
        assertThat(gate(5).admit(resize)).isEqualTo(Outcome.done(resize));
    }

    @Test
    void secondRulesWaitForAllNodes() {
        assertThat(gate(5, "n3").admitSecondRules(rekey))
                .isEqualTo(Outcome.refused(new Rejection.NodesOutdated("upgraded queues", List.of("n3"))));
        assertThat(gate(6).admitSecondRules(rekey)).isEqualTo(Outcome.done(rekey));
    }

    @Test
    void otherChangesDoNotWait() {
        assertThat(gate(1, "n3").admit(rekey)).isEqualTo(Outcome.done(rekey));
    }

    @Test
    void whileTheNodesAreUnknownTheCallerMayTryAgain() {
        assertThatThrownBy(() -> gate(1).admit(resize)).isInstanceOf(StoreUnavailableException.class);
    }

    private static FeatureGate gate(int clusterLevel, String... behind) {
        return new FeatureGate(() -> new RecordGate(6, clusterLevel, List.of(behind), List.of()));
    }
}
