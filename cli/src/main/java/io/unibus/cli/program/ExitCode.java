package io.unibus.cli.program;

/** The exit codes of the program, after BSD {@code sysexits.h}. */
public enum ExitCode {
    OK(0),
    UNEXPECTED(1),
    USAGE(2),
    /** Something that the program needs is unavailable: a port, the nats-server child, a node to connect to. */
    UNAVAILABLE(69),
    /** The program or its jar is faulty. */
    SOFTWARE(70),
    /** The same command may succeed later without any change. */
    TRY_AGAIN(75),
    /** The configuration or data must be changed first. */
    CONFIGURATION(78);

    private final int code;

    ExitCode(int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }
}
