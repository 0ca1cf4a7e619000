package io.unibus.client.internal.queue.ledger;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.record.ArchiveFile;
import io.unibus.client.internal.queue.record.JobTerms;
import io.unibus.client.internal.queue.record.QueueCut;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.client.internal.queue.record.WriterId;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.internal.queue.QueueSizes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The tables of a ledger, and the changes that keep them consistent. Outside this package it can only be read. */
public final class LedgerState {
    /** The milliseconds for which the second rules keep the key of a done job even if keys are short, unless the queue's age is less. */
    private static final long KEY_HOLD = 86_400_000;

    /** The weight that the first rules add to the entry of each child. */
    private static final int FIRST_SURCHARGE = 128;

    boolean hasSecondRules;

    /** The age that the highest link gives ended jobs. */
    long maxAge;

    final QueueSpace space;
    final LedgerArchive archive;

    /** The jobs that have left in the present frame, for the archive. They are no part of the state. */
    final List<LedgerJob> left = new ArrayList<>();

    /** The open and failed jobs, oldest first. */
    final Map<BinaryId, LedgerJob> jobs = new LinkedHashMap<>();

    final Map<BinaryId, DoneJob> done = new LinkedHashMap<>();

    /** The done jobs that are remembered only for their files, oldest first. */
    private final Set<DoneJob> doneWithoutKey = new TreeSet<>(Comparator.comparingLong(DoneJob::position)
            .thenComparing(job -> job.id().toString()));

    /** The ids of jobs by the ids of their keys. */
    final Map<BinaryId, BinaryId> keys = new HashMap<>();

    final GuestKeys guestKeys = new GuestKeys();

    final Map<String, LedgerService> services = new TreeMap<>();
    final Map<String, LedgerSchedule> schedules = new TreeMap<>();
    final NavigableMap<String, LedgerValue> values = new TreeMap<>();
    final Map<WriterId, LedgerWriter> writers = new LinkedHashMap<>();
    final ArrayDeque<QueueCut> cuts = new ArrayDeque<>();

    long position;
    long link;
    long lastVersion;
    private int childJobs;
    private long lastOrder;

    LedgerState(HistoryPolicy policy) {
        this.maxAge = policy.maxAge().toMillis();
        this.space = new QueueSpace(QueueSizes.of(policy));
        this.archive = new LedgerArchive(space);
    }

    /** Returns the limits that follow from the size in the highest link. */
    public QueueSizes sizes() {
        return space.sizes;
    }

    void resize(HistoryPolicy limits) {
        maxAge = limits.maxAge().toMillis();
        space.sizes = QueueSizes.of(limits);
    }

    /** Switches from the first rules to the second ones. */
    void upgrade() {
        archive.noteLeft(position - 1); // so the first segment saves what the log still has
        jobs.values().forEach(job -> space.add(-surchargeOf(job)));
        hasSecondRules = true;
    }

    /** Returns the weight of a child's entry in its parent, without its name. */
    public int entryWeight() {
        return LedgerChild.WEIGHT + (hasSecondRules ? 0 : FIRST_SURCHARGE);
    }

    int weightOf(LedgerChild child) {
        return entryWeight() + QueueSpace.weightOf(child.name());
    }

    /** Returns the weight of a job with its steps, errors and flow. */
    public int weightOf(LedgerJob job) {
        return job.wholeWeight() + surchargeOf(job);
    }

    private int surchargeOf(LedgerJob job) {
        return hasSecondRules ? 0 : FIRST_SURCHARGE * job.flow.children().size();
    }

    LedgerService addService(String name) {
        return services.computeIfAbsent(name, first -> {
            space.add(LedgerService.WEIGHT);
            return new LedgerService(space);
        });
    }

    LedgerService serviceOf(LedgerJob job) {
        return addService(job.terms().service());
    }

    /** Adds a job without steps and errors, and pins its frame. It becomes the youngest, unless it has a place already. */
    void add(LedgerJob job, int charge) {
        space.add(job.weight());
        space.pin(job.source().record().position(), charge);
        job.key().ifPresent(key -> keys.put(key, job.id()));
        guestKeys.enter(job);
        serviceOf(job).jobs++;
        serviceOf(job).tenants.enter(job);
        childJobs += job.origin().isPresent() ? 1 : 0;
        insert(job, job.order > 0 ? job.order : ++lastOrder);
    }

    /** Makes a job the youngest. */
    void append(LedgerJob job) {
        jobs.remove(job.id());
        insert(job, ++lastOrder);
    }

    private void insert(LedgerJob job, long order) {
        jobs.put(job.id(), job);
        job.order = order;
        if (job.isOpen()) {
            serviceOf(job).open(job);
        }
    }

    void add(LedgerJob job, LedgerJob.Step step, int charge) {
        job.add(step);
        space.add(step.weight());
        space.pin(step.value().position(), charge);
    }

    void add(LedgerJob job, LedgerJob.Failure failure) {
        job.failures.add(failure);
        space.add(failure.weight());
    }

    void add(LedgerSchedule schedule, int charge) {
        space.add(schedule.weight());
        space.pin(schedule.source().record().position(), charge);
        schedules.put(schedule.name(), schedule);
    }

    /** @param isOfGuest whether its key counts against the limit of guests */
    void add(DoneJob job, boolean isOfGuest) {
        if (isOfGuest) {
            guestKeys.done.add(job);
        }
        add(job);
    }

    void add(DoneJob job) {
        done.put(job.id(), job);
        job.key().ifPresentOrElse(key -> keys.put(key, job.id()), () -> doneWithoutKey.add(job));
        if (done.size() > sizes().doneJobs()) {
            DoneJob oldest = done.values().iterator().next();
            boolean isHeld = hasSecondRules
                    && isHeldAt(oldest, job.ended())
                    && doneWithoutKey.size() > sizes().doneJobs() - keyLimit();
            drop(isHeld ? doneWithoutKey.iterator().next() : oldest);
        }
    }

    /** Returns whether another key of a guest fits, as far as their share goes. Under the first rules, it always does. */
    boolean makeSpaceForGuest(long now) {
        guestKeys.release(job -> isHeldAt(job, now));
        return !hasSecondRules || guestKeysAt(now) < guestKeyLimit();
    }

    /** Drops old done jobs if keys are short, and returns whether another key fits. Under the first rules, it always does. */
    boolean makeSpaceForKey(long now) {
        while (hasSecondRules && keys.size() >= keyLimit()) {
            Optional<DoneJob> oldest = done.values().stream()
                    .filter(job -> job.key().isPresent())
                    .findFirst()
                    .filter(job -> !isHeldAt(job, now));
            if (oldest.isEmpty()) {
                return false;
            }
            dropKeyOf(oldest.get());
        }
        return true;
    }

    /** Keeps the job in its place if its result is a file. */
    private void dropKeyOf(DoneJob job) {
        if (job.file().isEmpty()) {
            drop(job);
        } else {
            job.key().ifPresent(keys::remove);
            guestKeys.done.remove(job);
            add(new DoneJob(job.id(), Optional.empty(), job.file(), job.position(), job.ended()));
        }
    }

    /** Returns whether a done job is too young to give up its key for another. */
    public boolean isHeldAt(DoneJob job, long now) {
        return job.ended() + Math.min(KEY_HOLD, maxAge) > now;
    }

    /** Returns the most keys under the second rules. It leaves a sixteenth of the done jobs to those whose results are files. */
    public long keyLimit() {
        return sizes().doneJobs() - sizes().doneJobs() / 16;
    }

    /** Returns the most keys that all guests together can hold against the team. */
    public long guestKeyLimit() {
        return keyLimit() / 2;
    }

    /** Returns the number of keys that count against that limit. */
    public long guestKeysAt(long now) {
        return guestKeys.count(job -> isHeldAt(job, now));
    }

    /** Returns the number of keys that open, failed and done jobs hold. */
    public int keyCount() {
        return keys.size();
    }

    /** Drops a failed or done job if it has reached the queue's age. */
    void dropIfOld(BinaryId id, long now) {
        job(id).filter(job -> !job.isOpen() && isOld(job.ended, now)).ifPresent(this::drop);
        doneJob(id).filter(job -> isOld(job.ended(), now)).ifPresent(this::drop);
    }

    boolean isOld(long ended, long now) {
        return ended + maxAge <= now;
    }

    /** Adds the entry of a child, or replaces one without a result. */
    void put(LedgerJob parent, LedgerChild child, int charge) {
        space.add(parent.flow.child(child.name()).isEmpty() ? weightOf(child) : 0);
        child.result().ifPresent(result -> space.pin(result.position(), charge));
        parent.flow.put(child);
    }

    void add(LedgerJob job, LedgerSignal signal, int charge) {
        job.flow.add(signal);
        space.add(signal.weight());
        space.pin(signal.record().position(), charge);
    }

    void add(LedgerValue value, int charge) {
        values.put(value.name(), value);
        space.add(value.weight());
        space.pin(value.record().position(), charge);
    }

    void setWait(LedgerJob job, int threshold, String label) {
        space.add(QueueSpace.weightOf(label) - QueueSpace.weightOf(job.flow.label));
        job.flow.threshold = threshold;
        job.flow.label = label;
    }

    void clearWait(LedgerJob job) {
        setWait(job, 0, "");
    }

    /** Removes the entry of a child that has no result. */
    void drop(LedgerJob parent, LedgerChild child) {
        parent.flow.remove(child);
        space.add(-weightOf(child));
    }

    void drop(LedgerValue value) {
        values.remove(value.name());
        space.add(-value.weight());
        space.unpin(value.record().position());
    }

    /** Removes a job that has ended, and its failed children. A child whose undo has failed stays, since it needs a retry. */
    void drop(LedgerJob job) {
        drop(job, job.status != LedgerJob.Status.FAILED);
    }

    /** @param isArchived false for a failed job that is forgotten or too old, and so for its children */
    private void drop(LedgerJob job, boolean isArchived) {
        if (isArchived) {
            left.add(job);
            archive.noteLeft(hasSecondRules ? position : 0);
        } else if (hasSecondRules) {
            archive.noteForgotten(job.endPosition);
        }
        jobs.remove(job.id());
        job.key().ifPresent(keys::remove);
        guestKeys.leave(job);
        serviceOf(job).jobs--;
        serviceOf(job).tenants.leave(job);
        childJobs -= job.origin().isPresent() ? 1 : 0;
        space.add(-(job.weight() + job.flow.weight() + surchargeOf(job)));
        space.unpin(job.source().record().position());
        job.failures.forEach(failure -> space.add(-failure.weight()));
        for (LedgerJob.Step step : job.steps) {
            space.add(-step.weight());
            space.unpin(step.value().position());
        }
        if (!job.flow.isEmpty()) {
            job.flow.records().forEach(record -> space.unpin(record.position()));
            job.flow
                    .children()
                    .forEach(child -> jobOf(child)
                            .filter(kept -> !kept.isOpen() && !kept.isUndoing())
                            .ifPresent(failed -> drop(failed, isArchived)));
        }
    }

    void drop(LedgerSchedule schedule) {
        schedules.remove(schedule.name());
        space.add(-schedule.weight());
        space.unpin(schedule.source().record().position());
    }

    void drop(DoneJob job) {
        done.remove(job.id());
        guestKeys.done.remove(job);
        job.key().ifPresentOrElse(keys::remove, () -> doneWithoutKey.remove(job));
    }

    /** Returns the ids of the stored files that it needs, ascending. */
    public List<String> files() {
        Set<String> files = filesOutsideArchive();
        archive.files().forEach(file -> files.add(file.id().toString()));
        return List.copyOf(files);
    }

    /** Returns the ids of the files that it would need without its archive. */
    public Set<String> filesOutsideArchive() {
        Set<String> files = new TreeSet<>();
        Consumer<Optional<BinaryId>> add = file -> file.ifPresent(id -> files.add(id.toString()));
        schedules
                .values()
                .forEach(schedule -> add.accept(schedule.source().record().file()));
        done.values().forEach(job -> add.accept(job.file()));
        for (LedgerJob job : jobs.values()) {
            add.accept(job.source().record().file());
            job.steps.forEach(step -> add.accept(step.value().file()));
            job.flow.records().forEach(record -> add.accept(record.file()));
        }
        return files;
    }

    /** Returns the earliest end of a job, a service or a file of the archive that a sweep can drop. */
    public OptionalLong oldestEnd() {
        return Stream.of(
                        jobs.values().stream().filter(job -> !job.isOpen()).mapToLong(LedgerJob::ended),
                        done.values().stream().mapToLong(DoneJob::ended),
                        archive.files().mapToLong(ArchiveFile::lastEnd),
                        services.values().stream()
                                .filter(LedgerService::isUnused)
                                .mapToLong(service -> service.idleSince(maxAge)))
                .flatMapToLong(ends -> ends)
                .min();
    }

    /** Returns the position of the last frame that was applied. */
    public long position() {
        return position;
    }

    /** Returns the highest link that a counted batch has named. */
    public long link() {
        return link;
    }

    /** Returns whether that link has switched on the second rules. */
    public boolean hasSecondRules() {
        return hasSecondRules;
    }

    /** Returns the most entries of children that a job can have. */
    public int maxChildren() {
        return hasSecondRules ? QueueLimits.MAX_CHILDREN : QueueLimits.MAX_CHILDREN_OF_FIRST_RULES;
    }

    public QueueCut oldestCut() {
        return cuts.getFirst();
    }

    public QueueCut lastCut() {
        return cuts.getLast();
    }

    public LedgerArchive archive() {
        return archive;
    }

    public QueueSpace space() {
        return space;
    }

    /** Returns the open and failed jobs, oldest first. */
    public Collection<LedgerJob> jobs() {
        return Collections.unmodifiableCollection(jobs.values());
    }

    public Optional<LedgerJob> job(BinaryId id) {
        return Optional.ofNullable(jobs.get(id));
    }

    /** Returns the job of a child that is open or has failed. */
    public Optional<LedgerJob> jobOf(LedgerChild child) {
        return job(child.id()).filter(job -> job.origin().isPresent());
    }

    /** Returns the job that has an entry for this one. */
    public Optional<LedgerJob> parentOf(LedgerJob job) {
        return job.origin()
                .flatMap(origin -> job(origin.parent())
                        .filter(parent -> parent.flow
                                .child(origin.name())
                                .filter(child -> child.id().equals(job.id()))
                                .isPresent()));
    }

    /** Returns a job, its parent, and so on up to the root job. */
    public List<LedgerJob> lineOf(LedgerJob job) {
        List<LedgerJob> line = new ArrayList<>();
        for (Optional<LedgerJob> next = Optional.of(job); next.isPresent(); next = parentOf(next.get())) {
            line.add(next.get());
        }
        return line;
    }

    /** Returns the number of open and failed jobs that are children. */
    public int childJobs() {
        return childJobs;
    }

    public Optional<LedgerValue> value(String name) {
        return Optional.ofNullable(values.get(name));
    }

    /** Returns the values whose names begin with a prefix, sorted by name. */
    public List<LedgerValue> valuesWith(String prefix) {
        return values.tailMap(prefix).values().stream()
                .takeWhile(value -> value.name().startsWith(prefix))
                .toList();
    }

    public boolean hasValueWith(String prefix) {
        String first = values.ceilingKey(prefix);
        return first != null && first.startsWith(prefix);
    }

    public Collection<DoneJob> doneJobs() {
        return Collections.unmodifiableCollection(done.values());
    }

    public Optional<DoneJob> doneJob(BinaryId id) {
        return Optional.ofNullable(done.get(id));
    }

    /** Returns the id of the open, failed or done job that holds a key. */
    public Optional<BinaryId> jobOfKey(BinaryId key) {
        return Optional.ofNullable(keys.get(key));
    }

    /** Returns the id of the job whose key would make a submission a duplicate. */
    public Optional<BinaryId> jobOfKey(JobTerms terms, Endpoint submitter) {
        return keysThatBind(terms, submitter).stream()
                .flatMap(key -> jobOfKey(key).stream())
                .findFirst();
    }

    List<BinaryId> keysThatBind(JobTerms terms, Endpoint submitter) {
        if (terms.key().isEmpty()) {
            return List.of();
        }
        BinaryId own = terms.keyOf(submitter).orElseThrow();
        return hasSecondRules ? List.of(own, terms.sharedKey().orElseThrow()) : List.of(own);
    }

    public Map<String, LedgerService> services() {
        return Collections.unmodifiableMap(services);
    }

    public Map<String, LedgerSchedule> schedules() {
        return Collections.unmodifiableMap(schedules);
    }

    public Collection<LedgerWriter> writers() {
        return Collections.unmodifiableCollection(writers.values());
    }

    /** Returns a writer; one without batches and jobs if it is unknown. */
    public LedgerWriter writer(WriterId id) {
        LedgerWriter known = writers.get(id);
        return known == null ? new LedgerWriter(id) : known;
    }
}
