package io.unibus.client.internal.http;

import java.net.ConnectException;

/** Thrown when a connection, with its tunnel and its TLS, was not made in time. */
final class ConnectTimeoutException extends ConnectException {
    private static final long serialVersionUID = 1L;

    ConnectTimeoutException() {
        super("HTTP connect timed out");
    }
}
