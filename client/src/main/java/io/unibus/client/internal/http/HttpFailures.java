package io.unibus.client.internal.http;

import org.jspecify.annotations.Nullable;

/** Interprets the exceptions of a connection. */
final class HttpFailures {
    private HttpFailures() {}

    static String reason(@Nullable Throwable cause) {
        if (cause == null) {
            return "no reason given";
        }
        String message = cause.getMessage();
        return message == null || message.isBlank() ? cause.getClass().getSimpleName() : message;
    }
}
