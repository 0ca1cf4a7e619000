package io.unibus.embeddednats;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.event.Level;

/**
 * Rate-limits the server's warnings about clients, of which a client can cause any number and none needs an operator.
 * It lets one line a minute pass for each host and kind of complaint, with the number of lines suppressed before. Used
 * by one thread.
 */
final class ClientFaults {
    static final Duration PERIOD = Duration.ofMinutes(1);
    /** The largest number of pairs of host and kind that are counted separately; the rest share one count. */
    static final int MAX_SOURCES = 1_000;

    /**
     * Matches a complaint about a client. The client chooses its own name, which the server writes in quotes and with
     * quotes in it escaped. A client whose request for WebSocket is refused has no id yet.
     */
    private static final Pattern CLIENT_COMPLAINT =
            Pattern.compile("(?<host>\\S+):\\d+ - (?:[cwm]id:\\d+ - |(?=websocket handshake error))"
                    + "(?:\"[^\"\\\\]*+(?:\\\\.[^\"\\\\]*+)*+\" - ){0,2}"
                    + "(?<complaint>.*)");

    /**
     * Matches a complaint about a login that the auth callout refused, or that it accepted and the server has no room
     * for.
     */
    private static final Pattern LOGIN_COMPLAINT =
            Pattern.compile("(?<what>Could not register auth callout user|Auth callout service returned an error): .*");

    /** Matches up to the first sign, since quotes and colons precede what the client has sent. */
    private static final Pattern KIND = Pattern.compile("[A-Za-z ]{1,60}");

    /** The length at which a complaint is cut, since the client chooses what is in it. */
    static final int MAX_LENGTH = 500;

    private static final Source OTHERS = new Source("other hosts", "");

    private final LongSupplier nanoTime;
    private final Map<Source, Period> periods = new HashMap<>();

    ClientFaults(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    private record Source(String host, String kind) {}

    /** @param suppressed the number of lines left out since the period began */
    private record Period(long begin, long suppressed) {}

    /** Returns whether a line is a complaint about a client. */
    static boolean isClientFault(LogLine line) {
        return line.level().toInt() >= Level.WARN.toInt()
                && (CLIENT_COMPLAINT.matcher(line.message()).matches()
                        || LOGIN_COMPLAINT.matcher(line.message()).matches());
    }

    /** Counts a complaint. Returns the text to log, or nothing when it is suppressed. */
    Optional<String> accept(LogLine line) {
        long now = nanoTime.getAsLong();
        Source source = sourceOf(line.message(), now);
        Period present = periods.get(source);
        if (present != null && !isOver(present, now)) {
            periods.put(source, new Period(present.begin(), present.suppressed() + 1));
            return Optional.empty();
        }
        periods.put(source, new Period(now, 0));
        String more = present == null || present.suppressed() == 0
                ? ""
                : " (" + present.suppressed() + " more of the kind from " + source.host() + " in the "
                        + TimeUnit.NANOSECONDS.toSeconds(now - present.begin()) + " s before)";
        String message = line.message();
        return Optional.of(
                (message.length() <= MAX_LENGTH ? message : message.substring(0, MAX_LENGTH) + "...") + more);
    }

    private Source sourceOf(String message, long now) {
        Matcher matcher = CLIENT_COMPLAINT.matcher(message);
        if (!matcher.matches()) {
            Matcher login = LOGIN_COMPLAINT.matcher(message);
            return new Source("all hosts", login.matches() ? login.group("what") : "");
        }
        Matcher kind = KIND.matcher(matcher.group("complaint"));
        Source source = new Source(
                matcher.group("host"), kind.lookingAt() ? kind.group().strip() : "");
        if (periods.size() >= MAX_SOURCES && !periods.containsKey(source)) {
            periods.values().removeIf(period -> isOver(period, now));
        }
        return periods.size() < MAX_SOURCES || periods.containsKey(source) ? source : OTHERS;
    }

    private static boolean isOver(Period period, long now) {
        return now - period.begin() >= PERIOD.toNanos();
    }
}
