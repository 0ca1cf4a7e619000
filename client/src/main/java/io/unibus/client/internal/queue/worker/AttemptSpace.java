package io.unibus.client.internal.queue.worker;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.CallException;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.log.LeaseClock;
import io.unibus.client.internal.queue.log.LiveLedger;
import io.unibus.client.internal.queue.record.QueueRecord;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** The lack of space of one attempt: what waits, for how long, and what can never be stored. Thread-safe. */
final class AttemptSpace {
    private static final String WAITS = "waits for space for ";

    private final LiveLedger live;
    private final Consumer<String> progress;

    @GuardedBy("live")
    private final Set<String> keptSteps = new HashSet<>();

    @GuardedBy("live")
    private int waits;

    @GuardedBy("live")
    private int pauses;

    @GuardedBy("live")
    private long waitingSince;

    @GuardedBy("live")
    private long waited;

    @GuardedBy("live")
    private String handlerProgress;

    @GuardedBy("live")
    private Optional<CallException> refusal = Optional.empty();

    /** @param progress reports a text as the job's progress */
    AttemptSpace(LiveLedger live, LedgerJob job, Consumer<String> progress) {
        this.live = live;
        this.progress = progress;
        this.handlerProgress = job.progress().startsWith(WAITS) ? "" : job.progress();
    }

    /** Reports the progress of the handler, as soon as no wait is shown in its place. */
    void progress(String text) {
        synchronized (live) {
            handlerProgress = text;
            if (waits == 0) {
                progress.accept(text);
            }
        }
    }

    /** Returns whether anything of the attempt waits for space. */
    boolean isWaiting() {
        synchronized (live) {
            return waits > 0;
        }
    }

    void beginWait(String what) {
        synchronized (live) {
            waits++;
            pauseLimit();
            progress.accept(WAITS + what);
        }
    }

    void endWait() {
        synchronized (live) {
            resumeLimit();
            if (--waits == 0) {
                progress.accept(handlerProgress);
                live.wake();
            }
        }
    }

    void pauseLimit() {
        synchronized (live) {
            if (pauses++ == 0) {
                waitingSince = live.clock().now();
            }
        }
    }

    void resumeLimit() {
        synchronized (live) {
            if (--pauses == 0) {
                waited += live.clock().now() - waitingSince;
            }
        }
    }

    /** Notes that the time limit starts anew. */
    void forgetWaits() {
        synchronized (live) {
            waited = 0;
            waitingSince = live.clock().now();
        }
    }

    /** Returns the end of a time limit in which the waits do not count. */
    long extend(long limitAt) {
        synchronized (live) {
            return pauses > 0 || limitAt == LeaseClock.NEVER ? LeaseClock.NEVER : limitAt + waited;
        }
    }

    void keepStep(QueueRecord.Step step) {
        synchronized (live) {
            keptSteps.add(step.name());
        }
    }

    void dropStep(QueueRecord.Step step) {
        synchronized (live) {
            keptSteps.remove(step.name());
        }
    }

    /** Returns whether the value of a step would be lost if the job were released now. */
    boolean keepsSteps() {
        synchronized (live) {
            return !keptSteps.isEmpty();
        }
    }

    /** Returns the error for a value that can never be stored. It fails the job for good, unless the handler does without the value. */
    CallException refuse(String code, String text) {
        synchronized (live) {
            refusal = Optional.of(new CallException(code, text));
            return refusal.get();
        }
    }

    /** Notes that the handler has gone on, so that a later failure has another cause. */
    void forgetRefusal() {
        synchronized (live) {
            refusal = Optional.empty();
        }
    }

    Optional<CallException> refusal() {
        synchronized (live) {
            return refusal;
        }
    }
}
