package io.unibus.client.internal.queue.worker;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.LedgerState;
import io.unibus.client.internal.queue.log.LiveLedger;
import io.unibus.client.internal.queue.log.PendingWrite;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.QueueRecordCodec;
import io.unibus.client.internal.queue.record.QueueShares;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/**
 * Shares the last space of a queue among parents. If all fanned out alike, each could lack its last child. So the
 * {@link QueueShares} keep a rest that lets the oldest family finish. This is advice for workers, and no rule of the ledger. Thread-safe.
 */
final class ChildSpace {
    /** The size up to which a record holds a content in little more space than the id of a file. */
    static final int TINY_BYTES = 256;

    /** The charge that is kept free for the result of each child. It is also more than a frame adds to its records. */
    static final int RESULT_CHARGE = 1_024;

    /** The weight of an open child without its texts. Its entry weighs too, and stays until the parent ends. */
    static final int CHILD_WEIGHT = 128;

    /** The number of results that may be on their way together. */
    private static final int RESULTS_AT_ONCE = 16;

    private static final int LAST_RANK = 3_000;
    private static final int SMALL_FAMILY = 1_000;

    /** The space that children need. */
    record Claim(long weight, long charge) {
        static final Claim NONE = new Claim(0, 0);

        Claim with(QueueRecord.Spawn child, int entryWeight) {
            int texts = (child.name() + child.name() + child.child().terms().group())
                    .getBytes(StandardCharsets.UTF_8)
                    .length;
            return new Claim(
                    weight
                            + CHILD_WEIGHT
                            + entryWeight
                            + texts
                            + child.child().terms().team().weight(),
                    charge + QueueRecordCodec.encode(child).length + RESULT_CHARGE);
        }
    }

    private final LiveLedger live;

    /** The children of this client that are on their way. */
    @GuardedBy("live")
    private Claim sent = Claim.NONE;

    ChildSpace(LiveLedger live) {
        this.live = live;
    }

    /** Returns whether a child's result should be pinned as it is, and not as a file. */
    boolean holdsResult(long bytes) {
        return bytes <= TINY_BYTES || fits(QueueShares.ANY_FAMILY, new Claim(0, RESULTS_AT_ONCE * bytes));
    }

    /**
     * Returns whether a job may add children now.
     *
     * @param earlier the number of children in the claim before its last one. A job without an open child may use the last space for
     *     one child, and for one more with each 1,000 that it has, since each try replays its whole list.
     * @param leads tells what {@link #leads} does, which looks at all older jobs
     */
    boolean admits(LedgerJob parent, Claim claim, int earlier, BooleanSupplier leads) {
        synchronized (live) {
            int share = earlier <= parent.flow().children().size() / SMALL_FAMILY
                            && parent.flow().openChildren() == 0
                    ? QueueShares.ONLY_CHILD
                    : QueueShares.OLDEST_FAMILY;
            return fits(QueueShares.ANY_FAMILY, claim) || (fits(share, claim) && leads.getAsBoolean());
        }
    }

    private boolean fits(int share, Claim claim) {
        synchronized (live) {
            long results = (long) live.state().childJobs() * RESULT_CHARGE;
            return live.state()
                    .space()
                    .staysWithin(share, sent.weight() + claim.weight(), results + sent.charge() + claim.charge());
        }
    }

    /** Counts a claim until its write is over. */
    void hold(Claim claim, PendingWrite write) {
        count(claim, 1);
        var unused = write.effects().whenComplete((effects, failure) -> count(claim, -1));
    }

    private void count(Claim claim, int sign) {
        synchronized (live) {
            sent = new Claim(sent.weight() + sign * claim.weight(), sent.charge() + sign * claim.charge());
        }
    }

    /** Returns whether no older family fans out. One that sleeps or waits for a signal gives way, since that may take days. */
    boolean leads(LedgerJob parent) {
        synchronized (live) {
            LedgerJob top = topOf(parent);
            return live.state().jobs().stream()
                    .takeWhile(job -> !job.equals(top))
                    .filter(job -> job.origin().isEmpty())
                    .noneMatch(job -> job.status() == LedgerJob.Status.RUNNING
                            ? job.terms().service().equals(top.terms().service())
                                    || !job.flow().children().isEmpty()
                            : fansOut(job));
        }
    }

    /** Returns whether a waiting job wants space, or has a descendant that can go on now. */
    private boolean fansOut(LedgerJob job) {
        String label = job.flow().label();
        return label.equals(QueueRecord.Wait.SPACE)
                || (label.equals(QueueRecord.Wait.CHILDREN)
                        && (job.due() == 0
                                || job.flow().children().stream()
                                        .flatMap(child -> live.state().jobOf(child).stream())
                                        .filter(LedgerJob::isOpen)
                                        .anyMatch(child -> child.status() == LedgerJob.Status.RUNNING
                                                || child.due() == 0
                                                || fansOut(child))));
    }

    private LedgerJob topOf(LedgerJob job) {
        List<LedgerJob> line = live.state().lineOf(job);
        return line.get(line.size() - 1);
    }

    /** Returns whether a job cannot go on before others have ended. */
    static boolean waitsForJobs(LedgerJob job) {
        String label = job.flow().label();
        return job.isInWait() && (label.equals(QueueRecord.Wait.SPACE) || label.equals(QueueRecord.Wait.CHILDREN));
    }

    /** Returns whether any other job can end, and so free space, without getting some first. */
    boolean mayGrow(LedgerJob parent) {
        synchronized (live) {
            LedgerState state = live.state();
            return state.jobs().stream()
                    .anyMatch(job -> !job.equals(parent)
                            && (job.status() == LedgerJob.Status.RUNNING
                                    || (!waitsForJobs(job)
                                            && Objects.requireNonNull(state.services()
                                                            .get(job.terms().service()))
                                                    .offers(job))));
        }
    }

    /**
     * Returns the time after which a parent tries again. It grows with its runs and with the families that wait ahead of it, to save
     * frames. The first of them tries within four seconds, so that it soon finds the space that a resize has made. Only a
     * large family takes longer, since each try replays its whole list.
     */
    long pauseMillis(LedgerJob parent) {
        synchronized (live) {
            LedgerJob top = topOf(parent);
            long ahead = live.state().jobs().stream()
                    .limit(LAST_RANK)
                    .takeWhile(job -> !job.equals(top))
                    .filter(ChildSpace::waitsForJobs)
                    .count();
            return 1_000
                    + Math.min(3_000, 50 * parent.token())
                    + 20 * ahead
                    + Math.max(0, parent.flow().children().size() - SMALL_FAMILY);
        }
    }
}
