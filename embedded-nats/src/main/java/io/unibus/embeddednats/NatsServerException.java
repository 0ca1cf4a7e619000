package io.unibus.embeddednats;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when nats-server cannot be installed, configured, started or ended. The message says what happened and what
 * to do; the stack trace adds nothing to it.
 */
public final class NatsServerException extends RuntimeException {
    /** The kind of failure. */
    public enum Reason {
        /** The program is missing in this jar, damaged, or not executable where it was installed. */
        BINARY_UNUSABLE,
        /** The server refused its configuration, or the readiness check's login. */
        CONFIGURATION_REFUSED,
        /** Another process runs a server on this directory. */
        DIRECTORY_IN_USE,
        /** A directory cannot be written to. */
        DIRECTORY_UNUSABLE,
        /**
         * The store belongs to a server without a cluster and this one has a cluster, or the reverse, or to another
         * cluster.
         */
        STORE_OF_OTHER_MODE,
        /** The store's listener could not check its files. */
        STORE_UNCHECKED,
        /** Another process listens on an address of the configuration. */
        ADDRESS_IN_USE,
        /** A server of an earlier run cannot be ended. */
        LEFTOVER_STUCK,
        /** The server was not ready in time. */
        TIMED_OUT,
        /** The child ended by itself during its first start. */
        START_FAILED,
        /** Too many failures in a row. */
        GAVE_UP,
        /** The waiting thread was interrupted. */
        INTERRUPTED,
        /** The server was stopped on request while a thread waited for it to become ready. */
        STOPPED
    }

    private final Reason reason;
    private final List<String> lastOutput;

    NatsServerException(Reason reason, String message) {
        this(reason, message, null, List.of());
    }

    NatsServerException(Reason reason, String message, @Nullable Throwable cause) {
        this(reason, message, cause, List.of());
    }

    NatsServerException(Reason reason, String message, @Nullable Throwable cause, List<String> lastOutput) {
        super(message, cause);
        this.reason = reason;
        this.lastOutput = List.copyOf(lastOutput);
    }

    /** Returns a copy with this exception as its cause, to be thrown in another thread. */
    NatsServerException copyForThrow() {
        return new NatsServerException(reason, String.valueOf(getMessage()), this, lastOutput);
    }

    public Reason reason() {
        return reason;
    }

    /** Returns whether the host lacked descriptors, processes, memory or disk space, so that a later attempt may succeed. */
    public boolean isShortage() {
        return HostShortage.isNamedIn(getMessage());
    }

    /** Returns the last lines of the child's output, at most 200. The message holds the most important ones. */
    public List<String> lastOutput() {
        return lastOutput;
    }
}
