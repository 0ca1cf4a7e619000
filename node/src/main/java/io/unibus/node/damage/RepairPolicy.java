package io.unibus.node.damage;

import io.unibus.bootstrap.health.ClusterState.ReplicaState;
import io.unibus.bootstrap.health.ReplicaGroup;
import io.unibus.bootstrap.health.ReplicaSurvey;
import io.unibus.embeddednats.internal.ReplicaFolder;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The rules for the damaged replicas of this node, by one survey. Pure functions.
 *
 * @param imperfectNodes returns the nodes whose replica of a stream is known not to be whole
 */
record RepairPolicy(String ownName, ReplicaSurvey survey, Function<String, Set<String>> imperfectNodes) {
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

    /** Returns whether every group keeps its quorum while this node's server restarts. */
    boolean mayRestart() {
        return survey.meta().isPresent()
                && Stream.concat(survey.meta().stream(), survey.streams().values().stream())
                        .allMatch(group -> group.leader().isPresent() && group.keepsQuorumWithout(ownName));
    }

    /** Returns whether this node's new replica has caught up with a whole leader. */
    boolean isCopied(String stream) {
        return source(stream).isPresent()
                && groupOf(stream).stream()
                        .flatMap(group -> group.replicas().stream())
                        .anyMatch(replica -> replica.server().equals(ownName) && replica.keepsUp());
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
