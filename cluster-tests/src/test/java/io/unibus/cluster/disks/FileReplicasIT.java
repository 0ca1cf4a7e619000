package io.unibus.cluster.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.ControlPlaneClient;
import io.unibus.client.Identity;
import io.unibus.client.ProblemException;
import io.unibus.client.Rooms;
import io.unibus.cluster.Await;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.Randoms;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Settings;
import io.unibus.cluster.Unibus;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.RoomPolicy;
import io.unibus.testsupport.HangLimit;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that files get more replicas when the buckets do, survive a node, and count for health and for a safe stop. */
final class FileReplicasIT {
    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final Identity admin = Identity.generate(Randoms.secure(Settings.random()));

    @Test
    void uploadGoesOnAfterGrowthAndTheLossOfItsLeader() {
        Cluster cluster = scenario.aCluster()
                .withNodes(3)
                .environment("UNIBUS_JAVA_OPTS", Unibus.QUICK_KEEPERS)
                .with("--bus-auth", "enforce")
                .with("--replicas", "1")
                .start()
                .awaitReady();
        cluster.addAdmin(admin.endpoint());
        ClusterNode first = cluster.node(1);
        String files = "/rooms/"
                + new Rooms(ControlPlaneClient.of(first.url(), admin), admin)
                        .create(Optional.empty(), RoomPolicy.DEFAULT)
                        .roomId()
                + "/files";
        String file = files + "/" + "5a".repeat(16);
        send(first, "PUT", file, "{\"size\":6,\"chunks\":2,\"keep_ms\":3600000}");
        send(cluster.node(2), "PUT", file + "/chunks/0", "one");

        for (ClusterNode node : cluster.nodes()) {
            node.stop();
            node.option("--replicas", "3").restart();
            cluster.awaitRecovered();
        }
        cluster.awaitReplicas(3);
        Await.until(
                "the files to have three replicas",
                HangLimit.DURATION,
                () -> status(first)
                        .filter(all -> all.requiredBoolean("whole")
                                && all.objects("replicas").size() == 3)
                        .isPresent());
        Optional<String> leader = status(first).orElseThrow().string("leader");
        ClusterNode lost = cluster.nodes().stream()
                .filter(node -> leader.equals(Optional.of(node.name())))
                .findFirst()
                .orElse(first);
        cluster.awaitSafeToStop(lost);
        lost.killHost();

        ClusterNode writer = cluster.others(lost).get(0);
        ClusterNode reader = cluster.others(lost).get(1);
        send(writer, "PUT", file + "/chunks/1", "two");
        send(writer, "POST", file + "/complete", "{\"descriptor\":\"AA==\"}");
        assertThat(send(reader, "GET", files, "")).contains("5a".repeat(16));
        assertThat(send(reader, "GET", file + "/chunks/0", "")).isEqualTo("one");
        assertThat(send(reader, "GET", file + "/chunks/1", "")).isEqualTo("two");
        assertThat(send(reader, "GET", "/nodes/" + writer.name() + "/safe-to-stop", ""))
                .contains("The stored files would have no quorum");
        Await.until(
                "the status to name the files",
                HangLimit.DURATION,
                () -> send(reader, "GET", "/status", "").contains("The stored files have a replica that is missing"));
        assertThat(send(reader, "GET", "/metrics", ""))
                .contains("unibus_file_replicas_current 0", "unibus_keeper_success_age_seconds{keeper=\"file\"}");
    }

    private Optional<JsonObject> status(ClusterNode node) {
        return JsonObject.parseAnswer(send(node, "GET", "/status", "").getBytes(StandardCharsets.UTF_8))
                .object("files");
    }

    /** Repeats a request during elections. */
    private String send(ClusterNode node, String method, String path, String body) {
        ControlPlaneClient client = ControlPlaneClient.of(node.url(), admin);
        List<byte[]> answers = new ArrayList<>();
        Await.until(method + " " + path, HangLimit.DURATION, () -> {
            try {
                return answers.add(client.request(method, path, body.getBytes(StandardCharsets.UTF_8)));
            } catch (ProblemException e) {
                if (e.status() != 503) {
                    throw e;
                }
                return false;
            }
        });
        return new String(answers.get(0), StandardCharsets.UTF_8);
    }
}
