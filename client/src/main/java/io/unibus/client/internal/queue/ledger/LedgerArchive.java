package io.unibus.client.internal.queue.ledger;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.client.internal.codec.binary.BinaryOutput;
import io.unibus.client.internal.queue.record.ArchiveFile;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.protocol.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The list of the files that hold the jobs which have left the ledger, and what has been lost before its age. It is empty under the first
 * rules. Only the ledger changes it. Times are milliseconds since 1970, and 0 means none.
 */
public final class LedgerArchive {
    private static final int BUDGET_FACTOR = 4;
    private static final int MAX_SEGMENTS = 4_096;

    /**
     * A listed file.
     *
     * @param since the time of the record that has listed it, or the oldest of those that it has absorbed
     */
    public record Segment(ArchiveFile file, Endpoint author, long since) {}

    private final QueueSpace space;
    private final List<Segment> jobs = new ArrayList<>();
    private final List<Segment> values = new ArrayList<>();
    private long through;

    /** The position of the last frame in which a job has left, or may have. */
    private long lastLeft;

    private long jobsLostUntil;
    private long valuesLostUntil;
    private boolean lacksSpace;

    LedgerArchive(QueueSpace space) {
        this.space = space;
    }

    void noteLeft(long position) {
        lastLeft = position;
    }

    /** Passes the frames up to a cut if no job has left in them, so that they need no record. */
    void passEmpty(long cut) {
        through = lastLeft <= through ? Math.max(through, cut) : through;
    }

    /** Applies a record whose cut is known. Of two rivals, only the first one continues the archive. */
    RecordVerdict add(QueueRecord.Archive record, Endpoint author, long now) {
        if (record.from() != through) {
            return RecordVerdict.IGNORED;
        }
        through = record.through();
        record.jobs().ifPresent(file -> add(jobs, new Segment(file, author, now), record.absorbed()));
        record.values().ifPresent(file -> add(values, new Segment(file, author, now), record.absorbed()));
        jobsLostUntil = Math.max(jobsLostUntil, Math.min(now, record.jobsLostUntil()));
        valuesLostUntil = Math.max(valuesLostUntil, Math.min(now, record.valuesLostUntil()));
        lacksSpace = record.lacksSpace();
        dropBeyond(budget(), now);
        return RecordVerdict.APPLIED;
    }

    private static void add(List<Segment> segments, Segment added, List<BinaryId> absorbed) {
        Predicate<Segment> isAbsorbed = old -> absorbed.contains(old.file().id());
        long since =
                segments.stream().filter(isAbsorbed).mapToLong(Segment::since).reduce(added.since(), Math::min);
        segments.removeIf(isAbsorbed);
        segments.add(new Segment(added.file(), added.author(), since));
    }

    RecordVerdict shrink(long keptBytes, long now) {
        if (charge() <= keptBytes) {
            return RecordVerdict.IGNORED;
        }
        lacksSpace = true;
        dropBeyond(keptBytes, now);
        return RecordVerdict.APPLIED;
    }

    private void dropBeyond(long bytes, long now) {
        for (long left = charge(); left > bytes || count() > MAX_SEGMENTS; ) {
            boolean isOfValues = !values.isEmpty();
            ArchiveFile oldest = (isOfValues ? values : jobs).remove(0).file();
            left -= oldest.charge();
            if (isOfValues) {
                valuesLostUntil = Math.max(valuesLostUntil, Math.min(now, oldest.lastEnd()));
            } else {
                jobsLostUntil = Math.max(jobsLostUntil, Math.min(now, oldest.lastEnd()));
            }
        }
    }

    void dropEndedBy(long time) {
        List.of(jobs, values).forEach(list -> list.removeIf(old -> old.file().lastEnd() <= time));
    }

    void write(BinaryOutput out, Consumer<Endpoint> authors) {
        out.number(through)
                .number(lastLeft)
                .number(jobsLostUntil)
                .number(valuesLostUntil)
                .flag(lacksSpace);
        for (List<Segment> segments : List.of(jobs, values)) {
            out.list(segments, segment -> {
                segment.file().write(out);
                authors.accept(segment.author());
                out.number(segment.since());
            });
        }
    }

    void read(BinaryInput in, Supplier<Endpoint> authors, long position) {
        through = in.number();
        lastLeft = in.number();
        jobsLostUntil = in.time();
        valuesLostUntil = in.time();
        lacksSpace = in.flag();
        for (List<Segment> segments : List.of(jobs, values)) {
            for (int left = in.count(MAX_SEGMENTS - count()); left > 0; left--) {
                segments.add(new Segment(ArchiveFile.read(in), authors.get(), in.time()));
            }
        }
        if (Math.max(through, lastLeft) > position || charge() > budget()) {
            throw BinaryInput.malformed("its archive is ahead of it, or beyond its budget");
        }
    }

    private int count() {
        return jobs.size() + values.size();
    }

    private long budget() {
        return BUDGET_FACTOR * space.sizes.logBytes();
    }

    /** Returns the position up to which each job that has left is saved, or noted as lost. */
    public long through() {
        return through;
    }

    /** Returns the files with jobs and their small records, oldest first. */
    public List<Segment> jobs() {
        return List.copyOf(jobs);
    }

    /** Returns the files with large records, oldest first. */
    public List<Segment> values() {
        return List.copyOf(values);
    }

    public Stream<ArchiveFile> files() {
        return Stream.concat(jobs.stream(), values.stream()).map(Segment::file);
    }

    /** Returns what its files count against the budget. */
    public long charge() {
        return files().mapToLong(ArchiveFile::charge).sum();
    }

    /** Returns the used share of the budget, or of the number of files if that is greater. */
    public double fullness() {
        return Math.max((double) charge() / budget(), (double) count() / MAX_SEGMENTS);
    }

    public long jobsLostUntil() {
        return jobsLostUntil;
    }

    public long valuesLostUntil() {
        return valuesLostUntil;
    }

    /** Returns whether the nodes had no space for files when that was last needed. */
    public boolean lacksSpace() {
        return lacksSpace;
    }
}
