package io.unibus.cluster.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cluster.Await;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.DamageReports;
import io.unibus.cluster.DiskHarm;
import io.unibus.cluster.Fault;
import io.unibus.cluster.FaultKind;
import io.unibus.cluster.FaultRound;
import io.unibus.cluster.PeerWorkload;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Settings;
import io.unibus.cluster.SuitePhase;
import io.unibus.cluster.Timeline;
import io.unibus.cluster.Workload;
import io.unibus.store.records.Bucket;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Causes each of {@link Settings#chaosKinds} once on a cluster with {@code --bus-auth enforce} and {@code --tls auto}, under writes to the control
 * plane and a {@link PeerWorkload}. A fault lasts until all of that work has gone on in spite of it. Nothing acknowledged may be lost.
 * Then one {@link DiskHarm} must be found and repaired, and in the full tier another while the other nodes are away in turn.
 *
 * <p>The random choices are the same in each run, unless {@code -Dunibus.seed=N} picks others. Long variant: {@code
 * -Dunibus.rounds=20}. {@code -Dunibus.chaos.kinds=STOP,KILL_HOST} runs only those kinds. {@code -Dunibus.harms=30} causes
 * so many harms of all kinds, and no other fault. {@code -Dunibus.phases=ABSENCE} runs only that {@link SuitePhase}.
 */
@Tag("alone")
final class FaultSuiteIT {
    private static final int QUEUE_LOGS = 4;
    private static final int LATEST_STRIKE_MILLIS = 500;

    /** The faults of the worker that go with faults of its node. */
    private static final Map<FaultKind, PeerFault> PEER_FAULTS = Map.of(
            FaultKind.KILL_CHILD, PeerFault.CLOCK_BEHIND,
            FaultKind.KILL_JVM, PeerFault.CLOCK_AHEAD,
            FaultKind.STOP, PeerFault.KILL);

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final Random random = Settings.random();

    @Test
    void workGoesOnDuringEachFaultAndNothingIsLost() throws IOException {
        FaultStage stage = FaultStage.start(() -> PeerWorkload.aCluster(scenario));
        Cluster cluster = stage.cluster();
        cluster.awaitReplicas(cluster.size());
        List<String> reportsOfHarms;
        try (PeerWorkload peers = new PeerWorkload(cluster, scenario.directory("peers"), random)) {
            peers.prepare(QUEUE_LOGS);
            peers.addResizes();
            try (FaultyWorker worker = new FaultyWorker(cluster, peers, scenario.directory("worker"));
                    Workload workload = Workload.besidePeers(cluster, random)) {
                peers.begin();
                HarmRounds harms = new HarmRounds(scenario, workload, peers, random);
                if (Settings.harms() > 0) {
                    harms.causeRandom(Settings.harms());
                } else {
                    for (int round = 0; Settings.runs(SuitePhase.FAULTS) && round < Settings.rounds(); round++) {
                        strikeEachKind(stage, workload, peers, worker);
                    }
                    if (Settings.runs(SuitePhase.HARM)) {
                        harms.causeLasting();
                    }
                    if (Settings.runs(SuitePhase.ABSENCE)) {
                        harms.causeDuringAbsence();
                    }
                }
                Timeline.print("in all " + harms.counts());
                reportsOfHarms = DamageReports.logged(cluster);
                peers.awaitProgress("after the last fault");
                workload.stop();
                Timeline.print(peers.stopAndJudge());
                workload.judge();
            }
            if (Settings.runs(SuitePhase.RESTORE)) {
                peers.judgeAfter(() -> restoreOnEmptyDisks(cluster));
            }
        }
        assertThat(DamageReports.logged(cluster)).as("reports of damage").isEqualTo(reportsOfHarms);
        stage.assumeAllKinds();
    }

    private void strikeEachKind(FaultStage stage, Workload workload, PeerWorkload peers, FaultyWorker worker)
            throws IOException {
        List<FaultKind> kinds = new ArrayList<>(stage.kinds());
        Collections.shuffle(kinds, random);
        for (FaultKind kind : kinds) {
            Consumer<ClusterNode> fault = victim -> strike(kind, victim, workload, peers);
            PeerFault ofWorker = PEER_FAULTS.get(kind);
            if (ofWorker != null && stage.canFakeTime()) {
                worker.suffer(ofWorker, fault);
            } else if (kind.slowsLinks()) {
                peers.withSmallWork(() -> fault.accept(victim(kind, stage.cluster(), peers)));
            } else {
                fault.accept(victim(kind, stage.cluster(), peers));
            }
        }
    }

    private void restoreOnEmptyDisks(Cluster cluster) {
        String backup = scenario.directory("backup.unibus").toString();
        cluster.operate(cluster.node(1), "snapshot", "export", backup);
        cluster.restoreOnEmptyDisks(backup);
    }

    private void strike(FaultKind kind, ClusterNode victim, Workload workload, PeerWorkload peers) {
        Cluster cluster = workload.cluster();

        cluster.awaitSafeToStop(victim); // a replica that is still behind would be a second fault
        if (kind != FaultKind.SLOW_LINKS) { // there, each peer would have to do two slow pieces in a row
            peers.wakeAll(); // so that the fault meets work under way, however long the peers rest
        }
        Await.pause(Duration.ofMillis(random.nextInt(LATEST_STRIKE_MILLIS)));
        String when = "during " + kind + " of " + victim.name();
        Fault fault = new FaultRound(cluster, kind, List.of(victim)).run(() -> {
            if (kind.slowsLinks()) {
                peers.awaitProgressOnSlowLinks(when);
            } else {
                peers.awaitProgress(when);
            }
            workload.awaitWrites(kind == FaultKind.SLOW_LINKS ? cluster.nodes() : cluster.others(victim), when);
        });
        workload.history().add(fault);
        workload.awaitWrites(cluster.nodes(), "after " + kind);
    }

    /** Chooses a node that is in use: peers leave a faulty node, and do not return by themselves. */
    private ClusterNode victim(FaultKind kind, Cluster cluster, PeerWorkload peers) {
        return switch (kind) {
            case PAUSE_LEADER, CONGEST -> cluster.awaitLeader(Bucket.ROOMS);
            case KILL_HOST, PAUSE_JVM -> peers.nodeOf(PeerWorkload.FIRST_ON_WEBSOCKET);
            default -> peers.nodeOf(random.nextInt(PeerWorkload.PEERS));
        };
    }
}
