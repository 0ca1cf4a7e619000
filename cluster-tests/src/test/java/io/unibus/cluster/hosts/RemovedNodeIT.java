package io.unibus.cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.Identity;
import io.unibus.cluster.Await;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Unibus;
import io.unibus.protocol.JsonObject;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that a node which was removed during a pause ends when it wakes, and that no other node does. */
final class RemovedNodeIT {
    private static final String REMOVED = "this node was removed from its cluster";
    private static final String LEFT = "had admitted this removed one again";

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private Cluster cluster;
    private ClusterNode removed;

    @BeforeEach
    void removePausedNode() {
        scenario.expectError(REMOVED);
        scenario.expectError("our server was removed from the cluster");
        Path seed = scenario.directory("admin.seed");
        assertThat(scenario.unibus().run("identity", "new", seed.toString()).exitCode())
                .isZero();
        cluster = scenario.aCluster().withNodes(4).with("--replicas", "3").start();
        cluster.awaitReady().addAdmin(Identity.load(seed).endpoint());
        cluster.awaitReplicas(3);
        removed = cluster.node(4);
        awaitMark(removed);

        removed.pauseHost();
        List<String> remove = List.of(
                "cluster",
                "remove",
                removed.name(),
                "--yes",
                "--identity=" + seed,
                "--url=" + cluster.node(1).url());
        Await.until(removed + " to be removed", HangLimit.DURATION, () -> {
            Unibus.Result result = scenario.unibus().run(scenario.unibus().builder(remove), HangLimit.DURATION);
            return result.exitCode() == 0;
        });
    }

    @Test
    void nodeEndsWhenItWakesAndDoesNotStartAgain() {
        removed.resume();
        requireEnd();

        removed.start();
        requireEnd();
        awaitMembers(3);
    }

    @Test
    void nodeLeavesServersThatHaveAdmittedItAgain() {
        forgetRemoval();

        removed.resume();
        requireEnd();

        assertThat(removed.log()).contains(LEFT);
        awaitMembers(3);
    }

    @Test
    void newDiskServesUnderTheNameAndOutlastsAPause() {
        removed.killHost();
        removed.wipeData();
        forgetRemoval();

        removed.restart();
        awaitMembers(4);
        long first = awaitMark(removed);
        removed.pauseHost();
        Await.until(
                "the others to miss " + removed,
                HangLimit.DURATION,
                () -> !problems().isEmpty());
        removed.resume();

        Await.until(removed + " to record a later write", HangLimit.DURATION, () -> awaitMark(removed) > first);
        assertThat(removed.log()).doesNotContain(REMOVED);
        awaitMembers(4);
    }

    /** Restarts the other nodes, whose servers then admit the name at once, as they do after five minutes. */
    private void forgetRemoval() {
        List<ClusterNode> others = cluster.nodes().subList(0, 3);
        others.forEach(ClusterNode::stop);
        others.forEach(ClusterNode::start);
        others.forEach(ClusterNode::awaitReady);
    }

    private void requireEnd() {
        assertThat(removed.process().awaitExit(HangLimit.DURATION)).isEqualTo(78);
        assertThat(removed.process().log()).contains(REMOVED);
    }

    private List<String> problems() {
        return cluster.node(1)
                .status()
                .flatMap(status -> status.object("cluster"))
                .map(state -> state.strings("problems"))
                .orElse(List.of());
    }

    private void awaitMembers(long count) {
        Await.until(
                "the cluster to have " + count + " members",
                HangLimit.DURATION,
                () -> diskOf(cluster.node(1)).requiredLong("nodes") == count);
    }

    /** Waits until the disk of a node has recorded a write, and returns the revision of the last one. */
    private static long awaitMark(ClusterNode node) {
        return Await.value(
                        node + " to record a write",
                        HangLimit.DURATION,
                        () -> diskOf(node).object("mark"))
                .requiredLong("revision");
    }

    private static JsonObject diskOf(ClusterNode node) {
        try {
            return JsonObject.parse(Files.readAllBytes(node.dataDirectory().resolve("cluster.json")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
