package io.unibus.bootstrap;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The state of a server and of its Raft groups, as reported by itself. Its information on other replicas is reliable
 * only in groups that it leads.
 *
 * @param metaLeader the leader of the meta group, which places the buckets; empty if unknown
 * @param metaSize the number of servers in the meta group, including absent ones; 0 for a server without a cluster
 * @param metaFollowers the followers in the meta group, as the leader sees them
 * @param streams the streams of which this server has a replica, by name
 */
public record ServerReport(
        String name,
        String id,
        String version,
        String metaLeader,
        int metaSize,
        List<ReplicaReport> metaFollowers,
        Map<String, StreamReport> streams) {

    public ServerReport {
        metaFollowers = List.copyOf(metaFollowers);
        streams = Map.copyOf(streams);
    }

    public boolean leadsMeta() {
        return metaLeader.equals(name);
    }

    /** Returns the {@link PeerId}s of the servers in the meta group, if this one leads it. */
    public Set<String> metaMemberIds() {
        return Stream.concat(Stream.of(name), metaFollowers.stream().map(ReplicaReport::name))
                .map(PeerId::of)
                .collect(Collectors.toSet());
    }

    /** Returns how many servers the meta group can lose, if this one leads it; negative without a quorum. */
    public int metaTolerance() {
        long followers = metaFollowers.stream().filter(ReplicaReport::isPresent).count();
        return 1 + (int) followers - Quorum.majority(metaSize);
    }

    /**
     * Returns whether a server must stay out of the meta group, if this one leads it. With an absent member, a further one can
     * raise the majority above those that are present. The group would then stop for good if the newcomer lost its disk.
     */
    public boolean wouldDependOn(String newcomer) {
        Set<String> members = metaMemberIds();
        long present =
                1 + metaFollowers.stream().filter(ReplicaReport::isPresent).count();
        return !members.contains(PeerId.of(newcomer))
                && present < members.size()
                && present < Quorum.majority(members.size() + 1);
    }
}
