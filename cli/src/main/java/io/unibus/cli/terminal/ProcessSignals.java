package io.unibus.cli.terminal;

import io.unibus.cli.program.ChildPrograms;
import io.unibus.cli.program.OperatingSystem;
import java.io.IOException;
import java.lang.reflect.Proxy;
import org.slf4j.LoggerFactory;

/**
 * Handles signals that would otherwise end the Java machine. Uses reflection, because the platform's only API for signals is
 * the unsupported package {@code sun.misc}.
 */
public final class ProcessSignals {
    private ProcessSignals() {}

    /** Sends a signal to a child, unless that has ended. Java itself can send only TERM and KILL. */
    public static void send(String name, Process child) {
        if (name.equals("TERM")) {
            child.destroy();
        } else if (child.isAlive()) {
            try {
                ChildPrograms.builder("/bin/sh", "-c", "kill -s " + name + " " + child.pid())
                        .inheritIO()
                        .start();
            } catch (IOException e) {
                System.err.println("cannot pass SIG" + name + " to the command: " + e.getMessage());
            }
        }
    }

    /**
     * Runs an action at each such signal from now on, in a thread of the platform.
     *
     * @param name without SIG, like {@code HUP}
     */
    public static void handle(String name, Runnable action) {
        if (!OperatingSystem.hasSignal(name)) {
            return;
        }
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            Object runsAction = Proxy.newProxyInstance(
                    ProcessSignals.class.getClassLoader(), new Class<?>[] {handler}, (proxy, method, arguments) -> {
                        action.run();
                        return null;
                    });
            signal.getMethod("handle", signal, handler)
                    .invoke(null, signal.getConstructor(String.class).newInstance(name), runsAction);
        } catch (ReflectiveOperationException e) {
            // Not a constant, since starting the log would delay each gateway.
            LoggerFactory.getLogger(ProcessSignals.class)
                    .debug("SIG{} cannot be handled on this platform, and ends the process", name, e);
        }
    }
}
