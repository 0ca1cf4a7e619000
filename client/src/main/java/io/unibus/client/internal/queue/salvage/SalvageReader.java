package io.unibus.client.internal.queue.salvage;

import io.unibus.client.UnreachableException;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.http.HistoryPage;
import io.unibus.client.internal.http.StoredFrame;
import io.unibus.client.internal.queue.ledger.JobSource;
import io.unibus.client.internal.queue.ledger.LedgerValue;
import io.unibus.client.internal.queue.ledger.QueueLedger;
import io.unibus.client.internal.queue.ledger.RecordRef;
import io.unibus.client.internal.queue.log.FrameCache;
import io.unibus.client.internal.queue.log.QueueCheckpoints;
import io.unibus.client.internal.queue.log.QueueFrameOpener;
import io.unibus.client.internal.queue.log.QueueHost;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.log.QueueMembers;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.queue.record.QueueContent;
import io.unibus.client.internal.queue.record.QueueRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;

/** Reads the frames that are left of a queue, and writes nothing to it. Used by one thread, which closes it. */
final class SalvageReader implements AutoCloseable {
    /** The most frames that are fetched at once. Each may have a MiB. */
    static final int MAX_FRAMES = 32;

    private final QueueHost host;
    private final QueueFrameOpener frames;

    /** The position up to which only kept frames are left, as far as it is known. */
    private long logBeginning;

    SalvageReader(QueueHost host) {
        this.host = host;
        this.frames = new QueueFrameOpener(host.epochs(), host.signer().signatures());
    }

    /** @param end the last position of the log when it was read */
    record Remains(SalvageLedger ledger, long lostFrames, long end) {}

    QueueMembers members() {
        return frames.members();
    }

    /** Reads the newest checkpoint that opens, and all frames after it. */
    Remains readLog() {
        QueueLedger ledger = new QueueCheckpoints(host, frames).newestRemaining();
        long end = host.pages().range().last();
        long position = ledger.state().position();
        long lost = Math.abs(end - position); // a log that ends before its checkpoint has lost at least those between
        SalvageLedger estimate = null;
        while (position < end) {
            HistoryPage page = pageAfter(position, end);
            for (StoredFrame frame : page.frames()) {
                if (frame.position() > end) {
                    break;
                }
                lost--;
                if (frame.position() == ledger.state().position() + 1) {
                    ledger.apply(frame.bytes(), batchOf(frame));
                } else {
                    SalvageLedger after = estimate == null ? estimateFrom(ledger) : estimate;
                    batchOf(frame).ifPresent(batch -> after.apply(batch, frame.position()));
                    estimate = after;
                }
            }
            position = page.through();
        }
        return new Remains(estimate == null ? estimateFrom(ledger) : estimate, lost, end);
    }

    private SalvageLedger estimateFrom(QueueLedger ledger) {
        return new SalvageLedger(ledger.state(), frames.members(), host.policy().maxAge());
    }

    /** Returns frames after a position. Of each gap among them, the node has confirmed that it is a loss and no outage. */
    private HistoryPage pageAfter(long position, long end) {
        if (position >= logBeginning) {
            HistoryPage page = host.pages().after(position);
            logBeginning = page.beginning();
            if (logBeginning <= position) {
                requireGapsGone(page, position);
                return page;
            }
        }
        long last = Math.min(Math.min(logBeginning, end), position + MAX_FRAMES);
        List<Long> positions =
                LongStream.rangeClosed(position + 1, last).boxed().toList();
        return new HistoryPage(host.storage().frames(positions), last, logBeginning + 1, end);
    }

    private void requireGapsGone(HistoryPage page, long after) {
        long next = after + 1;
        for (StoredFrame frame : page.frames()) {
            requireGone(next, frame.position() - 1);
            next = frame.position() + 1;
        }
        requireGone(next, page.through());
        if (page.through() <= after) {
            throw notShown(after + 1);
        }
    }

    private void requireGone(long first, long last) {
        if (first <= last && !host.storage().isGone(first)) {
            throw notShown(first);
        }
    }

    private static UnreachableException notShown(long position) {
        return new UnreachableException("the node does not show position " + position + " of the queue now: try again");
    }

    /** Returns the signed submissions of jobs or schedules, without those that are lost. They are in at most {@link #MAX_FRAMES}. */
    Map<JobSource, QueueRecord.Submit> readSubmissions(List<JobSource> sources) {
        Map<BinaryId, FrameCache.SignedRecord> records =
                read(sources.stream().map(JobSource::record).toList());
        Map<JobSource, QueueRecord.Submit> found = new HashMap<>();
        for (JobSource source : sources) {
            Optional.ofNullable(records.get(source.record().id()))
                    .filter(signed -> signed.sender().equals(source.submitter())
                            && signed.rights().mayCall(source.terms().service()))
                    .map(signed ->
                            signed.record() instanceof QueueRecord.Schedule schedule ? schedule.job() : signed.record())
                    .filter(QueueRecord.Submit.class::isInstance)
                    .map(QueueRecord.Submit.class::cast)
                    .filter(submit -> submit.terms().equals(source.terms()))
                    .ifPresent(submit -> found.put(source, submit));
        }
        return found;
    }

    /** Returns the signed contents of values by their names, like {@link #readSubmissions}. */
    Map<String, QueueContent> readValues(List<LedgerValue> values) {
        Map<BinaryId, FrameCache.SignedRecord> records =
                read(values.stream().map(LedgerValue::record).toList());
        Map<String, QueueContent> found = new TreeMap<>();
        for (LedgerValue value : values) {
            Optional.ofNullable(records.get(value.record().id()))
                    .flatMap(signed -> QueueLog.contentOf(value, signed))
                    .ifPresent(content -> found.put(value.name(), content));
        }
        return found;
    }

    private Map<BinaryId, FrameCache.SignedRecord> read(List<RecordRef> wanted) {
        List<Long> positions =
                wanted.stream().map(RecordRef::position).distinct().sorted().toList();
        Map<BinaryId, FrameCache.SignedRecord> records = new HashMap<>();
        for (StoredFrame frame : host.storage().frames(positions)) {
            batchOf(frame).ifPresent(batch -> {
                for (int i = 0; i < batch.ids().size(); i++) {
                    records.put(batch.ids().get(i), FrameCache.SignedRecord.of(batch, i, frames.members()));
                }
            });
        }
        return records;
    }

    private Optional<QueueBatch> batchOf(StoredFrame frame) {
        return frames.batchOf(frame.bytes(), host.runtime().nanoTime());
    }

    @Override
    public void close() {
        frames.close();
    }
}
