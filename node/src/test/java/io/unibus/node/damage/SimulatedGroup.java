package io.unibus.node.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.bootstrap.ReplicaReport;
import io.unibus.bootstrap.StreamReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A model of one stream on nats-server 2.15, in steps of a second. It has the traits that make repairs dangerous: a snapshot that lists
 * a hole erases it on a follower, a replica that fetches votes but cannot lead, and an empty log votes only if all do.
 */
final class SimulatedGroup {
    private static final int ELECTION_SECONDS = 5;
    private static final int FETCH_SECONDS = 6;
    private static final int SNAPSHOT_SECONDS = 45;

    final String name;
    final List<Replica> replicas = new ArrayList<>();

    @Nullable
    Replica leader;

    /** The time for which it elects nobody, for a reason of its own. */
    int stuckSeconds;

    boolean isLossAccepted;
    boolean hasDroppedLastLog;

    private long committed = 100;
    private int leaderless;

    static final class Replica {
        final String node;
        boolean answers = true;
        long log = 100;
        long last = 100;
        long snapshotEnd = 50;
        boolean hasHole;
        boolean isRaftDamaged;
        boolean listsHole;
        boolean hasGivenUpSoundLog;
        boolean isPutBackInDeadlock;
        int servedHole;
        int fetched;

        Replica(String node) {
            this.node = node;
        }

        boolean isWhole() {
            return last > 0 && !hasHole && !isRaftDamaged && !listsHole;
        }
    }

    SimulatedGroup(String name, int size) {
        this.name = name;
        IntStream.range(0, size).forEach(index -> replicas.add(new Replica("n" + index)));
        leader = replicas.get(0);
    }

    void acceptLoss() {
        assertThat(replicas)
                .as("an operator must give up %s beside a whole copy", name)
                .noneMatch(this::isWholeAndCurrent);
        isLossAccepted = true;
    }

    long wholeCopies() {
        return replicas.stream().filter(Replica::isWhole).count();
    }

    private boolean isMajority(Predicate<Replica> counts) {
        return replicas.stream().filter(it -> it.answers && counts.test(it)).count() > replicas.size() / 2;
    }

    void step(Random random) {
        for (Replica replica : replicas) {
            replica.servedHole = replica.answers && replica.hasHole ? replica.servedHole + 1 : 0;
            replica.listsHole |= replica.servedHole > SNAPSHOT_SECONDS;
        }
        Replica source = leader;
        stuckSeconds = Math.max(0, stuckSeconds - 1);
        if (stuckSeconds > 0 || source == null || !source.answers || !isMajority(any -> true)) {
            leader = null;
            if (++leaderless >= ELECTION_SECONDS && stuckSeconds == 0) {
                elect(random);
            }
            return;
        }
        leaderless = 0;
        long before = source.log;
        hasDroppedLastLog = false;
        committed = before + (random.nextInt(4) == 0 ? 1 : 0);
        replicas.stream().filter(it -> it.answers).forEach(it -> follow(it, source, before));
    }

    private void follow(Replica replica, Replica source, long before) {
        if (replica.log < source.snapshotEnd && source.listsHole && replica.last > 0) {
            erase(replica, source);
        }
        if (replica.log < source.snapshotEnd) {
            replica.snapshotEnd = source.snapshotEnd;
        } else if (replica.last >= before && committed % 10 == 0) {
            replica.snapshotEnd = before;
        }
        replica.log = committed;
        replica.hasGivenUpSoundLog = false;
        if ((replica.last > 0 && replica.last >= replica.snapshotEnd) || ++replica.fetched >= FETCH_SECONDS) {
            replica.hasHole |= replica.last == 0 && (source.hasHole || replica.listsHole);
            replica.last = committed;
            replica.fetched = 0;
        }
    }

    /** Erases records. That is allowed only if no replica has all acknowledged ones, and the damaged one could not wait for the operator. */
    private void erase(Replica replica, Replica source) {
        assertThat(replica.isWhole()
                        && (source.isPutBackInDeadlock || replicas.stream().anyMatch(this::isWholeAndCurrent)))
                .as("a hole in %s erases the whole copy on %s", name, replica.node)
                .isFalse();
        replica.hasHole = true;
        replica.listsHole = true;
    }

    private boolean isWholeAndCurrent(Replica replica) {
        return replica.isWhole() && replica.last >= committed;
    }

    private void elect(Random random) {
        List<Replica> candidates = new ArrayList<>(replicas);
        candidates.removeIf(it -> !it.answers || it.last < it.snapshotEnd);
        Collections.shuffle(candidates, random);
        for (Replica candidate : candidates) {
            if (isMajority(voter -> voter.log > 0 && voter.log <= candidate.log)
                    || replicas.stream().allMatch(voter -> voter.answers && voter.log <= candidate.log)) {
                assertThat(candidate.log < committed
                                && (candidate.log == 0 || replicas.stream().anyMatch(this::isWholeAndCurrent)))
                        .as("%s leads %s without acknowledged records", candidate.node, name)
                        .isFalse();
                assertThat(candidate.log < committed && hasDroppedLastLog)
                        .as("%s has lost the last log with acknowledged records", name)
                        .isFalse();
                leader = candidate;
                return;
            }
        }
        assertThat(candidates.stream().anyMatch(this::isWholeAndCurrent)
                        && isMajority(it -> it.log > 0 || it.hasGivenUpSoundLog))
                .as("%s lacks a vote that was thrown away", name)
                .isFalse();
    }

    void handOver(String node) {
        replicas.stream()
                .filter(it -> it.node.equals(node) && it.answers && it.last >= committed)
                .forEach(it -> leader = it);
    }

    @Override
    public String toString() {
        return name
                + replicas.stream()
                        .map(it -> it.node
                                + (it.equals(leader) ? " leads" : it.answers ? "" : " away")
                                + (it.log == 0 ? " no-log" : it.log < committed ? " behind" : "")
                                + (it.last == 0 ? " empty" : "")
                                + (it.hasHole ? " hole" : "")
                                + (it.listsHole ? " listed" : "")
                                + (it.isRaftDamaged ? " bad-log" : ""))
                        .toList();
    }

    /** Returns what the server of a replica says of it. */
    StreamReport reportOf(Replica own) {
        Replica leading = leader;
        List<ReplicaReport> followers = replicas.stream()
                .filter(it -> !it.equals(leading))
                .map(it -> new ReplicaReport(it.node, it.answers, !it.answers, Duration.ZERO, 0))
                .toList();
        return new StreamReport(
                leading == null ? "" : leading.node, replicas.size(), followers, Replicas.range(1, own.last, 0));
    }
}
