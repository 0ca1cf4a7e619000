package io.unibus.client.internal.queue.worker;

import io.unibus.client.CallException;
import io.unibus.client.internal.queue.ledger.LedgerChild;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.RecordRef;
import io.unibus.client.internal.queue.log.FrameCache;
import io.unibus.client.internal.queue.log.QueueLog;
import io.unibus.client.internal.queue.record.QueueLimits;
import io.unibus.client.internal.queue.record.QueueRecord;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Tells from the steps and the errors of a job which time-outs of its waits for signals a retry by hand has voided. Thread-safe. */
final class SignalTimeOuts {
    /** The steps that a wait needs for its deadline and its decision. */
    static final int STEPS_OF_WAIT = 2;

    private final QueueLog log;
    private final AttemptWaits waits;
    private final ChildRequests children;

    /** The number of steps up to the last action of an earlier run; negative until it is needed. */
    private volatile int finalSteps = -1;

    /** The steps that lie between a void time-out and the wait that has replaced it. */
    private final Set<String> voided = ConcurrentHashMap.newKeySet();

    SignalTimeOuts(QueueLog log, AttemptWaits waits, ChildRequests children) {
        this.log = log;
        this.waits = waits;
        this.children = children;
    }

    /** Returns whether an earlier run has stored an action after a step. */
    boolean isFollowed(String name) {
        List<LedgerJob.Step> steps = waits.query(LedgerJob::steps);
        if (finalSteps < 0) {
            int count = steps.size();
            while (count > 0 && !isEarlierAction(read(steps.get(count - 1).value()))) {
                count--;
            }
            finalSteps = count;
        }
        return steps.stream().limit(finalSteps).anyMatch(step -> step.name().equals(name));
    }

    private boolean isEarlierAction(QueueRecord.Step step) {
        return step.token() < waits.query(LedgerJob::token) && WaitSteps.isAction(step);
    }

    /** Notes that a retry has voided a time-out. It has voided the later ones too, although the new wait may now follow those. */
    void replaced(String name, String next) {
        waits.query(LedgerJob::steps).stream()
                .map(LedgerJob.Step::name)
                .dropWhile(step -> !step.equals(name))
                .takeWhile(step -> !step.endsWith(next))
                .forEach(voided::add);
    }

    /** Returns whether the job was retried since an attempt has stored a time-out, which neither a step nor a child follows. */
    boolean isVoid(String name, int attempt) {
        if (waits.query(LedgerJob::steps).size() + STEPS_OF_WAIT > QueueLimits.MAX_STEPS) {
            return false;
        }
        if (voided.contains(name)) {
            return true;
        }
        if (!waits.query(job -> isRetriedSince(job, attempt)) || isFollowed(name)) {
            return false;
        }
        return !hasChildBetween(name, Optional.empty());
    }

    /** Returns whether a child was spawned after a decision, and before the run that has stored a later step, or else this run. */
    boolean hasChildBetween(String name, Optional<String> later) {
        long beforeToken =
                later.map(step -> read(recordOf(step)).token()).orElseGet(() -> waits.query(LedgerJob::token));
        RecordRef decision = recordOf(name);
        long decided = read(decision).token();
        return waits.query(job -> job.flow().children().stream()
                .filter(child -> !precedes(child, decision))
                .mapToLong(child -> child.origin().token())
                .anyMatch(token -> token >= decided && token < beforeToken));
    }

    private RecordRef recordOf(String step) {
        return waits.query(job -> job.step(step)).orElseThrow(() -> waits.notShown("a step"));
    }

    /** Returns whether a child comes before a wait in the log, or in the handler: a retry may have spawned it anew. */
    private boolean precedes(LedgerChild child, RecordRef decision) {
        return children.isAskedFor(child.name())
                || waits.query(job -> child.result()
                                .or(() -> log.live()
                                        .state()
                                        .jobOf(child)
                                        .map(open -> open.source().record())))
                        .filter(record -> record.position() < decision.position())
                        .isPresent();
    }

    /** Returns whether more handlers have failed since an attempt than the job has used attempts. Only a retry gives those back. */
    private static boolean isRetriedSince(LedgerJob job, int attempt) {
        long failed = job.failures().stream()
                .filter(failure ->
                        failure.attempt() >= attempt && !failure.code().equals(CallException.ABANDONED))
                .count();
        return failed > job.earlierAttempts();
    }

    private QueueRecord.Step read(RecordRef record) {
        if (waits.await(waits.read(record)).map(FrameCache.SignedRecord::record).orElse(null)
                instanceof QueueRecord.Step step) {
            return step;
        }
        throw waits.notShown("a step");
    }
}
