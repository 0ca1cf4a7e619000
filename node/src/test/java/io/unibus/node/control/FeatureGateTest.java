package io.unibus.node.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.bootstrap.health.RecordGate;
import io.unibus.client.Identity;
import io.unibus.protocol.CreateRoomRequest;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.SealedKey;
import io.unibus.store.MemoryStore;
import io.unibus.store.NewRoom;
import io.unibus.store.Outcome;
import io.unibus.store.Rejection;
import io.unibus.store.errors.StoreUnavailableException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class FeatureGateTest {
    private static final HistoryPolicy LIMITS = new HistoryPolicy(Duration.ofDays(1), 1L << 26);
    private static final RoomPolicy QUEUE = RoomPolicy.DEFAULT.withQueue(LIMITS);

    private final MemoryStore store = new MemoryStore();
    private final NewRoom queue = room("jobs", QUEUE);

    @Test
    void theFirstQueueWaitsForAllNodes() {
        assertThat(gate(2, "n3").admit(queue))
                .isEqualTo(Outcome.refused(new Rejection.NodesOutdated("queues", List.of("n3"))));
        assertThat(gate(3).admit(queue)).isEqualTo(Outcome.done(queue));
    }

    @Test
    void otherRoomsAndLaterQueuesDoNotWait() {
        NewRoom log = room("log", RoomPolicy.DEFAULT.withHistory(LIMITS));
        assertThat(gate(1, "n3").admit(log)).isEqualTo(Outcome.done(log));

        assertThat(store.createRoom(room("earlier", QUEUE))).isInstanceOf(Outcome.Done.class);
        assertThat(gate(1, "n3").admit(queue)).isEqualTo(Outcome.done(queue));
    }

    @Test
    void whileTheNodesAreUnknownTheCallerMayTryAgain() {
        assertThatThrownBy(() -> gate(1).admit(queue)).isInstanceOf(StoreUnavailableException.class);
    }

    private FeatureGate gate(int clusterLevel, String... behind) {
        return new FeatureGate(store, () -> new RecordGate(3, clusterLevel, List.of(behind), List.of()));
    }

    private static NewRoom room(String name, RoomPolicy policy) {
        Endpoint owner = Identity.generate(new SecureRandom()).endpoint();
        CreateRoomRequest request = new CreateRoomRequest(
                Optional.empty(), Optional.empty(), policy, Map.of(owner, SealedKey.parse("c2VhbGVk")));
        return ((Outcome.Done<NewRoom>) NewRoom.decide(request, new RoomId(name), owner, Instant.EPOCH)).value();
    }
}
