package io.unibus.cli.gateway;

import io.unibus.cli.terminal.ProcessSignals;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/** Stops a gateway at a signal, before the exit begins. A shutdown hook would run beside those that close the client and the log. */
final class StopSignals {
    static final Map<String, Integer> EXIT_CODES = Map.of("HUP", 129, "INT", 130, "TERM", 143);

    private StopSignals() {}

    /**
     * Runs a task, and returns its result. After a signal it never returns, and the process exits with the signal's code.
     *
     * @param stop must end in bounded time
     */
    static <T> T during(Supplier<T> task, Runnable stop) {
        Semaphore firstEnd = new Semaphore(1);
        EXIT_CODES.forEach((name, code) -> ProcessSignals.handle(name, () -> {
            if (firstEnd.tryAcquire()) {
                try {
                    stop.run();
                } finally {
                    Runtime.getRuntime().exit(code);
                }
            }
        }));
        try {
            return task.get();
        } finally {
            firstEnd.acquireUninterruptibly();
        }
    }
}
