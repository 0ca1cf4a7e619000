package io.unibus.bootstrap.health;

import io.unibus.bootstrap.PeerId;
import io.unibus.bootstrap.Quorum;
import io.unibus.bootstrap.ReplicaReport;
import io.unibus.bootstrap.RouteMap;
import io.unibus.bootstrap.StreamReport;
import io.unibus.bootstrap.health.ClusterState.ReplicaState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The replicas of one Raft group, judged by two looks at its servers. Under steady writes no single look shows all replicas
 * at the leader's sequence, so a replica keeps up if it has at the second look what the leader had at the first.
 *
 * @param replicas ordered by name; without a leader only those whose servers answer, and none of them is current
 * @param fullest the report of the replica with the highest sequence
 */
public record ReplicaGroup(Optional<String> leader, List<ReplicaState> replicas, StreamReport fullest) {
    public ReplicaGroup {
        replicas = replicas.stream()
                .sorted(Comparator.comparing(ReplicaState::server))
                .toList();
    }

    /**
     * Judges a group by the reports of its replicas, by the names of their servers.
     *
     * @param second not empty; may be the first look again
     */
    public static ReplicaGroup of(Map<String, StreamReport> first, Map<String, StreamReport> second) {
        StreamReport fullest = second.values().stream()
                .max(Comparator.comparingLong(ReplicaGroup::sequence))
                .orElseThrow();
        Optional<String> leader = ClusterState.leaderOf(second);
        List<ReplicaState> replicas = new ArrayList<>();
        if (leader.isEmpty()) {
            second.forEach((server, held) ->
                    replicas.add(new ReplicaState(server, false, false, false, 0, Optional.of(sequence(held)))));
        } else {
            StreamReport now = Objects.requireNonNull(second.get(leader.get()));
            StreamReport before = first.getOrDefault(leader.get(), now);
            replicas.add(new ReplicaState(leader.get(), true, true, false, 0, Optional.of(sequence(now))));
            for (ReplicaReport follower : now.followers()) {
                Optional<Long> own =
                        Optional.ofNullable(second.get(follower.name())).map(ReplicaGroup::sequence);
                replicas.add(follower(follower, own, before, now));
            }
        }
        return new ReplicaGroup(leader, replicas, fullest);
    }

    /** Judges a follower. Its leader calls it current for seconds after its death, so it must answer for itself. */
    private static ReplicaState follower(
            ReplicaReport follower, Optional<Long> own, StreamReport leaderBefore, StreamReport leader) {
        if (own.isEmpty()) {
            return new ReplicaState(follower.name(), false, false, true, 0, own);
        }
        boolean isWritten = sequence(leader) > sequence(leaderBefore);
        boolean keepsUp =
                follower.isHeard() && own.get() >= sequence(leaderBefore) && (isWritten || follower.isCaughtUp());
        long lag = keepsUp ? 0 : Math.max(follower.lag(), sequence(leader) - own.get());
        return new ReplicaState(follower.name(), false, keepsUp, false, lag, own);
    }

    private static long sequence(StreamReport stream) {
        return stream.digest().lastSequence();
    }

    /** Returns the number of replicas that can fail without loss of the quorum; negative without a quorum. */
    public int tolerance() {
        return (int) replicas.stream().filter(ReplicaState::keepsUp).count() - Quorum.majority(replicas.size());
    }

    /** Returns whether a connected majority keeps up without the replicas on some servers, which are given by their names or ids. */
    public boolean keepsQuorumWithout(Collection<String> servers, RouteMap routes) {
        return routes.connects(keepingUpWithout(servers), Quorum.majority(replicas.size()));
    }

    /** Returns the other servers whose replicas keep up. */
    public List<String> keepingUpWithout(Collection<String> servers) {
        List<String> ids = servers.stream().map(PeerId::of).toList();
        return replicas.stream()
                .filter(ReplicaState::keepsUp)
                .map(ReplicaState::server)
                .filter(server -> !ids.contains(PeerId.of(server)))
                .toList();
    }

    /** Returns whether a second look could show more replicas that keep up. */
    boolean isUnsettled() {
        return replicas.stream().anyMatch(replica -> !replica.keepsUp() && !replica.isMissing());
    }
}
