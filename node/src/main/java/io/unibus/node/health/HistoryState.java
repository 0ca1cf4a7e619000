package io.unibus.node.health;

import io.unibus.bootstrap.PeerId;
import io.unibus.bootstrap.Quorum;
import io.unibus.bootstrap.StreamReport;
import io.unibus.bootstrap.health.ClusterState;
import io.unibus.bootstrap.health.ClusterState.ReplicaState;
import io.unibus.bootstrap.health.ReplicaGroup;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.internal.queue.QueueSizes;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The size and the replicas of one room's history.
 *
 * @param bytes the size of one replica
 * @param wanted the number of replicas that it should have: that of the buckets
 */
public record HistoryState(
        RoomId room,
        long messages,
        long bytes,
        long maxBytes,
        int wanted,
        Optional<String> leader,
        List<ReplicaState> replicas) {
    public HistoryState {
        replicas = List.copyOf(replicas);
    }

    static HistoryState of(RoomId room, ReplicaGroup group, int wanted) {
        StreamReport fullest = group.fullest();
        return new HistoryState(
                room,
                fullest.digest().messages(),
                fullest.digest().bytes(),
                fullest.maxBytes(),
                wanted,
                group.leader(),
                group.replicas());
    }

    /** Returns the state of the queue with this log: the size of both streams, and the replicas of the one that is worse off. */
    HistoryState withSecondStream(HistoryState second) {
        boolean isSecondWorse = second.tolerance() < tolerance() || (isWhole() && !second.isWhole());
        HistoryState worse = isSecondWorse ? second : this;
        return new HistoryState(
                room,
                messages,
                bytes + second.bytes,
                new QueueSizes(maxBytes).reservedBytes(),
                wanted,
                worse.leader,
                worse.replicas);
    }

    /** Returns the state of this history once none of its servers answers. */
    HistoryState unreachable() {
        List<ReplicaState> missing = replicas.stream()
                .map(replica -> new ReplicaState(replica.server(), false, false, true, 0, Optional.empty()))
                .toList();
        return new HistoryState(room, messages, bytes, maxBytes, wanted, Optional.empty(), missing);
    }

    /** Returns the number of replicas that can fail without loss of the quorum; negative without a quorum. */
    int tolerance() {
        return (int) replicas.stream().filter(ReplicaState::keepsUp).count() - Quorum.majority(replicas.size());
    }

    public boolean hasQuorum() {
        return tolerance() >= 0;
    }

    /** Returns whether it has all its replicas, and all keep up. */
    public boolean isWhole() {
        return replicas.size() >= wanted && replicas.stream().allMatch(ReplicaState::keepsUp);
    }

    /**
     * Returns whether it is not whole for another reason than servers that are absent from the cluster: a running server has
     * yet to get its replica or is behind with it, or a removed one still has one.
     */
    boolean isReplicating(ClusterState cluster) {
        if (isWhole()) {
            return false;
        }
        Set<String> absent = cluster.absent().stream().map(PeerId::of).collect(Collectors.toSet());
        List<ReplicaState> others = replicas.stream()
                .filter(replica -> !absent.contains(PeerId.of(replica.server())))
                .toList();
        boolean isVacancyFilled = replicas.size() < wanted && others.size() < cluster.clusterSize() - absent.size();
        return isVacancyFilled || !others.stream().allMatch(ReplicaState::keepsUp);
    }

    /** Writes all fields but the room and the limit. */
    public void writeFields(JsonWriter json) {
        leader.ifPresent(name -> json.field("leader", name));
        json.field("quorum", hasQuorum());
        json.field("wanted", wanted);
        json.field("messages", messages);
        json.field("bytes", bytes);
        json.array("replicas", replicas, ReplicaState::writeFields);
    }
}
