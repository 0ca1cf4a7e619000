package io.unibus.client;

/**
 * Thrown when the state directory of an identity is damaged or cannot be read or written, or when another process keeps
 * it, or a saved position in it, for itself.
 */
public final class StateDirectoryException extends ClientException {
    private static final long serialVersionUID = 1L;

    private final boolean inUse;

    public StateDirectoryException(String message) {
        this(message, false);
    }

    private StateDirectoryException(String message, boolean inUse) {
        super(message);
        this.inUse = inUse;
    }

    public StateDirectoryException(String message, Throwable cause) {
        super(message, cause);
        this.inUse = false;
    }

    public static StateDirectoryException inUse(String message) {
        return new StateDirectoryException(message, true);
    }

    /** Returns whether another process keeps what was needed, so that it may be free later. */
    public boolean isInUse() {
        return inUse;
    }
}
