package io.unibus.cluster.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cluster.Await;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.DamageReports;
import io.unibus.cluster.Fault;
import io.unibus.cluster.FaultKind;
import io.unibus.cluster.FaultRound;
import io.unibus.cluster.Judge;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Settings;
import io.unibus.cluster.Workload;
import io.unibus.cluster.WriteGaps;
import io.unibus.store.records.Bucket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests a cluster with clients of all kinds under random faults of one or two nodes at a time, with healing in between.
 * Takes half a minute by default, and longer with {@code -Dunibus.chaos.minutes}. {@code -Dunibus.seed=N} picks other faults.
 *
 * <p>Long variant: {@code -Dunibus.chaos.minutes=60} {@code -Dunibus.pause.millis=10} (random faults under clients that
 * hardly pause).
 *
 * <p>Long variant: {@code -Dunibus.chaos.minutes=6} {@code -Dunibus.chaos.kinds=PAUSE_LEADER} {@code -Dunibus.seed=303}
 * (a deposed leader refuses writes that the real one accepts).
 *
 * <p>The random faults include: an old copy of a disk is put back, nobody reads a log, a clock is an hour ahead
 * ({@code faketime}, if it is installed), a node can receive but not send, and a narrow link delays or loses packets.
 * Every fourth fault is {@code PAUSE_LEADER}: the server that leads a bucket is paused until the others have elected
 * another, and then answers from its stale state, while pairs of clients race to rekey.
 */
@Tag("alone")
final class ChaosIT {
    private static final int CLIENTS = 5;
    private static final int NODES = 3;
    /** The buckets in which changes commit, for a random choice. The rooms, where most do, are listed three times. */
    private static final List<Bucket> COMMITTING =
            List.of(Bucket.ROOMS, Bucket.ROOMS, Bucket.ROOMS, Bucket.ROOM_KEYS, Bucket.USERS);

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final Random random = Settings.random();
    private final Map<String, Integer> faults = new TreeMap<>();

    @Test
    void nothingIsLostAndNobodyIsWronglyAdmitted() {
        FaultStage stage =
                FaultStage.start(() -> scenario.aCluster().withNodes(NODES).withQuickChecks());
        try (Workload workload = Workload.on(stage.cluster(), CLIENTS, random).withRaces()) {
            long deadline = System.nanoTime() + Settings.chaos().toNanos();
            while (System.nanoTime() - deadline < 0) {
                strike(workload, stage.kinds());
                workload.requireAtWork();
            }
            workload.stop();
            judge(workload);
        }
        DamageReports.requireNoneLogged(stage.cluster());
        stage.assumeAllKinds();
    }

    private void strike(Workload workload, List<FaultKind> kinds) {
        Cluster cluster = workload.cluster();
        Await.pause(upTo(2_000));
        FaultKind kind = anyOf(kinds);
        if (!kind.sparesData()) {
            cluster.awaitReplicas(NODES); // whoever is behind must not be left with the only copy
        }
        List<ClusterNode> victims = victims(cluster, kind);
        Fault fault = new FaultRound(cluster, kind, victims).run(kind.hold(random));
        workload.history().add(fault);
        faults.merge(kind + (victims.size() == 2 ? " of two" : ""), 1, Integer::sum);
    }

    private FaultKind anyOf(List<FaultKind> kinds) {
        List<FaultKind> lots = kinds.stream()
                .flatMap(kind -> Collections.nCopies(kind.share(), kind).stream())
                .toList();
        return lots.get(random.nextInt(lots.size()));
    }

    private List<ClusterNode> victims(Cluster cluster, FaultKind kind) {
        if (kind == FaultKind.PAUSE_LEADER) {
            return List.of(cluster.awaitLeader(COMMITTING.get(random.nextInt(COMMITTING.size()))));
        }
        List<ClusterNode> nodes = new ArrayList<>(cluster.nodes());
        Collections.shuffle(nodes, random);
        return nodes.subList(0, kind.sparesData() && random.nextInt(3) == 0 ? 2 : 1);
    }

    private void judge(Workload workload) {
        List<String> violations = Judge.violations(workload);
        System.out.printf(
                "ChaosIT: %d s, faults %s, operations %d, rooms %d, refused changes looked for %d, users %d,"
                        + " latest yes to a revoked user after %d ms, violations %d%n",
                Settings.chaos().toSeconds(),
                faults,
                workload.history().operations().size(),
                workload.rooms(),
                workload.refusals(),
                workload.users().size(),
                new Judge(workload.history()).longestAdmission(workload.users()).toMillis(),
                violations.size());
        workload.history().answers().forEach((answer, count) -> System.out.printf("  %8d %s%n", count, answer));
        WriteGaps.of(workload).print();
        assertThat(violations).isEmpty();
    }

    private Duration upTo(int millis) {
        return Duration.ofMillis(random.nextInt(millis));
    }
}
