package io.unibus.node.damage;

import io.unibus.bootstrap.health.ClusterState.ReplicaState;
import io.unibus.bootstrap.health.ReplicaGroup;
import io.unibus.bootstrap.health.ReplicaSurvey;
import io.unibus.embeddednats.internal.ReplicaFolder;
import io.unibus.node.disk.DamageEntry;
import io.unibus.node.disk.DamageEntry.Phase;
import io.unibus.node.disk.StartRule;
import io.unibus.node.disk.StreamKinds;
import io.unibus.node.restart.StopCause;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The rules for the damaged replicas of this node, by one survey. Pure functions.
 *
 * @param imperfectNodes returns the other nodes whose replica of a stream is known not to be whole
 */
record RepairPolicy(String ownName, ReplicaSurvey survey, Function<String, Set<String>> imperfectNodes) {
    static final Set<StopCause> PUT_BACK = Set.of(StopCause.NO_WHOLE_COPY, StopCause.NO_LEADER);

    /** The causes that {@link #repair} and {@link #putBack} return. */
    static final List<StopCause> CAUSES = Stream.concat(
                    Stream.of(StopCause.ORDERED_REPAIR, StopCause.HOLE, StopCause.RAFT_DAMAGE), PUT_BACK.stream())
            .toList();

    private Stream<ReplicaState> replicasOf(String stream) {
        return groupOf(stream).stream().flatMap(group -> group.replicas().stream());
    }

    private boolean hasNoLeader(String stream) {
        return groupOf(stream).filter(group -> group.leader().isEmpty()).isPresent();
    }

    private Optional<ReplicaGroup> groupOf(String stream) {
        return stream.equals(ReplicaFolder.META)
                ? survey.meta()
                : Optional.ofNullable(survey.streams().get(stream));
    }

    private boolean isWhole(String stream, String node) {
        return !node.equals(ownName) && !imperfectNodes.apply(stream).contains(node);
    }

    /** Returns the node to which this one should hand the lead of a stream, if it has that lead. */
    Optional<String> successor(String stream) {
        return groupOf(stream).filter(group -> group.leader().equals(Optional.of(ownName))).stream()
                .flatMap(group -> group.replicas().stream())
                .filter(replica -> replica.keepsUp() && isWhole(stream, replica.server()))
                .map(ReplicaState::server)
                .findFirst();
    }

    /** Returns the leader of a stream, if nothing is known against its replica. A leader has every committed record. */
    Optional<String> source(String stream) {
        return groupOf(stream).flatMap(ReplicaGroup::leader).filter(leader -> isWhole(stream, leader));
    }

    /** Returns whether all replicas of a stream are damaged. One whose node is away may be whole. */
    boolean isLost(String stream) {
        return groupOf(stream)
                .filter(group -> group.leader().isPresent()
                        || group.replicas().size() >= group.fullest().configured())
                .filter(group -> group.replicas().stream().noneMatch(replica -> isWhole(stream, replica.server())))
                .isPresent();
    }

    /** Does not believe a server that reports itself as the only replica, as it does while it has no Raft group. */
    private boolean isLostOnAllReplicas(String stream) {
        return isLost(stream) && replicasOf(stream).count() >= configured(stream);
    }

    /** Returns whether all replicas of a stream answer, and none is elected. */
    boolean isDeadlocked(String stream) {
        return hasNoLeader(stream) && replicasOf(stream).count() >= configured(stream);
    }

    private int configured(String stream) {
        return groupOf(stream).map(group -> group.fullest().configured()).orElse(0);
    }

    /** Returns whether a stream has no leader, and may get one only if its damage is allowed to win. */
    boolean isStranded(DamageEntry entry) {
        String stream = entry.stream();
        return (isDeadlocked(stream) && entry.hasRaftDamage())
                || (hasNoLeader(stream) && replicasOf(stream).noneMatch(replica -> isWhole(stream, replica.server())));
    }

    /** Returns whether a hole could reach a whole replica, since none that is present can take the lead. */
    boolean isExposed(DamageEntry entry) {
        String stream = entry.stream();

        return entry.hasHole()
                && StartRule.setsAside(
                        entry.phase(),
                        configured(stream),
                        imperfectNodes.apply(stream).size())
                && replicasOf(stream)
                        .filter(replica -> isWhole(stream, replica.server()))
                        .noneMatch(replica -> hasNoLeader(stream)
                                ? replica.lastSequence().orElse(0L) >= endOf(stream)
                                : replica.keepsUp());
    }

    /** Returns whether a hole is on a server that does not answer, which could be elected the moment that it does. */
    boolean isUnwatched(DamageEntry entry) {
        return entry.phase() == Phase.DAMAGED
                && entry.hasHole()
                && !survey.servers().contains(ownName);
    }

    /**
     * Returns the phase that an entry should have. A loss is remembered while nodes are away. That of a history ends when another
     * replica leads, since a copy shows whether that has the same hole. No copy shows the loss of a whole stream.
     *
     * @param wasCopied whether a copy was tried, which shows more than a survey does
     */
    Phase phaseOf(DamageEntry entry, boolean wasCopied) {
        if (wasCopied || entry.stream().equals(ReplicaFolder.META)) {
            return entry.phase();
        }
        return switch (entry.phase()) {
            case DAMAGED -> isLost(entry.stream()) ? Phase.LOST : Phase.DAMAGED;
            case LOST ->
                StreamKinds.isLog(entry.stream())
                                && !entry.isOfWholeStream()
                                && source(entry.stream()).isPresent()
                        ? Phase.DAMAGED
                        : Phase.LOST;
            case COPYING -> entry.isOfWholeStream() && isLostOnAllReplicas(entry.stream()) ? Phase.LOST : Phase.COPYING;
            case ACCEPTED -> Phase.ACCEPTED;
        };
    }

    /** Returns the cause for the repair of a replica whose leader is verified. */
    static StopCause repair(DamageEntry entry, boolean isOrdered) {
        return isOrdered ? StopCause.ORDERED_REPAIR : entry.hasHole() ? StopCause.HOLE : StopCause.RAFT_DAMAGE;
    }

    /**
     * Returns why the original of a replica without a source must come back, if it must. One reason is that all replicas answer and
     * none is elected: a server that fetches a stream cannot lead, and refuses its vote to a shorter log. If its Raft folder has no
     * trace of the hole, it can bring a whole replica up to date before it hands the lead over.
     */
    Optional<StopCause> putBack(DamageEntry entry, long originalEnd) {
        String stream = entry.stream();
        if (groupOf(stream).isEmpty() || endOf(stream) >= originalEnd) {
            return Optional.empty();
        }
        if (entry.phase() == Phase.ACCEPTED || isLost(stream)) {
            return Optional.of(StopCause.NO_WHOLE_COPY);
        }
        return isDeadlocked(stream) && !entry.hasRaftDamage() ? Optional.of(StopCause.NO_LEADER) : Optional.empty();
    }

    /** Returns whether every group keeps its quorum while this node's server restarts. A stream without a leader has none to lose. */
    boolean keepsQuorum() {
        Predicate<ReplicaGroup> keepsQuorum = group -> group.keepsQuorumWithout(List.of(ownName), survey.routes());
        return survey.meta().filter(keepsQuorum).isPresent()
                && survey.streams().values().stream()
                        .allMatch(group -> group.leader().isEmpty() || keepsQuorum.test(group));
    }

    /** Returns whether this node's replica leads, or has caught up with its leader. */
    boolean keepsUp(String stream) {
        return replicasOf(stream).anyMatch(replica -> replica.server().equals(ownName) && replica.keepsUp());
    }

    /** Returns the last sequence of this node's replica. */
    long endOf(String stream) {
        return replicasOf(stream)
                .filter(replica -> replica.server().equals(ownName))
                .findAny()
                .flatMap(ReplicaState::lastSequence)
                .orElse(0L);
    }

    long bytesOf(String stream) {
        return groupOf(stream).map(group -> group.fullest().digest().bytes()).orElse(0L);
    }

    /** Returns whether all servers answer, and none has a stream. */
    boolean isDeleted(String stream) {
        return groupOf(stream).isEmpty()
                && survey.meta()
                        .filter(meta -> meta.leader().isPresent()
                                && meta.replicas().stream().allMatch(ReplicaState::keepsUp))
                        .isPresent();
    }
}
