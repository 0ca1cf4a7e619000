package io.unibus.client;

import io.unibus.protocol.Endpoint;

/** Thrown when the identity is not, or no longer, on the allowlist. The client is closed, and nothing is retried. */
public final class RevokedException extends ClientException {
    private static final long serialVersionUID = 1L;

    public RevokedException(Endpoint endpoint, Throwable cause) {
        super(explain(endpoint, cause), cause);
    }

    private static String explain(Endpoint endpoint, Throwable cause) {
        if (cause instanceof ProblemException problem && problem.hasCode("user-unknown")) {
            return String.valueOf(problem.getMessage()); // the node says how to join
        }
        if (cause instanceof ProblemException problem && problem.hasCode("user-revoked")) {
            return endpoint
                    + " was revoked by an admin, or its time as a guest has ended (user-revoked). That is final: ask for"
                    + " a new invitation, and join with a new profile";
        }
        return endpoint + " is not on the allowlist, or was revoked (" + cause.getMessage()
                + "): ask an admin, who can check with `unibus user list`";
    }
}
