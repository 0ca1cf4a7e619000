package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.store.records.Bucket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Causes each {@link FaultKind} once on one cluster, under writes to the control plane and under the messages, calls, jobs and files
 * of peers. A fault lasts until all of that work has gone on in spite of it. Nothing that was acknowledged may be lost.
 *
 * <p>Long variant: {@code -Dunibus.rounds=20}. {@code -Dunibus.chaos.kinds=STOP,KILL_HOST} runs only those kinds.
 */
@Tag("long")
@Tag("alone")
final class FaultSuiteIT {
    private static final int NODES = 3;
    private static final int CLIENTS = 3;
    /** Leaves time on two processors for the peers and for nodes that start. */
    private static final Duration PAUSE = Duration.ofMillis(300);

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final Random random = Settings.random();

    @Test
    void workGoesOnDuringEachFaultAndNothingIsLost() {
        FaultStage stage = FaultStage.start(scenario, NODES);
        Cluster cluster = stage.cluster();
        cluster.awaitReplicas(NODES);
        try (Workload workload = Workload.on(cluster, CLIENTS, PAUSE, random);
                PeerWorkload peers = new PeerWorkload(cluster, random)) {
            peers.begin();
            List<FaultKind> kinds = new ArrayList<>(stage.kinds());
            for (int round = 0; round < Settings.rounds(); round++) {
                Collections.shuffle(kinds, random);
                for (FaultKind kind : kinds) {
                    if (kind == FaultKind.CONGEST) {
                        peers.withSmallWork(() -> strike(kind, workload, peers));
                    } else {
                        strike(kind, workload, peers);
                    }
                }
            }
            peers.awaitProgress("after the last fault");
            workload.stop();
            System.out.println(
                    "FaultSuiteIT: " + workload.history().operations().size() + " requests, " + peers.stopAndJudge());
            WriteGaps.of(workload).print(); // measured, not asserted
            assertThat(Judge.violations(workload)).isEmpty();
            peers.judgeAfter(() -> restoreOnEmptyDisks(cluster));
        }
        stage.assumeAllKinds();
    }

    private void restoreOnEmptyDisks(Cluster cluster) {
        snapshot("export", cluster);
        cluster.stop();
        cluster.nodes().forEach(ClusterNode::wipeData);
        cluster.start();
        snapshot("import", cluster.awaitReady());
    }

    private void snapshot(String verb, Cluster cluster) {
        Unibus.Result result = cluster.on(
                cluster.node(1),
                "snapshot",
                verb,
                scenario.directory("backup.unibus").toString(),
                "--data-dir",
                cluster.node(1).dataDirectory().toString());
        assertThat(result.exitCode()).as(result.output() + result.errors()).isZero();
    }

    private void strike(FaultKind kind, Workload workload, PeerWorkload peers) {
        Cluster cluster = workload.cluster();
        ClusterNode victim = victim(kind, cluster, peers);
        cluster.awaitSafeToStop(victim); // a replica that is still behind would be a second fault
        String when = "during " + kind + " of " + victim.name();
        Fault fault = new FaultRound(cluster, kind, List.of(victim)).run(() -> {
            peers.awaitProgress(when);
            workload.awaitWrites(cluster.others(victim), when);
        });
        workload.history().add(fault);
        workload.awaitWrites(cluster.nodes(), "after " + kind);
        System.out.printf(
                "FaultSuiteIT: %s all work went on after %d ms; the round took %d ms%n",
                when,
                Duration.ofNanos(fault.healing() - fault.struck()).toMillis(),
                Duration.ofNanos(fault.recovered() - fault.begin()).toMillis());
    }

    /** Chooses a node that is in use: peers leave a faulty node, and do not return by themselves. */
    private ClusterNode victim(FaultKind kind, Cluster cluster, PeerWorkload peers) {
        return switch (kind) {
            case PAUSE_LEADER, CONGEST -> cluster.awaitLeader(Bucket.ROOMS);
            case KILL_HOST, PAUSE_JVM -> peers.nodeOf(NODES); // the peer on /bus
            default -> peers.nodeOf(random.nextInt(NODES + 1));
        };
    }
}
