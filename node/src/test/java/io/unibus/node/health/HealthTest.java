package io.unibus.node.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.bootstrap.health.ClusterState;
import io.unibus.bootstrap.health.ReplicaSurvey;
import io.unibus.node.config.TlsMode;
import io.unibus.node.health.Health.Verdict;
import io.unibus.node.tls.NodeTls;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class HealthTest {
    private static final Map<String, String> READY = Map.of();
    private static final Map<String, String> NO_WRITE = Map.of("store", "the disk is full");

    private static ClusterState buckets(long... sequences) {
        return ClusterState.of(Instant.EPOCH, Reports.of(Reports.BUCKETS, sequences), 3);
    }

    private static HistoryState history(long... sequences) {
        ReplicaSurvey survey = Reports.survey(List.of(Reports.HISTORY), sequences);
        return HistoryState.of(
                Reports.ROOM, Objects.requireNonNull(survey.streams().get(Reports.HISTORY)), 3);
    }

    private static Health health(Map<String, String> failed, ClusterState state, HistoryState history) {
        Histories histories = new Histories(Instant.EPOCH, Map.of(Reports.ROOM, history));
        ClusterFacts facts =
                new ClusterFacts(state, histories.toleranceIn(state), List.of(), Map.of(), List.of(), Optional.empty());
        return Health.of(failed, Optional.of(facts), Optional.of(histories), List.of());
    }

    @Test
    void wholeClusterIsHealthy() {
        assertThat(health(READY, buckets(5, 5, 5), history(5, 5, 5)))
                .isEqualTo(new Health(
                        Verdict.HEALTHY, "The cluster works, and survives the loss of any one node.", List.of()));
    }

    @Test
    void withoutNamesTheVerdictAndTheSeveritiesStay() {
        List<Finding> named = Stream.of(
                        Finding.Kind.STORE, Finding.Kind.HISTORIES, Finding.Kind.DAMAGE, Finding.Kind.BACKUP)
                .map(kind -> Finding.critical(kind, "Room payroll fails.", "Look at payroll."))
                .toList();
        Health health =
                Health.of(READY, Optional.empty(), Optional.empty(), named).withoutNames();

        assertThat(health.verdict()).isEqualTo(Verdict.DEGRADED);
        assertThat(health.problems()).hasSize(4).allMatch(problem -> problem.severity() == Finding.Severity.CRITICAL);
        assertThat(health.toString()).doesNotContain("payroll");
    }

    @Test
    void missingRouteIsNamedAndCostsTheTolerance() {
        ClusterState state = ClusterState.of(Instant.EPOCH, Reports.of(Reports.BUCKETS, 5, 5, 5), Reports.ONE_GAP, 3);
        Health health = health(READY, state, history(5, 5, 5));

        assertThat(state.tolerance()).isZero();
        assertThat(health.verdict()).isEqualTo(Verdict.DEGRADED);
        assertThat(health.summary()).doesNotContain("survives");
        assertThat(health.problems())
                .extracting(Finding::text)
                .containsExactly("There is no route between n1 and n3, although both nodes run.");
    }

    @Test
    void nodeBehindAMissingRouteIsNotTakenForGone() {
        ClusterState state = ClusterState.of(Instant.EPOCH, Reports.of(Reports.BUCKETS, 5, 5), Reports.ONE_GAP, 3);
        Health health = health(READY, state, history(5, 5));

        assertThat(health.problems().toString())
                .contains("no route between n1 and n3")
                .doesNotContain("does not answer", "cluster remove");
        assertThat(state.degraded().toString())
                .contains("no route between n1 and n3")
                .doesNotContain("cluster remove");
    }

    @Test
    void absentNodeIsMissingAndNotAlsoBehind() {
        Health health = health(READY, buckets(5, 5), history(5, 5));

        assertThat(health.verdict()).isEqualTo(Verdict.DEGRADED);
        assertThat(health.summary()).isEqualTo("The cluster works, and the loss of one more node stops it.");
        assertThat(health.problems())
                .extracting(Finding::text)
                .containsExactly(
                        "Node n3 does not answer.",
                        "In all buckets, the replica on n3 is missing.",
                        "The only history has a replica that is missing or behind.");
        assertThat(health.problems().get(0).advice()).endsWith("unibus cluster remove n3");
    }

    @Test
    void toleranceCountsHistories() {
        Health health = health(READY, buckets(5, 5, 5), history(5, 5, 2));

        assertThat(health.verdict()).isEqualTo(Verdict.DEGRADED);
        assertThat(health.summary()).contains("a history would not survive the loss of one more node");
    }

    @Test
    void lostQuorumIsOneProblem() {
        Health health = health(NO_WRITE, buckets(5), history(5));

        assertThat(health.verdict()).isEqualTo(Verdict.NO_QUORUM);
        assertThat(health.problems())
                .extracting(Finding::text)
                .containsExactly("Only 1 of 3 nodes answers (n1), and a quorum needs 2.");
    }

    @Test
    void verdictFollowsReadinessWhateverTheServersLastReported() {
        assertThat(health(READY, buckets(5), history(5)).verdict()).isEqualTo(Verdict.DEGRADED);
        assertThat(health(NO_WRITE, buckets(5, 5, 5), history(5, 5, 5)).verdict())
                .isEqualTo(Verdict.NOT_READY);
    }

    @Test
    void historyIsReplicatingUnlessItOnlyLacksAnAbsentNode() {
        assertThat(history(5, 5, 2).isReplicating(buckets(5, 5, 5))).isTrue();
        assertThat(history(5, 5).isReplicating(buckets(5, 5))).isFalse();
        assertThat(history(5, 5).isReplicating(buckets(5, 5, 5)))
                .as("n3 is not absent: it is back, or was removed")
                .isTrue();
    }

    @Test
    void hostWithoutSpaceOrValidCertificateHasCriticalProblems() {
        assertThat(HostFindings.of(new DiskSpace(3L << 30, 1L << 40))).isEmpty();
        List<Finding> found = new ArrayList<>(HostFindings.of(new DiskSpace(1L << 30, 1L << 40)));
        found.addAll(HostFindings.of(new DiskSpace(1L << 20, 1L << 40)));
        found.addAll(HostFindings.of(
                new NodeTls.Report(TlsMode.FILES, Instant.EPOCH, List.of()), Instant.EPOCH.plusSeconds(1)));

        Health health = Health.of(READY, Optional.empty(), Optional.empty(), found);

        assertThat(health.verdict()).isEqualTo(Verdict.DEGRADED);
        assertThat(health.problems())
                .extracting(problem -> problem.severity() + " " + problem.text())
                .containsExactly(
                        "CRITICAL The disk of the data directory has only 1 MiB free.",
                        "CRITICAL The certificate expired on 1970-01-01T00:00:00Z.",
                        "WARNING The disk of the data directory has only 1024 MiB free.");
    }
}
