package io.unibus.bootstrap.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.bootstrap.ReplicaReport;
import io.unibus.bootstrap.ServerReport;
import io.unibus.bootstrap.StreamReport;
import io.unibus.store.records.Bucket;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ClusterStateTest {
    private static final StreamReport.Digest DIGEST = new StreamReport.Digest(10, 1000, 1, 12, 10, 2);

    private final Map<String, Duration> silence = new HashMap<>();
    private final Map<String, StreamReport.Digest> digests = new HashMap<>();
    private String[] bucketFollowers = {"n2", "n3"};

    /** Returns the state of three servers, where n1 leads all groups and only the named servers answer. */
    private ClusterState state(int replicas, String... answering) {
        List<ServerReport> reports = new ArrayList<>();
        for (String name : answering) {
            Map<String, StreamReport> streams = new HashMap<>();
            if (replicas == 3 || name.equals("n1")) {
                for (Bucket bucket : Bucket.values()) {
                    streams.put(
                            bucket.stream(),
                            new StreamReport(
                                    "n1",
                                    replicas,
                                    replicas == 3 ? followers(bucketFollowers) : List.of(),
                                    digests.getOrDefault(name, DIGEST)));
                }
            }
            reports.add(new ServerReport(name, "ID" + name, "2.15.1", "n1", 3, followers("n2", "n3"), streams));
        }
        return ClusterState.of(Instant.EPOCH, reports, 3);
    }

    private List<ReplicaReport> followers(String... names) {
        return Arrays.stream(names)
                .map(name ->
                        new ReplicaReport(name, true, false, silence.getOrDefault(name, Duration.ofMillis(700)), 0))
                .toList();
    }

    @Test
    void aWholeClusterToleratesTheLossOfOne() {
        ClusterState state = state(3, "n1", "n2", "n3");
        assertThat(state.degraded()).isEmpty();
        assertThat(state.tolerance()).isEqualTo(1);
        assertThat(state.replicas()).isEqualTo(3);
        assertThat(state.metaLeader()).contains("n1");
        assertThat(state.buckets())
                .allMatch(bucket -> bucket.quorum() && bucket.identical().equals(Optional.of(true)));
    }

    @Test
    void serverSilentForThreeSecondsIsAbsentEvenIfReportedAsCurrent() {
        silence.put("n3", Duration.ofSeconds(3));
        ClusterState state = state(3, "n1", "n2");
        assertThat(state.tolerance()).isZero();
        assertThat(state.degraded())
                .containsExactly(
                        "2 of 3 servers answer (n1, n2), missing: n3 (if it is gone for good: unibus cluster remove n3)",
                        "all buckets: 2 of 3 replicas current, not: n3");
        assertThat(state.buckets()).allMatch(ClusterState.BucketState::quorum);
        assertThat(state.absent()).containsExactly("n3");
    }

    @Test
    void oneReplicaToleratesNothing() {
        ClusterState state = state(1, "n1", "n2", "n3");
        assertThat(state.tolerance()).isZero();
        assertThat(state.replicas()).isEqualTo(1);
        assertThat(state.degraded()).contains("all buckets: 1 of 3 replicas, waiting for servers");
    }

    @Test
    void aLeaderWithoutFollowersHasNoQuorum() {
        silence.put("n2", Duration.ofSeconds(5));
        silence.put("n3", Duration.ofSeconds(5));
        ClusterState state = state(3, "n1");
        assertThat(state.buckets()).noneMatch(ClusterState.BucketState::quorum);
        assertThat(state.tolerance()).isZero();
        assertThat(state.degraded()).contains("all buckets: no quorum, 1 of 3 replicas take part");
    }

    @Test
    void replicasThatDifferAtOneSequenceAreDamaged() {
        digests.put("n2", new StreamReport.Digest(9, 900, 1, 12, 9, 3));
        assertThat(state(3, "n1", "n2", "n3").degraded())
                .contains("all buckets: replicas differ at the same sequence: the store of a server is damaged");
    }

    @Test
    void replicasAtDifferentSequencesAreNotCompared() {
        digests.put("n2", new StreamReport.Digest(9, 900, 1, 11, 9, 2));
        ClusterState state = state(3, "n1", "n2", "n3");
        assertThat(state.buckets()).allMatch(bucket -> bucket.identical().isEmpty());
        assertThat(state.degraded()).isEmpty();
    }

    @Test
    void replicaThatStillFetchesRecordsIsBehindAlthoughItsLogIsCurrent() {
        digests.put("n1", new StreamReport.Digest(5_000, 1000, 1, 5_012, 10, 2));
        digests.put("n2", digests.get("n1"));
        ClusterState state = state(3, "n1", "n2", "n3");
        assertThat(state.buckets()).allMatch(ClusterState.BucketState::replicating);
        assertThat(state.degraded()).containsExactly("all buckets: 2 of 3 replicas current, not: n3");
        assertThat(state.buckets().get(0).replicas())
                .extracting(ClusterState.ReplicaState::lag)
                .containsExactly(0L, 0L, 5_000L);
        assertThat(state.tolerance()).isZero();
    }

    @Test
    void emptyReplicaOfASmallBucketIsBehind() {
        digests.put("n3", new StreamReport.Digest(0, 0, 0, 0, 0, 0));
        ClusterState state = state(3, "n1", "n2", "n3");
        assertThat(state.buckets()).allMatch(bucket -> bucket.quorum() && bucket.replicating());
        assertThat(state.tolerance()).isZero();
    }

    private static boolean isReplicating(ClusterState state) {
        return state.buckets().stream().anyMatch(ClusterState.BucketState::replicating);
    }

    @Test
    void replicaOfAnAbsentServerIsNotReplicating() {
        assertThat(isReplicating(state(3, "n1", "n2", "n3"))).isFalse();
        silence.put("n3", Duration.ofSeconds(3));
        assertThat(isReplicating(state(3, "n1", "n2"))).isFalse();
    }

    @Test
    void missingReplicaIsReplicatingWhileTheMetaLeaderHearsAServerThatCanTakeIt() {
        bucketFollowers = new String[] {"n2"};
        assertThat(isReplicating(state(3, "n1", "n2"))).as("n3 answers late").isTrue();
        silence.put("n3", Duration.ofSeconds(3));
        assertThat(isReplicating(state(3, "n1", "n2"))).isFalse();
        assertThat(isReplicating(state(3, "n1", "n2", "removed"))).isFalse();
        assertThat(isReplicating(state(3, "n2"))).as("no leader answers").isTrue();
    }

    @Test
    void removalIsNotAdvisedWhileABucketHasNoQuorum() {
        bucketFollowers = new String[] {"n3"};
        silence.put("n3", Duration.ofSeconds(3));
        assertThat(state(3, "n1", "n2").degraded())
                .containsExactly(
                        "2 of 3 servers answer (n1, n2), missing: n3",
                        "all buckets: no quorum, 1 of 3 replicas take part");
    }

    @Test
    void stateIsUnknownWithoutAnAnswer() {
        ClusterState state = state(3);
        assertThat(state.degraded()).containsExactly("this node's own nats-server does not answer");
        assertThat(state.tolerance()).isZero();
    }
}
