package io.unibus.client;

/** Thrown when a server answered, but not like a node of this version. */
public final class UnexpectedAnswerException extends ClientException {
    private static final long serialVersionUID = 1L;

    public UnexpectedAnswerException(String message) {
        super(message);
    }

    public UnexpectedAnswerException(String message, Throwable cause) {
        super(message, cause);
    }
}
