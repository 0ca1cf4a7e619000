package io.unibus.streams.jetstream;

/** Thrown when a stream cannot be read or changed now; a later attempt may succeed. The message is for the log. */
public class StreamUnavailableException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public StreamUnavailableException(String message) {
        super(message);
    }
}
