package io.unibus.cluster;

import io.unibus.protocol.JsonObject;
import java.util.List;
import java.util.Optional;

/** A bucket of the cluster as {@code /status} of a node shows it. */
public record BucketStatus(
        String name, Optional<String> leader, boolean quorum, boolean replicating, List<Replica> replicas) {
    public record Replica(String name, boolean offline, boolean current, long lag) {}

    /** Returns the buckets as that node sees them; an empty list when it shows none. */
    public static List<BucketStatus> of(ClusterNode node) {
        return node.status()
                .flatMap(status -> status.object("cluster"))
                .map(cluster -> cluster.objects("buckets").stream()
                        .map(BucketStatus::read)
                        .toList())
                .orElse(List.of());
    }

    private static BucketStatus read(JsonObject json) {
        return new BucketStatus(
                json.requiredString("name"),
                json.string("leader"),
                json.requiredBoolean("quorum"),
                json.requiredBoolean("replicating"),
                json.objects("replicas").stream()
                        .map(replica -> new Replica(
                                replica.requiredString("name"),
                                replica.requiredBoolean("offline"),
                                replica.requiredBoolean("current"),
                                replica.requiredLong("lag")))
                        .toList());
    }

    boolean isWhole(int count) {
        return quorum
                && !replicating
                && leader.isPresent()
                && replicas.size() == count
                && replicas.stream().allMatch(replica -> replica.current() && !replica.offline());
    }
}
