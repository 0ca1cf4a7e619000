package io.unibus.client.job;

import io.unibus.client.CallException;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.chain.MemberName;
import io.unibus.protocol.frame.MessageType;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** One attempt at a job, as its handler sees it. */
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

    /** Returns a copy of the job's content. */
    byte[] bytes();

    /** Returns {@link #bytes} decoded as UTF-8; invalid bytes are replaced by U+FFFD. */
    default String text() {
        return new String(bytes(), StandardCharsets.UTF_8);
    }

    /** Returns whether this worker has lost the job although the handler has not returned. */
    boolean isCancelled();

    /**
     * Ends this attempt without an outcome, whatever the handler then returns or throws. The job goes on as if this worker had
     * died: when the lease is over, its next attempt begins, or after the last one it is {@code abandoned}.
     */
    void giveUp();

    /** Sets the result to text, like {@link #reply(MessageType, byte[])}. */
    default void reply(String text) {
        reply(MessageType.TEXT, text.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Sets the result, which is stored when the handler returns. Without it the result is empty text.
     *
     * @throws CallException {@code too-large} when it has more than {@link JobRequest#MAX_BYTES}
     */
    void reply(MessageType type, byte[] bytes);
}
