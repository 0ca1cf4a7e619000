package io.unibus.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.nats.client.Connection;
import io.unibus.bootstrap.health.Heartbeat;
import io.unibus.bootstrap.health.HeartbeatExchange;
import io.unibus.bootstrap.health.RecordKind;
import io.unibus.bootstrap.health.ReleaseGuard;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a node joins a running one only when it knows that its release is not too old. The test claims in that node's place. */
@SuppressWarnings({"NullAway.Init", "try"})
final class ReleaseGuardIT {
    private final TestCluster cluster;
    private final PeerProbes probes = new PeerProbes(Optional::empty);

    @TempDir
    private Path directory;

    private Connection connection;

    ReleaseGuardIT() throws IOException {
        cluster = new TestCluster(3);
    }

    @BeforeEach
    void givenARunningNodeThatAdmitsOthers() throws Exception {
        cluster.start(0);
        connection = cluster.control(0).connection();
        DiskRecord disk =
                DiskRecordFile.open(directory, /* mayHaveServed= */ true).record();
        byte[] claim =
                new JoinClaim("n2", "S", "127.0.0.1:2", disk, true, true, Optional.empty(), Set.of(), 0).toJson();
        connection
                .createDispatcher(question -> connection.publish(question.getReplyTo(), claim))
                .subscribe(JoinNegotiation.SUBJECT);
    }

    @AfterEach
    void end() throws Exception {
        probes.close();
        cluster.close();
    }

    @Test
    void nodeBelowTheLeastLevelIsNamedAndNotJoined() {
        try (HeartbeatExchange old = heartbeats("0.3.0", RecordKind.LEAST_LEVEL - 1)) {
            assertThatExceptionOfType(JoinRefusedException.class)
                    .isThrownBy(() -> join(HangLimit.DURATION))
                    .withMessageContainingAll(
                            "node n2 runs unibus 0.3.0", "stop all nodes, upgrade them, and start them")
                    .matches(refusal -> !refusal.diverged());
        }
    }

    @Test
    void nodeOfTheLeastLevelIsJoined() throws IOException {
        try (HeartbeatExchange other = heartbeats("0.4.0", RecordKind.LEAST_LEVEL)) {
            assertThat(join(HangLimit.DURATION).mayCreate()).isFalse();
        }
    }

    @Test
    void nodeWhoseLevelIsUnknownIsNotJoined() {
        assertThatExceptionOfType(BootstrapException.class)
                .isThrownBy(() -> join(Duration.ofMillis(500)))
                .withMessageContaining("did not join");
    }

    private HeartbeatExchange heartbeats(String version, int level) {
        Instant now = Instant.now();
        HeartbeatExchange exchange = new HeartbeatExchange(
                () -> connection,
                () -> new Heartbeat("n2", "i2", version, 3, now, "", "", List.of(), "S", "off", now, level, 0),
                InstantSource.system());
        exchange.start();
        return exchange;
    }

    private ClusterAdmission join(Duration limit) throws IOException {
        Path own = Files.createDirectory(directory.resolve("own"));
        DiskRecord empty = DiskRecordFile.open(own, /* mayHaveServed= */ false).record();
        PeerAddress listen = new PeerAddress("127.0.0.1", 1);
        return new JoinNegotiation(
                        "n1", "unibus", listen, empty, List.of(cluster.peers().get(1)), /* newCluster= */ false, probes)
                .await(new OpenMeeting(connection), ReleaseGuard.listenOn(connection), limit)
                .admission()
                .orElseThrow();
    }

    private record OpenMeeting(Connection connection) implements JoinNegotiation.Meeting {
        @Override
        public String serverId() {
            return "own";
        }

        @Override
        public String clusterName() {
            return "test";
        }

        @Override
        public Map<String, String> callers() {
            return Map.of();
        }

        @Override
        public boolean isOver() {
            return false;
        }

        @Override
        public List<String> troubles() {
            return List.of();
        }
    }
}
