package io.unibus.client.internal.queue.log;

import io.unibus.client.ClientException;
import io.unibus.client.ProblemException;
import io.unibus.client.UnreachableException;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.archive.JobBlock;
import io.unibus.client.internal.queue.archive.SegmentBuilder;
import io.unibus.client.internal.queue.archive.SegmentFormat;
import io.unibus.client.internal.queue.archive.SegmentMerges;
import io.unibus.client.internal.queue.archive.SegmentReader;
import io.unibus.client.internal.queue.ledger.LedgerArchive;
import io.unibus.client.internal.queue.ledger.LedgerState;
import io.unibus.client.internal.queue.ledger.RecordVerdict;
import io.unibus.client.internal.queue.record.ArchiveFile;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.client.job.JobContent;
import io.unibus.protocol.frame.MessageType;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Stores segments, and writes the records that list them. A full log takes no record before a checkpoint has let the nodes trim it, so it
 * goes on without the verdict if that takes long. Used by one task.
 */
final class SegmentUploads {
    private static final String FILE_NAME = "archive of ended jobs";
    private static final Duration UPLOAD_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    /** The ways in which the writing of segments can go on. */
    enum Progress {
        GOING,
        /** Another member was quicker, or the log is no longer the same. */
        OVERTAKEN,
        NO_SPACE
    }

    private record Stored(ArchiveFile file, List<ArchiveFile> absorbed) {}

    private final QueueHost host;
    private final LiveLedger live;
    private final QueueWriter writer;
    private final QueueFiles files;
    private final SegmentReader segments;

    /** The records of the present run, and those of earlier ones that have not counted yet. */
    private final List<PendingWrite> writes = new ArrayList<>();

    /** The state for which it writes, and the archive's end once its records have counted. */
    private Optional<LedgerState> past = Optional.empty();

    private long through;
    private Progress progress = Progress.GOING;

    SegmentUploads(QueueHost host, LiveLedger live, QueueWriter writer, QueueFiles files, SegmentReader segments) {
        this.host = host;
        this.live = live;
        this.writer = writer;
        this.files = files;
        this.segments = segments;
    }

    /** Begins a run, and returns the position after which its jobs have left. Call it with the ledger's monitor. */
    long begin() {
        if (!isSamePast() || !isPending()) {
            writes.clear();
        }
        past = Optional.of(live.state());
        through = isPending() ? through : live.state().archive().through();
        progress = Progress.GOING;
        return through;
    }

    private boolean isSamePast() {
        return past.equals(Optional.of(live.state()));
    }

    private boolean isPending() {
        return writes.stream().anyMatch(write -> !write.isOver());
    }

    private static boolean hasNoEffect(PendingWrite write) {
        return write.effects().isCompletedExceptionally()
                || write.effects().getNow(List.of()).stream()
                        .anyMatch(effect -> effect.verdict().kind() != RecordVerdict.Kind.APPLIED);
    }

    /** Returns whether the run can go on, which it cannot once the ledger has ignored one of its records. */
    Progress progress() {
        synchronized (live) {
            if (!isSamePast()
                    || writes.stream().anyMatch(SegmentUploads::hasNoEffect)
                    || (!isPending() && live.state().archive().through() != through)) {
                progress = Progress.OVERTAKEN;
            }
            return progress;
        }
    }

    /** Stores jobs among which are all that have left up to a position. Without space for their large records, it stores the rest. */
    void save(SegmentBuilder segment, long end) {
        List<JobBlock> jobBlocks = segment.jobs();
        List<JobBlock> valueBlocks = segment.values();
        if (progress() != Progress.GOING || (jobBlocks.isEmpty() && end == through)) {
            return;
        }
        Optional<Stored> jobs = store(jobBlocks, LedgerArchive::jobs);
        if (jobs.isEmpty() && !jobBlocks.isEmpty()) {
            if (!lacksSpace()) {
                write(through, jobs, jobs, 0, 0, /* lacksSpace= */ true);
            }
            progress = Progress.NO_SPACE;
            return;
        }
        Optional<Stored> values;
        try {
            values = store(valueBlocks, LedgerArchive::values);
        } catch (ClientException e) {
            discard(jobs);
            throw e;
        }
        long lostUntil = values.isPresent()
                ? 0
                : valueBlocks.stream().mapToLong(JobBlock::lastEnd).max().orElse(0);
        boolean lacksSpace = jobs.isEmpty() ? lacksSpace() : lostUntil > 0;
        write(end, jobs, values, 0, Math.max(lostUntil, segment.valuesLostUntil()), lacksSpace);
    }

    /** Notes that the jobs are lost which have left up to a position, and so before a time. */
    void skip(long end, Instant until) {
        if (progress() == Progress.GOING) {
            write(end, Optional.empty(), Optional.empty(), until.toEpochMilli(), 0, lacksSpace());
        }
    }

    private boolean lacksSpace() {
        synchronized (live) {
            return live.state().archive().lacksSpace();
        }
    }

    /** Returns empty without blocks, or without space. The file leaves the last quarter of a node's limit to open jobs. */
    private Optional<Stored> store(List<JobBlock> added, Function<LedgerArchive, List<LedgerArchive.Segment>> list) {
        if (added.isEmpty()) {
            return Optional.empty();
        }
        List<JobBlock> blocks = new ArrayList<>(added);
        List<ArchiveFile> absorbed = new ArrayList<>();
        for (ArchiveFile small : smallFiles(added, list)) {
            blocksToAbsorb(small).ifPresent(older -> {
                blocks.addAll(0, older);
                absorbed.add(small);
            });
        }
        byte[] bytes = SegmentFormat.encode(blocks);
        try {
            String id = host.files().hold(FILE_NAME, JobContent.of(MessageType.BYTES, bytes), UPLOAD_TIMEOUT);
            return Optional.of(new Stored(SegmentFormat.describe(BinaryId.parse(id), bytes.length, blocks), absorbed));
        } catch (ProblemException e) {
            if (!e.hasCode("files-full") && !e.hasCode("user-limit")) {
                throw e;
            }
            if (!lacksSpace()) {
                ClientLog.warn(
                        "queue {0} cannot archive its ended jobs. {1}",
                        host.epochs().room(), e.detail());
            }
            return Optional.empty();
        }
    }

    /** Returns empty for a file that no node shows now, since a merge is optional and must hold up no checkpoint. */
    private Optional<List<JobBlock>> blocksToAbsorb(ArchiveFile small) {
        try {
            return segments.wholeBlocksOf(small);
        } catch (ProblemException | UnreachableException e) {
            ClientLog.debug("a file of the archive stays as it is: {0}", e.getMessage());
            return Optional.empty();
        }
    }

    private List<ArchiveFile> smallFiles(
            List<JobBlock> added, Function<LedgerArchive, List<LedgerArchive.Segment>> list) {
        synchronized (live) {
            return isPending()
                    ? List.of()
                    : SegmentMerges.absorbedBy(
                            added,
                            list.apply(live.state().archive()),
                            host.runtime().millis(),
                            host.policy().maxAge().toMillis());
        }
    }

    private void discard(Optional<Stored> stored) {
        stored.ifPresent(unlisted -> files.discard(unlisted.file().id()));
    }

    private void write(
            long end,
            Optional<Stored> jobs,
            Optional<Stored> values,
            long jobsLostUntil,
            long valuesLostUntil,
            boolean lacksSpace) {
        boolean waits = !isPending();
        synchronized (live) {
            if (progress() != Progress.GOING) {
                discard(jobs);
                discard(values);
                return;
            }
            writes.add(writer.write(new QueueRecord.Archive(
                    live.state().lastCut(),
                    through,
                    end,
                    jobs.map(Stored::file),
                    values.map(Stored::file),
                    Stream.concat(jobs.stream(), values.stream())
                            .flatMap(stored -> stored.absorbed().stream())
                            .map(ArchiveFile::id)
                            .toList(),
                    jobsLostUntil,
                    valuesLostUntil,
                    lacksSpace)));
            through = end;
        }
        if (waits) {
            host.runtime().await(writes.get(writes.size() - 1).effects(), PATIENCE);
        }
    }
}
