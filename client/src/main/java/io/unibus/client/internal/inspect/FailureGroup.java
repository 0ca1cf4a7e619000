package io.unibus.client.internal.inspect;

import java.time.Instant;

/**
 * The jobs of a service whose last attempts have failed with one kind of error.
 *
 * @param error its {@linkplain ErrorNames#of name}
 * @param failed the jobs that have failed for good
 * @param retrying the jobs that wait for another attempt
 * @param latest the time of the latest of these errors
 * @param example the id of the job with that error
 */
public record FailureGroup(
        String service, String code, String error, long failed, long retrying, Instant latest, String example) {
    public long total() {
        return failed + retrying;
    }
}
