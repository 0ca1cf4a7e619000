package io.unibus.client.internal.runtime;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs the events of a program's listener in order, on a thread of their own. The thread that has caused an event waits for it, so that
 * a quick listener hears of a loss before its program gets the next message. Nobody waits for a listener that lags. Thread-safe.
 */
final class ListenerThread {
    static final int MAX_EVENTS = 10_000;
    private static final long MAX_LAG = Duration.ofSeconds(1).toNanos();
    private static final long EXIT_CHECK_INTERVAL = Duration.ofMillis(100).toNanos();

    /** @param fallback runs in place of a call that the listener misses */
    private record Event(Runnable call, Runnable fallback, long since) {}

    /** The first one is running. */
    @GuardedBy("this")
    private final Deque<Event> events = new ArrayDeque<>();

    @GuardedBy("this")
    private long ended;

    @GuardedBy("this")
    private @Nullable Thread thread;

    @GuardedBy("this")
    private boolean isShutDown;

    /** Returns false if too many events wait already. The event must not throw. */
    synchronized boolean tell(Runnable event, Runnable fallback) {
        if (events.size() >= MAX_EVENTS) {
            return false;
        }
        events.add(new Event(event, fallback, System.nanoTime()));
        if (thread == null) {
            thread = ElasticPool.named("unibus-listener").newThread(this::work);
            thread.start();
        }
        notifyAll();
        awaitPresentEvents(events.element().since() + MAX_LAG);
        return true;
    }

    /** Waits until the events so far have run. Does not wait on the listener's own thread. */
    synchronized void await(Duration limit) {
        awaitPresentEvents(System.nanoTime() + limit.toNanos());
    }

    @GuardedBy("this")
    private void awaitPresentEvents(long deadline) {
        long wanted = ended + events.size();
        try {
            while (!isCurrent() && ended < wanted && deadline - System.nanoTime() > 0) {
                long before = ended;
                TimeUnit.NANOSECONDS.timedWait(this, Math.min(EXIT_CHECK_INTERVAL, deadline - System.nanoTime()));
                if (ended == before && isExiting()) {
                    return;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns whether the listener has called {@link System#exit}, which waits for the hook that closes the client. */
    @GuardedBy("this")
    private boolean isExiting() {
        return thread != null
                && Arrays.stream(thread.getStackTrace())
                        .anyMatch(frame -> frame.getClassName().equals(Runtime.class.getName())
                                && frame.getMethodName().equals("exit"));
    }

    synchronized boolean isCurrent() {
        return Thread.currentThread().equals(thread);
    }

    /** Lets the thread end. Unless the listener itself calls this, it is interrupted, and misses the events that still wait. */
    synchronized void shutDown() {
        isShutDown = true;
        if (thread != null && !events.isEmpty() && !isCurrent()) {
            events.stream().skip(1).forEach(missed -> missed.fallback().run());
            while (events.size() > 1) {
                events.removeLast();
            }
            thread.interrupt();
        }
        notifyAll();
    }

    private void work() {
        for (Event next = awaitNext(); next != null; next = awaitNext()) {
            try {
                next.call().run();
            } finally {
                finish();
            }
        }
    }

    private synchronized @Nullable Event awaitNext() {
        while (events.isEmpty() && !isShutDown) {
            try {
                wait();
            } catch (InterruptedException e) {
                ClientLog.debug("the thread of the listener was interrupted between two events");
            }
        }
        if (events.isEmpty()) {
            thread = null;
        }
        return events.peek();
    }

    private synchronized void finish() {
        events.remove();
        ended++;
        Thread.interrupted();
        notifyAll();
    }
}
