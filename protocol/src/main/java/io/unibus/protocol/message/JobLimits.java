package io.unibus.protocol.message;

import io.unibus.protocol.MalformedException;
import io.unibus.protocol.internal.text.UnicodeText;
import java.time.Duration;

/** The ranges that each stored job keeps to. A method throws {@link MalformedException}, or returns its argument. */
public final class JobLimits {
    /** The maximum size of a job's content and of its result, which leaves space for the other fields in a message. */
    public static final int MAX_CONTENT_BYTES = 896 * 1024;

    private JobLimits() {}

    public static byte[] requireContent(byte[] content) {
        if (content.length > MAX_CONTENT_BYTES) {
            throw new MalformedException(
                    "job",
                    "it has " + content.length + " bytes, more than " + MAX_CONTENT_BYTES
                            + ": send a place to fetch them from");
        }
        return content;
    }

    public static String requireKey(String key) {
        if (key.isEmpty() || key.length() > 256 || UnicodeText.hasLoneSurrogate(key)) {
            throw new MalformedException("job-key", "the key of a job has 1 to 256 characters of Unicode");
        }
        return key;
    }

    public static Duration requireLease(Duration lease) {
        if (lease.compareTo(Duration.ofSeconds(1)) < 0 || lease.compareTo(Duration.ofDays(1)) > 0) {
            throw new MalformedException("lease", "the lease of a job is from 1 s to 24 h");
        }
        return lease;
    }

    public static int requireAttempts(int attempts) {
        if (attempts < 1 || attempts > 1_000) {
            throw new MalformedException("attempts", "a job has 1 to 1000 attempts, not " + attempts);
        }
        return attempts;
    }
}
