package io.unibus.bootstrap.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.bootstrap.FakeTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeartbeatTableTest {
    private final FakeTime time = new FakeTime();
    private final HeartbeatTable table = new HeartbeatTable(
            "n1", "i1", "1.0", "soft", () -> time.timing().nanoTime().getAsLong());

    private void hear(String name, String instance, String version, Duration clockOffset) {
        Instant now = time.instant();
        table.heard(
                new Heartbeat(
                        name,
                        instance,
                        version,
                        3,
                        now.plus(clockOffset),
                        "http://h",
                        "nats://h",
                        List.of(),
                        "S",
                        "soft",
                        now,
                        RecordKind.LEAST_LEVEL,
                        0),
                now);
    }

    private void hear(String name, String instance) {
        hear(name, instance, "1.0", Duration.ZERO);
    }

    @Test
    void aNodeIsAliveForThreeSeconds() {
        hear("n2", "a");
        assertThat(table.alive()).extracting(Heartbeat::name).containsExactly("n2");

        time.pass(Duration.ofSeconds(3));
        assertThat(table.alive()).isEmpty();
    }

    @Test
    void nodeThatIsTooOldMustBeStopped() {
        Instant now = time.instant();
        table.heard(new Heartbeat("n2", "a", "0.3.0", 3, now, "", "", List.of(), "S", "soft", now, 3, 0), now);

        assertThat(table.problems().values())
                .containsExactly(
                        "node n2 has version 0.3.0, this one 1.0: it is too old for this cluster, so stop it now and upgrade it");
    }

    @Test
    void ownHeartbeatsDoNotCount() {
        hear("n1", "i1");
        assertThat(table.alive()).isEmpty();
        assertThat(table.problems()).isEmpty();
    }

    @Test
    void anotherInstanceOfTheOwnNameIsAProblem() {
        hear("n1", "other");
        assertThat(table.problems().values())
                .containsExactly("another node is also named n1 (http://h); names are unique in a cluster (--name)");
    }

    @Test
    void twoNodesWithOneNameAreAProblemOnlyWhileBothRun() {
        hear("n2", "a");
        time.pass(Duration.ofMillis(500));
        hear("n2", "b");
        assertThat(table.problems()).as("a restart").isEmpty();

        time.pass(Duration.ofMillis(500));
        hear("n2", "a");
        assertThat(table.problems().values()).containsExactly("two nodes are named n2 (--name)");
    }

    @Test
    void aWrongClockIsAProblemFromItsThirdHeartbeatOn() {
        hear("n2", "a", "1.0", Duration.ofSeconds(-95));
        hear("n2", "a", "1.0", Duration.ofSeconds(-95));
        assertThat(table.problems()).isEmpty();

        hear("n2", "a", "1.0", Duration.ofSeconds(-95));
        assertThat(table.problems().values())
                .containsExactly(
                        "the clock of node n2 is 95 s behind this node's; signed requests are refused at 30 s");
    }

    @Test
    void oneLateHeartbeatIsNoWrongClock() {
        hear("n2", "a");
        hear("n2", "a", "1.0", Duration.ofSeconds(-40));
        hear("n2", "a");
        assertThat(table.problems()).isEmpty();
    }

    @Test
    void wrongClockOfASilentNodeStaysAProblemForAMinuteOrUntilItsNextProcess() {
        for (int i = 0; i < 3; i++) {
            hear("n2", "a", "1.0", Duration.ofSeconds(-95));
            hear("n3", "b", "1.0", Duration.ofSeconds(95));
        }
        time.pass(Duration.ofSeconds(10));
        assertThat(table.problems()).hasSize(2);

        hear("n2", "c");
        assertThat(table.problems().values()).singleElement().asString().contains("n3");

        time.pass(Duration.ofSeconds(50));
        assertThat(table.problems()).isEmpty();
    }

    @Test
    void anotherVersionIsAProblem() {
        hear("n2", "a", "2.0", Duration.ZERO);
        assertThat(table.problems().values()).containsExactly("node n2 has version 2.0, this one 1.0");
    }

    @Test
    void anotherModeOfAuthenticationIsAProblem() {
        Instant now = time.instant();
        table.heard(
                new Heartbeat("n2", "a", "1.0", 3, now, "http://h", "nats://h", List.of(), "S", "off", now, 1, 0), now);
        assertThat(table.problems().values())
                .containsExactly(
                        "node n2 has bus-auth off, this one soft: the cluster is as open as its most open node");
    }

    @Test
    void heartbeatSurvivesEncodingAndDecoding() {
        Instant now = Instant.parse("2026-01-02T03:04:05.678Z");
        Heartbeat heartbeat = new Heartbeat(
                "n", "i", "v", 5, now, "http://h:1", "nats://h:2", List.of("nats://g:3"), "", "soft", now, 3, 2);
        assertThat(Heartbeat.parse(heartbeat.toJson())).contains(heartbeat);
        String earlier = new String(heartbeat.toJson(), java.nio.charset.StandardCharsets.UTF_8)
                .replace("\"nats\":\"nats://h:2\",", "");
        assertThat(Heartbeat.parse(earlier.getBytes(java.nio.charset.StandardCharsets.UTF_8)))
                .hasValueSatisfying(node -> assertThat(node.nats()).isEmpty());
        assertThat(Heartbeat.parse("{\"name\":1}".getBytes(java.nio.charset.StandardCharsets.UTF_8)))
                .isEmpty();
    }
}
