package io.unibus.cli.call;

import io.unibus.client.CallException;
import io.unibus.client.job.JobFailureException;
import io.unibus.gateway.forward.ReplyTypes;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.Set;

/** Turns a status outside 2xx into the failure of a call or a job. */
final class HttpFailures {
    /** Request Timeout, Conflict, Too Early and Too Many Requests, after which the same request may succeed. */
    private static final Set<Integer> TRANSIENT = Set.of(408, 409, 425, 429);

    private static final long LONGEST_DELAY_SECONDS = Duration.ofDays(1).toSeconds();

    private HttpFailures() {}

    static CallException of(int status) {
        return new CallException(ReplyTypes.failureCode(status), "the server has answered with status " + status);
    }

    /** Returns a failure that tells a queue whether and when to try again. */
    static RuntimeException inQueue(int status, Optional<String> retryAfter, Instant now) {
        CallException failure = of(status);
        String text = String.valueOf(failure.getMessage());
        long seconds = retryAfter.map(header -> secondsOf(header.strip(), now)).orElse(0L);
        if (seconds > 0) {
            return JobFailureException.retryAfter(Duration.ofSeconds(seconds), failure.code(), text);
        }
        boolean isPermanent = status / 100 == 4 && !TRANSIENT.contains(status) && retryAfter.isEmpty();
        return isPermanent ? JobFailureException.permanent(failure.code(), text) : failure;
    }

    /** Reads seconds or a date (RFC 9110, section 10.2.3). Returns 0 for anything else. */
    private static long secondsOf(String header, Instant now) {
        if (header.matches("\\d+")) {
            return new BigInteger(header)
                    .min(BigInteger.valueOf(LONGEST_DELAY_SECONDS))
                    .longValue();
        }
        try {
            Instant time = DateTimeFormatter.RFC_1123_DATE_TIME.parse(header, Instant::from);
            return Math.min(time.getEpochSecond() - now.getEpochSecond(), LONGEST_DELAY_SECONDS);
        } catch (DateTimeParseException e) {
            return 0;
        }
    }
}
