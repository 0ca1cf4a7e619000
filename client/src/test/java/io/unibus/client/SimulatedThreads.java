package io.unibus.client;

import io.unibus.testsupport.HangLimit;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Threads for tasks that block in simulated time, such as handlers of calls. Only one runs at a time, while the simulation's own
 * thread waits for it, so a seed still repeats its events. Closed by the test.
 */
public final class SimulatedThreads implements AutoCloseable {
    /** The time for the requests of one task on a healthy network. */
    private static final Duration LONGEST_REQUESTS = Duration.ofMillis(100);

    private final SimulatedTime time;
    private final Deque<Strand> idle = new ArrayDeque<>();
    private final List<Strand> waiting = new ArrayList<>();
    private final Semaphore returned = new Semaphore(0);
    private boolean isClosed;

    SimulatedThreads(SimulatedTime time) {
        this.time = time;
    }

    /** Returns the calling thread if it is one of these. */
    static Optional<Strand> current() {
        return Thread.currentThread() instanceof Strand strand ? Optional.of(strand) : Optional.empty();
    }

    /** Runs a task until it ends or waits. A wait ends only while {@code mayGoOn} holds. */
    void run(Runnable task, BooleanSupplier mayGoOn) {
        if (idle.isEmpty()) {
            idle.push(new Strand());
            idle.element().start();
        }
        Strand strand = idle.pop();
        strand.task = task;
        strand.mayGoOn = mayGoOn;
        strand.takeTurn();
    }

    /** Lets the tasks go on whose waits have ended. */
    void resumeDue() {
        for (int i = 0; i < waiting.size(); i++) {
            Strand strand = waiting.get(i);
            if (strand.mayGoOn.getAsBoolean() && (strand.owesInterrupt || strand.isDue.getAsBoolean())) {
                waiting.remove(i).takeTurn();
                i = -1;
            }
        }
    }

    /** Returns the number of tasks that wait in processes which run. */
    public long blocked() {
        return waiting.stream().filter(strand -> strand.mayGoOn.getAsBoolean()).count();
    }

    /** Lets a moment pass, and returns how many of the {@link #blocked} tasks have not ended. A request under way is no hang. */
    public long stuck() {
        List<BooleanSupplier> areOver = waiting.stream().map(Strand::endOfTask).toList();
        time.pass(LONGEST_REQUESTS);
        return areOver.stream().filter(isOver -> !isOver.getAsBoolean()).count();
    }

    /** Ends each wait with a {@link ClientClosedException}, and then the threads. */
    @Override
    public void close() {
        isClosed = true;
        while (!waiting.isEmpty()) {
            waiting.remove(0).takeTurn();
        }
        idle.forEach(Strand::takeTurn);
    }

    /** One of the threads. */
    final class Strand extends Thread {
        private final Semaphore turn = new Semaphore(0);
        private @Nullable Runnable task;
        private @Nullable Throwable thrown;
        private BooleanSupplier mayGoOn = () -> true;
        private BooleanSupplier isDue = () -> true;
        /** Stands for the thread's own flag, which cannot be read reliably while the thread is parked. */
        private boolean owesInterrupt;

        private long endedTasks;

        private Strand() {
            super("simulated");
            setDaemon(true);
        }

        private void takeTurn() {
            turn.release();
            try {
                if (!returned.tryAcquire(HangLimit.SECONDS, TimeUnit.SECONDS)) {
                    throw new AssertionError("a task blocks outside simulated time: " + List.of(getStackTrace()));
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new AssertionError(e);
            }
            if (thrown != null && !isClosed) {
                throw new IllegalStateException("a task has failed with " + thrown, thrown);
            }
        }

        /** Returns the condition that the present task has ended, or that its process does not run. */
        private BooleanSupplier endOfTask() {
            long before = endedTasks;
            return () -> endedTasks > before || !mayGoOn.getAsBoolean();
        }

        private void endTurn() {
            returned.release();
            turn.acquireUninterruptibly();
        }

        @Override
        public void run() {
            turn.acquireUninterruptibly();
            for (Runnable next = task; next != null; next = task) {
                task = null;
                try {
                    next.run();
                } catch (RuntimeException | Error e) {
                    thrown = e;
                }
                Thread.interrupted(); // as a pool does
                endedTasks++;
                idle.push(this);
                endTurn();
            }
            returned.release();
        }

        @Override
        public void interrupt() {
            if (equals(Thread.currentThread())) {
                super.interrupt();
            } else {
                owesInterrupt = true;
            }
        }

        /** Waits as {@link io.unibus.client.internal.runtime.ClientRuntime#await(BooleanSupplier, Duration)} does. */
        boolean await(BooleanSupplier condition, Duration limit) {
            long end = time.nanos() + limit.toNanos();
            time.after(limit, () -> {});
            isDue = () -> time.nanos() >= end || condition.getAsBoolean();
            while (!isDue.getAsBoolean()) {
                if (isInterrupted() || isClosed) {
                    throw new ClientClosedException("the thread was interrupted");
                }
                waiting.add(this);
                endTurn();
                if (owesInterrupt) {
                    owesInterrupt = false;
                    super.interrupt();
                }
            }
            return condition.getAsBoolean();
        }
    }
}
