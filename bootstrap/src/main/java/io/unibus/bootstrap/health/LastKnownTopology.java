package io.unibus.bootstrap.health;

import io.unibus.store.records.Bucket;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The number of servers and the holders of each bucket's replicas, as last reported. It stays known while no server
 * answers, for example on an isolated node.
 *
 * @param size the number of servers in the cluster, including absent ones; 0 if unknown
 * @param replicas the names of the servers that have a replica of a bucket, for the buckets where this is known
 */
record LastKnownTopology(int size, Map<Bucket, Set<String>> replicas) {
    static final LastKnownTopology UNKNOWN = new LastKnownTopology(0, Map.of());

    LastKnownTopology {
        replicas = Map.copyOf(replicas);
    }

    /**
     * Returns the topology updated with a new state. Ignores a cluster size of one, which a server also reports before
     * it has found its groups.
     */
    LastKnownTopology seen(ClusterState state) {
        Map<Bucket, Set<String>> now = new EnumMap<>(Bucket.class);
        now.putAll(replicas);
        for (ClusterState.BucketState bucket : state.buckets()) {
            if (bucket.quorum() && bucket.replicas().size() == bucket.configured()) {
                now.put(
                        bucket.bucket(),
                        bucket.replicas().stream()
                                .map(ClusterState.ReplicaState::server)
                                .collect(Collectors.toUnmodifiableSet()));
            }
        }
        return new LastKnownTopology(state.clusterSize() > 1 ? state.clusterSize() : size, now);
    }

    /** Returns the names under which a server can use the data of this node: its own, and those with the same buckets. */
    Set<String> namesFor(String ownName) {
        Set<String> holders =
                new HashSet<>(replicas.values().stream().findFirst().orElse(Set.of()));
        replicas.values().forEach(holders::retainAll);
        return replicas.size() == Bucket.values().length && holders.contains(ownName) ? holders : Set.of(ownName);
    }

    int sizeOr(int configured) {
        return size > 0 ? size : configured;
    }
}
