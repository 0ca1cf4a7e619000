package io.unibus.client.internal.queue.ledger;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.client.internal.codec.binary.BinaryOutput;
import io.unibus.client.internal.queue.record.ArchiveFile;
import io.unibus.client.internal.queue.record.QueueContent;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.protocol.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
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

    /** The results of children that are files of their own. They count as values, but go first, so that a large family displaces nothing else. */
    private final List<Segment> results = new ArrayList<>();

    private final List<List<Segment>> lists = List.of(jobs, values, results);
    private long through;

    /** The position of the last frame in which a job has left, or may have. */
    private long lastLeft;

    private long goneThrough;
    private long forgottenThrough;
    private long jobsLostUntil;
    private long valuesLostUntil;
    private boolean lacksSpace;

    LedgerArchive(QueueSpace space) {
        this.space = space;
    }

    void noteLeft(long position) {
        lastLeft = position;
    }

    /** Notes that neither the ledger nor the archive tells of a failure at a position any more. */
    void noteForgotten(long position) {
        forgottenThrough = Math.max(forgottenThrough, position);
    }

    /** Keeps the file of a child's result beyond the end of its parent, unless even the loss of all such files would make no space for it. */
    void keepResult(QueueContent result, Endpoint worker, long now, long position) {
        long ofOthers = Stream.concat(jobs.stream(), values.stream())
                .mapToLong(listed -> listed.file().charge())
                .sum();
        ArchiveFile.ofResult(result, now, position)
                .filter(file -> ofOthers + file.charge() <= budget())
                .ifPresentOrElse(
                        file -> results.add(new Segment(file, worker, now)),
                        () -> valuesLostUntil = Math.max(valuesLostUntil, now));
        dropBeyond(budget(), now);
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
        goneThrough = Math.max(goneThrough, record.jobsLostUntil() > 0 ? through : 0);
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
            Optional<List<Segment>> ofValues =
                    Stream.of(results, values).filter(list -> !list.isEmpty()).findFirst();
            ArchiveFile oldest = ofValues.orElse(jobs).remove(0).file();
            left -= oldest.charge();
            if (ofValues.isPresent()) {
                valuesLostUntil = Math.max(valuesLostUntil, Math.min(now, oldest.lastEnd()));
            } else {
                jobsLostUntil = Math.max(jobsLostUntil, Math.min(now, oldest.lastEnd()));
                goneThrough = Math.max(goneThrough, oldest.lastPosition());
            }
        }
    }

    void dropEndedBy(long time) {
        Predicate<Segment> isOld = listed -> listed.file().lastEnd() <= time;
        goneThrough = jobs.stream()
                .filter(isOld)
                .mapToLong(old -> old.file().lastPosition())
                .reduce(goneThrough, Math::max);
        lists.forEach(list -> list.removeIf(isOld));
    }

    void write(BinaryOutput out, Consumer<Endpoint> authors) {
        out.number(through)
                .number(lastLeft)
                .number(goneThrough)
                .number(forgottenThrough)
                .number(jobsLostUntil)
                .number(valuesLostUntil)
                .flag(lacksSpace);
        for (List<Segment> segments : lists) {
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
        goneThrough = in.number();
        forgottenThrough = in.number();
        jobsLostUntil = in.time();
        valuesLostUntil = in.time();
        lacksSpace = in.flag();
        for (List<Segment> segments : lists) {
            for (int left = in.count(MAX_SEGMENTS - count()); left > 0; left--) {
                segments.add(new Segment(ArchiveFile.read(in), authors.get(), in.time()));
            }
        }
        if (Math.max(through, lastLeft) > position || charge() > budget()) {
            throw BinaryInput.malformed("its archive is ahead of it, or beyond its budget");
        }
    }

    private int count() {
        return jobs.size() + values.size() + results.size();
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

    /** Returns all its files, in the order in which they would be dropped for space. */
    public Stream<Segment> segments() {
        return Stream.of(results, values, jobs).flatMap(List::stream);
    }

    public Stream<ArchiveFile> files() {
        return segments().map(Segment::file);
    }

    /** Returns what its files count against the budget. */
    public long charge() {
        return files().mapToLong(ArchiveFile::charge).sum();
    }

    /** Returns the used share of the budget, or of the number of files if that is greater. */
    public double fullness() {
        return Math.max((double) charge() / budget(), (double) count() / MAX_SEGMENTS);
    }

    /** Returns the last position that may have ended a job which the archive has dropped, also by its age, or has never got. */
    public long goneThrough() {
        return goneThrough;
    }

    /** Returns the last position at which a job may have failed that the ledger has dropped, or whose position it does not know. */
    public long forgottenThrough() {
        return forgottenThrough;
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
