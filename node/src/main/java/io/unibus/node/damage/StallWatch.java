package io.unibus.node.damage;

import io.unibus.bootstrap.ServerReport;
import io.unibus.bootstrap.StreamReport;
import io.unibus.store.kv.Deadline;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Finds the replicas of this node that take the entries of their Raft logs, and store none of them. A server does that for good, and
 * without a word, when it has cut a block off at a bad record. A replica that is cut off or catches up does not count as current for its
 * leader. Used by one thread.
 */
final class StallWatch {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final String ownName;
    private final LongSupplier nanoTime;
    private Map<String, Stall> stalls = Map.of();

    private record Stall(String server, long sequence, Deadline end) {}

    StallWatch(String ownName, LongSupplier nanoTime) {
        this.ownName = ownName;
        this.nanoTime = nanoTime;
    }

    /** Returns the streams that have been stalled at each look for the whole limit. */
    List<String> look(List<ServerReport> reports) {
        Map<String, Stall> next = new HashMap<>();
        for (ServerReport own : reports) {
            if (own.name().equals(ownName)) {
                own.streams().forEach((stream, held) -> {
                    long sequence = held.digest().lastSequence();
                    Stall known = stalls.get(stream);
                    if (reports.stream().anyMatch(other -> isAheadAsLeader(other, stream, sequence))) {
                        next.put(
                                stream,
                                known != null && known.server().equals(own.id()) && known.sequence() == sequence
                                        ? known
                                        : new Stall(own.id(), sequence, Deadline.in(LIMIT, nanoTime)));
                    }
                });
            }
        }
        stalls = next;
        return next.entrySet().stream()
                .filter(stall -> stall.getValue().end().hasPassed())
                .map(Map.Entry::getKey)
                .toList();
    }

    private boolean isAheadAsLeader(ServerReport other, String stream, long sequence) {
        StreamReport held = other.streams().get(stream);
        return held != null
                && held.leader().equals(other.name())
                && held.digest().lastSequence() > sequence
                && held.followers().stream().anyMatch(it -> it.name().equals(ownName) && it.isPresent());
    }
}
