package io.unibus.protocol.message;

import io.unibus.protocol.MalformedException;
import io.unibus.protocol.frame.MessageType;
import java.time.Duration;
import java.util.Optional;

/**
 * A record of the jobs that releases up to 0.7.0 stored in a history, as {@code docs/internals/job-records.md} specifies. Arrays are not copied.
 * A ticket is a random number below 2^53 by which a sender recognizes its own job or attempt.
 * Each constructor throws {@link MalformedException} for a field out of range.
 */
@SuppressWarnings("ArrayRecordComponent")
public sealed interface JobRecord {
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
            JobLimits.requireLease(lease);
            JobLimits.requireAttempts(attempts);
            key.ifPresent(JobLimits::requireKey);
            JobLimits.requireContent(content);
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
            JobLimits.requireContent(content);
        }
    }

    private static void requireId(String id) {
        if (id.isEmpty() || id.length() > 128) {
            throw MessageFields.malformed("an id has 1 to 128 characters");
        }
    }
}
