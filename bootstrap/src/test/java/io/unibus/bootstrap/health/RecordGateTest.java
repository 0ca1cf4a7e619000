package io.unibus.bootstrap.health;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.bootstrap.FakeTime;
import io.unibus.bootstrap.RouteMap;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Node n1 reads level 3, and hears the heartbeats of others as they are sent. */
class RecordGateTest {
    private static final RecordKind SECOND = new RecordKind("labels", 2);
    private static final RecordKind THIRD = new RecordKind("quotas", 3);
    private static final List<RecordKind> KINDS = List.of(SECOND, THIRD);

    private static final ClusterState ALL_ANSWER = state(Optional.of("n1"), List.of("n1", "n2", "n3"), List.of(), 3);
    private static final ClusterState N3_ABSENT = state(Optional.of("n1"), List.of("n1", "n2"), List.of("n3"), 3);

    private final FakeTime time = new FakeTime();
    private final HeartbeatTable table = new HeartbeatTable(
            "n1", "i1", "v", "off", () -> time.timing().nanoTime().getAsLong());
    private int remembered;

    @Test
    void kindWaitsForTheLastNodeThatCannotReadIt() {
        hear("n2", 3);
        hear("n3", 2);

        assertThat(gate(ALL_ANSWER)).isEqualTo(new RecordGate(3, 2, List.of("n3"), List.of("quotas")));
        assertThat(gate(ALL_ANSWER).mayWrite(SECOND)).isTrue();
        assertThat(gate(ALL_ANSWER).mayWrite(THIRD)).isFalse();

        hear("n3", 4);

        assertThat(gate(ALL_ANSWER)).isEqualTo(new RecordGate(3, 3, List.of(), List.of()));
        assertThat(gate(ALL_ANSWER).mayWrite(THIRD)).isTrue();
    }

    @Test
    void heartbeatWithoutALevelMeansTheFirst() {
        hear("n2", 3);
        hear("n3", 3);
        hear(heartbeat("n3", 3).replace(",\"record_level\":3", ""));

        assertThat(gate(ALL_ANSWER)).isEqualTo(new RecordGate(3, 1, List.of("n3"), List.of("labels", "quotas")));
    }

    @Test
    void absentNodeCountsWithItsLastLevel() {
        hear("n3", 2);
        time.pass(Duration.ofDays(1));
        hear("n2", 3);
        assertThat(table.problems()).isEmpty(); // forgets silent processes

        assertThat(gate(N3_ABSENT)).isEqualTo(new RecordGate(3, 2, List.of("n3"), List.of("quotas")));
    }

    @Test
    void nodeThatWasNeverHeardCountsAsOld() {
        hear("n2", 3);

        assertThat(gate(N3_ABSENT)).isEqualTo(new RecordGate(3, 1, List.of("n3"), List.of("labels", "quotas")));
    }

    @Test
    void nodeThatWasNeverHeardCountsWithTheRememberedLevel() {
        remembered = 3;
        hear("n2", 3);

        assertThat(gate(N3_ABSENT)).isEqualTo(new RecordGate(3, 3, List.of(), List.of()));
        assertThat(gate(ClusterState.unknown(Instant.EPOCH, 3)).cluster()).isEqualTo(3);
    }

    @Test
    void nodeThatGoesBackLowersTheRememberedLevel() {
        remembered = 3;
        hear("n3", 2);

        assertThat(gate(ALL_ANSWER)).isEqualTo(new RecordGate(3, 2, List.of("n3"), List.of("quotas")));
        assertThat(gate(ClusterState.unknown(Instant.EPOCH, 3)).cluster()).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"0, 3, 3", "1, 3, 3", "3, 1, 3", "3, 2, 2", "2, 3, 2", "4, 4, 3"})
    void lowestLevelThatARunningNodeRemembersCounts(int own, int other, int expected) {
        remembered = own;
        hear(heartbeat("n2", 4).replace("\"cluster_level\":0", "\"cluster_level\":" + other));

        assertThat(gate(N3_ABSENT).cluster()).isEqualTo(expected);
    }

    @Test
    void removedNodeDoesNotCount() {
        hear("n3", 1);
        time.pass(Duration.ofSeconds(3));
        hear("n2", 3);

        assertThat(gate(state(Optional.of("n1"), List.of("n1", "n2"), List.of(), 2))
                        .mayWrite(THIRD))
                .isTrue();
    }

    @Test
    void newNodeCountsFromItsFirstHeartbeat() {
        hear("n2", 3);
        hear("n3", 3);
        hear("n4", 1);

        assertThat(gate(ALL_ANSWER).behind()).containsExactly("n4");
    }

    @Test
    void allKindsWaitWhileNotAllNodesAreNamed() {
        hear("n2", 3);
        RecordGate closed = new RecordGate(3, 1, List.of(), List.of("labels", "quotas"));

        assertThat(gate(ClusterState.unknown(Instant.EPOCH, 3))).isEqualTo(closed);
        assertThat(gate(state(Optional.empty(), List.of("n1"), List.of(), 1))).isEqualTo(closed);
        assertThat(gate(state(Optional.of("n1"), List.of("n1", "n2"), List.of(), 3)))
                .isEqualTo(closed);
    }

    @Test
    void standaloneNodeWaitsForNobody() {
        assertThat(RecordGate.standalone(KINDS).mayWrite(THIRD)).isTrue();
    }

    private RecordGate gate(ClusterState state) {
        return RecordGate.inCluster("n1", remembered, KINDS, state, table.alive(), table.lastRecordLevels());
    }

    private void hear(String name, int level) {
        hear(heartbeat(name, level));
    }

    private void hear(String json) {
        table.heard(Heartbeat.parse(json.getBytes(UTF_8)).orElseThrow(), time.instant());
    }

    private String heartbeat(String name, int level) {
        Instant now = time.instant();
        return new String(
                new Heartbeat(name, name, "v", 3, now, "", "", List.of(), "", "off", now, level, 0).toJson(), UTF_8);
    }

    private static ClusterState state(Optional<String> leader, List<String> servers, List<String> absent, int size) {
        return new ClusterState(
                Instant.EPOCH, leader, servers, absent, size, 3, 3, 0, List.of(), RouteMap.UNKNOWN, List.of());
    }
}
