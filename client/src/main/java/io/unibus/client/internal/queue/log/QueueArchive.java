package io.unibus.client.internal.queue.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.ProblemException;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.archive.ArchivedRecord;
import io.unibus.client.internal.queue.archive.SegmentReader;
import io.unibus.client.internal.queue.ledger.LedgerArchive;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.RecordRef;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.internal.file.FileReservation;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Reads the records of archived jobs, and lets the archive give way to the files of open jobs. Thread-safe. */
public final class QueueArchive {
    /** The least time between two shrinkings. After it, the files that the first has let go are seen as unneeded. */
    private static final long SHRINK_INTERVAL = Duration.ofSeconds(30).toNanos();

    /** Records of a job by their ids, for which only the author of the archive's file vouches. */
    public record Copies(Endpoint author, Map<BinaryId, FrameCache.SignedRecord> records) {}

    private record Listing(List<LedgerArchive.Segment> jobs, List<LedgerArchive.Segment> values) {}

    private final QueueHost host;
    private final LiveLedger live;
    private final QueueReader reader;
    private final QueueWriter writer;
    private final QueueMembers members;
    private final SegmentReader segments;

    @GuardedBy("live")
    private long shrunkAt = -SHRINK_INTERVAL;

    public QueueArchive(QueueHost host, LiveLedger live, QueueReader reader, QueueWriter writer, QueueMembers members) {
        this.host = host;
        this.live = live;
        this.reader = reader;
        this.writer = writer;
        this.members = members;
        this.segments = new SegmentReader(
                (file, number) -> host.files().readChunk(file.id().toString(), file.size(), number));
    }

    public SegmentReader segments() {
        return segments;
    }

    /** Returns a record of a job that has left the ledger, if the archive has it and its file is not gone. It may wait for a node. */
    public Optional<FrameCache.SignedRecord> recordOf(LedgerJob job, RecordRef wanted) {
        return copiesOf(job, List.of(wanted))
                .flatMap(copies -> Optional.ofNullable(copies.records().get(wanted.id())))
                .filter(copy -> !isGone(wanted));
    }

    /** Returns whether a record names a file that the nodes no longer have. It may wait for a node. */
    public boolean isGone(RecordRef record) {
        return record.file()
                .filter(file -> host.files().describe(file.toString()).isEmpty())
                .isPresent();
    }

    /** Returns those of some records that the archive has; empty if it lacks the job. It may wait for a node. */
    public Optional<Copies> copiesOf(LedgerJob job, Collection<RecordRef> wanted) {
        synchronized (live) {
            if (wanted.isEmpty()
                    || !host.hasSecondRules()
                    || job.isOpen()
                    || job.source().record().position() == 0) {
                return Optional.empty();
            }
        }
        Set<BinaryId> ids = wanted.stream().map(RecordRef::id).collect(Collectors.toSet());
        Listing known = listing();
        Optional<Copies> copies = read(known, job, ids);
        if (copies.filter(some -> some.records().size() == ids.size()).isPresent()) {
            return copies;
        }
        reader.awaitEnd(); // an idle client may not have followed the log
        Listing current = listing();
        return current.equals(known) ? copies : read(current, job, ids);
    }

    private Listing listing() {
        synchronized (live) {
            return new Listing(
                    live.state().archive().jobs(), live.state().archive().values());
        }
    }

    private Optional<Copies> read(Listing listing, LedgerJob job, Set<BinaryId> wanted) {
        Map<BinaryId, FrameCache.SignedRecord> records = new HashMap<>();
        Optional<Endpoint> author = addFrom(listing.jobs(), job, wanted, records);
        if (author.isPresent() && records.size() < wanted.size()) {
            addFrom(listing.values(), job, wanted, records);
        }
        return author.map(member -> new Copies(member, records));
    }

    /** Adds the records from the first file that has the job, and returns its author. */
    private Optional<Endpoint> addFrom(
            List<LedgerArchive.Segment> listed,
            LedgerJob job,
            Set<BinaryId> wanted,
            Map<BinaryId, FrameCache.SignedRecord> records) {
        for (LedgerArchive.Segment segment : listed) {
            Optional<List<ArchivedRecord>> found = segments.recordsIn(segment.file(), job);
            if (found.isPresent()) {
                found.get().stream()
                        .filter(copy -> wanted.contains(copy.id()))
                        .forEach(copy -> records.put(copy.id(), signed(copy)));
                return Optional.of(segment.author());
            }
        }
        return Optional.empty();
    }

    private FrameCache.SignedRecord signed(ArchivedRecord copy) {
        return new FrameCache.SignedRecord(
                copy.record(),
                copy.sender(),
                members.rightsOf(copy.sender(), copy.link()),
                copy.time(),
                Optional.empty());
    }

    /**
     * Lets the oldest files of the archive go, if that makes the space that a node has refused to an open job. Returns whether such space
     * will become free. Never blocks.
     */
    public boolean giveWay(ProblemException refusal) {
        synchronized (live) {
            if (live.clock().now() - shrunkAt < SHRINK_INTERVAL) {
                return true;
            }
            long lacking = FileReservation.lackingBytesIn(refusal.detail()).orElse(0);
            LedgerArchive archive = live.state().archive();
            if (lacking <= 0 || live.isClosed()) {
                return false;
            }
            Set<String> held = live.state().filesOutsideArchive();
            long kept = archive.charge();
            for (LedgerArchive.Segment segment : archive.segments().toList()) {
                boolean counts = !refusal.hasCode("user-limit")
                        || segment.author().equals(writer.id().sender());
                kept -= segment.file().charge();
                if (counts && !held.contains(segment.file().id().toString())) {
                    lacking -= segment.file().charge();
                }
                if (lacking <= 0) {
                    shrunkAt = live.clock().now();
                    writer.write(new QueueRecord.ShrinkArchive(kept));
                    return true;
                }
            }
            return false;
        }
    }
}
