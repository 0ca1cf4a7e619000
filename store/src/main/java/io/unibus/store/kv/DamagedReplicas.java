package io.unibus.store.kv;

import java.util.Set;

/** Tells which replicas of the buckets must not be read. Thread-safe; asked at every read, so it must not block. */
@FunctionalInterface
public interface DamagedReplicas {
    /** Knows of no damage. */
    DamagedReplicas NONE = stream -> Set.of();

    /** Returns the names of the servers whose replica of a stream is known to be damaged. */
    Set<String> serversOf(String stream);
}
