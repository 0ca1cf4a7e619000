package io.unibus.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.bootstrap.ProbeResult.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the dialer of n2. The server at an address has the name of its host. */
final class RouteDialerTest {
    private final FakeTime time = new FakeTime();
    private final FakeServers servers = new FakeServers();
    private final Map<String, Status> ports = new HashMap<>();
    private final List<String> probed = new ArrayList<>();

    /** Each change, as its second and the hosts that are dialed from then on. */
    private final List<String> changes = new ArrayList<>();

    private String clusterOfOthers = "c";
    private int refusedChanges;
    private RouteDialer dialer = dialerOf("n1", "n3");

    @Test
    void wholeClusterIsNeitherProbedNorChanged() {
        pass(60, "n1", "n3");

        assertThat(probed).isEmpty();
        assertThat(changes).isEmpty();
    }

    @Test
    void greaterNameLeavesTheDialingToTheOtherAndStepsInAgain() {
        pass(30, "n3");

        assertThat(changes).containsExactly("4 [n3]", "10 [n1, n3]", "22 [n3]", "28 [n1, n3]");
    }

    @Test
    void lesserNameDialsAllTheTime() {
        pass(20, "n1");

        assertThat(changes).isEmpty();
    }

    @Test
    void lastingRouteEndsThePause() {
        pass(4, "n3");
        pass(60, "n1", "n3");

        assertThat(changes).containsExactly("4 [n3]", "7 [n1, n3]");
    }

    @Test
    void shortLivedRouteIsNotClosedAndDoesNotRestartTheCycle() {
        pass(3, "n3");
        pass(1, "n1", "n3");
        pass(1, "n3");

        assertThat(changes).containsExactly("5 [n3]");
    }

    @ParameterizedTest
    @EnumSource(value = Status.class, names = "REACHABLE", mode = EnumSource.Mode.EXCLUDE)
    void serverThatDoesNotGreetIsDialedAllTheTime(Status status) {
        ports.put("n1", status);
        pass(60, "n3");

        assertThat(changes).isEmpty();
    }

    @Test
    void serverOfAnotherClusterGetsNoTurn() {
        clusterOfOthers = "other";
        pass(60, "n3");

        assertThat(changes).isEmpty();
    }

    @Test
    void ownAddressBehindAWildcardIsProbedOnce() {
        dialer = dialerOf("n1", "n2", "n3");
        pass(60, "n1", "n3");

        assertThat(probed).containsExactly("n1", "n2", "n3");
        assertThat(changes).isEmpty();
    }

    @Test
    void unlistedServerDoesNotHideALostRoute() {
        pass(5, "n1", "n3", "n4");
        pass(4, "n3", "n4");

        assertThat(changes).containsExactly("9 [n3]");
    }

    @Test
    void changeThatFailedIsUndoneLikeAnyOther() {
        refusedChanges = 3;
        pass(4, "n3");
        pass(60, "n1", "n3");

        assertThat(changes).containsExactly("7 [n1, n3]");
    }

    private void pass(int seconds, String... connected) {
        servers.peers = Optional.of(Set.of(connected));
        for (int second = 0; second < seconds; second++) {
            time.pass(Duration.ofSeconds(1));
            dialer.check();
        }
    }

    private RouteDialer dialerOf(String... hosts) {
        List<PeerAddress> routes =
                List.of(hosts).stream().map(host -> new PeerAddress(host, 6222)).toList();
        return new RouteDialer("n2", "c", routes, servers, this::probe, this::dial, time.timing());
    }

    private CompletableFuture<ProbeResult> probe(PeerAddress peer) {
        probed.add(peer.host());
        Status status = ports.getOrDefault(peer.host(), Status.REACHABLE);
        return CompletableFuture.completedFuture(
                status == Status.REACHABLE
                        ? new ProbeResult(peer, status, peer.host(), "ID", clusterOfOthers, true)
                        : ProbeResult.without(peer, status));
    }

    private void dial(List<PeerAddress> routes) {
        if (refusedChanges-- > 0) {
            throw new IllegalStateException("no answer");
        }
        changes.add(time.elapsed().toSeconds() + " "
                + routes.stream().map(PeerAddress::host).toList());
    }
}
