package io.unibus.store.thread;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Runs the periodic work of one part of the node. A pass that throws is logged, and is repeated like any other. With one
 * thread, which is the default, no two passes or tasks run at once. Thread-safe; closed by whoever created it.
 */
public final class PeriodicService implements Executor, AutoCloseable {
    private final DaemonWorker worker;
    private final Logger log;

    /** One round of periodic work. It is interrupted when the service closes. */
    @FunctionalInterface
    public interface Pass {
        void run() throws InterruptedException;
    }

    /** Creates a service. Its thread starts with the first work. */
    public PeriodicService(String threadName, Logger log) {
        this.worker = new DaemonWorker(threadName);
        this.log = log;
    }

    /** Lets that many loops or tasks run at once. The passes of one loop never overlap. */
    public void useThreads(int count) {
        worker.setCorePoolSize(count);
    }

    /**
     * Makes a pass now, and another after each pause.
     *
     * @param what names in the log what could not be checked, such as "the replicas"
     */
    public void repeat(String what, Duration pause, Pass pass) {
        repeat(what, Duration.ZERO, () -> pause, pass);
    }

    /** Makes a pass after the first pause, and asks for the next pause after each pass. */
    public void repeat(String what, Duration firstPause, Supplier<Duration> pause, Pass pass) {
        after(firstPause.toMillis(), () -> {
            try {
                pass.run();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (RuntimeException e) {
                if (!isClosed()) {
                    log.warn("{} could not be checked", what, e);
                }
            } finally {
                repeat(what, pause.get(), pause, pass);
            }
        });
    }

    /** Runs a task once, unless the service is closed. */
    @Override
    public void execute(Runnable task) {
        worker.execute(task);
    }

    /** Runs a task once after a delay, unless the service is closed by then. */
    public void after(long millis, Runnable task) {
        worker.after(millis, task);
    }

    public boolean isClosed() {
        return worker.isShutdown();
    }

    /** Interrupts the running work, and waits up to 3 s for its end. */
    @Override
    public void close() {
        worker.end();
    }
}
