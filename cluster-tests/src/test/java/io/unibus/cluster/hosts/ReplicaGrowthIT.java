package io.unibus.cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cluster.Await;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.Judge;
import io.unibus.cluster.Population;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Settings;
import io.unibus.cluster.Workload;
import io.unibus.store.records.Bucket;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests that the number of replicas changes in place, with records in the buckets and during writes.
 *
 * <p>Long variant: {@code -Dunibus.records=50000} (from one replica to three, under writes).
 */
@Tag("alone")
final class ReplicaGrowthIT {
    private static final int CLIENTS = 3;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final Random random = Settings.random();

    @Test
    void oneReplicaBecomesThreeWithoutALoss() {
        growUnderWrites(3, Settings.records(), 1, 3);
    }

    @Test
    void threeBecomeFiveAndThreeAgain() {
        Cluster cluster = growUnderWrites(5, Settings.records() / 10, 3, 5);
        try (Replicas replicas = Replicas.of(cluster)) {
            replicas.awaitProjections(); // or a repair could change entries between the two readings
        }
        Map<Bucket, ReplicaContent> before = contents(cluster, 5);
        cluster.stop();
        cluster.nodes().forEach(node -> node.option("--replicas", "3"));
        cluster.start();
        cluster.awaitReady();
        cluster.awaitReplicas(3);
        requireAllOf(before, contents(cluster, 3));
    }

    private Cluster growUnderWrites(int nodes, int records, int first, int next) {
        Cluster cluster = scenario.aCluster()
                .withNodes(nodes)
                .with("--replicas", Integer.toString(first))
                .start()
                .awaitReady();
        Population population = Population.of(records, random);
        long begin = System.nanoTime();
        population.settleIn(cluster, scenario);
        report(population.count() + " records imported", begin);
        Map<Bucket, ReplicaContent> before = contents(cluster, first);
        try (Workload workload = Workload.on(cluster, CLIENTS, random)) {
            population.users().forEach(user -> workload.users().added(user, true));
            grow(cluster, next);
            Await.pause(Duration.ofSeconds(1));
            workload.stop();
            assertThat(Judge.violations(workload)).isEmpty();
        }
        cluster.nodes().forEach(population::requireRooms);
        requireAllOf(before, contents(cluster, next));
        return cluster;
    }

    private static void requireAllOf(Map<Bucket, ReplicaContent> before, Map<Bucket, ReplicaContent> after) {
        before.forEach((bucket, content) -> assertThat(
                        content.missingIn(Optional.ofNullable(after.get(bucket)).orElseThrow()))
                .as("records of %s that were lost or changed", bucket)
                .isEmpty());
    }

    /** Returns the content of each bucket. Requires that all its replicas are equal. */
    private static Map<Bucket, ReplicaContent> contents(Cluster cluster, int count) {
        long begin = System.nanoTime();
        Map<Bucket, ReplicaContent> contents = new EnumMap<>(Bucket.class);
        try (Replicas replicas = Replicas.of(cluster)) {
            for (Bucket bucket : Bucket.values()) {
                contents.put(bucket, replicas.awaitEqual(bucket, count));
            }
        }
        report("all replicas read", begin);
        return contents;
    }

    /** Raises the number of replicas by a rolling restart, as an operator does. */
    private static void grow(Cluster cluster, int replicas) {
        long begin = System.nanoTime();
        for (ClusterNode node : cluster.nodes()) {
            node.stop();
            node.option("--replicas", Integer.toString(replicas)).restart();
            cluster.awaitRecovered();
        }
        long restarted = System.nanoTime();
        cluster.awaitReplicas(replicas);
        report("rolling restart to " + replicas + " replicas", begin);
        report("  of which after the last restart", restarted);
    }

    private static void report(String what, long begin) {
        System.out.printf("ReplicaGrowthIT: %s: %d ms%n", what, (System.nanoTime() - begin) / 1_000_000);
    }
}
