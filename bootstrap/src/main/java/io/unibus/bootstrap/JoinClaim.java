package io.unibus.bootstrap;

import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MalformedException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The state that a node reports to the others before servers with stores connect to each other.
 *
 * @param name the name of the node
 * @param serverId the id of its current nats-server
 * @param listen the route address of that server, as configured
 * @param disk the record of its data directory
 * @param running whether its server is a member of the cluster; otherwise its server has no store yet and the node is
 *     waiting to join
 * @param quorum whether its cluster has committed a write with a quorum since the receiving node began to ask; false for
 *     one that has just begun, and has served the cluster
 * @param remembers whether its cluster has the {@linkplain DiskRecord.Mark mark} of the receiving node; empty if it
 *     cannot tell
 * @param founders the ids of the disks with which it founds a new cluster, or proposes to while it is not running
 * @param waitingMillis the time since it began to ask; 0 if it is running
 */
public record JoinClaim(
        String name,
        String serverId,
        String listen,
        DiskRecord disk,
        boolean running,
        boolean quorum,
        Optional<Boolean> remembers,
        Set<String> founders,
        long waitingMillis) {
    public JoinClaim {
        founders = Set.copyOf(founders);
    }

    public boolean hasServed() {
        return disk.served();
    }

    boolean isOf(String cluster) {
        return disk.cluster().equals(Optional.of(cluster));
    }

    /** Returns whether the answer about the mark of the receiving node is the given one. */
    boolean remembers(boolean answer) {
        return remembers.equals(Optional.of(answer));
    }

    /** Returns the part of the claim that stays valid after the node has gone silent. */
    JoinClaim whenGone() {
        return new JoinClaim(name, serverId, listen, disk, false, false, Optional.empty(), Set.of(), waitingMillis);
    }

    public byte[] toJson() {
        return JsonWriter.object(json -> {
            json.field("name", name);
            json.field("server_id", serverId);
            json.field("listen", listen);
            json.field("disk", disk.disk());
            disk.cluster().ifPresent(id -> json.field("cluster", id));
            json.field("served", disk.served());
            json.field("nodes", disk.nodes());
            disk.mark().ifPresent(mark -> json.object("mark", mark::write));
            json.field("running", running);
            json.field("quorum", quorum);
            remembers.ifPresent(known -> json.field("remembers", known));
            json.strings("founders", List.copyOf(new TreeSet<>(founders)));
            json.field("waiting_ms", waitingMillis);
        });
    }

    /** Parses a claim. Returns empty if the JSON is not a valid claim. */
    public static Optional<JoinClaim> parse(byte[] json) {
        try {
            JsonObject object = JsonObject.parse(json);
            return Optional.of(new JoinClaim(
                    object.requiredString("name"),
                    object.requiredString("server_id"),
                    object.requiredString("listen"),
                    new DiskRecord(
                            object.requiredString("disk"),
                            object.string("cluster"),
                            object.requiredBoolean("served"),
                            Math.toIntExact(object.requiredLong("nodes")),
                            Set.of(),
                            object.object("mark").map(DiskRecord.Mark::parse),
                            false,
                            Map.of(),
                            0),
                    object.requiredBoolean("running"),
                    object.requiredBoolean("quorum"),
                    object.bool("remembers"),
                    Set.copyOf(object.strings("founders")),
                    object.requiredLong("waiting_ms")));
        } catch (MalformedException | ArithmeticException e) {
            return Optional.empty();
        }
    }
}
