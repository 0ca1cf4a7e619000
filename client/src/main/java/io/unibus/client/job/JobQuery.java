package io.unibus.client.job;

import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.message.JobLimits;
import io.unibus.protocol.message.MessageLimits;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The conditions of a {@linkplain JobQueue#search search}, all of which a job must meet. The time of a job is its end, or its submission
 * while it is open. Immutable: each condition returns a new query, or throws {@link MalformedException}.
 *
 * <pre>{@code
 * room.jobs().search(JobQuery.all().tag("order", "4711").phases(Set.of(JobPhase.FAILED)))
 * }</pre>
 */
public final class JobQuery {
    /** The values of a query. They change only before the query that holds them is made. */
    private static final class Conditions {
        Optional<String> key = Optional.empty();
        Map<String, String> tags = Map.of();
        Optional<String> tenant = Optional.empty();
        Optional<String> service = Optional.empty();
        Set<JobPhase> phases = Set.of(JobPhase.values());
        Optional<String> error = Optional.empty();
        Optional<Instant> since = Optional.empty();
        Optional<Instant> until = Optional.empty();
        Optional<String> after = Optional.empty();
    }

    private final Conditions conditions;

    private JobQuery(Conditions conditions) {
        this.conditions = conditions;
    }

    /** Returns the query that all jobs meet. */
    public static JobQuery all() {
        return new JobQuery(new Conditions());
    }

    private JobQuery with(Consumer<Conditions> change) {
        Conditions copy = new Conditions();
        copy.key = conditions.key;
        copy.tags = conditions.tags;
        copy.tenant = conditions.tenant;
        copy.service = conditions.service;
        copy.phases = conditions.phases;
        copy.error = conditions.error;
        copy.since = conditions.since;
        copy.until = conditions.until;
        copy.after = conditions.after;
        change.accept(copy);
        return new JobQuery(copy);
    }

    /** Requires a key, whoever has submitted the job. */
    public JobQuery key(String key) {
        JobLimits.requireKey(key);
        return with(next -> next.key = Optional.of(key));
    }

    public Optional<String> key() {
        return conditions.key;
    }

    /** Requires a tag, beside those of other names. */
    public JobQuery tag(String name, String value) {
        Map<String, String> tags = new HashMap<>(conditions.tags);
        tags.put(name, value);
        return with(next -> next.tags = Map.copyOf(QueueLimits.requireTags(tags)));
    }

    public Map<String, String> tags() {
        return conditions.tags;
    }

    public JobQuery tenant(String tenant) {
        return with(next -> next.tenant = Optional.of(QueueLimits.requireName("tenant", tenant)));
    }

    public Optional<String> tenant() {
        return conditions.tenant;
    }

    public JobQuery service(String service) {
        return with(next -> next.service = Optional.of(MessageLimits.requireService(service)));
    }

    public Optional<String> service() {
        return conditions.service;
    }

    /** Requires one of these phases. */
    public JobQuery phases(Set<JobPhase> phases) {
        return with(next -> next.phases = Set.copyOf(phases));
    }

    public Set<JobPhase> phases() {
        return conditions.phases;
    }

    /** Requires that the job's code, or the code or text of one of its errors, contains a text in upper or lower case. */
    public JobQuery error(String text) {
        return with(next -> next.error = Optional.of(QueueLimits.requireName("error", text)));
    }

    public Optional<String> error() {
        return conditions.error;
    }

    /** Requires a time at or after this one. */
    public JobQuery since(Instant time) {
        return with(next -> next.since = Optional.of(time));
    }

    public Optional<Instant> since() {
        return conditions.since;
    }

    /** Requires a time before this one. */
    public JobQuery until(Instant time) {
        return with(next -> next.until = Optional.of(time));
    }

    public Optional<Instant> until() {
        return conditions.until;
    }

    /** Goes on at the {@linkplain JobSearch#cursor cursor} of an earlier search. The empty text is the beginning. */
    public JobQuery after(String cursor) {
        return with(next -> next.after = Optional.of(cursor).filter(text -> !text.isEmpty()));
    }

    public Optional<String> after() {
        return conditions.after;
    }
}
