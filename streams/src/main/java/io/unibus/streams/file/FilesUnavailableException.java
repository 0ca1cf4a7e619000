package io.unibus.streams.file;

import io.unibus.streams.jetstream.StreamUnavailableException;

/** Thrown when files cannot be read or changed now; a later attempt may succeed. The message is for the log. */
public final class FilesUnavailableException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String detail;

    /** @param reason a clause that the caller may see */
    FilesUnavailableException(String reason) {
        super(reason);
        this.detail = "This is not possible now, because " + reason + "; try again.";
    }

    FilesUnavailableException(StreamUnavailableException cause) {
        super(cause.getMessage(), cause);
        this.detail = "Files cannot be read or stored now; try again, or use another node.";
    }

    /** Returns the sentence for the caller. */
    public String detail() {
        return detail;
    }
}
