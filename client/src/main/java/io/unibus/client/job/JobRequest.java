package io.unibus.client.job;

import io.unibus.client.call.CallPart;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.frame.MessageType;
import io.unibus.protocol.message.JobRecord;
import io.unibus.protocol.message.MessageLimits;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;

/**
 * The service, content and options of a job. Immutable: each option returns a new request.
 *
 * <pre>{@code
 * room.jobs().submit(JobRequest.to("transcribe").text(url).key("episode-12").attempts(3))
 * }</pre>
 */
public final class JobRequest {
    /** The most bytes of a job's content, and of its result: 896 KiB. */
    public static final int MAX_BYTES = JobRecord.MAX_CONTENT_BYTES;

    private static final Duration DEFAULT_LEASE = Duration.ofSeconds(60);
    private static final int DEFAULT_ATTEMPTS = 5;

    private final String service;
    private final CallPart body;
    private final Optional<String> key;
    private final Duration lease;
    private final int attempts;

    private JobRequest(String service, CallPart body, Optional<String> key, Duration lease, int attempts) {
        this.service = service;
        this.body = body;
        this.key = key;
        this.lease = lease;
        this.attempts = attempts;
    }

    /**
     * Returns a request with empty text, a lease of 60 s and 5 attempts.
     *
     * @param service 1 to 64 characters of {@code A-Z a-z 0-9 . _ - /}
     * @throws MalformedException when it has another form, as do the options when their value is out of range
     */
    public static JobRequest to(String service) {
        return new JobRequest(
                MessageLimits.requireService(service),
                new CallPart(MessageType.TEXT, new byte[0]),
                Optional.empty(),
                DEFAULT_LEASE,
                DEFAULT_ATTEMPTS);
    }

    /** Sets the content to text. */
    public JobRequest text(String text) {
        return bytes(MessageType.TEXT, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Sets the content to a copy of at most {@link #MAX_BYTES}. */
    public JobRequest bytes(MessageType type, byte[] bytes) {
        return new JobRequest(
                service, new CallPart(type, JobRecord.requireContent(bytes).clone()), key, lease, attempts);
    }

    /**
     * Names the job among those of this member for this service, in 1 to 256 characters. Submitting the key again, also after a restart, returns
     * the first job as long as the history has it. Two processes that submit one key at the same moment may make two jobs.
     */
    public JobRequest key(String name) {
        return new JobRequest(service, body, Optional.of(JobRecord.requireKey(name)), lease, attempts);
    }

    /**
     * Sets how long a worker may be silent before another takes the job, from 1 s to 24 h. It does not limit the handler: a
     * worker that lives renews its lease.
     */
    public JobRequest lease(Duration silence) {
        return new JobRequest(service, body, key, JobRecord.requireLease(silence), attempts);
    }

    /** Sets how many workers may be lost with the job before it fails as {@code abandoned}, from 1 to 1,000. */
    public JobRequest attempts(int most) {
        return new JobRequest(service, body, key, lease, JobRecord.requireAttempts(most));
    }

    public String service() {
        return service;
    }

    public CallPart body() {
        return body;
    }

    public Optional<String> key() {
        return key;
    }

    public Duration lease() {
        return lease;
    }

    public int attempts() {
        return attempts;
    }

    /** Returns the service, and never key or content. */
    @Override
    public String toString() {
        return "JobRequest[" + service + "]";
    }
}
