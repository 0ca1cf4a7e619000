package io.unibus.client.internal.run;

import io.unibus.client.internal.run.RunEvent.Kind;
import io.unibus.client.job.JobFailureException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Notes what one run does and sees, and knows whether that must be stored before new work. Guarded by its {@link RunOrder}. */
final class RunRecorder {
    private record Retry(RunOperation step, JobFailureException error, String counts) {}

    private final RunHost host;
    private final RunPast past;
    private final OpenOperations open;
    private final long begunAt;
    private final ArrayDeque<RunEvent> unsent = new ArrayDeque<>();

    /** The errors with a delay that the handler has got, until it goes on; and then those that are kept. */
    private final List<Retry> caught = new ArrayList<>();

    private final List<Retry> kept = new ArrayList<>();
    private final Set<Throwable> thrownByOperations = Collections.newSetFromMap(new WeakHashMap<>());

    /** The threads that have got the outcome of a wait that no earlier run has closed. */
    private final Set<Thread> beyondPast = Collections.newSetFromMap(new WeakHashMap<>());

    private Optional<RunEvent> last = Optional.empty();

    /** The ids of the last unbroken series of cancels. */
    private List<String> cancels = new ArrayList<>();

    /** The ids of the operations that the last native time-out around steps has left, and that a replay would hold. */
    private List<String> timedOut = List.of();

    /** The id of the first operation that the past lacks. */
    private Optional<String> firstNew = Optional.empty();

    /** The last outcome that was not noted, since it only repeats the past, until a noted event has followed it. */
    private Optional<RunEvent> repeatedOutcome = Optional.empty();

    /** True if a late beginning was repeated since the last noted event. The next noted one then stays late in its place. */
    private boolean hasRepeatedTimer;

    private long notedAge;
    private int decisions;
    private int savedDecisions;
    private boolean isStopped;
    private boolean isAfterFailure;

    RunRecorder(RunHost host, RunPast past, OpenOperations open) {
        this.host = host;
        this.past = past;
        this.open = open;
        this.begunAt = host.threads().nanoTime();
    }

    /** Returns the age of the run in milliseconds. */
    long age() {
        return TimeUnit.NANOSECONDS.toMillis(host.threads().nanoTime() - begunAt);
    }

    boolean isEmpty() {
        return last.isEmpty();
    }

    long ageOfLastEvent() {
        return last.map(RunEvent::age).orElse(0L);
    }

    boolean follows(Kind kind) {
        return last.filter(event -> event.kind() == kind).isPresent();
    }

    void begin(RunOperation operation, Thread handler) {
        operation.begunAt = age();
        List<RunOperation> rivals = open.rivalsOf(operation);
        boolean followsTimer = rivals.size() == 1 && hasRunAlone(rivals.get(0));
        boolean isLoose = !operation.thread.equals(handler)
                && !(followsTimer && !rivals.get(0).thread.equals(handler));
        if (followsTimer && !isLoose) {
            timedOut = List.of(rivals.get(0).id);
        }
        if (!operation.kind.isWait()) {
            caught.stream()
                    .filter(retry -> !retry.step.name.equals(operation.name))
                    .forEach(this::keep);
            caught.clear();
        }
        String outer = operation.outer.isEmpty() ? "" : operation.outer.get(0).id;
        String prompter = repeatedOutcome
                .filter(outcome -> !hasRepeatedTimer && age() - outcome.age() < RunPast.TIMER_MILLIS)
                .map(RunEvent::operation)
                .orElse("");
        note(eventOf(Kind.BEGIN, operation.id, age(), outer, isLoose, prompter, ""), followsTimer && !isLoose);
        if (firstNew.isEmpty() && !past.hasBegun(operation.id)) {
            firstNew = Optional.of(operation.id);
        } else if (firstNew.isPresent() && past.mayBeginAgain(operation.id) && !isStopped) {
            unsent.add(eventOf(Kind.BEGIN, operation.id, notedAge, outer, isLoose, firstNew.get(), ""));
        }
    }

    private static RunEvent eventOf(
            Kind kind, String id, long age, String outer, boolean isLoose, String counts, String error) {
        return new RunEvent(kind, id, age, outer, isLoose, RunEvent.Role.UNKNOWN, false, counts, error);
    }

    private boolean hasRunAlone(RunOperation step) {
        return step.kind == RunOperation.Kind.STEP
                && last.filter(event -> event.kind() == Kind.BEGIN
                                && event.operation().equals(step.id)
                                && age() - event.age() >= RunPast.TIMER_MILLIS)
                        .isPresent();
    }

    private void keep(Retry retry) {
        kept.add(retry);
        note(
                eventOf(
                        Kind.KEEP,
                        retry.step.id,
                        age(),
                        "",
                        false,
                        retry.counts,
                        StepFailures.textOfRetry(retry.error)),
                true);
    }

    /** Returns whether all noted events came before what a thread does now. */
    boolean isBeyondPast(Thread thread) {
        return beyondPast.contains(thread);
    }

    void handOver(RunOperation operation) {
        if (operation.kind.isWait() && past.closingOf(operation.id).isEmpty()) {
            beyondPast.add(operation.thread);
        }
        operation.failure.ifPresent(thrownByOperations::add);
        operation
                .failure
                .filter(any -> operation.keepsFailure)
                .flatMap(StepFailures::retryIn)
                .ifPresent(error -> (past.keepOf(operation.id).isPresent() ? kept : caught)
                        .add(new Retry(operation, error, open.innerCounts(operation))));
        boolean decides = (operation.kind.isWait() || operation.failure.isPresent())
                && !open.rivalsOf(operation).isEmpty();
        note(
                eventOf(operation.failure.isPresent() ? Kind.FAIL : Kind.END, operation.id, age(), "", false, "", ""),
                decides);
        if (operation.failure.isEmpty()) { // later replays know a stored step by its last try
            past.unclosedRetryOf(operation.id)
                    .ifPresent(id -> note(eventOf(Kind.END, id, age(), "", false, "", ""), false));
        }
    }

    void cancel(RunOperation operation) {
        if (!follows(Kind.CANCEL)) {
            cancels = new ArrayList<>();
        }
        cancels.add(operation.id);
        if (operation.kind == RunOperation.Kind.STEP) {
            timedOut = cancels;
        }
        note(eventOf(Kind.CANCEL, operation.id, age(), "", false, open.innerCounts(operation), ""), true);
    }

    void skip(String id) {
        note(eventOf(Kind.SKIP, id, age(), "", false, "", ""), false);
    }

    private void note(RunEvent event, boolean decides) {
        boolean followsQuiet = last.isPresent() && event.age() - ageOfLastEvent() >= RunPast.TIMER_MILLIS;
        last = Optional.of(event);
        isAfterFailure = event.kind() == Kind.FAIL || (isAfterFailure && event.kind() == Kind.BEGIN);
        if (past.happen(event) && !isStopped) {
            unsent.add(event);
            notedAge = event.age();
            repeatedOutcome = Optional.empty();
            hasRepeatedTimer = false;
            decisions += decides ? 1 : 0;
        } else if (event.kind() == Kind.BEGIN) {
            hasRepeatedTimer |= followsQuiet;
        } else if (event.kind() == Kind.END || event.kind() == Kind.FAIL) {
            repeatedOutcome = last;
        }
    }

    /** Gives the new events to the host, and returns a receipt for {@link #saved}. */
    int send() {
        if (!unsent.isEmpty()) {
            host.note(List.copyOf(unsent));
            unsent.clear();
        }
        return decisions;
    }

    void saved(int receipt) {
        savedDecisions = Math.max(savedDecisions, receipt);
    }

    boolean hasUnsavedDecision() {
        return savedDecisions < decisions;
    }

    /** Notes nothing further. The failures and cancels that have ended the handler bind no later attempt. */
    void stop() {
        isStopped = true;
        while (!unsent.isEmpty()
                && (unsent.getLast().kind() == Kind.FAIL || unsent.getLast().kind() == Kind.CANCEL)) {
            String id = unsent.removeLast().operation();
            timedOut = timedOut.stream().filter(other -> !other.equals(id)).toList();
        }
        if (follows(Kind.BEGIN)) {
            timedOut = List.of(); // a time-out concerns the operation that has just begun
        }
    }

    /** Returns whether an error stems from an operation, and only beginnings have followed the last failure. */
    boolean isFailingWith(Throwable thrown) {
        return isAfterFailure && StepFailures.causesOf(thrown).stream().anyMatch(thrownByOperations::contains);
    }

    /** Skips the steps whose error or time-out ends the attempt after all, so that the next one runs them. Returns whether there are any. */
    boolean skipCausesOf(Throwable thrown) {
        List<Throwable> causes = StepFailures.causesOf(thrown);
        List<String> ids = new ArrayList<>();
        kept.stream().filter(retry -> causes.contains(retry.error)).forEach(retry -> ids.add(retry.step.id));
        if (causes.stream().noneMatch(thrownByOperations::contains)) {
            if (!kept.isEmpty() && StepFailures.retryIn(thrown).isPresent()) {
                ids.add(kept.get(kept.size() - 1).step.id);
            }
            if (causes.stream().anyMatch(TimeoutException.class::isInstance)) {
                ids.addAll(timedOut);
                timedOut.stream().flatMap(past::cancelledInside).forEach(ids::add);
            }
        }
        ids.forEach(id -> unsent.add(eventOf(Kind.SKIP, id, age(), "", false, "", "")));
        return !ids.isEmpty();
    }
}
