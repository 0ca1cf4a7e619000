package io.unibus.client.internal.run.error;

/** Thrown when a stored error cannot be thrown again. Its message says why, and what to do. */
public final class UnrestorableException extends Exception {
    private static final long serialVersionUID = 1L;

    UnrestorableException(String reason) {
        super(reason);
    }

    UnrestorableException(String reason, Throwable cause) {
        super(reason, cause);
    }
}
