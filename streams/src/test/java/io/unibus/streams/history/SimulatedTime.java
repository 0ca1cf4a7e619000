package io.unibus.streams.history;

import com.google.errorprone.annotations.FormatMethod;
import io.unibus.testsupport.HangLimit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The clock, the events and the random choices of one simulation, in milliseconds. Code that blocks gets a thread, but only one
 * thread runs at a time, so a seed repeats a run exactly. Closed by its creator.
 */
public final class SimulatedTime implements AutoCloseable {
    private static final int SHOWN_NOTES = 40;

    private record Event(long millis, long order, Runnable action) {}

    private final Queue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::millis).thenComparingLong(Event::order));
    private final List<Thread> threads = new ArrayList<>();
    private final Semaphore threadRests = new Semaphore(0);
    private final List<String> trace = new ArrayList<>();
    private final Random random;

    private long now;
    private long order;
    private boolean hasFaults = true;
    private @Nullable Throwable failure;

    public SimulatedTime(long seed) {
        this.random = new Random(new Random(seed).nextLong()); // near seeds would begin with the same choice
    }

    public long millis() {
        return now;
    }

    public long nanos() {
        return TimeUnit.MILLISECONDS.toNanos(now);
    }

    public int below(int bound) {
        return random.nextInt(bound);
    }

    public <T> T oneOf(List<T> choices) {
        return choices.get(below(choices.size()));
    }

    /** Returns whether a fault happens that has a chance of one in a number. */
    public boolean fault(int oneIn) {
        return hasFaults && below(oneIn) == 0;
    }

    public boolean hasFaults() {
        return hasFaults;
    }

    public void endFaults() {
        note("the faults end");
        hasFaults = false;
    }

    public void note(String what) {
        trace.add(now + " " + what);
    }

    public List<String> trace() {
        return List.copyOf(trace);
    }

    /** Fails with the last notes unless a promise is kept. */
    @FormatMethod
    public void check(boolean isKept, String format, Object... details) {
        if (!isKept) {
            List<String> last = trace.subList(Math.max(0, trace.size() - SHOWN_NOTES), trace.size());
            AssertionError broken = new AssertionError(format.formatted(details) + " at " + now + " ms");
            broken.addSuppressed(new AssertionError("the last events:\n" + String.join("\n", last)));
            throw broken;
        }
    }

    public void after(long millis, Runnable action) {
        events.add(new Event(now + millis, order++, action));
    }

    /** Repeats an action for ever, with random pauses up to a limit. */
    public void repeat(int maxPause, Runnable action) {
        after(1L + below(maxPause), () -> {
            action.run();
            repeat(maxPause, action);
        });
    }

    /** Repeats an action that may {@link #sleep}. */
    public void repeatInThread(String name, int maxPause, Runnable action) {
        Thread thread = new Thread(
                () -> {
                    try {
                        while (true) {
                            sleep(1L + below(maxPause));
                            action.run();
                        }
                    } catch (RuntimeException | Error e) { // also the cancellation by close()
                        failure = e;
                        threadRests.release();
                    }
                },
                name);
        threads.add(thread);
        handOver(thread::start);
    }

    /** Lets all others go on for a time. Only for the threads of {@link #repeatInThread}. */
    public void sleep(long millis) {
        Semaphore awake = new Semaphore(0);
        after(millis, () -> handOver(awake::release));
        threadRests.release();
        await(awake);
    }

    public void runFor(long millis) {
        long end = now + millis;
        while (!events.isEmpty() && events.element().millis() <= end) {
            Event next = events.remove();
            now = next.millis();
            next.action().run();
        }
        now = end;
    }

    private void handOver(Runnable wake) {
        wake.run();
        await(threadRests);
        if (failure != null) {
            throw new AssertionError(failure);
        }
    }

    private static void await(Semaphore signal) {
        try {
            if (!signal.tryAcquire(HangLimit.SECONDS, TimeUnit.SECONDS)) {
                throw new AssertionError("a thread of the simulation neither ends nor sleeps");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CancellationException("the simulation is over");
        }
    }

    @Override
    public void close() {
        threads.forEach(Thread::interrupt);
        try {
            for (Thread thread : threads) {
                TimeUnit.SECONDS.timedJoin(thread, HangLimit.SECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
