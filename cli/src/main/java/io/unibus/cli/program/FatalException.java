package io.unibus.cli.program;

import org.jspecify.annotations.Nullable;

/** Ends the program with an exit code. The message says what happened, to what, why, and what to do next. */
public final class FatalException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ExitCode exitCode;

    public FatalException(ExitCode exitCode, String message) {
        this(exitCode, message, null);
    }

    public FatalException(ExitCode exitCode, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.exitCode = exitCode;
    }

    /** Returns the message, which is never null. */
    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }

    public ExitCode exitCode() {
        return exitCode;
    }
}
