package io.unibus.cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.api.StreamConfiguration;
import io.unibus.client.Identity;
import io.unibus.client.Rooms;
import io.unibus.cluster.Await;
import io.unibus.cluster.BusMember;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ControlLogin;
import io.unibus.cluster.Randoms;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Settings;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that a cluster takes over the expiry of a stream as 0.7.0 has created it, which has an age limit and denies purges. */
final class OldHistoryIT {
    private static final HistoryPolicy MINUTE = new HistoryPolicy(Duration.ofMinutes(1), 1L << 20);

    /** The age, the margin for clocks, and the least delay. */
    private static final Duration DUE = Duration.ofMinutes(3);

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final Identity admin = Identity.generate(Randoms.secure(Settings.random()));

    @Test
    void streamLosesItsAgeLimitAndEachReplicaItsExpiredMessage() throws Exception {
        Cluster cluster = scenario.aCluster().withNodes(3).start().awaitReady();
        cluster.awaitReplicas(3);
        cluster.addAdmin(admin.endpoint());
        RoomId room = new Rooms(cluster.node(1).patientClient(admin), admin)
                .create(Optional.empty(), new RoomPolicy(false).withHistory(MINUTE))
                .roomId();
        String stream = BusSubjects.historyStream(room);
        try (BusMember member = BusMember.of(cluster.node(1).nats(), admin)) {
            Await.until("the message on all replicas", HangLimit.DURATION, () -> {
                if (member.isConnected()) {
                    member.publishOnce(BusSubjects.written(room), null, "old");
                }
                return haveAll(cluster, stream, 1);
            });
        }
        Connection history = ControlLogin.toHistory(cluster.node(1).nats(), cluster.key());
        try {
            JetStreamManagement management = history.jetStreamManagement();
            management.updateStream(
                    StreamConfiguration.builder(management.getStreamInfo(stream).getConfiguration())
                            .denyPurge(true)
                            .maxAge(MINUTE.maxAge())
                            .duplicateWindow(MINUTE.maxAge())
                            .build());
            awaitNoAgeLimit(management, stream);
            assertThat(haveAll(cluster, stream, 1)).isTrue();

            Await.until("the expiry on all replicas", DUE.plus(HangLimit.DURATION), () -> haveAll(cluster, stream, 0));
            awaitNoAgeLimit(management, stream);
        } finally {
            history.close();
        }
        assertThat(cluster.nodes()).allSatisfy(node -> assertThat(node.log()).doesNotContain("lacks records"));
    }

    private static boolean haveAll(Cluster cluster, String stream, long messages) {
        Await.pause(Duration.ofSeconds(1));
        return cluster.nodes().stream()
                .allMatch(node -> ReplicaCounts.on(cluster, node).getOrDefault(stream, -1L) == messages);
    }

    private static void awaitNoAgeLimit(JetStreamManagement management, String stream) {
        Await.until("the end of the age limit", HangLimit.DURATION, () -> {
            try {
                return management
                        .getStreamInfo(stream)
                        .getConfiguration()
                        .getMaxAge()
                        .isZero();
            } catch (IOException | JetStreamApiException e) {
                return false;
            }
        });
    }
}
