package io.unibus.client;

/** Thrown when a write was sent but not answered: it may or may not have been carried out. Read before repeating it. */
public final class OutcomeUnknownException extends ClientException {
    private static final long serialVersionUID = 1L;

    public OutcomeUnknownException(String message) {
        super(message);
    }

    public OutcomeUnknownException(String message, Throwable cause) {
        super(message, cause);
    }
}
