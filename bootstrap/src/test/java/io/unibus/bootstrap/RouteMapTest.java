package io.unibus.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.bootstrap.RouteMap.Gap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RouteMapTest {
    @Test
    void eachServerSeesAMissingRoute() {
        RouteMap all = Meshes.without(3, "n1 n3");

        assertThat(Meshes.names(3))
                .allSatisfy(
                        server -> assertThat(Meshes.seenBy(server, all).gaps()).containsExactly(new Gap("n1", "n3")));
    }

    @Test
    void serverThatNobodyHearsLeavesNoGap() {
        assertThat(Meshes.seenBy("n1", Meshes.without(3, "n1 n3", "n2 n3")).gaps())
                .isEmpty();
    }

    @Test
    void routeOfTwoSilentServersIsMissingOnlyInTheWorstCase() {
        RouteMap routes = new RouteMap(Map.of("n2", Set.of("n1", "n3")));

        assertThat(routes.gaps()).isEmpty();
        assertThat(routes.assumingWorstOf(Meshes.names(3)).gaps()).containsExactly(new Gap("n1", "n3"));
    }

    @ParameterizedTest
    @CsvSource({
        "3, '', 1",
        "3, n1 n3, 0",
        "3, n1 n2;n1 n3;n2 n3, -1",
        "5, '', 2",
        "5, n1 n5, 1",
        "5, n1 n2;n3 n4, 0",
        "5, n1 n3;n1 n4;n1 n5, 1"
    })
    void toleranceCountsOnlyConnectedMajorities(int size, String gaps, int expected) {
        RouteMap routes = Meshes.without(size, gaps.split(";"));

        assertThat(routes.tolerance(Meshes.names(size), Quorum.majority(size))).isEqualTo(expected);
    }

    @Test
    void commonNeighborDoesNotConnectTwoServers() {
        RouteMap routes = Meshes.without(5, "n1 n3");

        assertThat(routes.connects(List.of("n1", "n2", "n3"), 3)).isFalse();
        assertThat(routes.connects(List.of("n1", "n2", "n3", "n4"), 3)).isTrue();
    }
}
