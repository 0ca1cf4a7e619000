package io.unibus.protocol.internal.text;

import java.io.IOException;

/** Text whose meaning is not certain. The message has the cause, but neither the file's name nor a value. */
public final class UnclearTextException extends IOException {
    private static final long serialVersionUID = 1L;

    private final String reason;

    public UnclearTextException(String reason) {
        super(reason);
        this.reason = reason;
    }

    UnclearTextException(int line, String reason) {
        super("line " + line + ": " + reason);
        this.reason = reason;
    }

    /** Returns the message without the number of the line. */
    public String reason() {
        return reason;
    }
}
