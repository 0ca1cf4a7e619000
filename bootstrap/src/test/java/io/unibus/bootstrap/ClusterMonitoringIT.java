package io.unibus.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.bootstrap.health.Heartbeat;
import io.unibus.bootstrap.health.HeartbeatExchange;
import io.unibus.bootstrap.health.RecordKind;
import io.unibus.bootstrap.health.ReplicaKeeper;
import io.unibus.store.records.Bucket;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ClusterMonitoringIT {
    private final List<AutoCloseable> closers = new ArrayList<>();
    private final PeerProbes probes = new PeerProbes(Optional::empty);
    private final TestCluster cluster;

    ClusterMonitoringIT() throws IOException {
        cluster = new TestCluster(3);
    }

    @AfterEach
    void end() throws Exception {
        for (AutoCloseable closer : closers) {
            closer.close();
        }
        probes.close();
        cluster.close();
    }

    private ProbeResult probe(PeerAddress peer) {
        return verdicts(List.of(peer)).get(0);
    }

    /** Waits for a round of probes that ends within its limit. A later one says {@code UNKNOWN}, which is no verdict. */
    private List<ProbeResult> verdicts(List<PeerAddress> peers) {
        List<ProbeResult> results = new ArrayList<>();
        Polling.everyMillis(5).await("a verdict on " + peers, () -> {
            results.clear();
            results.addAll(probes.probe(peers));
            return results.stream().noneMatch(result -> result.status() == ProbeResult.Status.UNKNOWN);
        });
        return results;
    }

    private HeartbeatExchange heartbeats(int index, String name, String instance, String version, Duration clockOffset)
            throws Exception {
        Instant now = Instant.now();
        HeartbeatExchange heartbeats = new HeartbeatExchange(
                cluster.control(index),
                () -> new Heartbeat(
                        name,
                        instance,
                        version,
                        3,
                        Instant.now().plus(clockOffset),
                        "http://" + name,
                        "nats://" + name,
                        List.of(),
                        "",
                        "off",
                        now,
                        RecordKind.LEAST_LEVEL,
                        0),
                InstantSource.system());
        closers.add(heartbeats);
        heartbeats.start();
        return heartbeats;
    }

    private ReplicaKeeper keeper(int index) throws Exception {
        SystemAccountMonitor servers = new SystemAccountMonitor(cluster.system(index), "CONTROL");
        ReplicaKeeper keeper = new ReplicaKeeper(
                TestCluster.name(index),
                3,
                servers,
                new JetStreamBucketAdmin(cluster.control(index), TestCluster.name(index), servers::roundTrip),
                heartbeats(index, TestCluster.name(index), "i" + index, "1", Duration.ZERO)::alive,
                InstantSource.system());
        closers.add(keeper);
        keeper.start();
        return keeper;
    }

    private void createBuckets(int replicas) throws Exception {
        JetStreamBucketAdmin buckets = new JetStreamBucketAdmin(cluster.control(0), "n1", () -> Duration.ZERO);
        for (Bucket bucket : Bucket.values()) {
            TestCluster.await(
                    "bucket " + bucket,
                    HangLimit.DURATION,
                    () -> buckets.create(bucket, replicas) instanceof BucketResponse.Found);
        }
    }

    @Test
    void raisesTheBucketsWhenTheThirdServerComesAndSaysWhenOneIsLost() throws Exception {
        cluster.start(0);
        cluster.start(1);
        createBuckets(1);
        List<ReplicaKeeper> keepers = List.of(keeper(0), keeper(1));
        TestCluster.await(
                "degraded",
                HangLimit.DURATION,
                () -> keepers.get(0).state().replicas() == 1
                        && keepers.get(0).state().isDegraded());

        cluster.start(2);
        for (ReplicaKeeper keeper : keepers) {
            TestCluster.await(
                    "whole at three",
                    HangLimit.DURATION,
                    () -> keeper.state().replicas() == 3 && !keeper.state().isDegraded());
            assertThat(keeper.state().tolerance()).isEqualTo(1);
            assertThat(keeper.state().buckets())
                    .allMatch(bucket -> bucket.identical().equals(Optional.of(true)));
        }

        cluster.signal(2, "STOP");
        TestCluster.await(
                "degraded", HangLimit.DURATION, () -> keepers.get(0).state().tolerance() == 0);
        TestCluster.await(
                "sentence",
                HangLimit.DURATION,
                () -> keepers.get(0).state().degraded().stream()
                        .anyMatch(sentence -> sentence.startsWith("2 of 3 servers answer (n1, n2)")));

        cluster.signal(2, "CONT");
        TestCluster.await(
                "whole again", HangLimit.DURATION, () -> !keepers.get(0).state().isDegraded());
    }

    @Test
    void nodesExchangeHeartbeatsAndReportConflicts() throws Exception {
        for (int i = 0; i < 3; i++) {
            cluster.start(i);
        }
        HeartbeatExchange first = heartbeats(0, "n1", "a", "1", Duration.ZERO);
        heartbeats(1, "n2", "b", "2", Duration.ofSeconds(-100));
        heartbeats(2, "n1", "c", "1", Duration.ZERO);

        TestCluster.await(
                "three problems", HangLimit.DURATION, () -> first.problems().size() == 3);

        assertThat(first.alive()).extracting(Heartbeat::name).containsExactly("n1", "n2");
        assertThat(first.problems())
                .anyMatch(sentence -> sentence.matches("the clock of node n2 is (9[5-9]|10\\d) s behind .*"))
                .contains(
                        "node n2 has version 2, this one 1",
                        "another node is also named n1 (http://n1); names are unique in a cluster (--name)");
    }

    @Test
    void serversReportTheirOwnState() throws Exception {
        for (int i = 0; i < 3; i++) {
            cluster.start(i);
        }
        createBuckets(3);
        SystemAccountMonitor queries = new SystemAccountMonitor(cluster.system(0), "CONTROL");
        TestCluster.await("reports", HangLimit.DURATION, () -> queries.reports().size() == 3);
        assertThat(queries.connectedPeers()).contains(Set.of("n2", "n3"));
        assertThat(queries.ownId()).contains(cluster.serverId(0));
        String users = Bucket.USERS.stream();
        TestCluster.await(
                "equal applied indexes",
                HangLimit.DURATION,
                () -> queries.inLogOrder(users, "n2", HangLimit.DURATION).isPresent());
        assertThat(queries.inLogOrder("unknown", "n2", HangLimit.DURATION)).isEmpty();

        cluster.stop(0);
        assertThat(queries.reports()).isEmpty();
        assertThat(queries.connectedPeers()).isEmpty();
    }

    @Test
    void aServerThatIsStartedAloneKnowsTheSizeOfItsCluster() throws Exception {
        for (int i = 0; i < 3; i++) {
            cluster.start(i);
        }
        createBuckets(3);
        for (int i = 0; i < 3; i++) {
            cluster.stop(i);
        }
        cluster.start(0);
        List<ServerReport> reports = new SystemAccountMonitor(cluster.system(0), "CONTROL").reports();
        assertThat(reports).extracting(ServerReport::metaSize).containsExactly(3);
    }

    @Test
    void probesTellServersFromOtherPeers() throws Exception {
        cluster.start(0);
        PeerAddress peer = cluster.peers().get(0);
        ProbeResult result = probe(peer);
        assertThat(result)
                .isEqualTo(
                        new ProbeResult(peer, ProbeResult.Status.REACHABLE, "n1", cluster.serverId(0), "test", true));
        assertThat(probe(cluster.peers().get(1)).status()).isEqualTo(ProbeResult.Status.REFUSED);

        cluster.signal(0, "STOP");
        assertThat(probe(peer).status()).isEqualTo(ProbeResult.Status.PAUSED);
        cluster.signal(0, "CONT");
    }

    @Test
    void addressThatNeverRespondsIsUnreachable() throws Exception {
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            PeerAddress peer = new PeerAddress("127.0.0.1", listener.getLocalPort());
            // Its queue of connections is filled; the kernel drops what comes after.
            TestCluster.await(
                    "full queue", HangLimit.DURATION, () -> probe(peer).status() == ProbeResult.Status.UNREACHABLE);
            // One after another, three probes would not end within their common limit.
            assertThat(verdicts(List.of(peer, peer, peer)))
                    .allMatch(result -> result.status() == ProbeResult.Status.UNREACHABLE);
        }
    }
}
