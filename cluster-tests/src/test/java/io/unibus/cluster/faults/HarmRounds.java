package io.unibus.cluster.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cluster.Await;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.DamageReports;
import io.unibus.cluster.DiskHarm;
import io.unibus.cluster.Fault;
import io.unibus.cluster.PeerWorkload;
import io.unibus.cluster.Retries;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.SetbackException;
import io.unibus.cluster.Settings;
import io.unibus.cluster.StoredRecord;
import io.unibus.cluster.Timeline;
import io.unibus.cluster.Unibus;
import io.unibus.cluster.Workload;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;

/**
 * Causes one {@link DiskHarm} after the other under traffic, and requires after each that the cluster becomes whole by itself. Traffic can
 * trim or overwrite a damaged record before anybody sees it, so harms and repairs are counted apart.
 */
final class HarmRounds {
    private static final Duration REPAIR_LIMIT = Duration.ofMinutes(3);

    /** The longest wait of a node that has restarted its server many times in a row. */
    private static final Duration LONGEST_BACKOFF = Duration.ofMinutes(5);

    private static final Duration POLL = Duration.ofMillis(200);

    /** The time that a history gets for an election, while it may also stay without a leader. */
    private static final Duration ELECTION_TIME = Duration.ofSeconds(15);

    /** The time of a check besides its reading: it asks servers, and confirms a doubt. */
    private static final Duration CHECK_OVERHEAD = Duration.ofSeconds(3);

    /** Half the rate at which a node checks in the background, since the machine is busy. */
    private static final long CHECKED_BYTES_PER_SECOND = 8L << 20;

    /** The exit codes of {@code verify} if it cannot log in, as when it meets a reload of the server, or cannot check all. */
    private static final Set<Integer> NO_VERDICT = Set.of(69, 75);

    private final Scenario scenario;
    private final Cluster cluster;
    private final Workload workload;
    private final PeerWorkload peers;
    private final Random seeds;
    private int harms;

    HarmRounds(Scenario scenario, Workload workload, PeerWorkload peers, Random seeds) {
        this.scenario = scenario;
        this.cluster = workload.cluster();
        this.workload = workload;
        this.peers = peers;
        this.seeds = seeds;
    }

    /** Causes one harm, which its node must find and repair, while no other node repairs anything. */
    void causeLasting() throws IOException {
        ClusterNode victim = cause(DiskHarm.lasting(seeds), true).orElseThrow();
        assertThat(victim.log()).as("the log of %s", victim).contains(DamageReports.FINDING);
        assertThat(DamageReports.loggedRepairs(victim))
                .as("repairs of %s", victim)
                .isPositive();
        assertThat(cluster.others(victim))
                .allMatch(node -> DamageReports.loggedRepairs(node) == 0, "has repaired nothing");
        cluster.others(victim).forEach(this::verify);
    }

    /** Causes so many harms of all kinds. One that finds no file to damage does not count. */
    void causeRandom(int count) throws IOException {
        while (harms < count) {
            int before = harms;
            for (DiskHarm harm : DiskHarm.ofEachPart(seeds)) {
                if (harms < count) {
                    cause(harm, false);
                }
            }
            assertThat(harms).as("harms that were done").isGreaterThan(before);
        }
        cluster.nodes().forEach(this::verify);
    }

    /**
     * Cuts a history on one node while a second is away. Then the third is away and the second is back, so that the victim has
     * the newest Raft log. The history may refuse writes until all are back, but the hole must not reach the whole replicas.
     */
    void causeDuringAbsence() throws IOException {
        Random random = new Random(seeds.nextLong());
        List<ClusterNode> nodes = new ArrayList<>(cluster.nodes());
        Collections.shuffle(nodes, random);
        ClusterNode victim = nodes.get(0);
        List<Long> repairsOfOthers = repairsBeside(victim);
        int logged = victim.log().length();
        cluster.nodes().forEach(cluster::awaitSafeToStop);
        peers.wakeAll();
        long begin = System.nanoTime();

        nodes.get(1).stop();
        victim.stop();
        SortedMap<Long, Integer> original = StoredRecord.hashesIn(history(victim));
        StoredRecord cut =
                StoredRecord.nearest(history(victim), original.lastKey() / 2).orElseThrow();
        assertThat(cut.damage(DiskHarm.Way.CUT, random)).isTrue();
        harms++;
        long struck = System.nanoTime();
        Timeline.print("CUT while " + nodes.get(1) + " is away: " + cut);
        victim.restart();
        awaitFinding(victim, 0, REPAIR_LIMIT);
        writeWithout(nodes.get(1));
        nodes.get(2).stop();
        nodes.get(1).restart();
        writeWithout(nodes.get(2));
        long healing = System.nanoTime();
        nodes.get(2).restart();

        awaitWhole();
        workload.history()
                .add(new Fault(
                        "disk harm in an absence",
                        Set.of(1, 2, 3),
                        Set.of(),
                        begin,
                        struck,
                        healing,
                        System.nanoTime()));
        assertThat(victim.log().substring(logged)).as("the log of %s", victim).contains(DamageReports.FINDING);
        assertThat(repairsBeside(victim)).as("repairs of whole replicas").isEqualTo(repairsOfOthers);
        requireEqualHistories(original);
        cluster.nodes().forEach(this::verify);
        expectErrors(victim.log().substring(logged));
        workload.awaitWrites(cluster.nodes(), "after the absences");
        Timeline.print("all is whole after " + counts());
    }

    private List<Long> repairsBeside(ClusterNode victim) {
        return cluster.others(victim).stream().map(DamageReports::loggedRepairs).toList();
    }

    private Path history(ClusterNode node) {
        return node.dataDirectory().resolve("jetstream/jetstream/HISTORY/streams/" + peers.messages().stream());
    }

    private void writeWithout(ClusterNode absent) {
        String when = "while " + absent + " is away";
        workload.awaitWrites(cluster.others(absent), when);
        boolean isFilled = peers.messages().fill(when, ELECTION_TIME);
        Timeline.print("the damaged history " + (isFilled ? "stores" : "refuses") + " messages " + when);
    }

    /** Requires the original records on each disk, and the same later ones without a gap. */
    private void requireEqualHistories(SortedMap<Long, Integer> original) {
        SortedMap<Long, Integer> first = StoredRecord.hashesIn(history(cluster.node(1)));
        assertThat(first)
                .as("the records of node1")
                .containsAllEntriesOf(original)
                .hasSize(first.lastKey().intValue());
        for (ClusterNode node : cluster.others(cluster.node(1))) {
            Await.until(node + " to have the records of node1", Cluster.RECOVERY_LIMIT, () -> {
                Await.pause(POLL);
                return StoredRecord.hashesIn(history(node)).entrySet().containsAll(first.entrySet());
            });
        }
    }

    /** Returns the counts in words, which {@code dev/soak} reads. */
    String counts() {
        return harms + " harms to disks, " + repairs() + " repairs";
    }

    private long repairs() {
        return cluster.nodes().stream().mapToLong(DamageReports::loggedRepairs).sum();
    }

    /** Returns the victim when all is whole again; empty if it had no such file. */
    private Optional<ClusterNode> cause(DiskHarm harm, boolean isLasting) throws IOException {
        Random random = new Random(seeds.nextLong()); // how many numbers a harm takes depends on the data
        cluster.nodes().forEach(cluster::awaitSafeToStop);
        HarmTarget target = HarmTarget.choose(cluster, harm, random);
        ClusterNode victim = target.victim();
        int logged = victim.log().length();
        long findings = harm.isStopped()
                ? 0
                : Await.value("the status of " + victim, REPAIR_LIMIT, () -> DamageReports.findings(victim));
        peers.wakeAll();
        long begin = System.nanoTime();
        if (harm.isStopped()) {
            victim.stop();
        }
        Optional<StoredRecord> damaged = target.damage(random);
        long struck = System.nanoTime();
        Timeline.print(
                harm + ": " + damaged.map(StoredRecord::toString).orElse("nothing to damage in " + target.directory()));
        if (harm.isStopped()) {
            victim.restart();
        }
        if (damaged.isPresent()) {
            harms++;
            awaitFinding(victim, findings, isLasting ? REPAIR_LIMIT : twoChecksOf(victim));
        }
        awaitWhole();
        verify(victim);
        expectErrors(victim.log().substring(logged));
        workload.history()
                .add(new Fault(
                        "disk harm", Set.of(victim.number()), Set.of(), begin, struck, struck, System.nanoTime()));
        peers.awaitProgress("after " + harm);
        workload.awaitWrites(cluster.nodes(), "after " + harm);
        Timeline.print("all is whole after " + counts());
        return damaged.map(record -> victim);
    }

    /** Returns the time for the rest of a check that is under way, and for a whole one. */
    private static Duration twoChecksOf(ClusterNode node) {
        long bytes = StoredRecord.bytesBelow(node.dataDirectory().resolve("jetstream"));
        return DamageReports.PERIOD
                .plus(CHECK_OVERHEAD)
                .plusSeconds(bytes / CHECKED_BYTES_PER_SECOND)
                .multipliedBy(2);
    }

    /** Waits for a new finding, but does not fail without one: {@link #verify} then decides whether the damage is gone. */
    private static void awaitFinding(ClusterNode victim, long before, Duration limit) {
        long begin = System.nanoTime();
        while (DamageReports.findings(victim).orElse(before) == before && System.nanoTime() - begin < limit.toNanos()) {
            Await.pause(POLL);
        }
    }

    private void awaitWhole() {
        Duration limit = Settings.harms() > 0 ? REPAIR_LIMIT.plus(LONGEST_BACKOFF) : REPAIR_LIMIT;
        Await.until("all nodes to show no damage", limit, () -> {
            Await.pause(POLL);
            return cluster.nodes().stream().allMatch(DamageReports::showsNone);
        });
        cluster.awaitRecovered();
        cluster.nodes().forEach(cluster::awaitSafeToStop);
    }

    /** Requires that the first verdict is "whole", so damage that only this command finds fails the test. */
    private void verify(ClusterNode node) {
        Unibus.Result verdict = Retries.value("a verdict on the disk of " + node, () -> {
            Unibus.Result result = cluster.on(node, "verify", "--json", "--data-dir=" + node.dataDirectory());
            if (NO_VERDICT.contains(result.exitCode())) {
                throw new SetbackException(result.toString());
            }
            return result;
        });
        assertThat(verdict.exitCode()).as("verify on %s: %s", node, verdict).isZero();
    }

    /** Allows the errors that a victim and its server have logged about a harm, except those that report a bug. */
    private void expectErrors(String log) {
        scenario.expectError(DamageReports.FINDING); // a follower can copy a hole before its leader has noticed it
        log.lines()
                .filter(line -> line.contains("Z ERROR ") && !line.contains("please report"))
                .forEach(scenario::expectError);
    }
}
