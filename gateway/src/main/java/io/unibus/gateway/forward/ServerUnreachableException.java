package io.unibus.gateway.forward;

import java.io.IOException;

/** No connection to the server could be made. Nothing of the request was sent, so trying again is safe. */
public final class ServerUnreachableException extends IOException {
    private static final long serialVersionUID = 1L;

    ServerUnreachableException(String authority, IOException cause) {
        super("cannot connect to " + authority + ": " + cause, cause);
    }
}
