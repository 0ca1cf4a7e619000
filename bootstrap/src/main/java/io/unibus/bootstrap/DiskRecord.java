package io.unibus.bootstrap;

import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.StoredFormat;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Identifies a data directory and its cluster, and so distinguishes a disk that has served from a new one.
 *
 * @param disk a random id of the directory itself
 * @param cluster the id of the cluster that its server has joined; empty before that
 * @param served whether its node was ready in that cluster, so that clients may rely on the data in it
 * @param nodes the last known number of servers in the cluster; 0 if it was never known
 * @param names the names under which a server can use the data: that of this node, and those of all whose servers had
 *     the same buckets. Under another one, nats-server deletes it. Empty if they were never known
 * @param mark a write of its node that a quorum acknowledged, at most about half a minute older than the last one
 * @param diverged whether the others were seen to serve on without some of the data in it, so that it never joins them
 * @param buckets the creation time of each bucket, by the bucket's name; empty before the node has served
 * @param recordLevel the level of records that all nodes of the cluster were last known to read; 0 if it was never noted
 */
public record DiskRecord(
        String disk,
        Optional<String> cluster,
        boolean served,
        int nodes,
        Set<String> names,
        Optional<Mark> mark,
        boolean diverged,
        Map<String, Instant> buckets,
        int recordLevel) {

    /** The id for clusters of unibus 0.0, which had none. */
    static final String UNNAMED = "unnamed";

    static final StoredFormat FORMAT = new StoredFormat("disk-record", 1);

    /** With a smaller difference between their marks, two disks may have stopped together. */
    private static final Duration OLDER = Duration.ofMinutes(1);

    /**
     * A write to {@link io.unibus.store.records.Bucket#MEMBERS} that a quorum acknowledged. A cluster that does not have
     * it was put back from copies that are older.
     *
     * @param key the key that was written; each node has its own, which it writes again and again
     * @param revision the revision of the write: that of the key is never lower in the same cluster
     * @param at the time of the write, by the clock of the node
     * @param members the {@link PeerId}s of the cluster's servers just after the write; empty if they are unknown
     */
    public record Mark(String key, long revision, Instant at, Set<String> members) {
        public Mark {
            members = Set.copyOf(members);
        }

        public Mark(String key, long revision, Instant at) {
            this(key, revision, at, Set.of());
        }

        public Mark withMembers(Set<String> ids) {
            return new Mark(key, revision, at, ids);
        }

        /** Returns whether a server was a member at this mark, and no longer at another one. */
        boolean precedesRemoval(String name, Mark other) {
            String id = PeerId.of(name);
            return revision < other.revision
                    && (members.isEmpty() || members.contains(id))
                    && !other.members.isEmpty()
                    && !other.members.contains(id);
        }

        /** Compares revisions as well, in case a clock is wrong. */
        private boolean isOlderThan(Mark other) {
            return revision < other.revision && at.plus(OLDER).isBefore(other.at);
        }

        void write(JsonWriter json) {
            json.field("key", key);
            json.field("revision", revision);
            json.field("at", at);
            json.strings("members", members.stream().sorted().toList());
        }

        static Mark parse(JsonObject json) {
            return new Mark(
                    json.requiredString("key"),
                    json.requiredLong("revision"),
                    json.requiredInstant("at"),
                    Set.copyOf(json.strings("members")));
        }
    }

    public DiskRecord {
        names = Set.copyOf(names);
        buckets = Map.copyOf(buckets);
    }

    static DiskRecord blank(String disk) {
        return new DiskRecord(disk, Optional.empty(), false, 0, Set.of(), Optional.empty(), false, Map.of(), 0);
    }

    static DiskRecord ofUnnamedCluster(String disk) {
        return new DiskRecord(disk, Optional.of(UNNAMED), true, 0, Set.of(), Optional.empty(), false, Map.of(), 0);
    }

    /** Returns the record for a server that joins the given cluster. */
    public DiskRecord joined(String id) {
        return cluster.equals(Optional.of(id))
                ? this
                : new DiskRecord(disk, Optional.of(id), false, 0, Set.of(), Optional.empty(), false, Map.of(), 0);
    }

    /** Returns the record for a node that has become ready. */
    public DiskRecord serving(String name, Bootstrap.Opened opened, ClusterAdmission admission) {
        int least = Math.max(1, admission.founders().size());
        return new DiskRecord(
                disk,
                Optional.of(opened.cluster()),
                true,
                Math.max(nodes, least),
                names.contains(name) ? names : Set.of(name),
                mark,
                diverged,
                opened.created(),
                recordLevel);
    }

    /** Returns the record with the last known number of servers, and the names of those with the same buckets. */
    public DiskRecord withNodes(int count, Set<String> sameBuckets) {
        return new DiskRecord(disk, cluster, served, count, sameBuckets, mark, diverged, buckets, recordLevel);
    }

    /** Returns the record after a quorum has acknowledged a write of this node. */
    public DiskRecord withMark(Mark latest) {
        return new DiskRecord(disk, cluster, served, nodes, names, Optional.of(latest), diverged, buckets, recordLevel);
    }

    public DiskRecord asDiverged() {
        return new DiskRecord(disk, cluster, served, nodes, names, mark, true, buckets, recordLevel);
    }

    public DiskRecord withRecordLevel(int level) {
        return new DiskRecord(disk, cluster, served, nodes, names, mark, diverged, buckets, level);
    }

    /**
     * Returns whether the cluster seems to have gone on without this disk: its node was stopped, or an old copy of it was
     * put back. A disk without a mark is older than any that has one.
     */
    public boolean isOlderThan(DiskRecord other) {
        return other.mark.isPresent() && (mark.isEmpty() || mark.get().isOlderThan(other.mark.get()));
    }

    byte[] toJson() {
        return JsonWriter.object(json -> {
            FORMAT.writeField(json);
            json.field("disk", disk);
            cluster.ifPresent(id -> json.field("cluster", id));
            json.field("served", served);
            json.field("nodes", nodes);
            json.strings("names", names.stream().sorted().toList());
            mark.ifPresent(last -> json.object("mark", last::write));
            json.field("diverged", diverged);
            json.object("buckets", times -> new TreeMap<>(buckets).forEach(times::field));
            json.field("record_level", recordLevel);
        });
    }

    /** @throws IllegalArgumentException or {@link java.time.DateTimeException} when the JSON is not a valid record */
    static DiskRecord parse(JsonObject object) {
        Map<String, Instant> buckets = new TreeMap<>();
        object.stringMap("buckets").forEach((name, time) -> buckets.put(name, Instant.parse(time)));
        return new DiskRecord(
                object.requiredString("disk"),
                object.string("cluster"),
                object.requiredBoolean("served"),
                Math.toIntExact(object.requiredLong("nodes")),
                Set.copyOf(object.strings("names")),
                object.object("mark").map(Mark::parse),
                object.bool("diverged").orElse(false),
                buckets,
                object.number("record_level").map(Math::toIntExact).orElse(0));
    }
}
