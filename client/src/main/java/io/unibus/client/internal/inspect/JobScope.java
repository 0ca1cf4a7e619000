package io.unibus.client.internal.inspect;

import io.unibus.client.job.JobQuery;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A query with further conditions, so that a search, a count and a change all mean the same jobs.
 *
 * @param idOrKey a whole key, or six or more digits with which an id begins
 * @param failure the {@linkplain FailureGroup#error error} of the group in which the job counts
 */
public record JobScope(
        JobQuery query,
        Optional<String> idOrKey,
        Optional<String> group,
        Optional<String> failure,
        Optional<Trouble> trouble,
        boolean wantsChildren) {
    private static final Pattern ID_FORM = Pattern.compile("[0-9a-f]{6,32}");

    /** The troubles of a job that its phase does not show. */
    public enum Trouble {
        /** It waits for another attempt after a failure. */
        RETRYING,
        STUCK,
        UNDO_FAILED
    }

    public static JobScope of(JobQuery query) {
        return new JobScope(query, Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), true);
    }

    /** Returns a text in lower case, if it is an id or enough of its beginning. */
    public static Optional<String> idDigitsOf(String text) {
        return Optional.of(text.toLowerCase(Locale.ROOT)).filter(ID_FORM.asMatchPredicate());
    }
}
