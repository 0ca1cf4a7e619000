package io.unibus.gateway.session;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** The services of one gateway for jobs, or else for calls, and their running handlers, which its end gives time to finish. Thread-safe. */
public final class RunningWork {
    private final Set<Runnable> withdrawals = ConcurrentHashMap.newKeySet();
    private volatile boolean isStopping;
    private volatile boolean hasStopped;

    @GuardedBy("this")
    private int handlers;

    @GuardedBy("this")
    private boolean isHurried;

    /** Takes the action that withdraws an offer, and returns one that also removes it here. */
    public Runnable add(Runnable withdrawal) {
        withdrawals.add(withdrawal);
        if (isStopping) {
            withdrawal.run();
        }
        return () -> {
            withdrawals.remove(withdrawal);
            withdrawal.run();
        };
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

    /** Returns whether the time to finish is over. A program that dies before that has not been cut off by the gateway. */
    public boolean hasStopped() {
        return hasStopped;
    }

    /** Closes the services, and waits until no handler runs, or until a time of {@link System#nanoTime}. */
    public void stop(long deadline) {
        isStopping = true;
        withdrawals.forEach(Runnable::run);
        try {
            synchronized (this) {
                while (handlers > 0 && !isHurried && deadline - System.nanoTime() > 0) {
                    TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        hasStopped = true;
    }

    /** Lets {@link #stop} wait no longer. */
    public synchronized void hurry() {
        isHurried = true;
        notifyAll();
    }
}
