package io.unibus.bootstrap.health;

import java.time.Duration;
import java.util.Optional;
import java.util.function.DoubleSupplier;

/**
 * Decides when a server that is running but accepts no writes must be restarted. After its disk was full, nats-server
 * stays in this state even when there is space again. Deterministic; not thread-safe.
 */
final class StallRestartPolicy {
    private static final long MIN_USABLE_BYTES = 64L << 20;
    /** The time before a restart if the disk was full. */
    private static final long TIMEOUT_NANOS = Duration.ofSeconds(5).toNanos();
    /**
     * The shortest time before a restart in other cases. The longest measured election took 9 seconds, and a restart
     * would only prolong it.
     */
    private static final long LONG_TIMEOUT_NANOS = Duration.ofSeconds(20).toNanos();

    private static final Duration MIN_CHILD_AGE = Duration.ofSeconds(20);
    private static final long COOL_DOWN_NANOS = Duration.ofSeconds(30).toNanos();
    private static final long HEALTHY_NANOS = Duration.ofMinutes(1).toNanos();
    private static final int MAX_RESTARTS = 5;

    private final DoubleSupplier random;
    private Optional<Long> troubledSince = Optional.empty();
    private long longTimeout;
    private Optional<Long> wellSince = Optional.empty();
    private Optional<Long> lastRestart = Optional.empty();
    private boolean diskWasFull;
    private int restarts;
    private boolean givenUp;

    /**
     * Creates the policy.
     *
     * @param random returns numbers from 0 to 1. Without a leader all nodes see the same stall, and if they restarted
     *     their servers at the same moment, there would still be none
     */
    StallRestartPolicy(DoubleSupplier random) {
        this.random = random;
    }

    /**
     * The observed state of the server.
     *
     * @param writes the reason why writes are not confirmed; empty if they are
     * @param health the problem that the server itself reports. Counts only if the disk was full, because a server that
     *     is catching up reports a problem too, and would start from the beginning after a restart
     * @param peersConnected whether enough peers are connected for a quorum; otherwise the stall is not this server's
     *     fault
     * @param usableBytes the free space on the disk of its store
     * @param childAge the time since the server was started
     */
    record Observation(
            Optional<String> writes,
            Optional<String> health,
            boolean peersConnected,
            long usableBytes,
            Duration childAge) {}

    /** The decision: to restart the server, or only to log the reason. */
    record Verdict(boolean restart, String reason) {}

    /** Returns the decision; empty if there is nothing to do or to log. */
    Optional<Verdict> decide(long now, Observation observation) {
        boolean full = observation.usableBytes() < MIN_USABLE_BYTES;
        diskWasFull = diskWasFull || full;
        Optional<String> trouble = observation.writes().or(() -> diskWasFull ? observation.health() : Optional.empty());
        if (trouble.isEmpty()) {
            well(now, full);
            return Optional.empty();
        }
        wellSince = Optional.empty();
        if (!observation.peersConnected() || full) {
            troubledSince = Optional.empty();
            return Optional.empty();
        }
        if (troubledSince.isEmpty()) {
            troubledSince = Optional.of(now);
            longTimeout = LONG_TIMEOUT_NANOS + (long) (random.getAsDouble() * LONG_TIMEOUT_NANOS);
        }
        long since = troubledSince.get();
        boolean patient = now - since < (diskWasFull ? TIMEOUT_NANOS : longTimeout);
        boolean cooling = lastRestart.map(last -> now - last < COOL_DOWN_NANOS).orElse(false);
        if (patient || cooling || observation.childAge().compareTo(MIN_CHILD_AGE) < 0 || givenUp) {
            return Optional.empty();
        }
        return Optional.of(verdict(now, since, trouble.get()));
    }

    private void well(long now, boolean full) {
        troubledSince = Optional.empty();
        long since = wellSince.orElse(now);
        wellSince = Optional.of(since);
        if (now - since >= HEALTHY_NANOS) {
            restarts = 0;
            givenUp = false;
            diskWasFull = full;
        }
    }

    private Verdict verdict(long now, long since, String trouble) {
        String seconds = Duration.ofNanos(now - since).toSeconds() + " s";
        if (restarts >= MAX_RESTARTS) {
            givenUp = true;
            return new Verdict(
                    false,
                    "nats-server accepts no writes (" + trouble + ") after " + MAX_RESTARTS
                            + " restarts; it is not restarted for this reason again");
        }
        restarts++;
        lastRestart = Optional.of(now);
        troubledSince = Optional.empty();
        return new Verdict(
                true,
                "nats-server has accepted no writes for " + seconds + (diskWasFull ? ", its disk was full" : "") + ": "
                        + trouble);
    }
}
