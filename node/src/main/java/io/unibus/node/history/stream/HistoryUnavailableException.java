package io.unibus.node.history.stream;

/** Thrown when a history cannot be read or changed now; a later attempt may succeed. The message is for the log. */
public class HistoryUnavailableException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public HistoryUnavailableException(String message) {
        super(message);
    }
}
