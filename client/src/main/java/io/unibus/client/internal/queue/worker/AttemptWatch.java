package io.unibus.client.internal.queue.worker;

import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.log.LeaseClock;
import io.unibus.client.internal.queue.question.StoredQuestion;
import io.unibus.client.internal.run.RunHost;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The pending waits of one attempt, and whether it has lent its slot. Guarded by the ledger's monitor. */
final class AttemptWatch {
    /** The time after its first wait for which a run keeps a slot that its last run has lacked. A loop of short waits would keep it for ever. */
    private static final long KEEP_TIME = Duration.ofSeconds(10).toNanos();

    /** The waits that their last poll has found pending, by their names. */
    final Map<String, PendingWait> pending = new HashMap<>();

    RunHost.State state = RunHost.State.BUSY;

    /** The time of the last watch or step. */
    long since;

    long firstIdleAt = LeaseClock.NEVER;

    /** The time since which a wait is ready, and has no slot. */
    long readyAt = LeaseClock.NEVER;

    long askedToParkAt = LeaseClock.NEVER;

    /** True if it was asked to park before all its branches had the time to show themselves. */
    boolean isCutShort;

    /** True from the start of its idling until it polls or watches again. A run may be woken after it has died. */
    boolean wasLastIdle;

    boolean needsSpace;
    boolean isDraining;

    /** The time for which it may be idle in its slot; empty if it lends the slot. */
    Optional<Duration> idleTimeInSlot = Optional.empty();

    /** The operation that has begun last, if it did so on another thread and outside all known steps. It needs no lock. */
    volatile String lastLooseOperation = "";

    private final AttemptSpace space;
    private boolean mayLend;
    private long firstWakeAt = LeaseClock.NEVER;

    /** True if its last watch has asked for a slot. */
    private boolean wasResuming;

    /** True if a branch has ended its last idling by itself. */
    private boolean hasEndedIdling;

    private List<String> names = List.of();
    private Optional<CompletableFuture<RunHost.Wake>> wake = Optional.empty();
    private long due;

    /** The arrivals and steps of the job when no wait was ready. */
    private int checked;

    AttemptWatch(AttemptSpace space, boolean mayLend) {
        this.mayLend = mayLend;
        this.space = space;
    }

    CompletableFuture<RunHost.Wake> replace(List<String> waits, RunHost.State next, long now) {
        answer(new RunHost.Wake(List.of(), false));
        if (next != RunHost.State.RESUMING || state != RunHost.State.BUSY) {
            enter(next);
        }
        names = List.copyOf(waits);
        due = waits().mapToLong(PendingWait::due).min().orElse(LeaseClock.NEVER);
        needsSpace = waits().anyMatch(PendingWait::needsSpace);
        isCutShort = false;
        wasLastIdle = next == RunHost.State.IDLE;
        wasResuming = next == RunHost.State.RESUMING;
        hasEndedIdling = wasResuming || (hasEndedIdling && !wasLastIdle);
        checked = -1;
        since = now;
        firstIdleAt = next == RunHost.State.IDLE ? Math.min(firstIdleAt, now) : firstIdleAt;
        readyAt = LeaseClock.NEVER;
        askedToParkAt = LeaseClock.NEVER;
        CompletableFuture<RunHost.Wake> answer = new CompletableFuture<>();
        wake = Optional.of(answer);
        if (state != next || (next == RunHost.State.BUSY && names.isEmpty())) {
            resume(List.of(), now);
        }
        return answer;
    }

    private void enter(RunHost.State next) {
        if (state == RunHost.State.BUSY && next != state) {
            space.pauseLimit();
        } else if (next == RunHost.State.BUSY && next != state) {
            space.resumeLimit();
        }
        state = next;
    }

    boolean isOpen() {
        return wake.isPresent();
    }

    boolean lendsSlot() {
        return state != RunHost.State.BUSY && !keepsSlot();
    }

    boolean keepsSlot() {
        return !mayLend || idleTimeInSlot.isPresent();
    }

    /** Returns whether a new operation cannot go on in this run. A gateway drains a run that gets no slot in its own program. */
    boolean lacksSlot() {
        return state == RunHost.State.RESUMING || (wasResuming && isDraining);
    }

    /** Returns whether the steps that seem to work may only have handed a wait to another thread. */
    boolean mayWaitInStep() {
        return names.contains(lastLooseOperation);
    }

    /** Returns whether it is idle, and waits for more than sleeps. */
    boolean awaitsArrival() {
        return state == RunHost.State.IDLE
                && waits().anyMatch(wait -> !wait.label().isEmpty());
    }

    long due() {
        return due;
    }

    /** Returns the steps of the job's open questions for which this run does not wait. */
    List<String> unreachedQuestions(LedgerJob job) {
        Set<String> reached = waits().map(PendingWait::question).collect(Collectors.toSet());
        return StoredQuestion.undecidedAmong(job.stepNames(0)).stream()
                .filter(step -> !reached.contains(step))
                .toList();
    }

    private Stream<PendingWait> waits() {
        return names.stream().map(pending::get).filter(Objects::nonNull);
    }

    /** Returns the waits that need another poll. */
    List<String> ready(LedgerJob job, long millis) {
        int changes = job.flow().arrivals() + job.stepCount();
        if (changes == checked && due > millis) {
            return List.of();
        }
        List<String> ready = names.stream()
                .filter(name -> {
                    PendingWait wait = pending.get(name);
                    return wait == null
                            || wait.due() <= millis
                            || wait.lacking().applyAsInt(job) == 0;
                })
                .toList();
        checked = ready.isEmpty() ? changes : -1;
        return ready;
    }

    void resume(List<String> ready, long now) {
        if (!ready.isEmpty()) {
            firstWakeAt = Math.min(firstWakeAt, now);
            mayLend |= now - firstWakeAt >= KEEP_TIME;
        }
        enter(RunHost.State.BUSY);
        answer(new RunHost.Wake(ready, false));
    }

    /** Notes that a step is stored. After a pause, that is the step for which the run has kept its slot. */
    void stepped(long now) {
        since = now;
        mayLend |= hasEndedIdling;
    }

    void askToPark(long now, boolean cutsShort) {
        askedToParkAt = now;
        isCutShort = cutsShort;
        answer(RunHost.Wake.PARK);
    }

    private void answer(RunHost.Wake answer) {
        wake.ifPresent(open -> open.complete(answer));
        wake = Optional.empty();
    }
}
