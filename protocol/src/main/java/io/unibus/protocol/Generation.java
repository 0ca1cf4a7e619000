package io.unibus.protocol;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Tells the data of a restored store from that of the hosts which it has replaced.
 *
 * @param installation the same for all nodes with one cluster key. Only their generations can be compared
 * @param number the time of the last import, in milliseconds since 1970; 0 if there was none
 */
public record Generation(String installation, long number) {
    /** More than the difference between the clocks of hosts that serve each other. */
    private static final Duration MAX_LEAD = Duration.ofMinutes(1);

    private static final Pattern FORM = Pattern.compile("([\\w-]{1,64})\\.([0-9]{1,18})");

    /** Parses the form of {@link #toString}; empty for any other text. */
    public static Optional<Generation> parse(String text) {
        Matcher parts = FORM.matcher(text.strip());
        return parts.matches()
                ? Optional.of(new Generation(parts.group(1), Long.parseLong(parts.group(2))))
                : Optional.empty();
    }

    /** Returns whether a number lies so far ahead that a wrong clock must have made it. */
    public static boolean isInFuture(long number, Instant now) {
        return number > now.plus(MAX_LEAD).toEpochMilli();
    }

    public boolean supersedes(Generation other) {
        return installation.equals(other.installation) && number > other.number;
    }

    @Override
    public String toString() {
        return installation + "." + number;
    }
}
