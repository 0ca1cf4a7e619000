package io.unibus.client;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/**
 * The clock, the events and the random choices of one simulation. Events run on the calling thread in the order of their
 * times. An event that waits lets the others run meanwhile, so tasks interleave wherever a real one would block.
 */
public final class SimulatedTime {
    private static final Instant BEGINNING = Instant.parse("2026-11-21T09:00:00Z");

    private record Event(long time, long number, Runnable action) {}

    private final Queue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::time).thenComparingLong(Event::number));
    private final List<String> trace = new ArrayList<>();
    private final Random random;
    private Optional<SimulatedThreads> threads = Optional.empty();
    private long now;
    private long scheduled;
    private int depth;

    public SimulatedTime(long seed) {
        // The first numbers of neighbouring seeds would be alike.
        this.random = new Random(new SplittableRandom(seed).nextLong());
    }

    /** Makes {@link #runApart} use threads from now on, and returns them for the caller to close. */
    public SimulatedThreads useThreads() {
        threads = Optional.of(new SimulatedThreads(this));
        return threads.get();
    }

    /**
     * Runs a task now. With {@link #useThreads} its waits are its own: otherwise none ends before those that began during it.
     *
     * @param mayGoOn whether the task's process runs
     */
    public void runApart(Runnable task, BooleanSupplier mayGoOn) {
        threads.ifPresentOrElse(own -> own.run(task, mayGoOn), task);
    }

    public long nanos() {
        return now;
    }

    public Instant instant() {
        return BEGINNING.plusNanos(now);
    }

    public Random random() {
        return random;
    }

    public boolean chance(double probability) {
        return random.nextDouble() < probability;
    }

    public Duration upTo(Duration longest) {
        return Duration.ofNanos(1 + (long) (random.nextDouble() * longest.toNanos()));
    }

    public <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    public void after(Duration delay, Runnable action) {
        events.add(new Event(now + delay.toNanos(), scheduled++, action));
    }

    /** Returns the number of events that have begun and not ended. */
    int depth() {
        return depth;
    }

    public void pass(Duration time) {
        passUntil(() -> false, time);
    }

    /** Runs events until a condition holds, and returns false when the limit has passed first. */
    public boolean passUntil(BooleanSupplier condition, Duration limit) {
        Optional<SimulatedThreads.Strand> apart = SimulatedThreads.current();
        if (apart.isPresent()) {
            return apart.get().await(condition, limit);
        }
        long end = now + limit.toNanos();
        threads.ifPresent(SimulatedThreads::resumeDue);
        while (!condition.getAsBoolean()) {
            if (events.isEmpty() || events.element().time() > end) {
                now = Math.max(now, end);
                return false;
            }
            Event next = events.remove();
            now = next.time();
            depth++;
            next.action().run();
            depth--;
            threads.ifPresent(SimulatedThreads::resumeDue);
        }
        return true;
    }

    /** Adds a line to the trace, which is the same in each run of a seed. */
    public void note(String event) {
        trace.add(now / 1_000_000 + " ms: " + event);
    }

    public List<String> trace() {
        return trace;
    }
}
