package io.unibus.client.job;

import io.unibus.client.CallException;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.protocol.message.MessageLimits;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An error with which a handler decides whether and when its job is tried again. All members can read its code and its text. In
 * a room that is no queue, the job fails for good in either case.
 */
public final class JobFailureException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String code;
    private final @Nullable Duration delay;

    private JobFailureException(String code, String text, @Nullable Duration delay) {
        super(text);
        this.code = MessageLimits.requireCode(code);
        this.delay = delay;
    }

    /** Returns an error that fails the job, whatever attempts it has left. The code has the form of a service's name. */
    public static JobFailureException permanent(String code, String text) {
        return new JobFailureException(code, text, null);
    }

    /** Returns such an error with the code {@code failed}. */
    public static JobFailureException permanent(String text) {
        return permanent(CallException.FAILED, text);
    }

    /** Returns an error that ends this attempt. If the job has another, that begins after the delay instead of the backoff. */
    public static JobFailureException retryAfter(Duration delay, String code, String text) {
        return new JobFailureException(code, text, QueueLimits.requireDelay(delay));
    }

    /** Returns such an error with the code {@code failed}. */
    public static JobFailureException retryAfter(Duration delay, String text) {
        return retryAfter(delay, CallException.FAILED, text);
    }

    public String code() {
        return code;
    }

    /** Returns the time until the next attempt; empty for a permanent failure. */
    public Optional<Duration> delay() {
        return Optional.ofNullable(delay);
    }
}
