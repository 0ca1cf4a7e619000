package io.unibus.bootstrap.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.bootstrap.ReplicaReport;
import io.unibus.bootstrap.ServerReport;
import io.unibus.bootstrap.StreamReport;
import io.unibus.store.records.Bucket;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LastKnownTopologyTest {
    @Test
    void keepsTheReplicasOfABucketAfterItsQuorumIsLost() {
        LastKnownTopology whole = LastKnownTopology.UNKNOWN.seen(state(Duration.ofMillis(500), "n2", "n3"));
        assertThat(whole.size()).isEqualTo(3);
        assertThat(whole.replicas()).containsEntry(Bucket.USERS, Set.of("n1", "n2", "n3"));

        assertThat(whole.seen(ClusterState.unknown(Instant.EPOCH, 3))).isEqualTo(whole);
        assertThat(whole.seen(state(Duration.ofSeconds(4), "n4", "n5"))).isEqualTo(whole);
        assertThat(whole.seen(state(Duration.ofMillis(500), "n2", "n4")).replicas())
                .containsEntry(Bucket.USERS, Set.of("n1", "n2", "n4"));
    }

    /** Returns the state as reported by n1, which leads all groups. */
    private static ClusterState state(Duration silence, String... followers) {
        List<ReplicaReport> replicas = new ArrayList<>();
        for (String name : followers) {
            replicas.add(new ReplicaReport(name, true, false, silence, 0));
        }
        Map<String, StreamReport> streams = new HashMap<>();
        for (Bucket bucket : Bucket.values()) {
            streams.put(
                    bucket.stream(), new StreamReport("n1", 3, replicas, new StreamReport.Digest(1, 1, 1, 1, 1, 0)));
        }
        return ClusterState.of(
                Instant.EPOCH, List.of(new ServerReport("n1", "ID1", "2.15.1", "n1", 3, replicas, streams)), 3);
    }
}
