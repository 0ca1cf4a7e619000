package io.unibus.cluster.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cluster.Await;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.Fault;
import io.unibus.cluster.Judge;
import io.unibus.cluster.Mount;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Settings;
import io.unibus.cluster.TierLimit;
import io.unibus.cluster.Workload;
import io.unibus.cluster.WriteGaps;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The disk of one node of a cluster fills up. */
@Tag("alone")
final class FullDiskIT {
    private static final int CLIENTS = 3;
    private static final int FULL = 2;

    /**
     * The time within which the node must be ready again. That may take long: the node first lets its server recover by
     * itself, and waits between two restarts.
     */
    static final Duration HEALING_LIMIT = TierLimit.ofSeconds(90);

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final Random random = Settings.random();

    @Test
    void theOthersGoOnAndTheNodeHealsWhenThereIsSpaceAgain() throws IOException {
        scenario.expectError("no space left on device");
        scenario.expectError("JetStream out of "); // resources, or file resources
        // The server's copy of a bucket lacks what it could not store: it says so, and takes the copy of another.
        scenario.expectError("Error applying stream entries");
        Cluster cluster = scenario.aCluster().withNodes(3).prepare();
        ClusterNode full = cluster.node(FULL);
        Mount mount = Mount.at(full.dataDirectory(), "size=192m,mode=0700");
        scenario.closeAfterwards(mount);
        cluster.start();
        cluster.awaitReady();
        cluster.awaitReplicas(3);
        try (Workload workload = Workload.on(cluster, CLIENTS, random)) {
            Await.pause(Duration.ofSeconds(2));
            long begin = System.nanoTime();
            Path filler = mount.fill();
            Await.pause(Duration.ofSeconds(8));
            boolean noticed = !full.isReady();
            long freed = System.nanoTime();
            Files.delete(filler);
            Await.until("the node to be ready again", HEALING_LIMIT, () -> {
                Await.pause(Duration.ofMillis(100));
                return full.isReady();
            });
            cluster.awaitReplicas(3);
            long recovered = System.nanoTime();
            workload.history().add(new Fault("full disk", Set.of(FULL), Set.of(), begin, begin, freed, recovered));
            workload.stop();
            List<String> violations = Judge.violations(workload);
            System.out.printf(
                    "FullDiskIT: noticed %s, whole again %d ms after there was space, violations %d%n",
                    noticed, (recovered - freed) / 1_000_000, violations.size());
            WriteGaps.of(workload).print();
            assertThat(violations).isEmpty();
        }
    }
}
