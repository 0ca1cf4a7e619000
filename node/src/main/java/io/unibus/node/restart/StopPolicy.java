package io.unibus.node.restart;

import io.unibus.node.restart.StopCause.Urgency;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/**
 * The rules for restarts of this node's server. It reads no clock and does no I/O; times are milliseconds from 0 on. Not thread-safe.
 *
 * <p>A repair and an operator exclude each other here, on the node that would repair: it either grants the operator's lease, or
 * claims the restart. So the lease needs no bucket, which may be what is damaged, and no common clock. A node makes its claim before it
 * asks the others for theirs, so of two repairs that begin together at least one sees the other.
 */
public final class StopPolicy {
    private static final long FIRST_BACKOFF = 5_000;
    private static final long LAST_BACKOFF = 300_000;

    /** A restart has helped if no other follows within this time after its backoff. */
    private static final long CALM = 90_000;

    /** The time in which an operator stops the node for which it has asked. */
    private static final long LEASE = 60_000;

    /** The time for which that node may be away before a hole is worth the quorum. */
    private static final long MAINTENANCE = 900_000;

    /** The same time for a node that has gone without a word. */
    private static final long ABSENCE = 30_000;

    /** A longer pause between two reports was one of this process, and tells nothing of the server. */
    private static final long MAX_REPORT_GAP = 20_000;

    public enum Decision {
        RESTART(""),
        /** The restart is claimed. Ask the other nodes now, and then call {@link #confirm}. */
        CLAIMED(""),
        TOO_EARLY(""),
        NO_QUORUM(
                "a restart of its server would cost a quorum: start the nodes that do not run, or repair the network between them"),
        BACKOFF("its server has just been restarted"),
        LEASED("an operator is about to stop another node"),
        OTHER_REPAIR("another node is repairing its own disk, or does not answer");

        private final String obstacle;

        Decision(String obstacle) {
            this.obstacle = obstacle;
        }

        /** Returns why the restart waits, as a clause; empty if that is not worth telling. */
        public String obstacle() {
            return obstacle;
        }
    }

    /** The times for which a cause has been reported, in all and without a quorum of the others. */
    private record Report(long at, long lasted, long unsafeFor) {}

    private final Map<StopCause, Report> reports = new EnumMap<>(StopCause.class);
    private Optional<StopCause> lastCause = Optional.empty();
    private long backoff;
    private long backoffEnd;
    private long leasedAt = -MAINTENANCE;
    private boolean isClaimed;
    private boolean isRestarting;

    /** Notes that a new server is ready, against which nothing is known. */
    public void serverStarted() {
        reports.clear();
        isClaimed = false;
        isRestarting = false;
    }

    /** Notes new damage, whose cause is therefore not one that the last restart has failed to cure. */
    public void damageFound() {
        lastCause = Optional.empty();
    }

    /**
     * Notes that a cause is present, and decides on it. Call it again and again while the cause lasts.
     *
     * @param keepsQuorum whether the other nodes have a quorum without this one
     */
    public Decision report(long now, StopCause cause, boolean keepsQuorum) {
        Report last = reports.getOrDefault(cause, new Report(now, 0, 0));
        long gap = Math.min(now - last.at(), MAX_REPORT_GAP);
        Report report = new Report(now, last.lasted() + gap, keepsQuorum ? 0 : last.unsafeFor() + gap);
        reports.put(cause, report);
        if (isRestarting || report.lasted() < cause.seconds * 1_000L) {
            return Decision.TOO_EARLY;
        }
        if (now < backoffEnd && (cause.urgency != Urgency.AT_ONCE || lastCause.equals(Optional.of(cause)))) {
            return Decision.BACKOFF;
        }
        if (!isRepair(cause)) {
            return restart(now, cause);
        }
        if (!keepsQuorum && !isWorthTheQuorum(cause, report)) {
            return Decision.NO_QUORUM;
        }
        isClaimed = now - leasedAt >= LEASE;
        return isClaimed ? Decision.CLAIMED : Decision.LEASED;
    }

    private static boolean isRepair(StopCause cause) {
        return cause.urgency.compareTo(Urgency.UNASKED) > 0;
    }

    private boolean isWorthTheQuorum(StopCause cause, Report report) {
        return cause.urgency == Urgency.ORDERED
                || (cause.urgency == Urgency.SOON
                        && report.unsafeFor() >= ABSENCE
                        && report.at() - leasedAt >= MAINTENANCE);
    }

    /** Ends a claim, by what the other nodes have answered since it was made. */
    public Decision confirm(long now, StopCause cause, boolean keepsQuorum, boolean isOtherRepairing) {
        Decision decision = isOtherRepairing ? Decision.OTHER_REPAIR : report(now, cause, keepsQuorum);
        isClaimed = false;
        return decision == Decision.CLAIMED ? restart(now, cause) : decision;
    }

    private Decision restart(long now, StopCause cause) {
        lastCause = Optional.of(cause);
        backoff =
                now - backoffEnd > CALM ? FIRST_BACKOFF : Math.max(FIRST_BACKOFF, Math.min(2 * backoff, LAST_BACKOFF));
        backoffEnd = now + backoff;
        isRestarting = true;
        return Decision.RESTART;
    }

    /** Notes that a cause is absent. */
    public void withdraw(StopCause cause) {
        reports.remove(cause);
    }

    /** Returns whether the server is being restarted, or may be at any moment. */
    public boolean isLeaving() {
        return isClaimed || isRestarting;
    }

    /**
     * Promises an operator to begin no repair for a minute, and returns false if it cannot. A repair that only waits for its turn goes
     * first, so that no row of leases keeps it out.
     */
    public boolean grantLease(long now) {
        boolean isGranted = !isLeaving()
                && reports.entrySet().stream()
                        .noneMatch(it -> isRepair(it.getKey()) && it.getValue().unsafeFor() == 0);
        leasedAt = isGranted ? now : leasedAt;
        return isGranted;
    }
}
