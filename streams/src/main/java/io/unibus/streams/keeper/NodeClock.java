package io.unibus.streams.keeper;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The time by which a node dates and deletes what it stores. It goes by the host's clock, or in a cluster by the median of all.
 * A jump of that time may be right or wrong, so the time before it goes on beside it until the jump has lasted for {@link
 * #PROBATION}. Each time is kept as its origin, at which the monotonic clock showed 0. Thread-safe.
 */
public final class NodeClock implements InstantSource {
    static final Duration PROBATION = Duration.ofMinutes(65);

    /** The number of checks for which a new median must last, since the offsets of other nodes lag behind a jump of this one. */
    static final int STABLE_CHECKS = 8;

    private static final Logger log = LoggerFactory.getLogger(NodeClock.class);

    /** The largest difference that is no jump. */
    private static final Duration MAX_STEP = Duration.ofSeconds(10);

    /** The longest time between two processes that is no jump. */
    private static final Duration MAX_RESTART = Duration.ofMinutes(10);

    /**
     * The state that a process leaves to the next.
     *
     * @param candidate the time that becomes proven at the end of the probation
     * @param served the part of the probation that has passed
     */
    public record Memory(Instant proven, Instant candidate, Duration served) {}

    private final InstantSource host;
    private final LongSupplier nanoTime;
    private final boolean isInCluster;

    @GuardedBy("this")
    private Instant proven;

    /** The origin nearest to the proven one that the clock has had since it left that. */
    @GuardedBy("this")
    private Instant candidate;

    @GuardedBy("this")
    private long leftAt;

    @GuardedBy("this")
    private Optional<Instant> agreed = Optional.empty();

    @GuardedBy("this")
    private Instant median;

    @GuardedBy("this")
    private int stableChecks;

    @GuardedBy("this")
    private boolean hasMajority;

    @GuardedBy("this")
    private List<Duration> lastOffsets = List.of();

    public NodeClock(InstantSource host, LongSupplier nanoTime, boolean isInCluster) {
        this.host = host;
        this.nanoTime = nanoTime;
        this.isInCluster = isInCluster;
        this.proven = host.instant().minusNanos(nanoTime.getAsLong());
        this.candidate = proven;
        this.median = proven;
    }

    /** Returns the host's clock as it is. */
    public InstantSource host() {
        return host;
    }

    /** Returns the time for what is stored or shown now. In doubt it is the later one, so that nothing is born old. */
    @Override
    public synchronized Instant instant() {
        long nanos = nanoTime.getAsLong();
        Instant present = presentOrigin(nanos);
        if (agreed.isPresent() && hasMajority && median.isAfter(present.plus(MAX_STEP))) { // as after a sleep
            return median.plusNanos(nanos);
        }
        boolean isSetBack = agreed.isEmpty() && present.isBefore(proven.minus(MAX_STEP));
        return (isSetBack ? proven : present).plusNanos(nanos);
    }

    /** Returns the time by which things are deleted. In doubt it is the earlier one. */
    public synchronized Instant earliest() {
        long nanos = nanoTime.getAsLong();
        Instant present = presentOrigin(nanos);
        return (present.isAfter(proven.plus(MAX_STEP)) ? proven : present).plusNanos(nanos);
    }

    /** Returns false until a node of a cluster has compared its clock with the others. */
    public synchronized boolean isChecked() {
        return !isInCluster || agreed.isPresent();
    }

    /** Returns whether the clocks of at least so many nodes are known, and none is further ahead of {@link #earliest} than a margin. */
    public synchronized boolean isNoneAhead(int nodes, Duration margin) {
        Instant limit = earliest().plus(margin);
        Instant own = host.instant();
        return Math.max(1, lastOffsets.size()) >= nodes
                && !own.isAfter(limit)
                && lastOffsets.stream().map(own::plus).noneMatch(limit::isBefore);
    }

    @GuardedBy("this")
    private Instant presentOrigin(long nanos) {
        Instant own = host.instant().minusNanos(nanos);
        return agreed.filter(common -> !isNear(common, own)).orElse(own);
    }

    /**
     * Follows the clocks. Call it once a second.
     *
     * @param offsets how far the clock of each node, this one included, is ahead of the host's
     */
    public synchronized void check(Collection<Duration> offsets) {
        long nanos = nanoTime.getAsLong();
        lastOffsets = List.copyOf(offsets);
        hasMajority = false;
        if (offsets.size() > 1) {
            followMedian(offsets.stream()
                    .sorted()
                    .map(host.instant().minusNanos(nanos)::plus)
                    .toList());
        }
        Instant present = presentOrigin(nanos);
        if (isNear(present, proven)) {
            proven = present;
            candidate = present;
        } else if (candidate.equals(proven) || candidate.isAfter(proven) != present.isAfter(proven)) {
            candidate = present;
            leftAt = nanos;
            log.warn(
                    "the clock has jumped from {} to {}: set it if that is wrong. For {} minutes, this node deletes only what is too old by both times",
                    proven.plusNanos(nanos),
                    present.plusNanos(nanos),
                    PROBATION.toMinutes());
        } else {
            candidate = present.isAfter(proven) == present.isBefore(candidate) ? present : candidate;
            proven = nanos - leftAt >= PROBATION.toNanos() ? candidate : proven;
        }
    }

    @GuardedBy("this")
    private void followMedian(List<Instant> origins) {
        Instant lower = origins.get((origins.size() - 1) / 2);
        Instant upper = origins.get(origins.size() / 2);
        hasMajority = isNear(lower, upper);
        stableChecks = hasMajority && isNear(upper, median) ? Math.min(stableChecks + 1, STABLE_CHECKS) : 0;
        median = upper;
        if (stableChecks == STABLE_CHECKS) {
            agreed = Optional.of(median);
        }
    }

    public synchronized Memory memory() {
        long nanos = nanoTime.getAsLong();
        return new Memory(
                proven.plusNanos(nanos),
                candidate.plusNanos(nanos),
                Duration.ofNanos(candidate.equals(proven) ? 0 : nanos - leftAt));
    }

    /** Continues an earlier process. A long time since then counts as a jump, since the clock may be wrong from the start. */
    public synchronized void resume(Memory last) {
        long nanos = nanoTime.getAsLong();
        Duration gap = Duration.between(last.proven(), host.instant());
        if (gap.isNegative() || gap.compareTo(MAX_RESTART) > 0) {
            proven = last.proven().minusNanos(nanos);
            candidate = last.served().isZero()
                    ? presentOrigin(nanos)
                    : last.candidate().minusNanos(nanos);
            leftAt = nanos - last.served().toNanos();
            log.info(
                    "the last time that this node is sure of is {}: what has expired since is deleted later",
                    last.proven());
        }
    }

    private static boolean isNear(Instant one, Instant other) {
        return Duration.between(one, other).abs().compareTo(MAX_STEP) <= 0;
    }
}
