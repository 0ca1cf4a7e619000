package io.unibus.client;

/** Thrown when the client was closed, or a room of it was left, before an operation was finished. */
public final class ClientClosedException extends ClientException {
    private static final long serialVersionUID = 1L;

    public ClientClosedException(String what) {
        super(what);
    }
}
