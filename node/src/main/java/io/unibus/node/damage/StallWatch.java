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
 * without a word, when it has cut a block off at a bad record. A replica that waits for its turn to catch up looks the same, so none
 * counts while another is catching up. Used by one thread.
 */
final class StallWatch {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final String ownName;
    private final LongSupplier nanoTime;
    private Map<String, Lag> lags = Map.of();

    /** A replica that is at a sequence before that of its leader, which hears it. */
    private record Lag(String server, long sequence, long ofLeader, Deadline end) {}

    StallWatch(String ownName, LongSupplier nanoTime) {
        this.ownName = ownName;
        this.nanoTime = nanoTime;
    }

    /** Returns the streams that have been stalled at each look for the whole limit. */
    List<String> look(List<ServerReport> reports) {
        Map<String, Lag> next = new HashMap<>();
        for (ServerReport own : reports) {
            if (own.name().equals(ownName)) {
                reports.forEach(other -> addLags(own, other, next));
            }
        }
        boolean isCatchingUp = lags.entrySet().stream().anyMatch(earlier -> {
            Lag later = next.get(earlier.getKey());
            return later != null
                    && later.sequence() != earlier.getValue().sequence()
                    && later.sequence() < earlier.getValue().ofLeader();
        });
        if (!isCatchingUp) {
            next.replaceAll((stream, later) -> {
                Lag earlier = lags.getOrDefault(stream, later);
                return earlier.server().equals(later.server()) && earlier.sequence() == later.sequence()
                        ? new Lag(later.server(), later.sequence(), later.ofLeader(), earlier.end())
                        : later;
            });
        }
        lags = next;
        return next.entrySet().stream()
                .filter(lag -> lag.getValue().end().hasPassed())
                .map(Map.Entry::getKey)
                .toList();
    }

    private void addLags(ServerReport own, ServerReport other, Map<String, Lag> found) {
        own.streams().forEach((stream, held) -> {
            StreamReport led = other.streams().get(stream);
            long sequence = held.digest().lastSequence();
            if (led != null
                    && led.leader().equals(other.name())
                    && led.digest().lastSequence() > sequence
                    && led.followers().stream().anyMatch(it -> it.name().equals(ownName) && it.isPresent())) {
                found.put(
                        stream, new Lag(own.id(), sequence, led.digest().lastSequence(), Deadline.in(LIMIT, nanoTime)));
            }
        });
    }
}
