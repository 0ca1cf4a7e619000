package io.unibus.cluster.faults;

import io.unibus.cluster.Cluster;
import io.unibus.cluster.Command;
import io.unibus.cluster.FaultKind;
import io.unibus.cluster.Settings;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Assumptions;
import org.opentest4j.TestAbortedException;

/**
 * A cluster that is ready, with the kinds of fault that this machine can cause in it.
 *
 * @param obstacles the reasons why other kinds are left out
 */
record FaultStage(Cluster cluster, List<FaultKind> kinds, boolean canFakeTime, List<String> obstacles) {
    static FaultStage start(Supplier<Cluster.Builder> options) {
        List<FaultKind> kinds = new ArrayList<>(Settings.chaosKinds());
        List<String> obstacles = new ArrayList<>();
        String noFaketime = Command.problemOf(List.of("faketime", "--version"));
        if (!noFaketime.isEmpty() && kinds.remove(FaultKind.WRONG_CLOCK)) {
            obstacles.add("no wrong clock, because " + noFaketime);
        }
        Cluster cluster;
        try {
            cluster = options.get().withPartitions().start();
        } catch (TestAbortedException e) {
            if (kinds.removeIf(FaultKind::isOfNetwork)) {
                obstacles.add("no partitions, because " + e.getMessage());
            }
            cluster = options.get().start();
        }
        return new FaultStage(cluster.awaitReady(), List.copyOf(kinds), noFaketime.isEmpty(), List.copyOf(obstacles));
    }

    /** Marks the test as skipped if it has passed without some kinds. */
    void assumeAllKinds() {
        Assumptions.assumeTrue(obstacles.isEmpty(), () -> String.join("; ", obstacles));
    }
}
