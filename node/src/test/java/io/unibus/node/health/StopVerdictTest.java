package io.unibus.node.health;

import static io.unibus.node.health.Reports.BUCKETS;
import static io.unibus.node.health.Reports.survey;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.bootstrap.PeerId;
import io.unibus.bootstrap.ServerReport;
import io.unibus.bootstrap.health.ReplicaSurvey;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StopVerdictTest {
    private static final List<String> HISTORY = List.of(Reports.HISTORY);
    private static final ReplicaSurvey WHOLE = survey(BUCKETS, 5, 5, 5);

    @Test
    void anyNodeOfAWholeClusterMayStop() {
        for (String node : List.of("n1", "n2", "n3")) {
            assertThat(StopVerdict.of(node, WHOLE, survey(HISTORY, 9, 9, 9)).reasons())
                    .isEmpty();
        }
    }

    @Test
    void nodeThatHasJustDiedIsMissingAlthoughTheLeaderCallsItCurrent() {
        assertThat(StopVerdict.of("n2", survey(BUCKETS, 5, 5), survey(HISTORY, 9, 9))
                        .reasons())
                .containsExactly(
                        "The meta group, which places buckets and histories, would have no quorum: the replica on n3 is missing.",
                        "All buckets would have no quorum: the replica on n3 is missing.",
                        "The history of room room would have no quorum: the replica on n3 is missing.");
    }

    @Test
    void nodeThatJoinsTheOthersMayNotStop() {
        ReplicaSurvey buckets = WHOLE.withRoutes(Reports.ONE_GAP);
        ReplicaSurvey histories = survey(HISTORY, 9, 9, 9).withRoutes(Reports.ONE_GAP);

        assertThat(StopVerdict.of("n2", buckets, histories).reasons())
                .hasSize(3)
                .allMatch(reason -> reason.endsWith("would have no quorum: there is no route between n1 and n3."));
        assertThat(StopVerdict.of("n1", buckets, histories).isSafe()).isTrue();
        assertThat(StopVerdict.of("n3", buckets, histories).isSafe()).isTrue();
    }

    @Test
    void onlyTheNodeThatIsBehindMayStop() {
        ReplicaSurvey behind = survey(HISTORY, 9, 9, 8);

        assertThat(StopVerdict.of("n1", WHOLE, behind).reasons())
                .containsExactly("The history of room room would have no quorum: the replica on n3 is behind.");
        assertThat(StopVerdict.of("n3", WHOLE, behind).isSafe()).isTrue();
        assertThat(StopVerdict.of("id:" + PeerId.of("n1"), WHOLE, behind).isSafe())
                .isFalse();
    }

    @Test
    void underWritesAReplicaKeepsUpIfItGetsWhatTheLeaderHadBefore() {
        List<ServerReport> first = Reports.of(HISTORY, 100, 99, 60);

        assertThat(StopVerdict.of("n1", WHOLE, ReplicaSurvey.of(first, Reports.of(HISTORY, 200, 198, 100)))
                        .isSafe())
                .isTrue();
        assertThat(StopVerdict.of("n1", WHOLE, ReplicaSurvey.of(first, Reports.of(HISTORY, 200, 198, 99)))
                        .isSafe())
                .isFalse();
    }

    @Test
    void whatIsNotReportedIsNotSafe() {
        assertThat(StopVerdict.of("n1", WHOLE, survey(List.of(), 0, 0)).reasons())
                .containsExactly("Not all nodes have reported their histories in time.");
        assertThat(StopVerdict.of("n1", survey(List.of(), 0, 0, 0), survey(List.of(), 0, 0, 0))
                        .reasons())
                .containsExactly("All buckets would have no quorum: no node that answers has a replica.");
        assertThat(StopVerdict.of("n1", survey(BUCKETS), survey(HISTORY)).isSafe())
                .isFalse();
    }
}
