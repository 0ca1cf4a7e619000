package io.unibus.cli.terminal;

import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/** Runs an action if a signal ends the process during a task. */
public final class ExitHook {
    private ExitHook() {}

    /**
     * Runs a task, and returns its result. After a signal it never returns, so that nothing else is printed.
     *
     * @param atExit must end in bounded time
     */
    public static <T> T during(Supplier<T> task, Runnable atExit) {
        Thread hook = new Thread(atExit, "shutdown-hook");
        Runtime.getRuntime().addShutdownHook(hook);
        try {
            return task.get();
        } finally {
            removeOrAwait(hook);
        }
    }

    private static void removeOrAwait(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            new Semaphore(0).acquireUninterruptibly();
        }
    }
}
