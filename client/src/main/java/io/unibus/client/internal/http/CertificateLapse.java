package io.unibus.client.internal.http;

import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The reason to refuse a server whose certificate has expired, or is not valid yet. Naming another authority does not help then.
 *
 * @param reason what is wrong, with the date
 * @param advice what to do next
 */
public record CertificateLapse(String reason, String advice) {
    /** Returns the lapse that has caused a failure, if one has. */
    public static Optional<CertificateLapse> in(@Nullable Throwable failure) {
        if (failure instanceof CertificateExpiredException) {
            return Optional.of(new CertificateLapse(
                    "its certificate expired on " + dateIn(failure),
                    "its operator must renew the certificate, or " + wrongClock()));
        }
        if (failure instanceof CertificateNotYetValidException) {
            return Optional.of(new CertificateLapse(
                    "its certificate is not valid before " + dateIn(failure), "wait until then, or " + wrongClock()));
        }
        return failure == null ? Optional.empty() : in(failure.getCause());
    }

    /** Returns the date, which Java gives only in the message. */
    private static String dateIn(Throwable failure) {
        return HttpFailures.reason(failure).replaceFirst("^Not(After|Before): ", "");
    }

    private static String wrongClock() {
        return "set the clock of this host if its time " + Instant.now().truncatedTo(ChronoUnit.SECONDS) + " is wrong";
    }
}
