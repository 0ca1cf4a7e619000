package io.unibus.client.call;

import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.message.JobRecord;
import io.unibus.protocol.message.MessageLimits;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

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

    private final String name;
    private final String description;
    private final int concurrency;
    private final Set<Endpoint> allowed;
    private final Optional<StartRate> rateLimit;
    private final OptionalLong bufferLimit;
    private final boolean dropsOldResults;
    private final boolean hasErrorDetails;
    private final int inlineLimit;

    private ServiceOffer(
            String name,
            String description,
            int concurrency,
            Set<Endpoint> allowed,
            Optional<StartRate> rateLimit,
            OptionalLong bufferLimit,
            boolean dropsOldResults,
            boolean hasErrorDetails,
            long inlineLimit) {
        this.name = MessageLimits.requireService(name);
        this.description = MessageLimits.requireDescription(description);
        this.concurrency = MessageLimits.requireCapacity(concurrency);
        this.allowed = allowed;
        this.rateLimit = rateLimit;
        this.bufferLimit = bufferLimit;
        this.dropsOldResults = dropsOldResults;
        this.hasErrorDetails = hasErrorDetails;
        this.inlineLimit = QueueLimits.requireInlineLimit(inlineLimit, JobRecord.MAX_CONTENT_BYTES);
    }

    /**
     * Returns an offer to all members, for 16 calls at once.
     *
     * @param name 1 to 64 characters of {@code A-Z a-z 0-9 . _ - /}
     * @throws MalformedException when it has another form, as do the options when their value is out of range
     */
    public static ServiceOffer named(String name) {
        return new ServiceOffer(
                name,
                "",
                DEFAULT_CONCURRENCY,
                Set.of(),
                Optional.empty(),
                OptionalLong.empty(),
                false,
                false,
                JobRecord.MAX_CONTENT_BYTES);
    }

    /** Sets what members see beside the name, at most 256 characters. */
    public ServiceOffer description(String text) {
        return new ServiceOffer(
                name,
                text,
                concurrency,
                allowed,
                rateLimit,
                bufferLimit,
                dropsOldResults,
                hasErrorDetails,
                inlineLimit);
    }

    /** Sets the number of handlers that run at once, from 1 to 1,024. A further call goes to another worker, or is {@code busy}. */
    public ServiceOffer concurrency(int handlers) {
        return new ServiceOffer(
                name,
                description,
                handlers,
                allowed,
                rateLimit,
                bufferLimit,
                dropsOldResults,
                hasErrorDetails,
                inlineLimit);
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
        return new ServiceOffer(
                name,
                description,
                concurrency,
                Set.copyOf(List.of(callers)),
                rateLimit,
                bufferLimit,
                dropsOldResults,
                hasErrorDetails,
                inlineLimit);
    }

    /**
     * Limits the jobs of this service that start within a period, over all workers. Retries count too. Give each worker the same
     * limit. It needs a queue, and is not for calls.
     */
    public ServiceOffer rateLimit(int starts, Duration period) {
        return new ServiceOffer(
                name,
                description,
                concurrency,
                allowed,
                Optional.of(new StartRate(starts, period)),
                bufferLimit,
                dropsOldResults,
                hasErrorDetails,
                inlineLimit);
    }

    public Optional<StartRate> rateLimit() {
        return rateLimit;
    }

    /**
     * Lets a large result that finds no space displace the oldest ones that this member has stored for this service. By default, its job
     * waits for space. It affects only the jobs of a queue.
     */
    public ServiceOffer dropOldResults(boolean drops) {
        return new ServiceOffer(
                name, description, concurrency, allowed, rateLimit, bufferLimit, drops, hasErrorDetails, inlineLimit);
    }

    public boolean dropsOldResults() {
        return dropsOldResults;
    }

    /**
     * Makes a queue store a result of more bytes than this as a file, which only those download who read it. The default and the most
     * is 896 KiB. It has no effect on calls, or in a room that is no queue.
     */
    public ServiceOffer inlineLimit(long bytes) {
        return new ServiceOffer(
                name,
                description,
                concurrency,
                allowed,
                rateLimit,
                bufferLimit,
                dropsOldResults,
                hasErrorDetails,
                bytes);
    }

    public long inlineLimit() {
        return inlineLimit;
    }

    /**
     * Stores the message and the innermost frames of an exception that fails a job. All members can read them, so by default only its
     * class is stored. It is not for calls.
     */
    public ServiceOffer errorDetails(boolean stores) {
        return new ServiceOffer(
                name, description, concurrency, allowed, rateLimit, bufferLimit, dropsOldResults, stores, inlineLimit);
    }

    public boolean hasErrorDetails() {
        return hasErrorDetails;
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
        return new ServiceOffer(
                name,
                description,
                concurrency,
                allowed,
                rateLimit,
                OptionalLong.of(bytes),
                dropsOldResults,
                hasErrorDetails,
                inlineLimit);
    }

    public OptionalLong bufferLimit() {
        return bufferLimit;
    }

    /** Returns the members that are served; empty if all are. */
    public Set<Endpoint> allowed() {
        return allowed;
    }

    public String name() {
        return name;
    }

    public String description() {
        return description;
    }

    public int concurrency() {
        return concurrency;
    }

    /** Returns whether a member is served. */
    public boolean allows(Endpoint caller) {
        return allowed.isEmpty() || allowed.contains(caller);
    }

    @Override
    public String toString() {
        return "ServiceOffer[" + name + "]";
    }
}
