package io.unibus.client;

/** Thrown when the node did not answer and nothing was changed: the request was not sent, or it was a read. */
public final class UnreachableException extends ClientException {
    private static final long serialVersionUID = 1L;

    public UnreachableException(String message) {
        super(message);
    }

    public UnreachableException(String message, Throwable cause) {
        super(message, cause);
    }
}
