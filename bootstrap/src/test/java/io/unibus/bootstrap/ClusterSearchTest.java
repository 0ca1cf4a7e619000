package io.unibus.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClusterSearchTest {
    private static final String UNFOUNDED = ClusterNames.unfounded("unibus");
    private static final String FOUNDED = ClusterNames.founded(UNFOUNDED, "0123456789abcdef".repeat(2));

    private static ProbeResult greets(String cluster, boolean hasStore) {
        return new ProbeResult(
                new PeerAddress("10.0.0.2", 6222), ProbeResult.Status.REACHABLE, "b", "ID", cluster, hasStore);
    }

    private static ProbeResult blocked(String host) {
        return ProbeResult.without(new PeerAddress(host, 6222), ProbeResult.Status.UNREACHABLE);
    }

    private static String choice(String configured, ProbeResult... routes) {
        return ClusterSearch.nameToMeetUnder(configured, ClusterNames.unfounded(configured), List.of(routes), Map.of());
    }

    private static String choiceWhenCalledBy(String caller, ProbeResult route) {
        return ClusterSearch.nameToMeetUnder("unibus", UNFOUNDED, List.of(route), Map.of(caller, FOUNDED));
    }

    @Test
    void foundersNeverKeepTheNameOfTheirMeeting() {
        assertThat(FOUNDED).isEqualTo("unibus-0123456789abcdef");
        for (String meeting : List.of("unibus", FOUNDED, ClusterNames.unfounded(FOUNDED))) {
            assertThat(ClusterNames.founded(meeting, "f".repeat(32))).isEqualTo("unibus-ffffffffffffffff");
        }
    }

    @Test
    void nodeWithoutANameLearnsAny() {
        for (String name : List.of(FOUNDED, "unibus", "second", ClusterNames.unfounded("second"))) {
            assertThat(choice("unibus", greets(UNFOUNDED, false), greets(name, false)))
                    .isEqualTo(name);
        }
    }

    @Test
    void nodeWithANameLearnsOnlyNamesThatBeginSo() {
        assertThat(choice("second", greets(FOUNDED, true), greets(UNFOUNDED, false)))
                .isEqualTo("second+new");
        assertThat(choice("second", greets("second", true))).isEqualTo("second");
        assertThat(choice("second", greets("second-0123456789abcdef", true))).isEqualTo("second-0123456789abcdef");
    }

    @Test
    void runningServersCountMost() {
        assertThat(choice("unibus", greets("second", false), greets(FOUNDED, true)))
                .isEqualTo(FOUNDED);
        assertThat(choice("unibus", greets("second", true), greets(FOUNDED, true), greets(FOUNDED, true)))
                .isEqualTo(FOUNDED);
    }

    @Test
    void callerCountsOnlyInPlaceOfARouteThatCannotBeDialed() {
        assertThat(choiceWhenCalledBy("10.0.0.2", blocked("10.0.0.2"))).isEqualTo(FOUNDED);
        assertThat(choiceWhenCalledBy("10.0.0.9", blocked("10.0.0.2"))).isEqualTo(UNFOUNDED);
        assertThat(choiceWhenCalledBy("10.0.0.2", greets(UNFOUNDED, false))).isEqualTo(UNFOUNDED);
        assertThat(choiceWhenCalledBy("127.0.0.1", blocked("127.0.0.1"))).isEqualTo(UNFOUNDED);
    }
}
