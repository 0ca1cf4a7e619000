package io.unibus.client;

/** Thrown when the program brings a version of BouncyCastle or jnats that is too old. The message names the jar. */
public final class OutdatedLibraryException extends ClientException {
    private static final long serialVersionUID = 1L;

    public OutdatedLibraryException(String message) {
        super(message);
    }
}
