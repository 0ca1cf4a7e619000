package io.unibus.bootstrap.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.bootstrap.FakeBuckets;
import io.unibus.bootstrap.FakeServers;
import io.unibus.bootstrap.FakeTime;
import io.unibus.bootstrap.Meshes;
import io.unibus.bootstrap.ReplicaReport;
import io.unibus.bootstrap.RouteMap;
import io.unibus.bootstrap.ServerReport;
import io.unibus.bootstrap.StreamReport;
import io.unibus.store.records.Bucket;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReplicaKeeperTest {
    private final FakeServers servers = new FakeServers();
    private final FakeBuckets buckets = new FakeBuckets();
    private final FakeTime time = new FakeTime();

    private ReplicaKeeper keeper(String name, int replicas, int... others) {
        List<Heartbeat> heartbeats = Arrays.stream(others)
                .mapToObj(wanted -> new Heartbeat(
                        "n", "i", "v", wanted, Instant.EPOCH, "", "", List.of(), "", "off", Instant.EPOCH, 1, 0))
                .toList();
        return new ReplicaKeeper(name, replicas, servers, buckets, () -> heartbeats, time);
    }

    /** Lets the given servers answer. Every bucket has one replica, on n1, which also leads the meta group. */
    private void answering(String... names) {
        Map<String, StreamReport> streams = new HashMap<>();
        for (Bucket bucket : Bucket.values()) {
            streams.put(
                    bucket.stream(), new StreamReport("n1", 1, List.of(), new StreamReport.Digest(0, 0, 0, 0, 0, 0)));
        }
        List<ReplicaReport> followers = Stream.of("n2", "n3")
                .map(name -> new ReplicaReport(name, true, false, Duration.ZERO, 0))
                .toList();
        servers.reports = Arrays.stream(names)
                .map(name -> new ServerReport(
                        name, name, "2.15.1", "n1", 3, followers, name.equals("n1") ? streams : Map.of()))
                .toList();
    }

    @Test
    void theNodeOfTheMetaLeaderRaisesEveryBucket() {
        answering("n1", "n2", "n3");
        keeper("n1", 3, 3, 3).check();
        assertThat(buckets.changes).hasSize(5).allMatch(change -> change.matches("configure \\w+ 3"));
    }

    @Test
    void otherNodesChangeNothing() {
        answering("n1", "n2", "n3");
        ReplicaKeeper keeper = keeper("n2", 3, 3, 3);
        keeper.check();
        assertThat(buckets.changes).isEmpty();
        assertThat(keeper.state().degraded()).containsExactly("all buckets: 1 of 3 replicas, waiting for servers");
    }

    @Test
    void onlyRoutesBetweenMembersCountAlsoWhileTheMetaLeaderIsSilent() {
        ReplicaKeeper keeper = keeper("n3", 3, 3, 3);
        servers.routes = Meshes.without(4, "n1 n3", "n3 n4");
        answering("n1", "n2", "n3");
        keeper.check();
        answering("n2", "n3");
        keeper.check();

        assertThat(keeper.state().routes().gaps()).containsExactly(new RouteMap.Gap("n1", "n3"));
    }

    @Test
    void nothingIsRaisedBeforeTheServersAreThere() {
        answering("n1", "n2");
        keeper("n1", 3, 3).check();
        assertThat(buckets.changes).isEmpty();
    }

    @Test
    void theSizeOfTheClusterIsRememberedWhenNobodyAnswers() {
        ReplicaKeeper keeper = keeper("n1", 3, 3);
        assertThat(keeper.membership().sizeOr(4)).isEqualTo(4);
        answering("n1", "n2", "n3");
        keeper.check();
        servers.reports = List.of();
        keeper.check();
        assertThat(keeper.membership().sizeOr(4)).isEqualTo(3);
    }

    @Test
    void highestNumberThatALiveNodeWantsCounts() {
        answering("n1", "n2", "n3");
        keeper("n1", 1, 3, 1).check();
        assertThat(buckets.changes).hasSize(5);
    }

    @Test
    void problemThatIsGoneWhenAskedAgainIsNone() {
        answering("n1", "n2", "n3");
        ReplicaKeeper keeper = keeper("n2", 1);
        keeper.check();
        assertThat(keeper.state().isDegraded()).isFalse();
        servers.earlierReports.add(List.of());
        keeper.check();
        assertThat(keeper.state().isDegraded()).isFalse();
        servers.reports = List.of();
        keeper.check();
        assertThat(keeper.state().isDegraded()).isTrue();
    }

    @Test
    void problemIsNotOverWhenItBecomesAnother() {
        ReplicaKeeper keeper = keeper("n1", 3);
        keeper.believed(List.of("2 of 3"));
        keeper.believed(List.of("2 of 3"));
        assertThat(keeper.believed(List.of("2 of 3"))).containsOnlyKeys("2 of 3");
        keeper.believed(List.of("1 of 3"));
        assertThat(keeper.believed(List.of("1 of 3"))).containsOnlyKeys("2 of 3");
        assertThat(keeper.believed(List.of("1 of 3"))).containsOnlyKeys("1 of 3");
        assertThat(keeper.believed(List.of())).isEmpty();
    }
}
