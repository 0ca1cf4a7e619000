package io.unibus.bootstrap.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.bootstrap.FakeBuckets;
import io.unibus.bootstrap.FakeServers;
import io.unibus.bootstrap.FakeTime;
import io.unibus.bootstrap.PeerAddress;
import io.unibus.bootstrap.PeerProbes;
import io.unibus.bootstrap.ProbeResult;
import io.unibus.bootstrap.ServerReport;
import io.unibus.store.records.Bucket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IsolationGuardTest {
    private static final PeerAddress SELF = new PeerAddress("127.0.0.1", 1);

    private final FakeTime time = new FakeTime();
    private final FakeBuckets buckets = new FakeBuckets();
    private final List<String> child = new ArrayList<>();
    private final FakeServers servers = new FakeServers();
    private final Map<Integer, ProbeResult.Status> statuses = new HashMap<>();
    private LastKnownTopology topology = LastKnownTopology.UNKNOWN;
    private ProbeResult.Status others = ProbeResult.Status.REACHABLE;
    private IsolationGuard guard = guard(1, 2, 3);
    private int probes;

    private IsolationGuard guard(int... ports) {
        return new IsolationGuard(
                "n1",
                new PeerAddress("0.0.0.0", 1),
                Arrays.stream(ports)
                        .mapToObj(port -> new PeerAddress("127.0.0.1", port))
                        .toList(),
                buckets,
                this::probe,
                servers,
                () -> topology,
                new ChildControl() {
                    @Override
                    public void suspend(String reason) {
                        child.add("suspend " + reason);
                    }

                    @Override
                    public void resume(String reason) {
                        child.add("resume");
                    }

                    @Override
                    public void restart(String reason) {
                        child.add("restart");
                    }
                },
                time.timing());
    }

    /** Probes the servers. Server nX has port X, and also port X + 100 under another name of its host. */
    private List<ProbeResult> probe(List<PeerAddress> peers) {
        probes++;
        List<ProbeResult> reached = peers.stream().map(this::probe).toList();
        if (reached.stream().anyMatch(reach -> reach.status() == ProbeResult.Status.UNREACHABLE)) {
            time.pass(Duration.ofMillis(PeerProbes.CONNECT_MILLIS));
        }
        return reached;
    }

    private ProbeResult probe(PeerAddress peer) {
        int server = peer.port() % 100;
        ProbeResult.Status status =
                peer.equals(SELF) ? ProbeResult.Status.REACHABLE : statuses.getOrDefault(server, others);
        return new ProbeResult(peer, status, status == ProbeResult.Status.REACHABLE ? "n" + server : "", "", "");
    }

    @BeforeEach
    void begin() throws InterruptedException {
        buckets.silence = time::pass;
        begin(guard);
    }

    private void begin(IsolationGuard beginning) throws InterruptedException {
        guard = beginning;
        guard.opened();
        guard.begin();
        probes = 0;
        tick(Duration.ofSeconds(2));
    }

    @Test
    void withdrawnServerReturnsAfterHalfAMinute() throws InterruptedException {
        guard.withdraw();
        tick(Duration.ofSeconds(29));
        assertThat(child).singleElement().asString().contains("suspend", "congested");

        tick(Duration.ofSeconds(2));
        assertThat(child).hasSize(2).endsWith("resume");
    }

    @Test
    void withdrawnServerReturnsAtOnceWhenAnotherEnds() throws InterruptedException {
        guard.withdraw();
        tick(Duration.ofSeconds(5));
        statuses.put(2, ProbeResult.Status.REFUSED);
        tick(Duration.ofSeconds(1));

        assertThat(child).hasSize(2).endsWith("resume");
    }

    private void loseTwoAndThree() {
        statuses.put(2, ProbeResult.Status.UNREACHABLE);
        statuses.put(3, ProbeResult.Status.UNREACHABLE);
        buckets.quorum = false;
    }

    @Test
    void keepsAServerInTheMajorityOfAGrownCluster() throws InterruptedException {
        topology = new LastKnownTopology(5, Map.of());
        servers.peers = Optional.of(Set.of("n2", "n3", "n4", "n5"));
        loseTwoAndThree();
        tick(Duration.ofSeconds(8)); // until n1, n4 and n5 have a leader
        assertThat(child).isEmpty();

        statuses.put(9, ProbeResult.Status.UNREACHABLE);
        buckets.quorum = true;
        begin(guard(1, 2, 3, 9));
        buckets.quorum = false;
        tick(Duration.ofSeconds(8));
        assertThat(child).isEmpty();
    }

    @Test
    void obsoleteAddressDoesNotKeepTheServerStopped() throws InterruptedException {
        topology = new LastKnownTopology(3, Map.of());
        statuses.put(9, ProbeResult.Status.UNREACHABLE);
        begin(guard(1, 2, 3, 9));
        loseTwoAndThree();
        tick(Duration.ofSeconds(4));
        assertThat(child).hasSize(1);

        statuses.put(2, ProbeResult.Status.REACHABLE);
        tick(Duration.ofMillis(500));
        assertThat(child).hasSize(2).endsWith("resume");
    }

    private void partitionFromThreeToFive() throws InterruptedException {
        servers.peers = Optional.of(Set.of("n2", "n3", "n4", "n5"));
        begin(guard(1, 2, 3, 4, 5));
        for (int server = 3; server <= 5; server++) {
            statuses.put(server, ProbeResult.Status.UNREACHABLE);
        }
        buckets.quorum = false;
        tick(Duration.ofSeconds(4));
    }

    @Test
    void keepsAMinorityServerWithTheMajorityOfABucket() throws InterruptedException {
        topology = new LastKnownTopology(5, Map.of(Bucket.ROOMS, Set.of("n1", "n2", "n3")));
        partitionFromThreeToFive();
        assertThat(child).isEmpty();
    }

    @Test
    void stopsAMinorityServerWithoutTheMajorityOfAnyBucket() throws InterruptedException {
        topology = new LastKnownTopology(
                5, Map.of(Bucket.ROOMS, Set.of("n1", "n3", "n4"), Bucket.USERS, Set.of("n2", "n3", "n4")));
        partitionFromThreeToFive();
        assertThat(child).hasSize(1);
    }

    @Test
    void aServerThatIsConfiguredTwiceCountsOnce() throws InterruptedException {
        begin(guard(1, 2, 102, 3, 4, 5));
        loseTwoAndThree();
        tick(Duration.ofSeconds(4));
        assertThat(child).isEmpty();

        statuses.put(4, ProbeResult.Status.UNREACHABLE);
        buckets.quorum = true;
        tick(Duration.ofSeconds(1));
        buckets.quorum = false;
        tick(Duration.ofSeconds(4));
        assertThat(child).hasSize(1);
        statuses.put(2, ProbeResult.Status.REACHABLE);
        statuses.put(5, ProbeResult.Status.UNREACHABLE);
        tick(Duration.ofSeconds(4));
        assertThat(child).hasSize(1);
    }

    @Test
    void learnsTheNameOfAServerThatComesLater() throws InterruptedException {
        statuses.put(2, ProbeResult.Status.REFUSED);
        begin(guard(1, 2, 102, 3));
        statuses.clear();
        tick(Duration.ofSeconds(31));
        assertThat(probes).isEqualTo(1);
        tick(Duration.ofSeconds(60));
        assertThat(probes).as("all have names").isEqualTo(1);

        statuses.put(2, ProbeResult.Status.UNREACHABLE);
        buckets.quorum = false;
        tick(Duration.ofSeconds(4));
        assertThat(child).isEmpty();
    }

    private void tick(Duration duration) throws InterruptedException {
        Duration end = time.elapsed().plus(duration);
        while (time.elapsed().compareTo(end) < 0) {
            guard.tick();
            time.pass(Duration.ofMillis(250));
        }
    }

    @Test
    void probesNobodyWhileWritesAreConfirmed() {
        assertThat(probes).isZero();
        assertThat(child).isEmpty();
        assertThat(guard.unconfirmedWrites()).isZero();
    }

    @Test
    void writesOnlyWhileTheStoreDoesNot() throws InterruptedException {
        buckets.confirmations = 0;
        for (int period = 0; period < 20; period++) {
            guard.recordStoreWrite(time.elapsed().minusMillis(100).toNanos());
            tick(Duration.ofMillis(250));
        }
        assertThat(buckets.confirmations).isZero();
        assertThat(probes).isZero();
        assertThat(guard.sinceConfirmed()).isEqualTo(Duration.ofMillis(350));

        tick(Duration.ofSeconds(2));
        assertThat(buckets.confirmations).isEqualTo(4);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 125, 249, 250})
    void noticesAPartitionAsSoonAfterAWriteOfTheStore(int millisBeforeCheck) throws InterruptedException {
        Duration partitionedAt = time.elapsed().minusMillis(millisBeforeCheck);
        guard.recordStoreWrite(partitionedAt.toNanos());
        buckets.quorum = false;
        others = ProbeResult.Status.UNREACHABLE;
        guard.tick();
        while (child.isEmpty()) {
            time.pass(Duration.ofMillis(250));
            guard.tick();
            assertThat(time.elapsed().minus(partitionedAt)).isLessThan(Duration.ofMillis(2500));
        }
    }

    @Test
    void writeOfTheStoreFromBeforeAProbeDoesNotDelayTheStop() throws InterruptedException {
        Duration partitionedAt = time.elapsed();
        buckets.quorum = false;
        others = ProbeResult.Status.UNREACHABLE;
        while (probes == 0) {
            tick(Duration.ofMillis(1));
        }
        guard.recordStoreWrite(partitionedAt.toNanos());
        guard.tick();

        assertThat(child).singleElement().asString().startsWith("suspend");
    }

    @Test
    void stopsTheServerWithinTwoAndAHalfSecondsOfAPartitionAndRestartsItLater() throws InterruptedException {
        while (!guard.sinceConfirmed().isZero()) {
            guard.tick();
            time.pass(Duration.ofMillis(guard.sinceConfirmed().isZero() ? 0 : 250));
        }
        buckets.quorum = false; // at the worst moment, right after a write was acknowledged
        others = ProbeResult.Status.UNREACHABLE;
        Duration partitionedAt = time.elapsed();
        while (child.isEmpty()) {
            time.pass(Duration.ofMillis(250));
            guard.tick();
            assertThat(time.elapsed().minus(partitionedAt)).isLessThan(Duration.ofMillis(2500));
        }

        assertThat(child).hasSize(1);
        assertThat(child.get(0))
                .startsWith("suspend no quorum has confirmed a write for ")
                .endsWith("127.0.0.1:2 cannot be reached, 127.0.0.1:3 cannot be reached");
        assertThat(guard.suspended()).isPresent();

        tick(Duration.ofSeconds(20));
        assertThat(child).hasSize(1);

        others = ProbeResult.Status.REACHABLE;
        tick(Duration.ofMillis(250));
        assertThat(child).hasSize(2).endsWith("resume");
        assertThat(guard.suspended()).isEmpty();
        assertThat(guard.suspensions()).isEqualTo(1);
    }

    @Test
    void partitionRightAfterTheOpeningIsDetected() throws InterruptedException {
        buckets.quorum = false;
        begin(guard(1, 2, 3));
        others = ProbeResult.Status.UNREACHABLE;
        tick(Duration.ofSeconds(2));
        assertThat(child).hasSize(1);
    }

    /** Returns the report of a restarted server with Raft groups of the given size. */
    private void opening(int clusterSize) throws InterruptedException {
        servers.reports = List.of(new ServerReport("n1", "ID", "2.15.1", "", clusterSize, List.of(), Map.of()));
        servers.peers = Optional.of(Set.of());
        buckets.quorum = false;
        guard = guard(1, 2, 3);
        guard.opening();
        guard.begin();
    }

    @Test
    void stopsAServerThatIsStartedInAPartitionAndRestartsItLater() throws InterruptedException {
        others = ProbeResult.Status.UNREACHABLE;
        opening(3);
        tick(Duration.ofSeconds(1));
        assertThat(child).hasSize(1);
        assertThat(child.get(0)).startsWith("suspend the store has not opened for ");
        servers.reports = List.of();
        tick(Duration.ofSeconds(5));
        assertThat(child).hasSize(1);
        assertThat(guard.unconfirmedWrites()).isZero();

        others = ProbeResult.Status.REACHABLE;
        tick(Duration.ofMillis(250));
        assertThat(child).hasSize(2).endsWith("resume");
        buckets.quorum = true;
        guard.opened();
        tick(Duration.ofSeconds(20));
        buckets.quorum = false;
        others = ProbeResult.Status.UNREACHABLE;
        tick(Duration.ofSeconds(3));
        assertThat(child).as("a partition after the opening").hasSize(3);
    }

    @Test
    void keepsAStartedServerIfPeersMayBeReachableOrNothingIsKnown() throws InterruptedException {
        others = ProbeResult.Status.UNREACHABLE;
        for (int clusterSize : new int[] {0, 5}) {
            opening(clusterSize);
            tick(Duration.ofSeconds(12));
        }
        others = ProbeResult.Status.REFUSED;
        opening(3);
        tick(Duration.ofSeconds(12));
        assertThat(child).isEmpty();
    }

    @Test
    void keepsTheServerWhenThePeersAreStopped() throws InterruptedException {
        buckets.quorum = false;
        others = ProbeResult.Status.REFUSED;
        tick(Duration.ofSeconds(20));
        assertThat(child).isEmpty();
        assertThat(guard.unconfirmedWrites()).isPositive();
    }
}
