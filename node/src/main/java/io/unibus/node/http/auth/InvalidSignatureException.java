package io.unibus.node.http.auth;

import io.unibus.node.control.DenialReason;
import io.unibus.node.http.exchange.Problem;

/** Thrown when the signature of a request is missing or invalid. The message is for the client. */
final class InvalidSignatureException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final DenialReason reason;

    InvalidSignatureException(DenialReason reason, String detail) {
        super(detail, null, false, false); // an expected outcome, which needs no stack trace
        this.reason = reason;
    }

    DenialReason reason() {
        return reason;
    }

    Problem problem() {
        return Problem.of(401, reason.code(), String.valueOf(getMessage()));
    }
}
