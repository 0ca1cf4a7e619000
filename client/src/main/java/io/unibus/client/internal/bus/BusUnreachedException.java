package io.unibus.client.internal.bus;

import io.nats.client.AuthenticationException;
import java.io.IOException;
import java.net.URI;
import java.security.cert.CertificateException;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/** Thrown when no address has led to a login. The message has each address with its reason. */
final class BusUnreachedException extends IOException {
    private static final long serialVersionUID = 1L;

    private final @Nullable URI distrusted;

    private BusUnreachedException(Map<BusAttempt, IOException> failures) {
        super(failures.entrySet().stream()
                .map(failure -> describe(failure.getKey(), failure.getValue()))
                .collect(Collectors.joining(", ")));
        this.distrusted = firstDistrusted(failures).orElse(null);
    }

    private static String describe(BusAttempt attempt, IOException failure) {
        String advice = attempt.proxy()
                .map(proxy -> "; " + proxy.advice(attempt.address()))
                .orElse("");
        return attempt + " (" + failure.getMessage() + advice + ")";
    }

    /** Returns the refusal of the login if a server has refused it, or else the sum of the failures. */
    static IOException of(Map<BusAttempt, IOException> failures) {
        return failures.values().stream()
                .filter(AuthenticationException.class::isInstance)
                .findFirst()
                .orElseGet(() -> new BusUnreachedException(failures));
    }

    /** Returns the first address whose certificate was not accepted. */
    Optional<URI> distrusted() {
        return Optional.ofNullable(distrusted);
    }

    private static Optional<URI> firstDistrusted(Map<BusAttempt, IOException> failures) {
        return failures.entrySet().stream()
                .filter(failure -> failure.getValue() instanceof SSLHandshakeException refusal
                        && refusal.getCause() instanceof CertificateException)
                .map(failure -> failure.getKey().address())
                .findFirst();
    }
}
