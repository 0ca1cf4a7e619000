package io.unibus.node.damage;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.bootstrap.ServerReport;
import io.unibus.bootstrap.StreamReport;
import io.unibus.embeddednats.internal.FileFault;
import io.unibus.embeddednats.internal.ReplicaFolder;
import io.unibus.node.disk.StoreGuard;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Finds the blocks that this node's running server has cut off. It does that without a log line when it reads a flipped sequence, and its
 * blocks and its counts then agree again. A cut in the last block makes the end of the stream go back. Thread-safe.
 */
final class TruncationWatch {
    private static final long CONFIRMATION_MILLIS = 1_000;

    private final StoreGuard guard;
    private final ServerSurveys servers;
    private final Optional<TruncationCheck> alone;
    private final Predicate<String> isCurrentForLeader;

    @GuardedBy("this")
    private Optional<ServerReport> previous = Optional.empty();

    /** @param alone empty in a cluster, where the other replicas show what is missing */
    TruncationWatch(
            StoreGuard guard,
            ServerSurveys servers,
            Optional<TruncationCheck> alone,
            Predicate<String> isCurrentForLeader) {
        this.guard = guard;
        this.servers = servers;
        this.alone = alone;
        this.isCurrentForLeader = isCurrentForLeader;
    }

    /**
     * Checks the streams whose ends have gone back since the last look.
     *
     * @param further the streams that a single node also checks for cuts in earlier blocks
     * @throws IOException when the server does not answer
     */
    synchronized void look(Predicate<String> further) throws IOException, InterruptedException {
        if (guard.hasWriteFailed() || guard.untestedVersion().isPresent()) {
            return;
        }
        ServerReport now = servers.own().orElseThrow(() -> new IOException("nats-server does not answer"));
        ServerReport before = previous.filter(it -> it.id().equals(now.id())).orElse(now);
        Predicate<String> hasGoneBack = stream -> endOf(stream, now) < endOf(stream, before);
        if (alone.isPresent()) {
            checkAlone(now, hasGoneBack.or(further));
        } else {
            compare(now.streams().keySet().stream().filter(hasGoneBack).toList(), before, now);
        }
        previous = Optional.of(now);
    }

    private void checkAlone(ServerReport report, Predicate<String> streams) throws IOException {
        if (report.streams().keySet().stream().noneMatch(streams)) {
            return;
        }
        for (ReplicaFolder folder : ReplicaFolder.in(guard.store())) {
            StreamReport counts = report.streams().get(folder.stream());
            if (counts != null && !folder.isRaft() && streams.test(folder.stream())) {
                guard.foundTruncation(folder.stream(), alone.orElseThrow().faultsOf(folder, counts.digest()));
            }
        }
    }

    /** Tells a cut from a stream that was created anew, and from a follower that Raft has emptied to send it all again. */
    private void compare(List<String> streams, ServerReport before, ServerReport now) throws InterruptedException {
        if (streams.isEmpty()) {
            return;
        }
        Thread.sleep(CONFIRMATION_MILLIS);
        List<ServerReport> later = servers.all();
        for (String stream : streams) {
            long end = endOf(stream, now);
            long earlierEnd = endOf(stream, before);
            boolean stays = later.stream()
                    .anyMatch(
                            own -> own.id().equals(now.id()) && endOf(stream, own) == end && holdsOrLeads(stream, own));
            if (stays
                    && later.stream().anyMatch(other -> endOf(stream, other) >= earlierEnd)
                    && isCurrentForLeader.test(stream)) {
                guard.found(stream, List.of(new FileFault(TruncationCheck.FAULT, end + 1, earlierEnd)));
            }
        }
    }

    private static boolean holdsOrLeads(String stream, ServerReport server) {
        StreamReport replica = server.streams().get(stream);
        return replica != null
                && (replica.digest().messages() > 0 || replica.leader().equals(server.name()));
    }

    private static long endOf(String stream, ServerReport server) {
        StreamReport replica = server.streams().get(stream);
        return replica == null ? 0 : replica.digest().lastSequence();
    }
}
