package io.unibus.node.damage;

import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The answer of a node to a question about its disk.
 *
 * @param replicas the damage that it knows of, on any node
 * @param unchecked what it should have checked and could not, as clauses
 * @param bytes how much it has read for this answer
 * @param isRepairing whether it repairs a replica, or is about to
 * @param leaderless the streams without a leader, which only {@code unibus verify} asks the servers for
 */
public record DiskReport(
        String node,
        List<DamagedReplica> replicas,
        List<String> unchecked,
        long bytes,
        boolean isRepairing,
        List<String> leaderless) {
    public DiskReport {
        replicas = List.copyOf(replicas);
        unchecked = List.copyOf(unchecked);
        leaderless = List.copyOf(leaderless);
    }

    DiskReport(String node, List<DamagedReplica> replicas, List<String> unchecked, long bytes, boolean isRepairing) {
        this(node, replicas, unchecked, bytes, isRepairing, List.of());
    }

    /** Returns whether all was checked, each stream has a leader, and no damage waits for a repair or a decision. */
    public boolean isWhole() {
        return unchecked.isEmpty() && leaderless.isEmpty() && !hasOpenDamage();
    }

    public boolean hasOpenDamage() {
        return replicas.stream().anyMatch(DamagedReplica::isOpen);
    }

    /** Returns the nodes whose replica of a stream must not be believed. */
    public Set<String> damagedNodes(String stream) {
        return replicas.stream()
                .filter(replica -> replica.isOpen() && replica.stream().equals(stream))
                .map(DamagedReplica::node)
                .collect(Collectors.toSet());
    }

    /** Returns whether the node has checked its own replica of a stream, as it was asked to, and found it whole. */
    boolean vouchesFor(String stream) {
        return unchecked.isEmpty()
                && replicas.stream()
                        .noneMatch(it -> it.node().equals(node)
                                && it.stream().equals(stream)
                                && it.isOpen()
                                && it.lacksRecords());
    }

    /** Returns this report with the damage that a later one tells of. */
    public DiskReport knowing(DiskReport later) {
        return new DiskReport(node, later.replicas, unchecked, bytes, later.isRepairing);
    }

    public DiskReport withLeaderless(List<String> streams) {
        return new DiskReport(node, replicas, unchecked, bytes, isRepairing, streams);
    }

    public void writeFields(JsonWriter json) {
        json.field("node", node);
        json.field("whole", isWhole());
        json.field("checked_bytes", bytes);
        json.field("repairing", isRepairing);
        json.strings("unchecked", unchecked);
        json.strings("leaderless", leaderless);
        json.array("replicas", replicas, DamagedReplica::writeFields);
    }

    static DiskReport parse(JsonObject json) {
        return new DiskReport(
                json.requiredString("node"),
                DamagedReplica.parseAll(json),
                json.strings("unchecked"),
                json.requiredLong("checked_bytes"),
                json.requiredBoolean("repairing"));
    }
}
