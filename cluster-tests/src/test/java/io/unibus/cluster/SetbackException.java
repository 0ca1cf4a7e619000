package io.unibus.cluster;

/** A failure that breaks no promise while a fault lasts. If work never gets beyond it, the test names it as the cause. */
public final class SetbackException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public SetbackException(String message) {
        super(message);
    }

    public SetbackException(String what, Throwable cause) {
        super(what + ": " + cause, cause);
    }
}
