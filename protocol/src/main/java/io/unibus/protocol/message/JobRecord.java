package io.unibus.protocol.message;

import io.unibus.protocol.MalformedException;
import io.unibus.protocol.frame.MessageType;
import java.time.Duration;
import java.util.Optional;

/**
 * A record of a queue of jobs, as {@code docs/internals/job-records.md} specifies. Arrays are not copied.
 * A ticket is a random number below 2^53 by which a sender recognizes its own job or attempt.
 * A method that requires something throws {@link MalformedException}, or returns its argument.
 */
@SuppressWarnings("ArrayRecordComponent")
public sealed interface JobRecord {
    /** The maximum size of a job's content and of its result, which leaves space for the other fields in a message. */
    int MAX_CONTENT_BYTES = 896 * 1024;

    /** A job. Its id, like that of each record, consists of its sender and its message's id. */
    record Job(
            long ticket,
            String service,
            Duration lease,
            int attempts,
            Optional<String> key,
            MessageType type,
            byte[] content)
            implements JobRecord {
        public Job {
            MessageLimits.requireService(service);
            requireLease(lease);
            requireAttempts(attempts);
            key.ifPresent(JobRecord::requireKey);
            requireContent(content);
        }
    }

    /**
     * The beginning of an attempt, or the renewal of its lease.
     *
     * @param previous the id of the job's latest valid record when the attempt began
     */
    record Claim(String job, long ticket, String previous) implements JobRecord {
        public Claim {
            requireId(job);
            requireId(previous);
        }
    }

    /**
     * The outcome of an attempt.
     *
     * @param error the code of a failure, whose text is the content
     */
    record Done(String job, long ticket, Optional<String> error, MessageType type, byte[] content)
            implements JobRecord {
        public Done {
            requireId(job);
            error.ifPresent(MessageLimits::requireCode);
            requireContent(content);
        }
    }

    static byte[] requireContent(byte[] content) {
        if (content.length > MAX_CONTENT_BYTES) {
            throw new MalformedException(
                    "job",
                    "it has " + content.length + " bytes, more than " + MAX_CONTENT_BYTES
                            + ": send a place to fetch them from");
        }
        return content;
    }

    static String requireKey(String key) {
        boolean hasLoneSurrogate = key.codePoints().anyMatch(c -> Character.getType(c) == Character.SURROGATE);
        if (key.isEmpty() || key.length() > 256 || hasLoneSurrogate) {
            throw new MalformedException("job-key", "the key of a job has 1 to 256 characters of Unicode");
        }
        return key;
    }

    static Duration requireLease(Duration lease) {
        if (lease.compareTo(Duration.ofSeconds(1)) < 0 || lease.compareTo(Duration.ofDays(1)) > 0) {
            throw new MalformedException("lease", "the lease of a job is from 1 s to 24 h");
        }
        return lease;
    }

    static int requireAttempts(int attempts) {
        if (attempts < 1 || attempts > 1_000) {
            throw new MalformedException("attempts", "a job has 1 to 1000 attempts, not " + attempts);
        }
        return attempts;
    }

    private static void requireId(String id) {
        if (id.isEmpty() || id.length() > 128) {
            throw MessageFields.malformed("an id has 1 to 128 characters");
        }
    }
}
