package io.unibus.bootstrap.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.bootstrap.FakeBuckets;
import io.unibus.bootstrap.FakeServers;
import io.unibus.bootstrap.FakeTime;
import io.unibus.bootstrap.PeerAddress;
import io.unibus.bootstrap.ProbeResult;
import io.unibus.bootstrap.ServerReport;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class IsolationWatchTest {
    private final FakeTime time = new FakeTime();
    private final FakeBuckets buckets = new FakeBuckets();
    private final FakeServers servers = new FakeServers();
    private List<ProbeResult> others = List.of();
    private PeerService service = PeerService.FULL;
    private final IsolationWatch watch = new IsolationWatch(
            buckets,
            servers,
            () -> others,
            () -> others.size() + 1,
            new SplitWatch("n1", () -> ClusterState.unknown(Instant.EPOCH, 3), time.timing()),
            found -> service = found,
            time.timing());

    @ParameterizedTest
    @CsvSource({
        "0, UNREACHABLE UNREACHABLE, true, true",
        "1, REACHABLE UNREACHABLE UNREACHABLE UNREACHABLE, true, true",
        "2, UNREACHABLE UNREACHABLE, false, false", // the routes stand
        "0, REFUSED REFUSED, false, false",
        "0, REFUSED UNREACHABLE, false, false",
        "3, REFUSED REACHABLE REACHABLE REACHABLE, false, false",
        "1, REACHABLE UNREACHABLE, false, true", // an election, or a cut of only the path to the leader
        "0, PAUSED PAUSED, false, true",
        "0, UNKNOWN UNKNOWN, false, true"
    })
    void nodeWithoutQuorumIsIsolatedIfAMajorityMayWorkOutOfReach(
            int routes, String probes, boolean atOnce, boolean inTheEnd) throws InterruptedException {
        watch.opened();
        loseQuorum(routes, probes);
        assertThat(isIsolatedAfter(1)).isEqualTo(atOnce);
        assertThat(isIsolatedAfter(9)).isEqualTo(atOnce);
        assertThat(isIsolatedAfter(60)).isEqualTo(inTheEnd);
        buckets.quorum = true;
        assertThat(isIsolatedAfter(1)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "0, REFUSED REFUSED, LAST_RESORT",
        "0, REFUSED UNREACHABLE, LAST_RESORT",
        "1, REACHABLE REFUSED REFUSED REFUSED, LAST_RESORT",
        "1, REACHABLE REFUSED, FULL" // an election
    })
    void nodeAmongRefusedPortsAdvisesItsPeersToLookElsewhere(int routes, String probes, PeerService inTheEnd)
            throws InterruptedException {
        watch.opened();
        loseQuorum(routes, probes);
        assertThat(serviceAfter(9)).isEqualTo(PeerService.FULL);
        assertThat(serviceAfter(2)).isEqualTo(inTheEnd);
        buckets.quorum = true;
        assertThat(serviceAfter(1)).isEqualTo(PeerService.FULL);
    }

    @Test
    void isolationOutlastsPortsThatAreRefusedAndSilentByTurns() throws InterruptedException {
        watch.opened();
        for (int round = 0; round < 5; round++) {
            loseQuorum(0, "UNREACHABLE UNREACHABLE");
            assertThat(isIsolatedAfter(1)).isTrue();
            loseQuorum(0, "REFUSED UNREACHABLE");
            assertThat(isIsolatedAfter(5)).isTrue();
        }
        assertThat(serviceAfter(5)).isEqualTo(PeerService.LAST_RESORT);
    }

    @Test
    void majorityWithSlowDisksKeepsItsPeersWhileAHostIsOff() throws InterruptedException {
        watch.opened();
        loseQuorum(1, "REACHABLE UNREACHABLE");
        buckets.quorum = true;
        buckets.writeTime = Duration.ofSeconds(2);
        for (int second = 0; second < 30; second++) {
            assertThat(isIsolatedAfter(1)).isFalse();
        }
    }

    @Test
    void routesThatCloseOneAfterTheOtherDoNotDelayTheIsolation() throws InterruptedException {
        watch.opened();
        buckets.silence = time::pass;
        loseQuorum(1, "UNREACHABLE UNREACHABLE");
        assertThat(isIsolatedAfter(1)).isFalse();
        Duration firstClosed = time.elapsed();

        loseQuorum(0, "UNREACHABLE UNREACHABLE");
        time.pass(Duration.ofMillis(500));
        watch.check();

        assertThat(service).isEqualTo(PeerService.NONE);
        assertThat(time.elapsed().minus(firstClosed)).isEqualTo(Duration.ofSeconds(1));
    }

    @Test
    void nodeIsIsolatedIfNoAnswerPassesItsRoutes() throws InterruptedException {
        watch.opened();
        loseQuorum(2, "REACHABLE REACHABLE");
        servers.reports = List.of(new ServerReport("n1", "ID", "2.15.1", "", 3, List.of(), Map.of()));
        assertThat(isIsolatedAfter(10)).isFalse();
        assertThat(isIsolatedAfter(10)).isTrue();
    }

    @Test
    void openingNodeIsIsolatedWithoutAWrite() throws InterruptedException {
        loseQuorum(0, "UNREACHABLE UNREACHABLE");
        assertThat(isIsolatedAfter(1)).isTrue();
        assertThat(buckets.confirmations).isZero();
    }

    @Test
    void silentServerChangesNothing() throws InterruptedException {
        loseQuorum(0, "UNREACHABLE UNREACHABLE");
        assertThat(isIsolatedAfter(1)).isTrue();
        servers.peers = Optional.empty();
        assertThat(isIsolatedAfter(60)).isTrue();
    }

    @Test
    void writeOfTheStoreSparesAnOwnOne() throws InterruptedException {
        watch.opened();
        time.pass(Duration.ofSeconds(5));
        watch.recordWrite(time.elapsed().toNanos());
        watch.check();
        assertThat(buckets.confirmations).isZero();
    }

    private void loseQuorum(int routes, String probes) {
        buckets.quorum = false;
        servers.peers = Optional.of(Set.copyOf(List.of("n2", "n3", "n4").subList(0, routes)));
        others = Arrays.stream(probes.split(" "))
                .map(status -> ProbeResult.without(new PeerAddress("host", 6222), ProbeResult.Status.valueOf(status)))
                .toList();
    }

    private boolean isIsolatedAfter(int seconds) throws InterruptedException {
        return serviceAfter(seconds) == PeerService.NONE;
    }

    private PeerService serviceAfter(int seconds) throws InterruptedException {
        for (int i = 0; i < seconds; i++) {
            time.pass(Duration.ofSeconds(1));
            watch.check();
        }
        return service;
    }
}
