package io.unibus.client;

/** Thrown when a sealed room key cannot be opened, or a room key cannot be sealed to an endpoint. */
public final class SealingException extends ClientException {
    private static final long serialVersionUID = 1L;

    public SealingException(String message) {
        super(message);
    }

    public SealingException(String message, Throwable cause) {
        super(message, cause);
    }
}
