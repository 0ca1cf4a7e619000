package io.unibus.cluster.hosts;

import io.unibus.cluster.Cluster;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Settings;
import io.unibus.cluster.Unibus;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The tests that share three nodes which authenticate nobody. Those that disturb a node come last. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class SharedOpenClusterIT {
    @RegisterExtension
    static final Scenario SCENARIO = new Scenario();

    /** One generator for all tests, so that their identities differ. */
    private static final Random RANDOM = Settings.random();

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static Cluster cluster;

    @BeforeAll
    static void startCluster() {
        cluster = SCENARIO.aCluster()
                .environment("UNIBUS_JAVA_OPTS", Unibus.QUICK_KEEPERS)
                .withLongOpTimeout()
                .start()
                .awaitReady();
        cluster.awaitReplicas(cluster.size());
    }

    @Test
    @Order(1)
    void answersReachNoSubjectThatAPeerNames() throws Exception {
        new HistoryIsolationCheck(RANDOM).run(SCENARIO, cluster);
    }

    @Test
    @Order(2)
    void everyRaceHasOneWinnerWhoseKeysAreTheWholeEpoch() {
        new RekeyRaceCheck(RANDOM).run(cluster);
    }

    @Test
    @Order(3)
    void nodeThatWasDownWritesWhatHasChangedMeanwhile() {
        new AuditCheck(cluster, RANDOM).requireChangesMissedWhileDown();
    }
}
