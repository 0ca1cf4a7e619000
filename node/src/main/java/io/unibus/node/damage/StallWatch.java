package io.unibus.node.damage;

import io.unibus.bootstrap.ReplicaReport;
import io.unibus.bootstrap.ServerReport;
import io.unibus.bootstrap.StreamReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the replicas of this node that take the entries of their Raft logs, and store none of them. A server does that for good, and
 * without a word, when it has cut a block off at a bad record. A replica that waits for its turn to catch up looks the same, so none
 * counts while another is catching up. Used by one thread.
 *
 * <p>Busy or distant servers often answer too late. Such a look counts neither for a stall nor against it.
 */
final class StallWatch {
    private static final int LOOKS = 3;

    private final String ownName;
    private final Map<String, Lag> lags = new HashMap<>();

    /** A replica that is at a sequence before that of its leader, which calls it current. */
    private record Lag(String server, long sequence, long ofLeader, int looks) {
        Lag followedBy(Lag later) {
            return server.equals(later.server) && sequence == later.sequence
                    ? new Lag(server, sequence, later.ofLeader, looks + 1)
                    : later;
        }

        boolean isCatchingUpAt(Lag later) {
            return later.sequence != sequence && later.sequence < ofLeader;
        }
    }

    StallWatch(String ownName) {
        this.ownName = ownName;
    }

    /** Returns the streams that are stalled at this look, and were at enough earlier ones. */
    List<String> look(List<ServerReport> reports) {
        Map<String, Optional<Lag>> verdicts = new HashMap<>();
        for (ServerReport own : reports) {
            if (own.name().equals(ownName)) {
                reports.forEach(other -> addVerdicts(own, other, verdicts));
            }
        }
        Map<String, Lag> seen = new HashMap<>();
        verdicts.forEach(
                (stream, verdict) -> verdict.ifPresentOrElse(lag -> seen.put(stream, lag), () -> lags.remove(stream)));
        if (seen.entrySet().stream().anyMatch(later -> isCatchingUp(later.getKey(), later.getValue()))) {
            lags.clear();
        }
        seen.forEach((stream, lag) -> lags.merge(stream, lag, Lag::followedBy));
        forgetDeletedStreams(reports);
        return lags.entrySet().stream()
                .filter(lag -> seen.containsKey(lag.getKey()) && lag.getValue().looks() >= LOOKS)
                .map(Map.Entry::getKey)
                .toList();
    }

    private boolean isCatchingUp(String stream, Lag later) {
        return lags.getOrDefault(stream, later).isCatchingUpAt(later);
    }

    private void forgetDeletedStreams(List<ServerReport> reports) {
        if (!reports.isEmpty()) {
            lags.keySet()
                    .removeIf(stream ->
                            reports.stream().noneMatch(it -> it.streams().containsKey(stream)));
        }
    }

    /** Judges the streams that the other server leads, and in which it hears this one. */
    private void addVerdicts(ServerReport own, ServerReport other, Map<String, Optional<Lag>> verdicts) {
        own.streams().forEach((stream, held) -> {
            StreamReport led = other.streams().get(stream);
            if (led == null || !led.leader().equals(other.name())) {
                return;
            }
            Lag lag =
                    new Lag(own.id(), held.digest().lastSequence(), led.digest().lastSequence(), 1);
            for (ReplicaReport follower : led.followers()) {
                if (follower.name().equals(ownName) && follower.isHeard()) {
                    boolean isStuck = follower.current() && lag.sequence() < lag.ofLeader();
                    verdicts.put(stream, isStuck ? Optional.of(lag) : Optional.empty());
                }
            }
        });
    }
}
