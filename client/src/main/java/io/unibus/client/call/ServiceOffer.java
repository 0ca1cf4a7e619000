package io.unibus.client.call;

import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.message.JobLimits;
import io.unibus.protocol.message.MessageLimits;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The name and options of a service. Immutable: each option returns a new offer.
 *
 * <pre>{@code
 * room.serve(ServiceOffer.named("deploy").concurrency(1).description("Deploys a commit").allow(alice), handler)
 * }</pre>
 */
public final class ServiceOffer {
    private static final int DEFAULT_CONCURRENCY = 16;

    /** The number of jobs that may start within any period of that length. */
    public record StartRate(int starts, Duration period) {
        public StartRate {
            QueueLimits.requireRate(starts);
            QueueLimits.requirePeriod("rate-limit", period);
        }
    }

    /** The values of an offer. They change only before the offer that holds them is made. */
    private static final class Options {
        String description = "";
        OptionalInt concurrency = OptionalInt.empty();
        OptionalInt totalConcurrency = OptionalInt.empty();
        OptionalInt attempts = OptionalInt.empty();
        Optional<Duration> retryFor = Optional.empty();
        Optional<Duration> backoff = Optional.empty();
        Optional<Duration> timeLimit = Optional.empty();
        Set<Endpoint> allowed = Set.of();
        Optional<StartRate> rateLimit = Optional.empty();
        OptionalInt tenantConcurrency = OptionalInt.empty();
        Optional<StartRate> tenantRate = Optional.empty();
        OptionalLong bufferLimit = OptionalLong.empty();
        boolean dropsOldResults;
        boolean hasErrorDetails;
        boolean parksAtOnce;
        int inlineLimit = JobLimits.MAX_CONTENT_BYTES;
    }

    private final String name;
    private final Options options;

    private ServiceOffer(String name, Options options) {
        this.name = name;
        this.options = options;
    }

    private ServiceOffer with(Consumer<Options> change) {
        Options next = new Options();
        next.description = options.description;
        next.concurrency = options.concurrency;
        next.totalConcurrency = options.totalConcurrency;
        next.attempts = options.attempts;
        next.retryFor = options.retryFor;
        next.backoff = options.backoff;
        next.timeLimit = options.timeLimit;
        next.allowed = options.allowed;
        next.rateLimit = options.rateLimit;
        next.tenantConcurrency = options.tenantConcurrency;
        next.tenantRate = options.tenantRate;
        next.bufferLimit = options.bufferLimit;
        next.dropsOldResults = options.dropsOldResults;
        next.hasErrorDetails = options.hasErrorDetails;
        next.parksAtOnce = options.parksAtOnce;
        next.inlineLimit = options.inlineLimit;
        change.accept(next);
        return new ServiceOffer(name, next);
    }

    /**
     * Returns an offer to all members, for 16 calls at once.
     *
     * @param name 1 to 64 characters of {@code A-Z a-z 0-9 . _ - /}
     * @throws MalformedException when it has another form, as do the options when their value is out of range
     */
    public static ServiceOffer named(String name) {
        return new ServiceOffer(MessageLimits.requireService(name), new Options());
    }

    /** Sets what members see beside the name, at most 256 characters. */
    public ServiceOffer description(String text) {
        return with(next -> next.description = MessageLimits.requireDescription(text));
    }

    /**
     * Sets the number of handlers that run at once, from 1 to 1,024. A further call goes to another worker, or is {@code busy}. The
     * handler of a job does not count while it waits, unless the offer has {@link #parkAtOnce}.
     */
    public ServiceOffer concurrency(int handlers) {
        return with(next -> next.concurrency = OptionalInt.of(MessageLimits.requireCapacity(handlers)));
    }

    /**
     * Limits the handlers that work at once in all those services of this client in the queue that have this option, from 1 to 1,024. Give
     * each the same number. The services take fair turns, and one without its own {@link #concurrency(int)} may use all slots.
     */
    public ServiceOffer totalConcurrency(int handlers) {
        if (handlers < 1 || handlers > MessageLimits.MAX_CAPACITY) {
            throw new MalformedException("total-concurrency", "it must be from 1 to 1024, not " + handlers);
        }
        return with(next -> next.totalConcurrency = OptionalInt.of(handlers));
    }

    public OptionalInt totalConcurrency() {
        return options.totalConcurrency;
    }

    /** Sets how often a job is tried, from 1 to 1,000, unless its submitter has chosen the attempts. The default is 5. */
    public ServiceOffer attempts(int most) {
        return with(next -> next.attempts = OptionalInt.of(JobLimits.requireAttempts(most)));
    }

    public OptionalInt attempts() {
        return options.attempts;
    }

    /**
     * Tries a failing job again for this long, unless its submitter has chosen the attempts. The time counts from the first failure since
     * the job has stored a step, and not while the job sleeps or waits. With {@link #attempts(int)}, whichever ends first counts.
     */
    public ServiceOffer retryFor(Duration period) {
        return with(next -> next.retryFor = Optional.of(QueueLimits.requirePeriod("retry-for", period)));
    }

    public Optional<Duration> retryFor() {
        return options.retryFor;
    }

    /** Sets the delay after the first failed attempt of a job, unless its submitter has chosen one. Later delays double up to one hour. */
    public ServiceOffer backoff(Duration first) {
        return with(next -> next.backoff = Optional.of(QueueLimits.requirePeriod("backoff", first)));
    }

    public Optional<Duration> backoff() {
        return options.backoff;
    }

    /** Limits each run of a job's handler, unless its submitter has chosen a limit. A longer run fails as {@code time-limit}. */
    public ServiceOffer timeLimit(Duration limit) {
        return with(next -> next.timeLimit = Optional.of(QueueLimits.requirePeriod("time-limit", limit)));
    }

    public Optional<Duration> timeLimit() {
        return options.timeLimit;
    }

    /**
     * Serves only these members.
     *
     * @throws IllegalArgumentException when there is none
     */
    public ServiceOffer allow(Endpoint... callers) {
        if (callers.length == 0) {
            throw new IllegalArgumentException(
                    "name at least one caller, or leave out allow(...) to serve all members");
        }
        return with(next -> next.allowed = Set.copyOf(List.of(callers)));
    }

    /**
     * Limits the jobs of this service that start within a period, over all workers. Retries count too. Give each worker the same
     * limit. It is for jobs, and not for calls.
     */
    public ServiceOffer rateLimit(int starts, Duration period) {
        return with(next -> next.rateLimit = Optional.of(new StartRate(starts, period)));
    }

    public Optional<StartRate> rateLimit() {
        return options.rateLimit;
    }

    /**
     * Limits the jobs of each tenant that run at once, over all workers. The jobs without a tenant count as one tenant. Give each worker
     * the same limit.
     */
    public ServiceOffer tenantConcurrency(int jobs) {
        if (jobs < 1 || jobs > QueueLimits.MAX_RATE) {
            throw new MalformedException("tenant-concurrency", "it must be from 1 to 1000000, not " + jobs);
        }
        return with(next -> next.tenantConcurrency = OptionalInt.of(jobs));
    }

    public OptionalInt tenantConcurrency() {
        return options.tenantConcurrency;
    }

    /** Limits the jobs of each tenant that start within a period, as {@link #rateLimit(int, Duration)} does for the whole service. */
    public ServiceOffer tenantRate(int starts, Duration period) {
        return with(next -> next.tenantRate = Optional.of(new StartRate(starts, period)));
    }

    public Optional<StartRate> tenantRate() {
        return options.tenantRate;
    }

    /**
     * Makes a job park as soon as its handler only waits, so that {@link #concurrency(int)} bounds the handlers that are alive. Choose
     * it for handlers that hold a lock, a connection or much memory across a wait, or that run under a watchdog. Each wait then replays
     * the handler, so a step whose error it catches needs {@code StepOption.KEEP_FAILURE}. A branch that pauses outside steps is cut
     * short. It affects only the jobs of a queue.
     */
    public ServiceOffer parkAtOnce(boolean parks) {
        return with(next -> next.parksAtOnce = parks);
    }

    public boolean parksAtOnce() {
        return options.parksAtOnce;
    }

    /**
     * Lets a large result that finds no space displace the oldest ones that this member has stored for this service. By default, its job
     * waits for space. It affects only the jobs of a queue.
     */
    public ServiceOffer dropOldResults(boolean drops) {
        return with(next -> next.dropsOldResults = drops);
    }

    public boolean dropsOldResults() {
        return options.dropsOldResults;
    }

    /**
     * Makes a queue store a result of more bytes than this as a file, which only those download who read it. The default and the most
     * is 896 KiB. It has no effect on calls, or in a room that is no queue.
     */
    public ServiceOffer inlineLimit(long bytes) {
        return with(next -> next.inlineLimit = QueueLimits.requireInlineLimit(bytes, JobLimits.MAX_CONTENT_BYTES));
    }

    public long inlineLimit() {
        return options.inlineLimit;
    }

    /**
     * Stores the message and the innermost frames of an exception that fails a job. All members can read them, so by default only its
     * class and the places of a few frames are stored. It is not for calls.
     */
    public ServiceOffer errorDetails(boolean stores) {
        return with(next -> next.hasErrorDetails = stores);
    }

    public boolean hasErrorDetails() {
        return options.hasErrorDetails;
    }

    /**
     * Limits the bytes that all running calls hold in memory, unread by the handler or unconfirmed by the caller. By default, each call
     * may hold 1 MiB in each direction. Beyond the limit, calls of the member that has the most fail as {@code overloaded}. It is not for jobs.
     *
     * @throws IllegalArgumentException when it is less than 4 MiB
     */
    public ServiceOffer bufferLimit(long bytes) {
        if (bytes < 4 << 20) {
            throw new IllegalArgumentException(
                    "the buffer limit must be at least 4 MiB, or single calls would exceed it");
        }
        return with(next -> next.bufferLimit = OptionalLong.of(bytes));
    }

    public OptionalLong bufferLimit() {
        return options.bufferLimit;
    }

    /** Returns the members that are served; empty if all are. */
    public Set<Endpoint> allowed() {
        return options.allowed;
    }

    public String name() {
        return name;
    }

    public String description() {
        return options.description;
    }

    public int concurrency() {
        return options.concurrency.orElse(options.totalConcurrency.orElse(DEFAULT_CONCURRENCY));
    }

    /** Returns whether a member is served. */
    public boolean allows(Endpoint caller) {
        return options.allowed.isEmpty() || options.allowed.contains(caller);
    }

    @Override
    public String toString() {
        return "ServiceOffer[" + name + "]";
    }
}
