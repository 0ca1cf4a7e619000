package io.unibus.client.internal.runtime;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.System.Logger.Level;
import org.jspecify.annotations.Nullable;

/** Logs through the Java platform's own logger, so that the client library needs no other. */
public final class ClientLog {
    private static final System.Logger log = System.getLogger("io.unibus.client.UnibusClient");

    private ClientLog() {}

    /** Logs a warning in which {@code {0}} stands for the first parameter. */
    public static void warn(String format, @Nullable Object... parameters) {
        log.log(Level.WARNING, format, parameters);
    }

    public static void warn(String message, Throwable failure) {
        log.log(Level.WARNING, message, failure);
    }

    /** Logs a warning that must not be lost. In a shutdown hook it goes to standard error too, since loggers may have ended. */
    public static void warnEvenAtExit(String message) {
        log.log(Level.WARNING, message);
        if (isExiting()) {
            System.err.println("unibus: " + message);
        }
    }

    public static void warnEvenAtExit(String message, Throwable failure) {
        log.log(Level.WARNING, message, failure);
        if (isExiting()) {
            StringWriter stack = new StringWriter();
            failure.printStackTrace(new PrintWriter(stack));
            System.err.print("unibus: " + message + ": " + stack);
        }
    }

    private static boolean isExiting() {
        try {
            Runtime.getRuntime().removeShutdownHook(new Thread(() -> {}));
            return false;
        } catch (IllegalStateException exiting) {
            return true;
        }
    }

    public static void info(String format, @Nullable Object... parameters) {
        log.log(Level.INFO, format, parameters);
    }

    public static void debug(String format, @Nullable Object... parameters) {
        log.log(Level.DEBUG, format, parameters);
    }
}
