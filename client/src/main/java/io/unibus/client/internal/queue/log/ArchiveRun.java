package io.unibus.client.internal.queue.log;

import io.unibus.client.internal.queue.archive.ArchivedRecord;
import io.unibus.client.internal.queue.archive.SegmentBuilder;
import io.unibus.client.internal.queue.ledger.QueueLedger;
import io.unibus.client.internal.queue.ledger.QueueSpace;
import io.unibus.client.internal.queue.ledger.RecordRef;
import io.unibus.protocol.internal.queue.StoredCheckpoint;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** One run that archives the jobs which have left the ledger between two positions. Its memory is bounded. Used by one thread, once. */
final class ArchiveRun {
    private static final int PINNED_BYTES = 12 << 20;

    /** The jobs whose records are fetched together: their number, the frames that they lack, and the weight of the records that they have. */
    private static final int GROUP_JOBS = 1_024;

    private static final int GROUP_FRAMES = 16;
    private static final int GROUP_WEIGHT = 4 << 20;

    /** The weight of one job's records beyond which only its result is fetched. */
    private static final int MAX_WEIGHT_OF_JOB = 32 << 20;

    private record Lacking(LeftJob job, List<RecordRef> records) {}

    private final LogReplay replay;
    private final SegmentUploads uploads;
    private final CachedBatches cached = new CachedBatches(PINNED_BYTES);
    private final RecordFetcher fetcher;
    private final List<Lacking> group = new ArrayList<>();
    private final Set<Long> lackingFrames = new HashSet<>();
    private long groupWeight;
    private SegmentBuilder segment = new SegmentBuilder();

    ArchiveRun(LogReplay replay, SegmentUploads uploads) {
        this.replay = replay;
        this.uploads = uploads;
        this.fetcher = replay.fetcher(cached);
    }

    /** Adds the jobs of a part of the log. What is trimmed or lost becomes a gap, which ends at the next of some checkpoints. */
    void addFromLog(long after, long end, List<StoredCheckpoint> trusted) {
        for (long position = after; position < end && isGoing(); ) {
            long reached = read(position, end, trusted);
            position = trusted.stream()
                    .mapToLong(StoredCheckpoint::position)
                    .filter(next -> next > reached)
                    .reduce(end, Math::min);
            if (reached < end) {
                finish(reached);
                uploads.skip(position, replay.timeAfter(position));
            }
        }
    }

    /** Returns the position up to which the log had the jobs. */
    private long read(long after, long end, List<StoredCheckpoint> trusted) {
        QueueLedger ledger = replay.startAtOrBefore(after, trusted).orElse(null);
        if (ledger == null) {
            return after;
        }
        QueueSpace space = ledger.state().space();
        LogReplay.FrameVisitor collect = (frame, batch, effect) -> {
            batch.ifPresent(opened -> cached.add(frame, opened, space));
            if (frame.position() > after) {
                effect.left().forEach(job -> add(LeftJob.of(frame.position(), job, cached::find)));
            }
            if (effect.cut().isPresent()) {
                cached.dropUnpinned(space);
            }
        };
        replay.read(ledger, end, this::isGoing, collect);
        return Math.max(after, ledger.state().position());
    }

    private boolean isGoing() {
        return uploads.progress() == SegmentUploads.Progress.GOING;
    }

    void add(LeftJob job) {
        List<RecordRef> lacking = job.lacking();
        group.add(new Lacking(job, lacking));
        lacking.forEach(record -> lackingFrames.add(record.position()));
        groupWeight += job.recordWeight();
        if (group.size() >= GROUP_JOBS || lackingFrames.size() >= GROUP_FRAMES || groupWeight >= GROUP_WEIGHT) {
            packGroup();
        }
    }

    private void packGroup() {
        if (isGoing()) {
            Set<RecordRef> gone = new HashSet<>();
            Map<RecordRef, ArchivedRecord> fetched = fetchLacking(gone);
            for (Lacking one : group) {
                if (segment.isFull()) { // other jobs of this frame may be in it, which a later run would only repeat
                    save(one.job().position() - 1);
                }
                List<ArchivedRecord> records = new ArrayList<>(one.job().records());
                one.records().stream()
                        .flatMap(wanted -> Stream.ofNullable(fetched.get(wanted)))
                        .forEach(records::add);
                segment.add(one.job().job(), records);
                if (one.records().stream().anyMatch(gone::contains)) {
                    segment.noteIncomplete(one.job().job());
                }
            }
        }
        group.clear();
        lackingFrames.clear();
        groupWeight = 0;
    }

    /** Returns the records that the group lacks, and collects those that the log no longer has. */
    private Map<RecordRef, ArchivedRecord> fetchLacking(Set<RecordRef> gone) {
        Map<RecordRef, ArchivedRecord> fetched = new HashMap<>();
        Set<RecordRef> results = new HashSet<>();
        List<RecordRef> lacking = new ArrayList<>();
        for (Lacking one : group) {
            lacking.addAll(one.records());
            one.job().job().result().ifPresent(results::add);
        }
        AtomicLong weight = new AtomicLong();
        gone.addAll(lacking);
        fetcher.read(lacking, ArchivedRecord::find, (reference, record) -> {
            gone.remove(reference);
            if (weight.addAndGet(record.weight()) <= MAX_WEIGHT_OF_JOB || results.contains(reference)) {
                fetched.put(reference, record);
            }
        });
        return fetched;
    }

    /** Stores the added jobs, which are all that have left up to a position. */
    void finish(long end) {
        packGroup();
        save(end);
    }

    private void save(long end) {
        uploads.save(segment, end);
        segment = new SegmentBuilder();
    }
}
