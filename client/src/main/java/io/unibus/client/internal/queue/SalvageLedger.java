package io.unibus.client.internal.queue;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.ledger.JobSource;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.LedgerSchedule;
import io.unibus.client.internal.queue.ledger.LedgerState;
import io.unibus.client.internal.queue.ledger.LedgerValue;
import io.unibus.client.internal.queue.ledger.MemberRoles;
import io.unibus.client.internal.queue.ledger.RecordRef;
import io.unibus.client.internal.queue.ledger.RecordRights;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.WriterId;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MemberRole;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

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

    /** An open or a failed job. */
    static final class Job {
        final BinaryId id;
        final JobSource source;
        final long submitted;
        long due;
        int attempts;
        int maxAttempts;
        long evictedToken = -1;

        /** The code with which it has failed; empty while it is open. */
        String error = "";

        private Job(BinaryId id, JobSource source, long submitted) {
            this.id = id;
            this.source = source;
            this.submitted = submitted;
            this.maxAttempts = source.terms().attempts();
        }

        private Optional<BinaryId> key() {
            return source.terms().keyOf(source.submitter());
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
    private long lastPosition = -1;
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
                .filter(job -> !job.isCancelling() && job.origin().isEmpty())
                .forEach(this::adopt);
    }

    private void adopt(LedgerJob known) {
        Job job = new Job(known.id(), known.source(), known.submitted());
        job.due = known.isInWait() ? 0 : known.due();
        job.attempts = known.attempts() - (known.status() == LedgerJob.Status.RUNNING ? 1 : 0);
        job.maxAttempts = known.maxAttempts();
        add(job);
        if (!known.isOpen()) {
            fail(job, known.code(), known.ended());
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
        if (job.key().map(keys::get).orElse(0L) <= job.submitted) {
            job.due = due;
            add(job);
        } else if (job.key().filter(certainKeys::contains).isEmpty()) {
            job.error = KEY_TAKEN;
            jobs.put(job.id, job);
        }
    }

    private void add(Job job) {
        jobs.put(job.id, job);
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

    /** Applies a record of a worker. A job that seems to have failed was retried in a lost frame. */
    private void note(QueueRecord.OfAttempt record, Job job, long time) {
        if (job.error.equals(KEY_TAKEN)) { // it runs, so the earlier job with its key is gone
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
            if (++job.attempts >= job.maxAttempts || fail.isFinal()) {
                fail(job, fail.code(), time);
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
        if (record instanceof QueueRecord.Retry) {
            reopen(job);
            job.maxAttempts = job.attempts + job.source.terms().attempts(); // its last failure may be lost
        } else if (job.error.isEmpty() == (record instanceof QueueRecord.Cancel)) {
            jobs.remove(job.id);
            keepKey(job, 0);
        } else if (record instanceof QueueRecord.Forget) {
            job.error = FORGOTTEN;
            keepKey(job, 0);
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
                add(new Job(tick.job(), old.source(), tick.time()));
            }
            put(new LedgerSchedule(old.name(), old.cron(), old.zone(), tick.next(), old.source()));
        }
    }

    private boolean controls(Endpoint sender, JobSource source) {
        return source.submitter().equals(sender) || members.roleOf(sender, link).equals(Optional.of(MemberRole.OWNER));
    }

    private boolean mayReplace(Endpoint sender, String schedule) {
        LedgerSchedule old = schedules.get(schedule);
        return old == null
                || controls(sender, old.source())
                || members.roleOf(old.source().submitter(), link).isEmpty();
    }
}
