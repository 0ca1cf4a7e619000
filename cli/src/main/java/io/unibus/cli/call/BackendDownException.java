package io.unibus.cli.call;

import java.io.IOException;

/** A backend has not begun a task, so trying again is safe. The message is for the caller, the cause for the operator alone. */
final class BackendDownException extends IOException {
    private static final long serialVersionUID = 1L;

    BackendDownException(String forCaller, IOException cause) {
        super(forCaller, cause);
    }
}
