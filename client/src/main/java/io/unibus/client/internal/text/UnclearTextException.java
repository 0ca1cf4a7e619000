package io.unibus.client.internal.text;

import java.io.IOException;

/** Text whose meaning is not certain. The message has the cause, but neither the file's name nor a value. */
public final class UnclearTextException extends IOException {
    private static final long serialVersionUID = 1L;

    UnclearTextException(String cause) {
        super(cause);
    }

    UnclearTextException(int line, String cause) {
        super("line " + line + ": " + cause);
    }
}
