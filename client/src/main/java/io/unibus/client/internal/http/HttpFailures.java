package io.unibus.client.internal.http;

import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpConnectTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/** Interprets the exceptions of Java's HTTP client. */
final class HttpFailures {
    /** Part of Java's message for an answer that is not HTTP, such as a TLS alert. */
    private static final String NO_HTTP = "parsing HTTP/1.1 status line";

    private static final String NO_SESSION = "Remote host terminated the handshake";

    private HttpFailures() {}

    /** Returns whether no connection was made, so that nothing was sent. */
    static boolean isUnconnected(IOException failure) {
        return failure instanceof ConnectException || failure instanceof HttpConnectTimeoutException;
    }

    /** Returns whether a connection has ended before it had a TLS session, so that nothing was sent. */
    static boolean isWithoutSession(IOException failure) {
        return failure instanceof SSLHandshakeException && NO_SESSION.equals(failure.getMessage());
    }

    /** Returns whether a certificate has expired, or is not valid yet. */
    static boolean isOutOfDate(@Nullable Throwable cause) {
        return cause instanceof CertificateExpiredException
                || cause instanceof CertificateNotYetValidException
                || (cause != null && isOutOfDate(cause.getCause()));
    }

    static String reason(@Nullable Throwable cause) {
        if (cause == null) {
            return "no reason given";
        }
        String message = cause.getMessage();
        if (message != null && message.startsWith(NO_HTTP)) { // the rest may be unprintable
            return "the answer is not HTTP: use https: for a node with TLS";
        }
        if (message != null && !message.isBlank()) {
            return message;
        }
        if (cause instanceof ConnectException) { // the HTTP client leaves its message empty
            return isUnresolved(cause) ? "the host name cannot be resolved" : "connection refused";
        }
        return cause.getClass().getSimpleName();
    }

    private static boolean isUnresolved(@Nullable Throwable cause) {
        return cause != null && (cause instanceof UnresolvedAddressException || isUnresolved(cause.getCause()));
    }
}
