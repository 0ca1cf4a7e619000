package io.unibus.client.internal.bus;

import io.nats.client.AuthenticationException;
import java.io.IOException;
import java.net.URI;
import java.security.cert.CertificateException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import javax.net.ssl.SSLHandshakeException;

/** Thrown when no address has led to a login. The message has each address with its reason. */
final class BusUnreachedException extends IOException {
    private static final long serialVersionUID = 1L;

    private final LinkedHashMap<URI, IOException> failures;

    private BusUnreachedException(Map<URI, IOException> failures) {
        super(failures.entrySet().stream()
                .map(failure -> failure.getKey() + " (" + failure.getValue().getMessage() + ")")
                .collect(Collectors.joining(", ")));
        this.failures = new LinkedHashMap<>(failures);
    }

    /** Returns the refusal of the login if a server has refused it, or else the sum of the failures. */
    static IOException of(Map<URI, IOException> failures) {
        return failures.values().stream()
                .filter(AuthenticationException.class::isInstance)
                .findFirst()
                .orElseGet(() -> new BusUnreachedException(failures));
    }

    /** Returns the first address whose certificate was not accepted. */
    Optional<URI> distrusted() {
        return failures.entrySet().stream()
                .filter(failure -> failure.getValue() instanceof SSLHandshakeException refusal
                        && refusal.getCause() instanceof CertificateException)
                .map(Map.Entry::getKey)
                .findFirst();
    }
}
