package io.unibus.node.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.bootstrap.health.ReplicaSurvey;
import io.unibus.embeddednats.internal.FileFault;
import io.unibus.node.damage.SimulatedGroup.Replica;
import io.unibus.node.disk.DamageEntry;
import io.unibus.node.disk.DamageEntry.Phase;
import io.unibus.node.disk.StartRule;
import io.unibus.node.restart.StopCause;
import io.unibus.node.restart.StopPolicy;
import io.unibus.node.restart.StopPolicy.Decision;
import java.time.Instant;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/** A node that asks the real {@link StopPolicy}, {@link RepairPolicy} and {@link StartRule} about its {@link SimulatedGroup}s. */
final class SimulatedNode {
    private static final FileFault HOLE = new FileFault("block 1 was cut", 10, 20);
    private static final FileFault IN_RAFT = FileFault.withoutRecords("in Raft's files, block 1 was cut");

    final String name;
    final Map<SimulatedGroup, DamageEntry> findings = new LinkedHashMap<>();
    StopPolicy policy = new StopPolicy();
    boolean runs = true;
    int pausedUntil;
    int badWritesUntil;
    boolean hasWriteFailed;
    boolean isRepairing;
    boolean isBackingOff;

    private final int index;
    private final Surroundings cluster;
    private final Map<SimulatedGroup, Replica> originals = new HashMap<>();
    private final Set<SimulatedGroup> approved = new HashSet<>();
    private Optional<Map.Entry<StopCause, Set<SimulatedGroup>>> claim = Optional.empty();
    private int startsAt;
    private int restsUntil;
    private StopCause approvedCause = StopCause.HOLE;
    private int endsAt = -1;

    /** The rest of the cluster, as a node can see it. */
    interface Surroundings {
        List<SimulatedGroup> groups();

        ReplicaSurvey survey();

        KnownDamage damage();

        boolean isAnyRepairingBut(String node);

        void judgeRestart(int node, StopCause cause);
    }

    SimulatedNode(int index, Surroundings cluster) {
        this.index = index;
        this.name = "n" + index;
        this.cluster = cluster;
    }

    boolean answers(int now) {
        return runs && now >= pausedUntil;
    }

    boolean isBusy() {
        return policy.isLeaving()
                || findings.values().stream()
                        .anyMatch(it -> it.phase() == Phase.COPYING
                                && rules().source(it.stream()).isPresent()
                                && !rules().keepsUp(it.stream()));
    }

    /** Ends the node and its server. */
    void leave(int until) {
        endServer(until);
        policy = new StopPolicy();
        approved.clear();
        isRepairing = false;
    }

    private void endServer(int until) {
        runs = false;
        startsAt = until;
        endsAt = -1;
        claim = Optional.empty();
    }

    void stepServer(int now) {
        if (now == endsAt) {
            endServer(now + 3);
        } else if (!runs && now >= startsAt) {
            cluster.groups().forEach(this::prepare);
            approved.clear();
            policy.serverStarted();
            runs = true;
            pausedUntil = 0;
            hasWriteFailed = false;
            isRepairing = false;
        }
        hasWriteFailed |= now < badWritesUntil;
        cluster.groups().forEach(group -> own(group).answers = answers(now));
    }

    private Replica own(SimulatedGroup group) {
        return group.replicas.get(index);
    }

    private void check(SimulatedGroup group) {
        Replica own = own(group);
        if (own.hasHole || own.isRaftDamaged) {
            DamageEntry known = findings.get(group);
            Phase phase = known == null || known.phase() == Phase.COPYING ? Phase.DAMAGED : known.phase();
            note(group, phase, own.isRaftDamaged);
            if (known == null
                    || known.phase() == Phase.COPYING
                    || (own.hasHole && !known.hasHole())
                    || (own.isRaftDamaged && !known.hasRaftDamage())) {
                policy.damageFound();
            }
        }
    }

    private void note(SimulatedGroup group, Phase phase, boolean isInRaft) {
        List<FileFault> faults =
                !own(group).hasHole ? List.of(IN_RAFT) : isInRaft ? List.of(HOLE, IN_RAFT) : List.of(HOLE);
        findings.put(group, new DamageEntry(group.name, faults, Instant.EPOCH, phase));
    }

    private void change(SimulatedGroup group, Phase phase) {
        findings.computeIfPresent(group, (same, it) -> new DamageEntry(it.stream(), it.faults(), it.foundAt(), phase));
    }

    private void prepare(SimulatedGroup group) {
        check(group);
        DamageEntry entry = findings.get(group);
        if (entry == null) {
            return;
        }
        Replica own = own(group);
        Replica original = originals.get(group);
        int size = group.replicas.size();
        cluster.damage().put(name, report());
        int others = unfitNodes(group.name).size();
        boolean isApproved = approved.contains(group);
        if (isApproved && RepairPolicy.PUT_BACK.contains(approvedCause) && original != null) {
            copy(original, own, own.log == 0);
            own.isPutBackInDeadlock = own.listsHole && others < size - 1 && approvedCause == StopCause.NO_LEADER;
            originals.remove(group);
            change(group, entry.phase() == Phase.ACCEPTED ? Phase.ACCEPTED : Phase.LOST);
        } else if ((isApproved && entry.phase() == Phase.DAMAGED) || StartRule.setsAside(entry.phase(), size, others)) {
            originals.merge(
                    group, copy(own, new Replica(name), true), (one, other) -> one.last > other.last ? one : other);
            boolean keepsRaft = StartRule.keepsRaft(
                    own.isRaftDamaged, own.listsHole, StartRule.mayHaveLastLog(isApproved, size, others));
            group.hasDroppedLastLog |= !keepsRaft && !own.isRaftDamaged && !isApproved && others >= size / 2;
            own.hasGivenUpSoundLog = !keepsRaft && !own.isRaftDamaged && !own.listsHole;
            note(group, Phase.COPYING, own.isRaftDamaged || own.listsHole);
            Replica empty = new Replica(name);
            empty.last = 0;
            empty.log = 0;
            empty.snapshotEnd = 0;
            copy(empty, own, !keepsRaft);
        }
        if (own.isRaftDamaged) { // the server cuts its log at the bad entry
            own.log = Math.min(own.log, own.snapshotEnd);
            own.last = Math.min(own.last, own.snapshotEnd);
        }
    }

    private static Replica copy(Replica from, Replica to, boolean withRaft) {
        to.last = from.last;
        to.hasHole = from.hasHole;
        if (withRaft) {
            to.log = from.log;
            to.snapshotEnd = from.snapshotEnd;
            to.isRaftDamaged = from.isRaftDamaged;
            to.listsHole = from.listsHole;
        }
        return to;
    }

    private RepairPolicy rules() {
        return new RepairPolicy(name, cluster.survey(), this::unfitNodes);
    }

    private Set<String> unfitNodes(String stream) {
        return cluster.damage().unfitFor(name, stream);
    }

    List<DamagedReplica> report() {
        return findings.values().stream()
                .map(it -> DamagedReplica.of(name, it, false, List.of(), ""))
                .toList();
    }

    /** Does what the status advises an operator to do as the last resort. */
    void acceptLosses() {
        new LinkedHashMap<>(findings).forEach((group, entry) -> {
            if (entry.phase() == Phase.COPYING && rules().isStranded(entry)) {
                group.acceptLoss();
                change(group, Phase.ACCEPTED);
            }
        });
    }

    void stepDetectors(int now, Random random) {
        isBackingOff = false;
        if (!runs) {
            return;
        }
        report(now, StopCause.SILENCE, !answers(now));
        report(now, StopCause.FAILED_WRITES, hasWriteFailed);
        report(now, StopCause.SILENT_HOLE, findings.values().stream().anyMatch(entry -> rules().isUnwatched(entry)));
        if (!answers(now)) {
            return;
        }
        if ((now + index) % 8 == 0) {
            cluster.groups().forEach(this::check);
        }
        claim.ifPresent(need -> {
            if (act(
                    now,
                    need.getKey(),
                    policy.confirm(
                            now * 1_000L, need.getKey(), rules().keepsQuorum(), cluster.isAnyRepairingBut(name)))) {
                approved.addAll(need.getValue());
                isRepairing = true;
                approvedCause = need.getKey();
            }
        });
        if (claim.isPresent()) {
            claim = Optional.empty();
            restsUntil = now + 1 + random.nextInt(4);
        }
        Map<StopCause, Set<SimulatedGroup>> needs = new EnumMap<>(StopCause.class);
        new LinkedHashMap<>(findings)
                .forEach((group, entry) -> needOf(group, entry)
                        .ifPresent(cause -> needs.computeIfAbsent(cause, first -> new HashSet<>())
                                .add(group)));
        report(now, StopCause.EXPOSED_HOLE, findings.values().stream().anyMatch(entry -> rules().isExposed(entry)));
        RepairPolicy.CAUSES.stream().filter(cause -> !needs.containsKey(cause)).forEach(policy::withdraw);
        needs.forEach((cause, groups) -> {
            if (claim.isEmpty() && now >= restsUntil) {
                Decision decision = policy.report(now * 1_000L, cause, rules().keepsQuorum());
                isBackingOff |= decision == Decision.BACKOFF;
                if (decision == Decision.CLAIMED) {
                    claim = Optional.of(Map.entry(cause, groups));
                }
            }
        });
    }

    private Optional<StopCause> needOf(SimulatedGroup group, DamageEntry entry) {
        RepairPolicy rules = rules();
        Replica original = originals.get(group);
        Replica leader = group.leader;
        boolean hasSource = rules.source(group.name).isPresent();
        boolean isVerified = hasSource && leader != null && !leader.hasHole;
        change(group, rules.phaseOf(entry, original != null));
        rules.successor(group.name).ifPresent(group::handOver);
        if (entry.phase() == Phase.DAMAGED && isVerified) {
            return Optional.of(RepairPolicy.repair(entry, false));
        }
        if (rules.keepsUp(group.name) && own(group).isWhole() && (isVerified || !hasSource)) {
            findings.remove(group);
            originals.remove(group);
            return Optional.empty();
        }
        return hasSource || original == null ? Optional.empty() : rules.putBack(entry, original.last);
    }

    private void report(int now, StopCause cause, boolean isPresent) {
        if (isPresent) {
            act(now, cause, policy.report(now * 1_000L, cause, false));
        } else {
            policy.withdraw(cause);
        }
    }

    private boolean act(int now, StopCause cause, Decision decision) {
        if (decision == Decision.RESTART) {
            assertThat(endsAt).as("an earlier restart of the same server").isNegative();
            cluster.judgeRestart(index, cause);
            endsAt = now + 2;
        }
        return decision == Decision.RESTART;
    }
}
