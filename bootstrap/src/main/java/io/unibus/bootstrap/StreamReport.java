package io.unibus.bootstrap;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The state of a stream, as reported by one server.
 *
 * @param leader the name of the leader; empty if unknown
 * @param configured the configured number of replicas
 * @param followers the followers, as the leader sees them
 * @param maxBytes the limit of its size; 0 if it has none
 * @param firstExpiry when its oldest message passes the stream's present or last age limit; empty if it never had one
 */
public record StreamReport(
        String leader,
        int configured,
        List<ReplicaReport> followers,
        Digest digest,
        long maxBytes,
        Optional<Instant> firstExpiry) {
    public StreamReport {
        followers = List.copyOf(followers);
    }

    /** Creates the report of a group whose size has no limit. */
    public StreamReport(String leader, int configured, List<ReplicaReport> followers, Digest digest) {
        this(leader, configured, followers, digest, 0, Optional.empty());
    }

    /**
     * The known properties of a replica's content. If two replicas with the same last sequence differ in any of them,
     * their content differs. If all are equal, the content is very likely equal, but values are not compared.
     */
    public record Digest(
            long messages, long bytes, long firstSequence, long lastSequence, long subjects, long deleted) {}
}
