package io.unibus.cli.call;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.HashSet;
import java.util.Set;

/** The threads that work on the jobs of a queue, which a stop interrupts when its grace is over. Thread-safe. */
final class RunningAttempts {
    @GuardedBy("this")
    private final Set<Thread> threads = new HashSet<>();

    @GuardedBy("this")
    private boolean isOver;

    /** Adds this thread, or throws if the grace is over. */
    synchronized void enter() throws InterruptedException {
        if (isOver) {
            throw new InterruptedException();
        }
        threads.add(Thread.currentThread());
    }

    /** Removes this thread. Clears an interrupt of {@link #interruptAll}, so that the outcome can still be stored. */
    synchronized void leave() {
        if (threads.remove(Thread.currentThread()) && isOver) {
            Thread.interrupted();
        }
    }

    synchronized void interruptAll() {
        isOver = true;
        threads.forEach(Thread::interrupt);
    }
}
