package io.unibus.client.internal.queue.output;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.log.LeaseClock;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/** The runs of one job that a follower has yet to read. Guarded by the ledger's monitor. */
final class FollowedRuns {
    private static final int MAX_RUNS = 4_096;

    /** A run, and what its follower knows of it. */
    static final class UnreadRun {
        final JobRun run;

        /** True if an attempt broke off just before it. */
        boolean restarts;

        /** True if runs before it were missed. */
        boolean followsGap;

        /** True if it had parked before the follower came. Its worker may have forgotten its parts, and then seems silent. */
        boolean hadParked;

        long endedAt = LeaseClock.NEVER;
        long offset;
        int pagesAfterEnd;

        UnreadRun(JobRun run) {
            this.run = run;
        }

        boolean isOver() {
            return endedAt != LeaseClock.NEVER;
        }
    }

    final BinaryId job;
    private final LeaseClock clock;
    private final Deque<UnreadRun> unread = new ArrayDeque<>();
    private Optional<JobRun> last = Optional.empty();
    private boolean hasBrokenOff;
    private boolean hasEnded;

    FollowedRuns(BinaryId job, LeaseClock clock) {
        this.job = job;
        this.clock = clock;
    }

    private long lastToken() {
        return last.map(run -> run.key().token()).orElse(0L);
    }

    /** Adds a run, unless the ledger only repeats it. */
    void taken(JobRun run) {
        if (run.key().token() <= lastToken()) {
            return;
        }
        endLastRun();
        UnreadRun next = new UnreadRun(run);
        next.restarts =
                hasBrokenOff || run.attempt() > last.map(JobRun::attempt).orElse(1);
        next.followsGap = run.key().token() > lastToken() + 1;
        if (unread.size() == MAX_RUNS) {
            next.restarts |= unread.removeLast().restarts;
            next.followsGap = true;
        }
        unread.add(next);
        last = Optional.of(run);
        hasBrokenOff = false;
    }

    void noteParked() {
        Optional.ofNullable(unread.peekLast()).ifPresent(run -> run.hadParked = true);
    }

    void handedBack(long token) {
        hasBrokenOff |= token == lastToken();
    }

    /** Compares the runs with a current ledger, which may have skipped frames or gone back. Returns whether that changed them. */
    boolean update(Optional<LedgerJob> known) {
        Optional<JobRun> before = last;
        known.ifPresent(now -> {
            if (hasGoneBack(now)) {
                last = Optional.empty();
                hasBrokenOff = true;
            }
            if (now.token() > lastToken()) {
                JobRun.lastOf(now).ifPresent(this::taken);
            }
        });
        hasEnded = known.filter(LedgerJob::isOpen).isEmpty();
        boolean isRunning =
                known.filter(now -> now.status() == LedgerJob.Status.RUNNING).isPresent();
        return (!isRunning && endLastRun()) || hasEnded || !before.equals(last);
    }

    private boolean hasGoneBack(LedgerJob now) {
        return now.isOpen()
                && (now.token() < lastToken()
                        || (now.token() == lastToken() && !now.worker().equals(last.map(JobRun::worker))));
    }

    private boolean endLastRun() {
        boolean wasOpen = !unread.isEmpty() && !unread.getLast().isOver();
        if (wasOpen) {
            unread.getLast().endedAt = clock.now();
        }
        return wasOpen;
    }

    Optional<UnreadRun> first() {
        return Optional.ofNullable(unread.peek());
    }

    void removeFirst() {
        unread.remove();
    }

    /** Returns whether a later run has begun anew, so that the rest of the first one is worth no wait. */
    boolean isFirstSuperseded() {
        return unread.stream().skip(1).anyMatch(later -> later.restarts);
    }

    /** Returns whether the job has ended, so that no run is added. */
    boolean hasEnded() {
        return hasEnded;
    }
}
