package io.unibus.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.nats.client.JetStreamManagement;
import io.nats.client.api.StreamConfiguration;
import io.unibus.bootstrap.health.ClusterState;
import io.unibus.store.errors.StoreUnusableException;
import io.unibus.store.records.Bucket;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BootstrapIT {
    private static final Runnable NO_CONVERSION = BootstrapIT::refuseConversion;
    private static final ClusterAdmission NEW = new ClusterAdmission("id", false, Set.of("disk"));

    private final PeerProbes probes = new PeerProbes(Optional::empty);
    private TestCluster cluster;

    BootstrapIT() throws IOException {
        cluster = new TestCluster(3);
    }

    @AfterEach
    void end() throws IOException {
        probes.close();
        cluster.close();
    }

    private Bootstrap bootstrap(int index) throws IOException, InterruptedException {
        return new Bootstrap(
                TestCluster.name(index),
                cluster.control(index),
                new SystemAccountMonitor(cluster.system(index), "CONTROL"),
                probes,
                cluster.peers(),
                InstantSource.system());
    }

    private CompletableFuture<Bootstrap.Opened> opening(int index) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        cluster.start(index);
                        return bootstrap(index).open(3, NEW, HangLimit.DURATION, NO_CONVERSION);
                    } catch (IOException | InterruptedException e) {
                        throw new IllegalStateException(e);
                    }
                },
                work -> new Thread(work, "open-" + index).start());
    }

    private void assertWhole() throws IOException, InterruptedException {
        JetStreamBucketAdmin buckets = new JetStreamBucketAdmin(cluster.control(0), "test", () -> Duration.ZERO);
        for (Bucket bucket : Bucket.values()) {
            assertThat(buckets.look(bucket)).isInstanceOfSatisfying(BucketResponse.Found.class, found -> {
                assertThat(found.status().isWholeAt(3)).as("%s", found).isTrue();
                assertThat(found.status().republishes()).isTrue();
            });
        }
        assertThat(buckets.isFormed()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"012", "210", "102"})
    void threeColdNodesOpenInEveryOrder(String order) throws Exception {
        List<CompletableFuture<Bootstrap.Opened>> openings = new ArrayList<>();
        for (int i = 0; i < order.length(); i++) {
            openings.add(opening(order.charAt(i) - '0'));
        }
        for (CompletableFuture<Bootstrap.Opened> opening : openings) {
            assertThat(opening.join().replicas()).isEqualTo(3);
        }
        assertWhole();
    }

    @Test
    void twoNodesWaitForTheThirdOfANewCluster() throws Exception {
        CompletableFuture<Bootstrap.Opened> first = opening(0);
        CompletableFuture<Bootstrap.Opened> second = opening(1);
        TestCluster.await("bucket with one replica", HangLimit.DURATION, () -> replicas(0, Bucket.USERS) == 1);
        assertThat(first).isNotDone();
        assertThat(second).isNotDone();

        CompletableFuture<Bootstrap.Opened> third = opening(2);

        assertThat(first.join().replicas()).isEqualTo(3);
        assertThat(third.join().replicas()).isEqualTo(3);
        second.join();
        assertWhole();
        assertThat(new JetStreamBucketAdmin(cluster.control(0), "test", () -> Duration.ZERO).configure(Bucket.USERS, 5))
                .isInstanceOf(BucketResponse.TooFewPeers.class);
    }

    private int replicas(int index, Bucket bucket) {
        try {
            return new JetStreamBucketAdmin(cluster.control(index), "test", () -> Duration.ZERO).look(bucket)
                            instanceof BucketResponse.Found found
                    ? found.status().replicas()
                    : 0;
        } catch (IOException | InterruptedException | IllegalStateException e) {
            return 0;
        }
    }

    @Test
    void singleNodeNamesTheMissingPeersAtTheTimeLimit() throws Exception {
        cluster.start(0);
        Bootstrap alone = bootstrap(0);
        assertThatThrownBy(() -> alone.open(3, NEW, Duration.ofSeconds(3), NO_CONVERSION))
                .isInstanceOf(BootstrapException.class)
                .hasMessageMatching("the store did not open within 3 s: bucket UNIBUS_rooms is not open: .*")
                .hasMessageEndingWith("peers not connected: %s refuses connections, %s refuses connections"
                        .formatted(cluster.address(1), cluster.address(2)));
    }

    @Test
    void aFormedClusterOpensAgainWithOneNodeMissing() throws Exception {
        List<CompletableFuture<Bootstrap.Opened>> openings = List.of(opening(0), opening(1), opening(2));
        openings.forEach(CompletableFuture::join);
        for (int i = 0; i < 3; i++) {
            cluster.stop(i);
        }
        CompletableFuture<Bootstrap.Opened> first = opening(0);
        CompletableFuture<Bootstrap.Opened> second = opening(1);
        assertThat(first.join().replicas()).isEqualTo(3);
        assertThat(second.join().replicas()).isEqualTo(3);
    }

    @Test
    void oneServerWithoutAClusterOpensWithOneReplica() throws Exception {
        cluster.close();
        cluster = TestCluster.started(1);
        SystemAccountMonitor queries = new SystemAccountMonitor(cluster.system(0), "CONTROL");
        Bootstrap bootstrap =
                new Bootstrap("n1", cluster.control(0), queries, probes, List.of(), InstantSource.system());

        Bootstrap.Opened opened = bootstrap.open(1, NEW, HangLimit.DURATION, NO_CONVERSION);

        assertThat(opened.replicas()).isEqualTo(1);
        ClusterState state = ClusterState.of(Instant.EPOCH, queries.reports(), 1);
        assertThat(state.degraded()).isEmpty();
        assertThat(state.replicas()).isEqualTo(1);
        assertThat(state.tolerance()).isZero();
        assertThat(bootstrap.open(1, NEW, HangLimit.DURATION, NO_CONVERSION).replicas())
                .isEqualTo(1);
    }

    @Test
    void bucketsOfLayoutOneAreConvertedAndThenNameTheirLayout() throws Exception {
        Bootstrap bootstrap = aloneWith(rooms -> rooms.allowAtomicPublish(false).metadata(Map.of("owner", "ops")));
        AtomicInteger conversions = new AtomicInteger();

        bootstrap.open(1, NEW, HangLimit.DURATION, conversions::incrementAndGet);

        assertThat(conversions).hasValue(1);
        assertThat(rooms().getAllowAtomicPublish()).isTrue();
        assertThat(rooms().getMetadata()).containsEntry("unibus.layout", "2").containsEntry("owner", "ops");
        bootstrap.open(1, NEW, HangLimit.DURATION, NO_CONVERSION);
    }

    @Test
    void bucketsWithBatchesThatNameNoLayoutNeedNoConversion() throws Exception {
        Bootstrap bootstrap = aloneWith(rooms -> rooms.metadata(Map.of()));

        assertThat(bootstrap.open(1, NEW, HangLimit.DURATION, NO_CONVERSION).replicas())
                .isOne();
    }

    @Test
    void bucketsOfANewerLayoutAreRefusedAndLeftAsTheyAre() throws Exception {
        Bootstrap bootstrap = aloneWith(rooms -> rooms.metadata(Map.of("unibus.layout", "3")));

        assertThatThrownBy(() -> bootstrap.open(1, NEW, HangLimit.DURATION, NO_CONVERSION))
                .isInstanceOf(StoreUnusableException.class)
                .hasMessageContaining("bucket UNIBUS_rooms has layout 3, and this unibus reads layouts up to 2");

        assertThat(management().getStreamNames()).containsExactly(Bucket.ROOMS.stream());
        assertThat(rooms().getMetadata()).containsEntry("unibus.layout", "3");
    }

    /** Returns the bootstrap of a single server that has a bucket of rooms with a changed configuration. */
    private Bootstrap aloneWith(UnaryOperator<StreamConfiguration.Builder> change) throws Exception {
        cluster.close();
        cluster = TestCluster.started(1);
        management()
                .addStream(change.apply(StreamConfiguration.builder(Bucket.ROOMS.configuration(1)))
                        .build());
        SystemAccountMonitor queries = new SystemAccountMonitor(cluster.system(0), "CONTROL");
        return new Bootstrap("n1", cluster.control(0), queries, probes, List.of(), InstantSource.system());
    }

    private JetStreamManagement management() throws Exception {
        return cluster.control(0).connection().jetStreamManagement();
    }

    private StreamConfiguration rooms() throws Exception {
        return management().getStreamInfo(Bucket.ROOMS.stream()).getConfiguration();
    }

    @Test
    void raisingReplicasLeavesBatchesAllowed() throws Exception {
        for (CompletableFuture<Bootstrap.Opened> opening : List.of(opening(0), opening(1), opening(2))) {
            opening.join();
        }
        JetStreamBucketAdmin buckets = new JetStreamBucketAdmin(cluster.control(0), "test", () -> Duration.ZERO);
        for (int replicas : List.of(1, 3)) {
            TestCluster.await(
                    replicas + " replicas",
                    HangLimit.DURATION,
                    () -> buckets.configure(Bucket.ROOMS, replicas) instanceof BucketResponse.Found);
        }
        assertThat(cluster.control(0)
                        .connection()
                        .jetStreamManagement()
                        .getStreamInfo(Bucket.ROOMS.stream())
                        .getConfiguration()
                        .getAllowAtomicPublish())
                .isTrue();
    }

    private static void refuseConversion() {
        fail("there is nothing to convert");
    }
}
