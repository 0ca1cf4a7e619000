package io.unibus.client.internal.queue.log;

import io.unibus.client.internal.queue.archive.JobBlock;
import io.unibus.client.internal.queue.archive.SegmentBuilder;
import io.unibus.client.internal.queue.archive.WeightedCache;
import io.unibus.client.internal.queue.ledger.LedgerState;
import io.unibus.client.internal.queue.ledger.QueueLedger;
import io.unibus.protocol.internal.queue.StoredCheckpoint;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The jobs that have left the ledger in those parts of the log which the archive lacks. A part reaches from one checkpoint to the next.
 * It is replayed once, and then stays in memory in the archive's form. It serves one past of the log. Thread-safe.
 */
public final class LogParts {
    private static final long KEPT_BYTES =
            Math.min(128 << 20, Runtime.getRuntime().maxMemory() / 8);

    /**
     * The jobs that have left after a position.
     *
     * @param isWhole false if the log has lost a frame of this part, or was trimmed while it was read
     */
    public record Part(long after, List<JobBlock> blocks, boolean isWhole) {}

    private record Span(long after, long through) {}

    private final QueueHost host;
    private final LiveLedger live;
    private final LogReplay replay;
    private final WeightedCache<Span, Part> parts = new WeightedCache<>(KEPT_BYTES);

    /** The position up to which the log was trimmed when a node was last asked. */
    private volatile long trimmedUpTo;

    LogParts(QueueHost host, LiveLedger live, LogReplay replay) {
        this.host = host;
        this.live = live;
        this.replay = replay;
    }

    /** Passes on the parts with the frames between two positions, the latest first, until the visitor returns true. */
    public boolean anyMatch(long after, long through, Predicate<Part> visitor) {
        for (long position = through; position > Math.max(after, trimmedUpTo); ) {
            Optional<Part> part = containing(position);
            if (part.isEmpty() || visitor.test(part.get())) {
                return part.isPresent();
            }
            position = part.get().after();
        }
        return false;
    }

    private Optional<Part> containing(long position) {
        return parts.findAny(span -> span.after() < position && position <= span.through())
                .or(() -> read(position));
    }

    private Optional<Part> read(long position) {
        List<StoredCheckpoint> listed = host.storage().checkpoints();
        Optional<QueueLedger> start = replay.startAtOrBefore(position - 1, listed);
        if (start.isEmpty()) {
            trimmedUpTo = host.pages().range().beginning();
            return Optional.empty();
        }
        LedgerState state = start.get().state();
        long after = state.position();
        long through = listed.stream()
                .mapToLong(StoredCheckpoint::position)
                .filter(next -> next >= position)
                .reduce(live.position(), Math::min);
        SegmentBuilder jobs = new SegmentBuilder();
        replay.read(
                start.get(),
                through,
                () -> true,
                (frame, batch, effect) -> effect.left().forEach(job -> jobs.add(job, List.of())));
        Part part = new Part(after, jobs.jobs(), state.position() == through);
        parts.put(
                new Span(after, through),
                part,
                part.blocks().stream().mapToLong(JobBlock::weight).sum());
        return Optional.of(part);
    }
}
