package io.unibus.client.internal.http;

import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import org.jspecify.annotations.Nullable;

/** Interprets the exceptions of a connection. */
final class HttpFailures {
    private HttpFailures() {}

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
        return message == null || message.isBlank() ? cause.getClass().getSimpleName() : message;
    }
}
