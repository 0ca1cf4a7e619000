package io.unibus.client.internal.queue.worker;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.CallException;
import io.unibus.client.internal.queue.ledger.JobSource;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.RecordVerdict;
import io.unibus.client.internal.queue.log.LeaseClock;
import io.unibus.client.internal.queue.log.LiveLedger;
import io.unibus.client.internal.queue.log.PendingWrite;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.QueueShares;
import io.unibus.client.internal.queue.record.RecordNote;
import io.unibus.client.internal.runtime.ClientLog;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/**
 * Writes the steps of this client, each when the queue has space for it. If waiting handlers fill the slots that other jobs need to free
 * space, one is <em>parked</em>: it is cancelled, and its job stays held until the value is stored. Thread-safe.
 */
final class StepSpace {
    /** More than a frame adds to the charge of a step, and than the weight of any step. */
    static final int OVERHEAD = 1_024;

    /** The size of a note that the overhead includes. */
    static final int FREE_NOTE_BYTES = 256;

    /** The limits of the waiting values, beyond which parking gives a value up. */
    private static final long MAX_KEPT_BYTES = 32 << 20;

    private static final int MAX_KEPT_STEPS = 2_000;

    /** The most bytes with which handlers wait. The libraries in other languages hold back their requests at twice as many. */
    private static final long MAX_BLOCKED_BYTES = 8 << 20;

    private static final long CHECK_INTERVAL = Duration.ofSeconds(1).toNanos();

    /** The pause after a pass over the ledger for each of its jobs, so that a large queue spends little time on them. */
    private static final long NANOS_PER_JOB = 2_000;

    /** The time after which a step takes the share of a leader that is awake. That one may be waiting for this very job. */
    private static final long LEADER_TIMEOUT = Duration.ofMinutes(10).toNanos();

    private static final long POSTPONEMENT_MILLIS = 60_000;
    private static final String REASON =
            "a step (queue-full): let other jobs finish, cancel some, or forget failed ones";

    private static final class Pending {
        final QueueAttempt attempt;
        final QueueRecord.Step step;
        final Optional<RecordNote> note;
        final int charge;
        final long since;
        final CompletableFuture<Boolean> isStored = new CompletableFuture<>();
        boolean isSent;
        boolean isWaiting;

        /** The earliest time for another write, after the ledger has refused one. */
        long retryAt;

        Pending(QueueAttempt attempt, QueueRecord.Step step, Optional<RecordNote> note, long since) {
            this.attempt = attempt;
            this.step = step;
            this.note = note;
            this.charge = step.value().bytes().length
                    + (step.name() + step.value().type().value()).getBytes(StandardCharsets.UTF_8).length
                    + Math.max(0, note.map(RecordNote::size).orElse(0) - FREE_NOTE_BYTES)
                    + OVERHEAD;
            this.since = since;
        }
    }

    private final QueueLog log;
    private final LiveLedger live;
    private final ToIntFunction<JobSource> slots;
    private final Predicate<LedgerJob> awaitsArrival;

    @GuardedBy("live")
    private final Set<Pending> pending = new LinkedHashSet<>();

    /** The attempts whose handlers have ended, each with the job to which it leaves its slot. */
    @GuardedBy("live")
    private final Map<QueueAttempt, LedgerJob> lent = new HashMap<>();

    @GuardedBy("live")
    private long sentCharge;

    @GuardedBy("live")
    private int sentCount;

    @GuardedBy("live")
    private long reviewAt;

    @GuardedBy("live")
    private long warnAt;

    /** @param slots returns how many such jobs this client runs at once; 0 if it would take none */
    StepSpace(QueueLog log, ToIntFunction<JobSource> slots, Predicate<LedgerJob> awaitsArrival) {
        this.awaitsArrival = awaitsArrival;
        this.log = log;
        this.live = log.live();
        this.slots = slots;
    }

    /** Returns whether an error says that a step can never be stored. */
    static boolean isRefusal(CallException error) {
        return Set.of("too-many-steps", QueueLimits.QUEUE_FULL).contains(error.code());
    }

    /**
     * Returns whether the step is known to be stored. It fails as {@code queue-full} if the end of no other job would make space. A step
     * overtakes no other of its attempt, whose note may have its events.
     */
    CompletableFuture<Boolean> store(QueueAttempt attempt, QueueRecord.Step step, Optional<RecordNote> note) {
        Pending added = new Pending(attempt, step, note, live.clock().now());
        synchronized (live) {
            pending.add(added);
            attempt.space.forgetRefusal();
            if (!attempt.space.keepsSteps() && fits(added, QueueShares.FIRST_STEP)) {
                send(added);
            } else {
                attempt.space.keepStep(step);
                live.wake();
            }
        }
        return added.isStored;
    }

    /** Returns whether a step fits. Unless it leads, it must leave space for some of its size, which the leader is likely to need. */
    @GuardedBy("live")
    private boolean fits(Pending one, int share) {
        long margin = share == QueueShares.LEADER_STEP
                ? 0
                : Math.min(8L * one.charge, live.state().sizes().budget() / 8);
        return live.state().space().staysWithin(share, (sentCount + 1L) * OVERHEAD, sentCharge + one.charge + margin);
    }

    @GuardedBy("live")
    private void send(Pending one) {
        PendingWrite write = log.writer().write(PendingWrite.of(one.step).noting(one.note));
        one.isSent = true;
        sentCount++;
        sentCharge += one.charge;
        var unused = write.effects().whenComplete((effects, failure) -> {
            synchronized (live) {
                one.isSent = false;
                sentCount--;
                sentCharge -= one.charge;
                if (failure == null && effects.get(0).verdict().kind() == RecordVerdict.Kind.FULL) {
                    one.attempt.space.keepStep(one.step);
                    one.retryAt = live.clock().now() + CHECK_INTERVAL;
                    return;
                }
                var unusedToo = remove(one);
            }
            if (failure != null) { // outside the monitor, which the handler needs next
                one.isStored.completeExceptionally(failure);
            } else {
                one.isStored.complete(effects.get(0).verdict().kind() == RecordVerdict.Kind.APPLIED);
            }
        });
    }

    @GuardedBy("live")
    private CompletableFuture<Boolean> remove(Pending one) {
        pending.remove(one);
        lent.remove(one.attempt);
        one.attempt.space.dropStep(one.step);
        if (one.isWaiting) {
            one.attempt.space.endWait();
        }
        return one.isStored;
    }

    /** Returns whether another job may have the slot of an attempt. */
    boolean lendsSlot(QueueAttempt attempt) {
        synchronized (live) {
            LedgerJob borrower = lent.get(attempt);
            return borrower != null && borrower.status() == LedgerJob.Status.WAITING;
        }
    }

    void review() {
        synchronized (live) {
            if (sentCount == pending.size()
                    || !live.isCurrent()
                    || !live.clock().isDue(reviewAt)) {
                return;
            }
            reviewAt = live.clock().now() + NANOS_PER_JOB * live.state().jobs().size();
            boolean unused =
                    live.clock().isDue(reviewAt + CHECK_INTERVAL); // sets the alarm, since sleeps end without a record
            lent.clear();
            Map<String, List<Pending>> services = new LinkedHashMap<>();
            for (Pending one : List.copyOf(pending)) {
                if (one.attempt.heldOrCancel().isPresent()) {
                    services.computeIfAbsent(one.attempt.job.terms().service(), first -> new ArrayList<>())
                            .add(one);
                } else if (!one.isSent) {
                    remove(one).complete(false);
                }
            }
            for (List<Pending> steps : services.values()) {
                reviewService(steps);
            }
            limitBlockedBytes();
        }
    }

    @GuardedBy("live")
    private void limitBlockedBytes() {
        long bytes = 0;
        for (Pending one : List.copyOf(pending)) {
            if (one.isWaiting && !one.isSent && !one.attempt.decided().isDone()) {
                bytes += one.charge;
                if (bytes > MAX_BLOCKED_BYTES) {
                    park(one, mayKeepValue());
                }
            }
        }
    }

    @GuardedBy("live")
    private boolean mayKeepValue() {
        return pending.size() < MAX_KEPT_STEPS
                && pending.stream().mapToLong(one -> one.charge).sum() < MAX_KEPT_BYTES;
    }

    @GuardedBy("live")
    private void reviewService(List<Pending> steps) {
        long now = log.host().runtime().millis();
        StepPrecedence order = StepPrecedence.of(
                live.state(),
                jobOf(steps.get(0)),
                job -> job.due() <= now && slots.applyAsInt(job.source()) > 0,
                awaitsArrival);
        List<Pending> waiting = new ArrayList<>();
        Set<QueueAttempt> blocked = new HashSet<>();
        for (Pending one : steps) {
            boolean isOverdue = order.leader().due() <= now && live.clock().now() - one.since > LEADER_TIMEOUT;
            int share = isOverdue ? QueueShares.LEADER_STEP : order.shareOf(jobOf(one));
            if (slots.applyAsInt(one.attempt.job.source()) == 0) { // a worker that stops would lose the value
                share = Math.max(share, QueueShares.LATER_STEP);
            }
            if (!one.isSent && !settle(one, share, !blocked.contains(one.attempt))) {
                waiting.add(one);
                blocked.add(one.attempt);
            }
        }
        if (order.due().isPresent()) {
            makeWay(order, order.due().get(), waiting);
        }
    }

    private static LedgerJob jobOf(Pending one) {
        return one.attempt.heldOrCancel().orElseThrow();
    }

    /** Sends or refuses a step, and returns false if it must wait. */
    @GuardedBy("live")
    private boolean settle(Pending one, int share, boolean hasTurn) {
        boolean fits = fits(one, share);
        boolean isAlone = sentCharge == 0
                && live.state().jobs().stream()
                        .allMatch(job -> job.id().equals(one.step.job()) || ChildSpace.waitsForJobs(job));
        if ((isAlone && !fits)
                || chargeOf(jobOf(one)) + one.charge > live.state().sizes().budget()) {
            remove(one)
                    .completeExceptionally(one.attempt.space.refuse(
                            QueueLimits.QUEUE_FULL,
                            "the queue is too small for the steps of this job: store less, or "
                                    + log.host().growthAdvice()));
            return true;
        }
        if (hasTurn && fits && live.clock().isDue(one.retryAt)) {
            send(one);
            return true;
        }
        if (!one.isWaiting) {
            one.isWaiting = true;
            one.attempt.space.beginWait(REASON);
            if (live.clock().now() >= warnAt) {
                warnAt = live.clock().now() + LEADER_TIMEOUT;
                ClientLog.warn(
                        "job {0} waits for space for {1}, or {2}",
                        one.attempt.label, REASON, log.host().growthAdvice());
            }
        }
        return false;
    }

    /** Returns the charge of the frames that stay pinned until a job has ended. */
    private long chargeOf(LedgerJob job) {
        return live.state()
                .space()
                .chargeOfAll(live.state().lineOf(job).stream().flatMap(LedgerJob::records));
    }

    /** Finds a slot for a job with a larger share. If even the leader waits, any job gets one, since it may need no space to finish. */
    @GuardedBy("live")
    private void makeWay(StepPrecedence order, LedgerJob due, List<Pending> waiting) {
        boolean mayKeep = mayKeepValue();
        boolean takesAny =
                mayKeep && waiting.stream().anyMatch(one -> order.shareOf(jobOf(one)) == QueueShares.LEADER_STEP);
        Pending last = null;
        Set<QueueAttempt> stuck = new HashSet<>();
        for (Pending one : waiting) {
            if (!takesAny && order.shareOf(jobOf(one)) >= order.shareOf(due)) {
                stuck.add(one.attempt);
            } else if (one.attempt.runningSince() == LeaseClock.NEVER) {
                lent.put(one.attempt, due);
            } else if (!one.attempt.decided().isDone()) {
                stuck.add(one.attempt);
                last = one;
            }
        }
        if (last != null && stuck.size() >= slots.applyAsInt(due.source())) {
            park(last, mayKeep);
        }
    }

    @GuardedBy("live")
    private void park(Pending one, boolean keepsValue) {
        long until = keepsValue ? 0 : log.host().runtime().millis() + POSTPONEMENT_MILLIS;
        String why = "the job waits for space in the queue, and goes on later";
        one.attempt.run.cancel(new CallException(CallException.CANCELLED, why));
        one.attempt.leave(why, new QueueRecord.Release(one.step.job(), one.attempt.token, until));
        if (!keepsValue) {
            remove(one).complete(false);
        }
    }
}
