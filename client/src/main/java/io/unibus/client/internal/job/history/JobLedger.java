package io.unibus.client.internal.job.history;

import io.unibus.client.internal.state.MessagePosition;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.message.JobRecord;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The jobs of a history. Decides which records are valid, by the chain and by the records from their job on, never by a clock. So
 * all readers that have a job agree on it, wherever their history begins. Call its methods with its monitor.
 */
final class JobLedger {
    /** The members of the room after each link that a record names. */
    interface Membership {
        boolean wasMember(Endpoint endpoint, long link);
    }

    private final Membership members;
    private final Consumer<JobEntry> onEnded;
    private final Map<String, JobEntry> jobs = new LinkedHashMap<>();
    private final Map<String, Set<JobEntry>> open = new HashMap<>();
    private final Set<JobEntry> running = new LinkedHashSet<>();
    private final Map<JobEntry.Key, JobEntry> keys = new HashMap<>();

    /** The position of the last record that names a link, by the link's number. */
    private final NavigableMap<Long, MessagePosition> links = new TreeMap<>();

    /** The jobs from before the history went back that were not read again yet. */
    private final Map<String, JobEntry> unconfirmed = new LinkedHashMap<>();

    private boolean isCurrent;

    JobLedger(Membership members, Consumer<JobEntry> onEnded) {
        this.members = members;
        this.onEnded = onEnded;
    }

    /** Applies the next record of the history. */
    void apply(RecordOrigin origin, JobRecord record, long now) {
        links.put(origin.link(), origin.position());
        if (record instanceof JobRecord.Job job) {
            if (members.wasMember(origin.sender(), links.lastKey())) {
                add(origin, job, now);
            }
        } else if (record instanceof JobRecord.Claim claim) {
            change(claim.job(), origin, job -> job.claim(origin, claim, now));
        } else if (record instanceof JobRecord.Done done) {
            change(done.job(), origin, job -> job.finish(origin, done));
        }
    }

    private void add(RecordOrigin origin, JobRecord.Job record, long now) {
        if (jobs.containsKey(origin.id())) {
            return;
        }
        JobEntry job =
                Optional.ofNullable(unconfirmed.remove(origin.id())).orElseGet(() -> new JobEntry(origin, record, now));
        job.reset(origin, now);
        jobs.put(job.id(), job);
        open.computeIfAbsent(job.service, first -> new LinkedHashSet<>()).add(job);
        job.key.ifPresent(key -> keys.putIfAbsent(key, job));
    }

    private void change(String id, RecordOrigin origin, Consumer<JobEntry> change) {
        JobEntry job = jobs.get(id);
        if (job != null && !job.isOver() && counts(origin, job)) {
            change.accept(job);
            if (job.isOver()) {
                ended(job);
            } else if (job.attempts() > 0) {
                running.add(job);
            }
        }
    }

    /** Returns whether each reader of the job has the key of a record, and no record since the job tells that its sender is gone. */
    private boolean counts(RecordOrigin record, JobEntry job) {
        long highest = links.descendingMap().entrySet().stream()
                .filter(named -> named.getValue().compareTo(job.origin().position()) >= 0)
                .findFirst()
                .orElseThrow()
                .getKey();
        return record.link() >= job.origin().link() && members.wasMember(record.sender(), highest);
    }

    private void ended(JobEntry job) {
        open.computeIfPresent(job.service, (same, others) -> others.remove(job) && others.isEmpty() ? null : others);
        running.remove(job);
        onEnded.accept(job);
    }

    /** Forgets the jobs up to a position. Those that are open have expired. */
    void expireUpTo(long position) {
        for (Iterator<JobEntry> oldest = jobs.values().iterator(); oldest.hasNext(); ) {
            JobEntry job = oldest.next();
            if (job.origin().position().position() > position) {
                return;
            }
            oldest.remove();
            job.key.ifPresent(key -> keys.remove(key, job));
            expire(job);
        }
    }

    private void expire(JobEntry job) {
        if (!job.isOver()) {
            job.expire();
            ended(job);
        }
    }

    /** Begins again, before the first record. A job that is read again keeps its entry. */
    void restart() {
        isCurrent = false;
        unconfirmed.putAll(jobs);
        jobs.clear();
        open.clear();
        running.clear();
        keys.clear();
        links.clear();
    }

    /** Notes that the end of the history was reached. */
    void reachedEnd() {
        isCurrent = true;
        unconfirmed.values().forEach(this::expire);
        unconfirmed.clear();
    }

    /** Returns whether the history was read to its end once, so that a job which seems open is worth a claim. */
    boolean isCurrent() {
        return isCurrent;
    }

    Optional<JobEntry> find(String id) {
        return Optional.ofNullable(jobs.get(id));
    }

    Optional<JobEntry> find(JobEntry.Key key) {
        return Optional.ofNullable(keys.get(key));
    }

    /** Returns all jobs, oldest first. */
    Collection<JobEntry> all() {
        return jobs.values();
    }

    /** Returns the open jobs of a service, oldest first. */
    Collection<JobEntry> open(String service) {
        return open.getOrDefault(service, Set.of());
    }

    /** Returns the open jobs that have a holder. */
    Collection<JobEntry> running() {
        return running;
    }
}
