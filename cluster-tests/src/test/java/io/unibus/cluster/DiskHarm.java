package io.unibus.cluster;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * One damage to the disk of one node.
 *
 * @param isStopped whether the node is stopped for it
 * @param isOnLeader whether the node leads the stream or the Raft group until then
 */
public record DiskHarm(Part part, Way way, boolean isStopped, boolean isOnLeader) {
    /** The kind of data in the damaged file. */
    public enum Part {
        BUCKET,
        HISTORY,
        SHARD,
        QUEUE,
        FILES,
        RAFT_LOG,
        RAFT_SNAPSHOT;

        public boolean isOfRaft() {
            return this == RAFT_LOG || this == RAFT_SNAPSHOT;
        }
    }

    /** The kind of damage to the file. */
    public enum Way {
        /** A bit flips in the second half of a record. */
        FLIP,
        /** A bit flips in the length, the sequence or the time of a record. */
        FLIP_IN_HEAD,
        CUT,
        DELETE
    }

    /** Returns a harm that no traffic and no restart undoes, so that only a repair can. */
    public static DiskHarm lasting(Random random) {
        return new DiskHarm(Part.HISTORY, Way.FLIP, random.nextBoolean(), random.nextBoolean());
    }

    /** Returns a harm of each part, in a random order. */
    public static List<DiskHarm> ofEachPart(Random random) {
        List<Way> ways = List.of(Way.values());
        List<DiskHarm> harms = new ArrayList<>();
        for (Part part : Part.values()) {
            Way way = ways.get(random.nextInt(ways.size()));
            boolean isStopped = random.nextBoolean() && part != Part.RAFT_LOG; // a stop empties that log
            harms.add(new DiskHarm(part, way, isStopped, random.nextBoolean()));
        }
        Collections.shuffle(harms, random);
        return harms;
    }

    @Override
    public String toString() {
        return way + " in " + part + " of a " + (isStopped ? "stopped " : "running ")
                + (isOnLeader ? "leader" : "follower");
    }
}
