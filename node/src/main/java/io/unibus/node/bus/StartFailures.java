package io.unibus.node.bus;

import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.embeddednats.NatsServerException;

/** Turns the failures of the bus's start into advice for the operator, with an exit code. */
final class StartFailures {
    private StartFailures() {}

    static FatalException of(Exception e) {
        if (e instanceof NatsServerException server) {
            return new FatalException(exitCode(server), e.getMessage() + option(server.reason()), e);
        }
        if (e instanceof InterruptedException) {
            Thread.currentThread().interrupt();
            return new FatalException(ExitCode.UNAVAILABLE, "interrupted while connecting to nats-server", e);
        }
        return new FatalException(
                ExitCode.UNAVAILABLE, "the node cannot log in to its own nats-server: " + e.getMessage(), e);
    }

    /** Returns the option of the node that the operator can change, which the embedded server does not know. */
    private static String option(NatsServerException.Reason reason) {
        return switch (reason) {
            case ADDRESS_IN_USE -> " (--nats HOST:PORT)";
            case DIRECTORY_IN_USE, DIRECTORY_UNUSABLE -> " (--data-dir DIR)";
            default -> "";
        };
    }

    private static ExitCode exitCode(NatsServerException e) {
        if (e.isShortage()) {
            return ExitCode.TRY_AGAIN;
        }
        return switch (e.reason()) {
            case BINARY_UNUSABLE, CONFIGURATION_REFUSED, DIRECTORY_UNUSABLE, STORE_OF_OTHER_MODE ->
                ExitCode.CONFIGURATION;
            case DIRECTORY_IN_USE, LEFTOVER_STUCK, STORE_UNCHECKED -> ExitCode.TRY_AGAIN;
            default -> ExitCode.UNAVAILABLE;
        };
    }
}
