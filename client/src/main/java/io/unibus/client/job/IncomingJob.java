package io.unibus.client.job;

import io.unibus.client.CallException;
import io.unibus.client.call.CallPart;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.MemberName;
import io.unibus.protocol.frame.MessageType;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;

/** One attempt at a job, as its handler sees it. Outside a queue, progress, steps and sleeps fail as {@code room-not-a-queue}. */
public interface IncomingJob {
    /** Returns the job's id. It is the same in each attempt, so a handler can use it to make an effect happen once. */
    String id();

    String service();

    /** Returns the number of this attempt, from 1. */
    int attempt();

    /** Returns the member that has signed the job. */
    Endpoint submitter();

    /** Returns the name that the submitter's inviter chose and signed. */
    Optional<MemberName> submitterName();

    MessageType type();

    default JobContent content() {
        return JobContent.of(type(), bytes());
    }

    /** Opens the job's content, which may be larger than the memory. The caller closes the stream. */
    default InputStream stream() {
        return content().stream();
    }

    /** Returns a copy of the job's content, as {@link JobContent#bytes} does. */
    byte[] bytes();

    /** Returns {@link #bytes} decoded as UTF-8; invalid bytes are replaced by U+FFFD. */
    default String text() {
        return new String(bytes(), StandardCharsets.UTF_8);
    }

    /** Returns whether the handler should stop: the job was cancelled, its time is over, or this worker has lost it. */
    boolean isCancelled();

    /**
     * Ends this attempt without an outcome, whatever the handler then returns or throws. The job goes on as if this worker had
     * died: when the lease is over, its next attempt begins, or after the last one it is {@code abandoned}. A queue
     * does not wait for the lease.
     */
    void giveUp();

    /** Sets the result to text, like {@link #reply(MessageType, byte[])}. */
    default void reply(String text) {
        reply(MessageType.TEXT, text.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Sets the result, which is stored when the handler returns. Without it the result is empty text. In a queue, one of
     * more than the offer's inline limit is uploaded before this method returns.
     *
     * @throws CallException {@code too-large} when it has that size outside a queue
     */
    void reply(MessageType type, byte[] bytes);

    /** Sets the result to the content of a local file, which may be deleted once this method has returned. */
    default void replyFile(MessageType type, Path file) {
        replyWith(JobContent.of(type, file));
    }

    /** Sets the result to any content, like {@link #reply(MessageType, byte[])}. */
    default void replyWith(JobContent content) {
        reply(content.type(), content.bytes());
    }

    /** Returns the headers of the request, by their names in lower case. */
    default Map<String, String> headers() {
        return Map.of();
    }

    /** Returns why {@link #isCancelled} is true. Its code is {@code time-limit} or {@code cancelled}. */
    default Optional<CallException> cancellation() {
        return isCancelled()
                ? Optional.of(new CallException(CallException.CANCELLED, "this worker has lost the job"))
                : Optional.empty();
    }

    /**
     * Returns the job to its queue at no cost of an attempt, whatever the handler then returns or throws. A worker that is
     * stopping calls it. Outside a queue it is the same as {@link #giveUp}.
     */
    default void handBack() {
        giveUp();
    }

    /** Reports how far the job is, in at most 256 bytes. It does not block, and at most one report a second is stored. */
    default void progress(String text) {
        throw QueueLimits.needsQueue("progress");
    }

    /**
     * Returns the stored value of a step, or runs the work and stores its value. Each further use of a name in one run of the
     * handler is a new step, unless the last one has thrown. If the worker dies before the value is stored, the work runs again.
     *
     * @throws JobFailureException {@code step-overlap} while another use of the name runs; {@code invalid-value} for null
     */
    default String step(String name, Callable<String> work) throws Exception {
        Optional<CallPart> stored = findStep(name);
        return stored.isPresent()
                ? stored.get().text()
                : storeStep(name, MessageType.TEXT, work.call().getBytes(StandardCharsets.UTF_8))
                        .text();
    }

    /**
     * Returns the value that this attempt or an earlier one has stored for a step.
     *
     * @throws CallException when this attempt was cancelled
     */
    default Optional<CallPart> findStep(String name) {
        throw QueueLimits.needsQueue("steps");
    }

    /**
     * Stores the value of a step unless it has one, and returns the one that counts. Waits until the queue has it, also through an
     * outage, or until this attempt is cancelled.
     *
     * @throws CallException {@code too-large}; {@code queue-full} if no wait for space can help; {@code too-many-steps} after 1,000; or the {@link #cancellation}
     */
    default CallPart storeStep(String name, MessageType type, byte[] bytes) {
        throw QueueLimits.needsQueue("steps");
    }

    /**
     * Frees the worker for a time, at no cost of an attempt. After that time the handler runs again from its beginning, and this
     * method returns. So put the work before it into steps. A sleep is named like a step. Running steps finish first.
     *
     * @throws JobSleepException to end the handler
     */
    default void sleep(String name, Duration duration) {
        storeSleep(name, duration);
    }

    /** Sleeps under exactly this name, as {@link #storeStep} stores a step. It waits for no other step. */
    default void storeSleep(String name, Duration duration) {
        throw QueueLimits.needsQueue("sleeps");
    }

    /** Runs a wait that does not count towards the job's time limit, such as for another process to start the real handler. */
    default <T> T untimed(Callable<T> wait) throws Exception {
        return wait.call();
    }
}
