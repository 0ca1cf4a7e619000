package io.unibus.client.job;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.CallException;
import io.unibus.client.job.StepUse.Kind;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Decides when the steps, sleeps, spawns and waits of one run may begin, and counts the uses of their names. Thread-safe. */
final class StepOrder {
    private static final Duration FINISH_TIME = Duration.ofSeconds(60);

    /** The time that a wait gives the steps beside it, whose work a replay would repeat. */
    private static final Duration WORK_TIME = Duration.ofHours(1);

    /** The time that other threads get to begin a step before a wait is sent. */
    private static final Duration SIBLING_TIME = Duration.ofMillis(250);

    private final IncomingJob job;
    private final Thread handler = Thread.currentThread();

    @GuardedBy("this")
    private final Map<String, Integer> counts = new HashMap<>();

    @GuardedBy("this")
    private final Map<String, StepUse> open = new HashMap<>();

    /** The steps that threw, for as long as another try can take over their inner steps. */
    @GuardedBy("this")
    private final Map<String, StepUse> failed = new HashMap<>();

    /** The steps that threw and that a replay would run again, by their stored names. */
    @GuardedBy("this")
    private final Map<String, StepUse> repeatable = new LinkedHashMap<>();

    @GuardedBy("this")
    private final Map<Thread, List<StepUse>> enclosing = new HashMap<>();

    /** The threads that know that the job waits. What they begin now is their reaction to that, such as an undo. */
    @GuardedBy("this")
    private final Set<Thread> sleepers = new HashSet<>();

    /** The threads that have asked a question. */
    @GuardedBy("this")
    private final Set<Thread> askers = new HashSet<>();

    @GuardedBy("this")
    private boolean awaitsAnswer;

    /** The error that fails the whole run, whoever catches it. */
    @GuardedBy("this")
    private Optional<JobFailureException> fatal = Optional.empty();

    @GuardedBy("this")
    private int begun;

    @GuardedBy("this")
    private boolean usesThreads;

    @GuardedBy("this")
    private boolean isEnded;

    StepOrder(IncomingJob job) {
        this.job = job;
    }

    synchronized StepUse begin(String name, Kind kind) {
        List<StepUse> outer = enclosingSteps();
        usesThreads |= !Thread.currentThread().equals(handler);
        boolean unused = await(() -> overlaps(name, outer) || !isHeldBack(kind, outer), FINISH_TIME.multipliedBy(2));
        if (kind == Kind.QUESTION) {
            askers.add(Thread.currentThread());
            requireNoOpenQuestion();
        }
        boolean takesTurns = awaitsAnswer && askers.size() > 1; // what follows one answer may have to wait for the next
        if (!sleepers.isEmpty() && sleepers.add(Thread.currentThread()) && kind != Kind.SLEEP && !takesTurns) {
            StepLog.late(job.id(), name);
        }
        requireRunning();
        if (open.values().stream().anyMatch(other -> kind.racesWith(other.kind))) {
            if (open.values().stream().anyMatch(other -> other.isClosed && other.kind.isWait())) {
                StepLog.late(job.id(), name); // the other may be sent already, and then this error ends nothing
            }
            throw fail(
                    JobFailureException.permanent(
                            "step-overlap",
                            "'" + name
                                    + "' overlaps another wait, but a job waits for one thing at a time: use a time-out, or wait in turn"));
        }
        if (overlaps(name, outer)) {
            throw JobFailureException.permanent(
                    "step-overlap",
                    "two steps named '" + name + "' overlap, so a replay could swap them: give each its own name");
        }
        StepUse earlier = failed.remove(name);
        if (earlier != null) {
            counts.putAll(earlier.inner);
        }
        StepUse use = new StepUse(name, StepNames.stored(job.service(), name, countOf(name) + 1), kind, ++begun, outer);
        open.put(name, use);
        notifyAll();
        return use;
    }

    /** Returns whether the run may be about to end, and would not wait for a new use. */
    private synchronized boolean isHeldBack(Kind kind, List<StepUse> outer) {
        return !kind.isWait()
                && outer.stream().noneMatch(this::isWorking)
                && open.values().stream().anyMatch(use -> use.isClosed && use.kind != kind);
    }

    /** Returns whether a use is a running step without an open sleep, spawn or wait inside it. */
    private synchronized boolean isWorking(StepUse step) {
        return step.kind == Kind.STEP
                && open.values().stream().noneMatch(use -> use.kind != Kind.STEP && use.outer.contains(step));
    }

    /** Returns whether no step works, except those around the caller. */
    private synchronized boolean haveStepsEnded() {
        return open.values().stream().filter(this::isWorking).allMatch(enclosingSteps()::contains);
    }

    private synchronized boolean isQuiet() {
        return haveStepsEnded() && open.values().stream().noneMatch(use -> use.kind == Kind.SPAWN);
    }

    /** Returns whether a name is in use. One that was used inside a step belongs to that step until it ends. */
    private synchronized boolean overlaps(String name, List<StepUse> outer) {
        return open.containsKey(name)
                || open.values().stream().anyMatch(use -> use.inner.containsKey(name) && !outer.contains(use));
    }

    /** Waits until the earlier questions have their answers, or one of them has ended the run. */
    synchronized void awaitTurn(StepUse question) {
        boolean hasTurn = await(() -> isFirstQuestion(question), WORK_TIME.multipliedBy(2));
        requireNoOpenQuestion();
        if (!hasTurn) {
            throw job.cancellation()
                    .orElseGet(() -> new CallException(
                            CallException.CANCELLED, "'" + question.name + "' has stopped waiting for its turn"));
        }
    }

    private synchronized boolean isFirstQuestion(StepUse question) {
        return open.values().stream().noneMatch(use -> use.kind == Kind.QUESTION && use.number < question.number);
    }

    private synchronized void requireNoOpenQuestion() {
        if (awaitsAnswer) {
            throw new JobSleepException("the answer to an earlier question");
        }
    }

    synchronized boolean usesThreads() {
        return usesThreads;
    }

    /** Lets other threads run steps and spawns until they pause. One of those may cause what the job is to wait for. */
    synchronized void awaitSiblings() {
        long start = System.nanoTime();
        boolean goesOn = true;
        while (goesOn) {
            Duration left = FINISH_TIME.minusNanos(System.nanoTime() - start);
            goesOn = !left.isNegative() && await(this::isQuiet, left) && awaitNextUse();
        }
    }

    private synchronized boolean awaitNextUse() {
        int before = begun;
        return await(() -> begun() > before, SIBLING_TIME);
    }

    private synchronized int begun() {
        return begun;
    }

    /** Holds back new steps until a sleep, spawn or wait has ended, and waits for those that have begun. */
    synchronized void close(StepUse pause) {
        pause.isClosed = true;
        if (pause.kind.isWait() && !job.isCancelled()) {
            boolean unused = await(() -> !hasWorkBeside(pause), WORK_TIME);
        }
        awaitEnd(pause.kind.isWait() ? this::isQuiet : this::haveStepsEnded);
        requireRunning();
        if (pause.kind.isWait() && !repeatable.isEmpty() && sleepers.isEmpty()) {
            StepLog.waitAfterFailure(
                    job.service(), repeatable.keySet().iterator().next());
        }
    }

    /** Returns whether a step works that cannot be waiting for the caller. An earlier one may have handed the wait to another thread. */
    private synchronized boolean hasWorkBeside(StepUse wait) {
        return open.values().stream()
                .anyMatch(use -> isWorking(use)
                        && (use.number > wait.number || Thread.currentThread().equals(handler)));
    }

    synchronized void fellAsleep(Kind kind) {
        awaitsAnswer |= kind == Kind.QUESTION;
        sleepers.add(Thread.currentThread());
    }

    /** Notes that a use is stored, so that the next use of its name is a new one. */
    synchronized void count(StepUse use) {
        use.inner.clear();
        setCount(use, use.name, countOf(use.name) + 1);
        repeatable.values().removeIf(step -> step.stored.equals(use.stored) || step.outer.contains(use));
    }

    synchronized void threw(StepUse step) {
        repeatable.put(step.stored, step);
    }

    synchronized void end(StepUse use) {
        open.remove(use.name);
        if (!use.inner.isEmpty()) {
            failed.put(use.name, use);
        }
        notifyAll();
    }

    private synchronized int countOf(String name) {
        return counts.getOrDefault(name, 0);
    }

    synchronized void setCount(StepUse use, String name, int count) {
        int before = countOf(name);
        use.outer.forEach(outer -> outer.inner.putIfAbsent(name, before));
        failed.values().removeIf(step -> step.inner.containsKey(name));
        counts.put(name, Math.max(before, count));
    }

    /** Returns the note for a replay, which skips the inner steps of a step, and needs their counts to name later ones. */
    synchronized String innerCounts(StepUse use) {
        StringJoiner note = new StringJoiner("\n");
        use.inner.keySet().forEach(name -> note.add(StepNames.formatCount(name, countOf(name))));
        return note.toString();
    }

    boolean isRepeated(StepUse step) {
        return countOf(step.name) > 0;
    }

    /** Returns the steps within which the caller runs, the innermost first. */
    synchronized List<StepUse> enclosingSteps() {
        return enclosing.getOrDefault(Thread.currentThread(), List.of());
    }

    synchronized List<StepUse> stepsOfHandler() {
        return enclosing.getOrDefault(handler, List.of());
    }

    /** Returns an open step and those around it; none if no step of that name runs. */
    synchronized List<StepUse> lineOf(String name) {
        StepUse step = open.get(name);
        return step == null
                ? List.of()
                : Stream.concat(Stream.of(step), step.outer.stream()).toList();
    }

    synchronized void enclose(List<StepUse> steps) {
        if (steps.isEmpty()) {
            enclosing.remove(Thread.currentThread());
        } else {
            enclosing.put(Thread.currentThread(), steps);
        }
    }

    /** Refuses all further uses, and returns the first error that has caused this. */
    synchronized JobFailureException fail(JobFailureException error) {
        fatal = Optional.of(fatal.orElse(error));
        return fatal.orElseThrow();
    }

    synchronized void requireSound() {
        if (fatal.isPresent()) {
            throw fatal.get();
        }
    }

    private synchronized void requireRunning() {
        requireSound();
        if (isEnded && enclosingSteps().isEmpty()) {
            throw job.cancellation()
                    .orElseGet(() -> new CallException(CallException.ENDED, "the handler of the job has returned"));
        }
    }

    synchronized void finish() {
        isEnded = true;
        awaitEnd(this::haveStepsEnded);
    }

    private void awaitEnd(BooleanSupplier hasEnded) {
        if (!job.isCancelled()
                && !await(hasEnded, FINISH_TIME)
                && !Thread.currentThread().isInterrupted()) {
            StepLog.unfinished(job.id(), FINISH_TIME.toSeconds());
        }
    }

    /** Returns false if the limit or an interrupt comes first. */
    private synchronized boolean await(BooleanSupplier condition, Duration limit) {
        long end = System.nanoTime() + limit.toNanos();
        try {
            while (!condition.getAsBoolean()) {
                long left = end - System.nanoTime();
                if (left <= 0) {
                    return false;
                }
                TimeUnit.NANOSECONDS.timedWait(this, left);
            }
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
