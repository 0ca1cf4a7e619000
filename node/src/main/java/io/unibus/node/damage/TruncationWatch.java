package io.unibus.node.damage;

import io.unibus.bootstrap.ServerReport;
import io.unibus.bootstrap.StreamReport;
import io.unibus.embeddednats.internal.ReplicaFolder;
import io.unibus.node.disk.StoreGuard;
import io.unibus.store.kv.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Finds the blocks that this node's running server has cut off. It does that without a log line when it reads a flipped sequence, and its
 * blocks and its counts then agree again. A cut in the last block makes the end of the stream go back. Thread-safe.
 *
 * <p>That alone is no damage: after a kill, a server takes its replicas back to their snapshots, and replays Raft's log. Only a leader can be
 * asked for the proof. A follower that stays behind is left to the {@link StallWatch}.
 */
final class TruncationWatch {
    /** Outlasts the time in which a stalled follower is found. */
    private static final Duration MEMORY = Duration.ofSeconds(90);

    private record EarlierEnd(long sequence, Deadline forgotten) {}

    private final StoreGuard guard;
    private final ServerSurveys servers;
    private final TruncationCheck check;
    private final boolean isAlone;

    /** The streams that have not reached an earlier end again. */
    private final Map<String, EarlierEnd> goneBack = new ConcurrentHashMap<>();

    private volatile Optional<ServerReport> previous = Optional.empty();

    TruncationWatch(StoreGuard guard, ServerSurveys servers, TruncationCheck check, boolean isAlone) {
        this.guard = guard;
        this.servers = servers;
        this.check = check;
        this.isAlone = isAlone;
    }

    /**
     * Checks the streams whose ends have gone back.
     *
     * @param further the streams that a single node also checks for cuts in earlier blocks; a cluster compares their replicas
     * @throws IOException when the server does not answer
     */
    synchronized void look(Predicate<String> further) throws IOException {
        if (guard.hasWriteFailed()) {
            goneBack.clear();
            return;
        }
        ServerReport now = servers.own().orElseThrow(() -> new IOException("nats-server does not answer"));
        noteEnds(now);
        Map<String, StreamReport> asked = new HashMap<>(now.streams());
        asked.keySet().removeIf(stream -> !goneBack.containsKey(stream) && !(isAlone && further.test(stream)));
        asked.values().removeIf(replica -> !isAlone && !replica.leader().equals(now.name()));
        if (!asked.isEmpty()) {
            checkEach(asked);
        }
    }

    Optional<ServerReport> latestReport() {
        return previous;
    }

    /** Goes on after the failure of one stream while the server answers, since a restart erases the proof for all. */
    private void checkEach(Map<String, StreamReport> asked) throws IOException {
        Optional<IOException> failure = Optional.empty();
        for (ReplicaFolder folder : ReplicaFolder.in(guard.store())) {
            StreamReport replica = asked.get(folder.stream());
            if (replica != null && !folder.isRaft()) {
                try {
                    guard.foundTruncation(folder.stream(), check.faultsOf(folder, replica.digest()));
                } catch (IOException e) {
                    failure = Optional.of(e);
                    if (servers.own().isEmpty()) {
                        break;
                    }
                }
            }
        }
        if (failure.isPresent()) {
            throw failure.get();
        }
    }

    private synchronized void noteEnds(ServerReport now) {
        Optional<ServerReport> before = previous.filter(it -> it.id().equals(now.id()));
        previous = Optional.of(now);
        goneBack.entrySet()
                .removeIf(end -> before.isEmpty()
                        || end.getValue().forgotten().hasPassed()
                        || endOf(end.getKey(), now) >= end.getValue().sequence());
        for (String stream : now.streams().keySet()) {
            long earlier = endOf(stream, before.orElse(now));
            if (endOf(stream, now) < earlier) {
                goneBack.put(stream, new EarlierEnd(earlier, Deadline.in(MEMORY, System::nanoTime)));
            }
        }
    }

    /** Returns the streams that are not known to be damaged, but lack records here which they had, and which another server has. */
    List<String> doubted(List<ServerReport> reports) {
        return goneBack.entrySet().stream()
                .filter(end -> reports.stream()
                        .anyMatch(other ->
                                endOf(end.getKey(), other) >= end.getValue().sequence()))
                .map(Map.Entry::getKey)
                .filter(stream -> guard.damage().find(stream).isEmpty())
                .toList();
    }

    private static long endOf(String stream, ServerReport server) {
        StreamReport replica = server.streams().get(stream);
        return replica == null ? 0 : replica.digest().lastSequence();
    }
}
