package io.unibus.cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.unibus.client.BusRoom;
import io.unibus.client.Identity;
import io.unibus.client.RevokedException;
import io.unibus.client.UnibusClient;
import io.unibus.client.UnibusClientBuilder;
import io.unibus.client.UnreachableException;
import io.unibus.client.job.JobRequest;
import io.unibus.cluster.Await;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.PeerWorkload;
import io.unibus.cluster.QueueTraffic;
import io.unibus.cluster.Retries;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Unibus;
import io.unibus.protocol.RoomId;
import io.unibus.testsupport.HangLimit;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that a peer, which was given only the first node of a secured cluster, outlives the cluster's store and that node. */
final class PeerSurvivalIT {
    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void peerWaitsForTheImportAndThenStartsWithoutItsHost() {
        Path seed = scenario.directory("admin.seed");
        Unibus.runInProcess("identity", "new", seed.toString());
        Identity admin = Identity.load(seed);
        Cluster cluster = scenario.aCluster().withNodes(3).secured().start().awaitReady();
        cluster.awaitReplicas(3);
        cluster.addAdmin(admin.endpoint());
        cluster.awaitKnown(admin);
        ClusterNode first = cluster.node(1);
        String backup = scenario.directory("backup.unibus").toString();

        RoomId id;
        try (UnibusClient running = at(first, seed).connect()) {
            BusRoom queue = Retries.value("a queue", () -> running.createRoom(Optional.empty(), QueueTraffic.POLICY));
            id = queue.id();
            queue.jobs().work("echo", job -> job.reply(job.text()));
            requireJobDone(queue, "before");
            cluster.operate(first, "snapshot", "export", backup);

            cluster.stop();
            cluster.nodes().forEach(ClusterNode::wipeData);
            cluster.start();
            cluster.awaitReady().awaitReplicas(3);
            Await.until("the client to meet the empty cluster", HangLimit.DURATION, () -> waitsForImport(running));
            assertThatExceptionOfType(RevokedException.class)
                    .isThrownBy(() -> at(first, seed).connect());
            cluster.operate(first, "snapshot", "import", backup);

            requireJobDone(queue, "after");
        }

        first.killHost();
        try (UnibusClient restarted =
                at(first, seed).waitForNode(HangLimit.DURATION).connect()) {
            assertThat(PeerWorkload.awaitRoom(restarted, id, System.nanoTime()).id())
                    .isEqualTo(id);
        }
        Unibus.Result users = scenario.unibus()
                .run("user", "list", "--url=" + first.url(), "--ca=" + cluster.authority(), "--identity=" + seed);
        assertThat(users.output()).as(users.errors()).contains(admin.endpoint().nkey());
    }

    private static UnibusClientBuilder at(ClusterNode node, Path seed) {
        return UnibusClient.builder(node.url())
                .trust(node.trust().orElseThrow())
                .identity(seed);
    }

    private static boolean waitsForImport(UnibusClient client) {
        try {
            client.controlPlane().nodes();
            return false;
        } catch (UnreachableException e) {
            return String.valueOf(e.getMessage()).contains("snapshot import");
        }
    }

    private static void requireJobDone(BusRoom queue, String key) {
        JobRequest request = JobRequest.to("echo").text(key).key(key);
        assertThat(Retries.value("a submission", () -> queue.jobs().submit(request))
                        .await(PeerWorkload.LIMIT)
                        .text())
                .isEqualTo(key);
    }
}
