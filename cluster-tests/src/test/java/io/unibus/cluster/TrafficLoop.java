package io.unibus.cluster;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Repeats one kind of work as one peer, and tells other threads how far it is and what holds it up. It rests longer after a slow piece,
 * and keeps a {@link Pace}.
 */
final class TrafficLoop implements Runnable {
    private static final int SHOWN_FRAMES = 8;
    private static final int REST_PER_WORK = 3;
    private static final Duration LONGEST_REST = Duration.ofSeconds(30);

    private final String name;
    private final PeerTraffic kind;
    private final int peer;
    private final BooleanSupplier goesOn;
    private final Semaphore wakeUps = new Semaphore(0);

    /** The {@link System#nanoTime} at which the latest success began. */
    private volatile long success = System.nanoTime();

    private volatile String setback = "none";
    private volatile Optional<Thread> thread = Optional.empty();

    TrafficLoop(String kindName, PeerTraffic kind, int peer, BooleanSupplier goesOn) {
        this.name = kindName + " of peer " + peer;
        this.kind = kind;
        this.peer = peer;
        this.goesOn = goesOn;
    }

    @Override
    public void run() {
        thread = Optional.of(Thread.currentThread());
        for (int number = 0; goesOn.getAsBoolean(); number++) {
            wakeUps.drainPermits();
            long begin = System.nanoTime();
            try {
                kind.attempt(peer, peer + "-" + number);
                success = begin;
                setback = "none";
                long usual = Math.max(kind.pause().toNanos(), REST_PER_WORK * (System.nanoTime() - begin));
                long rest =
                        new Pace(Duration.ofNanos(usual), LONGEST_REST).pause().toNanos();
                boolean unused = goesOn.getAsBoolean() && wakeUps.tryAcquire(rest, TimeUnit.NANOSECONDS);
            } catch (SetbackException e) {
                setback = String.valueOf(e.getMessage());
                Await.pause(kind.pause());
            } catch (Exception | AssertionError e) {
                throw new AssertionError(name + " failed at number " + number + " (" + Instant.now() + "): " + e, e);
            }
        }
    }

    /** Makes the next piece begin without a rest. */
    void wake() {
        wakeUps.release();
    }

    boolean hasSucceededSince(long nanoTime) {
        return success - nanoTime > 0;
    }

    /** Returns the last setback since the latest success, and where the thread is now. */
    String diagnosis() {
        return name + "; last setback: " + setback
                + thread.stream()
                        .flatMap(one -> Stream.of(one.getStackTrace()))
                        .filter(frame -> frame.getClassName().startsWith("io.unibus."))
                        .limit(SHOWN_FRAMES)
                        .map(frame -> "\n    in " + frame)
                        .collect(Collectors.joining());
    }
}
