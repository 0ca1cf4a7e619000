package io.unibus.gateway.session;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** The services for jobs and the running handlers of one gateway, which its end gives time to finish. Thread-safe. */
public final class RunningJobs {
    private final Set<Runnable> withdrawals = ConcurrentHashMap.newKeySet();
    private volatile boolean isStopping;

    @GuardedBy("this")
    private int handlers;

    /** Adds the action that withdraws an offer. */
    public void add(Runnable withdrawal) {
        withdrawals.add(withdrawal);
        if (isStopping) {
            withdrawal.run();
        }
    }

    public void remove(Runnable withdrawal) {
        withdrawals.remove(withdrawal);
    }

    /** Runs a handler on this thread, and returns its result. */
    public boolean run(BooleanSupplier handler) {
        count(1);
        try {
            return handler.getAsBoolean();
        } finally {
            count(-1);
        }
    }

    private synchronized void count(int change) {
        handlers += change;
        notifyAll();
    }

    public boolean isStopping() {
        return isStopping;
    }

    /** Closes the services, and waits until no handler runs, or until a time of {@link System#nanoTime}. */
    public void stop(long deadline) {
        isStopping = true;
        withdrawals.forEach(Runnable::run);
        try {
            synchronized (this) {
                while (handlers > 0 && deadline - System.nanoTime() > 0) {
                    TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
