package io.unibus.cluster.hosts;

import io.unibus.cluster.Cluster;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Settings;
import java.io.IOException;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The tests that share three nodes with {@code --bus-auth enforce}. Those that disturb a node come last. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class SharedEnforcedClusterIT {
    @RegisterExtension
    static final Scenario SCENARIO = new Scenario();

    /** One generator for all tests, so that their identities differ. */
    private static final Random RANDOM = Settings.random();

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static Cluster cluster;

    @BeforeAll
    static void startCluster() {
        cluster = SCENARIO.aCluster()
                .with("--bus-auth", "enforce")
                .withLongOpTimeout()
                .start()
                .awaitReady();
        cluster.awaitReplicas(cluster.size());
    }

    @Test
    @Order(1)
    void everyChangeIsThereOnceAsAskedAndOnEachNodeAsChanged() throws IOException {
        new AuditCheck(cluster, RANDOM).requireEachChangeOnce();
    }

    @Test
    @Order(2)
    void otherNodesCloseAConnectionForARoomThatItHasAskedForAndForNoOther() {
        new NamedRoomsCheck(RANDOM).run(cluster);
    }
}
