package io.unibus.client;

import io.unibus.protocol.Endpoint;

/** Thrown when the identity is not, or no longer, on the allowlist. The client is closed, and nothing is retried. */
public final class RevokedException extends ClientException {
    private static final long serialVersionUID = 1L;

    public RevokedException(Endpoint endpoint, Throwable cause) {
        super(
                endpoint + " is not on the allowlist, or was revoked (" + cause.getMessage()
                        + "): ask an admin, who can check with `unibus user list`",
                cause);
    }
}
