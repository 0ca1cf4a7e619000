package io.unibus.client.internal.queue.salvage;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.ledger.JobSource;
import io.unibus.client.internal.queue.ledger.JobUndo;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.LedgerSchedule;
import io.unibus.client.internal.queue.ledger.LedgerState;
import io.unibus.client.internal.queue.ledger.LedgerValue;
import io.unibus.client.internal.queue.ledger.MemberRoles;
import io.unibus.client.internal.queue.ledger.RecordRef;
import io.unibus.client.internal.queue.ledger.RecordRights;
import io.unibus.client.internal.queue.record.BusyRule;
import io.unibus.client.internal.queue.record.JobTerms;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.WriterId;
import io.unibus.protocol.Endpoint;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Estimates the jobs and schedules of a queue whose log has holes. Up to the first hole it is the ledger. After it, nobody can tell
 * which worker holds which job, or which cuts there were. So it then believes what any member says of an attempt, and assumes that
 * each submission has fitted. It is never written to a checkpoint. Not thread-safe.
 */
final class SalvageLedger {
    /** The error of a job whose key seems to be taken, although a lost frame may have freed it. */
    private static final String KEY_TAKEN = "key-taken";

    /** The error of a job that seems open, but that a member has forgotten as a failed one. */
    private static final String FORGOTTEN = "forgotten";

    /** The error of a job that seems to be skipped for another of its group, although a lost frame may have ended that one. */
    private static final String SKIPPED = "skipped";

    /** The error of a job that has undone its steps. */
    private static final String UNDONE = "undone";

    /** An open or a failed job. */
    static final class Job {
        final BinaryId id;
        final JobSource source;
        final long submitted;
        long due;
        int attempts;
        int maxAttempts;
        long evictedToken = -1;
        boolean isKeyShared;
        boolean hasRun;
        boolean owesUndo;

        /** True once it only undoes. It is then never open again, since its copy would go forward. */
        boolean isUndoing;

        /** The position of the last record that has shown it as open; 0 before the first hole. */
        long seenAt;

        /** The code with which it has failed; empty while it is open. */
        String error = "";

        private Job(BinaryId id, JobSource source, long submitted) {
            this.id = id;
            this.source = source;
            this.submitted = submitted;
            this.maxAttempts = source.terms().attempts();
        }

        private Optional<BinaryId> key() {
            return isKeyShared ? source.terms().sharedKey() : source.terms().keyOf(source.submitter());
        }
    }

    private final MemberRoles members;
    private final long maxAge;
    private final Map<BinaryId, Job> jobs = new LinkedHashMap<>();
    private final Map<String, LedgerSchedule> schedules = new TreeMap<>();
    private final Map<String, LedgerValue> values = new TreeMap<>();
    private final Map<String, Long> deletedVersions = new HashMap<>();
    private final Map<WriterId, Long> lastBatches = new HashMap<>();

    /** The times until which keys are taken. */
    private final Map<BinaryId, Long> keys = new HashMap<>();

    /** The keys whose times were set after the last hole. */
    private final Set<BinaryId> certainKeys = new HashSet<>();

    /** The records of all schedules that were seen, including those that were replaced. */
    private final Set<BinaryId> scheduleRecords = new HashSet<>();

    private final Set<String> lostSchedules = new TreeSet<>();
    /** The open jobs of each service and group, oldest first. It may still list some that have ended. */
    private final Map<List<String>, Deque<Job>> groups = new HashMap<>();

    private long lastPosition = -1;
    private long afterLastHole;
    private long link;

    /** @param state that before the first hole */
    SalvageLedger(LedgerState state, MemberRoles members, Duration maxAge) {
        this.members = members;
        this.maxAge = maxAge.toMillis();
        this.link = state.link();
        state.schedules().values().forEach(this::put);
        state.writers().forEach(writer -> lastBatches.put(writer.id(), writer.lastBatch()));
        state.doneJobs().forEach(done -> done.key().ifPresent(key -> keys.put(key, done.ended() + this.maxAge)));
        state.valuesWith("").forEach(value -> values.put(value.name(), value));
        // The copy of a parent spawns its children anew.
        state.jobs().stream()
                .filter(job -> job.origin().isEmpty() || job.isUndoing())
                .filter(job -> !job.isCancelling() || job.undo().stage() == JobUndo.Stage.OWED)
                .forEach(this::adopt);
    }

    private void adopt(LedgerJob known) {
        Job job = new Job(known.id(), known.source(), known.submitted());
        job.due = known.isInWait() ? 0 : known.due();
        job.attempts = known.attempts() - (known.status() == LedgerJob.Status.RUNNING ? 1 : 0);
        job.maxAttempts = known.maxAttempts();
        job.isKeyShared = known.isKeyShared();
        job.hasRun = known.token() > 0;
        job.owesUndo = known.undo().stage() == JobUndo.Stage.OWED;
        add(job);
        if (!known.isOpen()) {
            fail(job, known.code(), known.ended());
        }
        if (known.undo().hasBegun() || known.isCancelling()) {
            beginUndo(job);
            job.error = known.undo().stage() == JobUndo.Stage.FINISHED ? UNDONE : job.error;
        }
    }

    Collection<Job> jobs() {
        return jobs.values();
    }

    Collection<LedgerValue> values() {
        return values.values();
    }

    Collection<LedgerSchedule> schedules() {
        return schedules.values().stream()
                .filter(schedule -> !lostSchedules.contains(schedule.name()))
                .toList();
    }

    /** Returns the names of the schedules whose last tick is of a record in a lost frame. */
    Collection<String> lostSchedules() {
        return lostSchedules;
    }

    private void put(LedgerSchedule schedule) {
        schedules.put(schedule.name(), schedule);
        scheduleRecords.add(schedule.source().record().id());
        lostSchedules.remove(schedule.name());
    }

    /** Applies a batch after a hole, unless it is a repeat or its sender was removed. */
    void apply(QueueBatch batch, long position) {
        if (position != lastPosition + 1) {
            certainKeys.clear();
            afterLastHole = position;
        }
        lastPosition = position;
        if (!members.mayWrite(batch.writer().sender(), Math.max(link, batch.link()))
                || !members.knowsRecordsOf(batch)
                || batch.number() <= lastBatches.getOrDefault(batch.writer(), 0L)) {
            return;
        }
        link = Math.max(link, batch.link());
        lastBatches.put(batch.writer(), batch.number());
        RecordRights rights = new RecordRights(batch, members, link);
        for (int i = 0; i < batch.records().size(); i++) {
            if (rights.permits(batch.records().get(i), id -> find(id).map(job -> job.source), schedules)) {
                apply(batch.records().get(i), batch.ids().get(i), batch, position);
            }
        }
    }

    private void apply(QueueRecord record, BinaryId id, QueueBatch batch, long position) {
        Endpoint sender = batch.writer().sender();
        Function<QueueRecord.Submit, JobSource> sourceOf = job -> new JobSource(
                sender, job.terms(), new RecordRef(id, position, job.content().file()));
        if (record instanceof QueueRecord.Submit submit) {
            submit(new Job(id, sourceOf.apply(submit), batch.time()), submit.due());
        } else if (record instanceof QueueRecord.OfAttempt attempt) {
            find(attempt.job()).ifPresent(job -> note(attempt, job, batch.time()));
        } else if (record instanceof QueueRecord.Control control) {
            find(control.job()).filter(job -> controls(sender, job.source)).ifPresent(job -> control(control, job));
        } else if (record instanceof QueueRecord.Schedule schedule && mayReplace(sender, schedule.name())) {
            put(new LedgerSchedule(
                    schedule.name(), schedule.cron(), schedule.zone(), 0, sourceOf.apply(schedule.job())));
        } else if (record instanceof QueueRecord.Unschedule unschedule && mayReplace(sender, unschedule.name())) {
            schedules.remove(unschedule.name());
            lostSchedules.remove(unschedule.name());
        } else if (record instanceof QueueRecord.Tick tick && tick.time() <= batch.time()) {
            tick(tick);
        } else if (record instanceof QueueRecord.Value value) {
            change(value, batch, new RecordRef(id, position, Optional.empty()));
        }
    }

    /** Applies a change of a value, unless it expects a version that is certainly past. The estimated versions are never too high. */
    private void change(QueueRecord.Value record, QueueBatch batch, RecordRef place) {
        long known = Optional.ofNullable(values.get(record.name()))
                .map(LedgerValue::version)
                .orElse(0L);
        long expected = record.expected().orElse(known);
        if (expected < known
                || (known == 0 && expected > 0 && expected <= deletedVersions.getOrDefault(record.name(), 0L))) {
            return;
        }
        if (record.content().isEmpty()) {
            values.remove(record.name());
            deletedVersions.merge(record.name(), expected, Math::max);
        } else {
            values.put(
                    record.name(),
                    new LedgerValue(
                            record.name(),
                            LedgerValue.versionAfter(expected, batch.time()),
                            batch.writer().sender(),
                            place));
        }
    }

    private Optional<Job> find(BinaryId id) {
        return Optional.ofNullable(jobs.get(id));
    }

    private void submit(Job job, long due) {
        JobTerms terms = job.source.terms();
        job.isKeyShared =
                members.hasSecondRules(link) && members.manages(job.source.submitter(), terms.service(), link);
        List<BinaryId> taken = Stream.of(terms.keyOf(job.source.submitter()), terms.sharedKey())
                .flatMap(Optional::stream)
                .filter(key -> keys.getOrDefault(key, 0L) > job.submitted)
                .toList();
        Optional<Job> rival = rivalOf(job.source);
        if (!taken.isEmpty()) {
            listIfUncertain(job, KEY_TAKEN, taken.stream().anyMatch(certainKeys::contains));
        } else if (rival.isPresent() && terms.team().ifBusy() == BusyRule.SKIP) {
            listIfUncertain(job, SKIPPED, rival.get().seenAt >= afterLastHole);
        } else {
            rival.filter(old -> !old.hasRun && old.source.terms().team().ifBusy() == BusyRule.REPLACE)
                    .ifPresent(old -> jobs.remove(old.id));
            job.due = due;
            job.seenAt = lastPosition;
            add(job);
        }
    }

    /** Lists a job that seems to be a duplicate as failed, unless no lost frame can have made it a job of its own. */
    private void listIfUncertain(Job job, String code, boolean isCertain) {
        if (!isCertain) {
            job.error = code;
            jobs.put(job.id, job);
        }
    }

    /** Returns the job that a new one skips or replaces, by the ledger's rule. */
    private Optional<Job> rivalOf(JobSource next) {
        if (next.terms().team().ifBusy() == BusyRule.WAIT) {
            return Optional.empty();
        }
        Deque<Job> group = groupOf(next);
        while (!group.isEmpty()
                && !(jobs.containsKey(group.getLast().id)
                        && group.getLast().error.isEmpty())) {
            group.removeLast();
        }
        return Optional.ofNullable(group.peekLast())
                .filter(last -> members.areOneTeam(
                        last.source.submitter(), next.submitter(), next.terms().service(), link));
    }

    private Deque<Job> groupOf(JobSource job) {
        return groups.computeIfAbsent(List.of(job.terms().service(), job.terms().group()), first -> new ArrayDeque<>());
    }

    private void add(Job job) {
        jobs.put(job.id, job);
        if (!job.source.terms().group().isEmpty()) {
            groupOf(job.source).add(job);
        }
        keepKey(job, Long.MAX_VALUE);
    }

    private void keepKey(Job job, long until) {
        job.key().ifPresent(key -> keys.put(key, until));
        job.key().ifPresent(certainKeys::add);
    }

    private void fail(Job job, String code, long time) {
        job.error = code;
        keepKey(job, time + maxAge);
    }

    /** Lists a job as one whose undos are left to its users. */
    private void beginUndo(Job job) {
        job.isUndoing = true;
        job.error = JobUndo.FAILED;
    }

    /** Applies a record of a worker. A job that seems to have failed was retried in a lost frame. */
    private void note(QueueRecord.OfAttempt record, Job job, long time) {
        if (record instanceof QueueRecord.Undone) {
            job.isUndoing = true;
            fail(job, UNDONE, time);
        }
        if (job.isUndoing && !(record instanceof QueueRecord.Done)) {
            return;
        }
        job.hasRun = true;
        job.seenAt = lastPosition;
        job.owesUndo |= record instanceof QueueRecord.OweUndo;
        if (job.error.equals(SKIPPED)) {
            reopen(job);
        } else if (job.error.equals(KEY_TAKEN)) { // it runs, so the earlier job with its key is gone
            jobs.values().removeIf(other -> other.key().equals(job.key()));
            reopen(job);
        }
        if (record instanceof QueueRecord.Done) {
            jobs.remove(job.id);
            keepKey(job, time + maxAge);
        } else if (record instanceof QueueRecord.Evict) {
            job.evictedToken = record.token();
        } else if (record instanceof QueueRecord.Fail fail && fail.token() != job.evictedToken) {
            reopen(job);
            job.due = fail.due();
            job.attempts++;
            if (members.hasSecondRules(
                    link)) { // a worker's policy may allow more, and each worker marks the last failure
                job.maxAttempts = Math.max(job.maxAttempts, fail.isFinal() ? job.attempts : job.attempts + 1);
            }
            if (job.attempts >= job.maxAttempts || fail.isFinal()) {
                fail(job, fail.code(), time);
                if (job.owesUndo) {
                    beginUndo(job);
                }
            }
        } else if (record instanceof QueueRecord.Release release && release.token() != job.evictedToken) {
            reopen(job);
            job.due = release.due();
        } else if (record instanceof QueueRecord.Wait && record.token() != job.evictedToken) {
            reopen(job);
            job.due = 0;
        }
    }

    private void reopen(Job job) {
        if (!job.error.isEmpty()) {
            job.error = "";
            job.due = 0;
            job.maxAttempts = job.attempts + job.source.terms().attempts();
            jobs.remove(job.id);
            add(job);
        }
    }

    private void control(QueueRecord.Control record, Job job) {
        boolean isOpen = job.error.isEmpty();
        if (record instanceof QueueRecord.Retry && !job.isUndoing) {
            reopen(job);
            job.maxAttempts = job.attempts + job.source.terms().attempts(); // its last failure may be lost
        } else if (record instanceof QueueRecord.Cancel && isOpen && job.owesUndo) {
            beginUndo(job);
        } else if ((record instanceof QueueRecord.Cancel && isOpen)
                || (record instanceof QueueRecord.ForceCancel && (isOpen || job.isUndoing))
                || (record instanceof QueueRecord.Forget && !isOpen)) {
            jobs.remove(job.id);
            keepKey(job, 0);
        } else if (record instanceof QueueRecord.Forget) {
            job.error = FORGOTTEN;
            keepKey(job, 0);
        } else if (record instanceof QueueRecord.RunNow) {
            job.due = 0;
        }
    }

    private void tick(QueueRecord.Tick tick) {
        LedgerSchedule old = schedules.get(tick.name());
        if (!scheduleRecords.contains(tick.schedule())) {
            lostSchedules.add(tick.name());
        } else if (old != null
                && old.source().record().id().equals(tick.schedule())
                && tick.time() >= old.next()
                && tick.next() > tick.time()) {
            if (members.rightsOf(old.source().submitter(), link)
                    .mayCall(old.source().terms().service())) {
                submit(new Job(tick.job(), old.source(), tick.time()), 0);
            }
            put(new LedgerSchedule(old.name(), old.cron(), old.zone(), tick.next(), old.source()));
        }
    }

    private boolean controls(Endpoint sender, JobSource source) {
        return source.submitter().equals(sender)
                || members.manages(sender, source.terms().service(), link);
    }

    private boolean mayReplace(Endpoint sender, String schedule) {
        LedgerSchedule old = schedules.get(schedule);
        return old == null
                || controls(sender, old.source())
                || members.roleOf(old.source().submitter(), link).isEmpty();
    }
}
