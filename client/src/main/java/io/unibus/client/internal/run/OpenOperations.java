package io.unibus.client.internal.run;

import io.unibus.client.internal.run.RunOperation.Kind;
import io.unibus.client.internal.run.RunOperation.State;
import io.unibus.client.job.JobFailureException;
import io.unibus.client.job.StepOption;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.Stream;

/** The open operations of one run, and the counts from which their stored names derive. Guarded by its {@link RunOrder}. */
final class OpenOperations {
    private final Map<String, Integer> counts = new HashMap<>();
    private final Map<String, RunOperation> open = new LinkedHashMap<>();

    /** The steps that threw, for as long as another try can take over their inner steps. */
    private final Map<String, RunOperation> failed = new HashMap<>();

    private int begun;

    RunOperation add(
            String service, String name, Kind kind, List<RunOperation> outer, StepOption option, boolean isLoose) {
        // A name that was used inside a step belongs to that step until it ends.
        if (open.containsKey(name)
                || all().anyMatch(operation -> operation.inner.containsKey(name) && !outer.contains(operation))) {
            throw JobFailureException.permanent(
                    "step-overlap",
                    "two steps named '" + name + "' overlap, so a replay could swap them: give each its own name");
        }
        if (kind.isWait() && kind != Kind.PAUSE && outer.stream().anyMatch(step -> step.hasTimeOut)) {
            throw JobFailureException.permanent(
                    "step-overlap",
                    "'" + name
                            + "' waits inside a step with a time-out, which no replay could measure: race it against a sleep");
        }
        RunOperation earlier = failed.remove(name);
        if (earlier != null) {
            counts.putAll(earlier.inner);
        }
        if (countOf(name) > 0) {
            StepLog.repeatedName(service, name);
        }
        String stored = StepNames.stored(name, countOf(name) + 1);
        RunOperation operation = new RunOperation(
                name, kind == Kind.PAUSE ? StepNames.ofPause(stored) : stored, kind, ++begun, outer, option, isLoose);
        open.put(name, operation);
        return operation;
    }

    /** @param isCounted whether the next use of its name is a new one, which it never is after a pause */
    void remove(RunOperation operation, boolean isCounted) {
        open.remove(operation.name);
        if (isCounted && operation.kind != Kind.PAUSE) {
            operation.inner.clear();
            setCount(operation, operation.name, countOf(operation.name) + 1);
        } else if (!operation.inner.isEmpty()) {
            failed.put(operation.name, operation);
        }
    }

    /** Closes an operation with an error for its thread, unless it is closed. Its name does not count as used. */
    void refuse(RunOperation operation, RuntimeException error) {
        refuse(operation, error, /* isCounted= */ false);
    }

    void refuse(RunOperation operation, RuntimeException error, boolean isCounted) {
        if (operation.state != State.CLOSED) {
            remove(operation, isCounted);
            operation.refusal = Optional.of(error);
            operation.release(State.CLOSED);
        }
    }

    /** Returns them in the order in which they began. */
    Stream<RunOperation> all() {
        return open.values().stream();
    }

    Stream<RunOperation> in(State state) {
        return all().filter(operation -> operation.state == state);
    }

    Optional<RunOperation> named(String name) {
        return Optional.ofNullable(open.get(name));
    }

    List<RunOperation> inside(RunOperation step) {
        return all().filter(operation -> operation.outer.contains(step)).toList();
    }

    /** Returns at most two of the other operations that are not around one. */
    List<RunOperation> rivalsOf(RunOperation operation) {
        return all().filter(other -> !other.equals(operation) && !operation.outer.contains(other))
                .limit(2)
                .toList();
    }

    /** Returns the operation that has no rival, and none inside it. */
    Optional<RunOperation> lone() {
        return all().reduce((earlier, later) -> later)
                .filter(last -> rivalsOf(last).isEmpty());
    }

    /** Returns the polls that are under way, and the steps that run without an open operation inside them. */
    Stream<RunOperation> working() {
        return in(State.STARTED)
                .filter(operation -> !operation.endsRun && inside(operation).isEmpty());
    }

    boolean hasWork() {
        return working().findAny().isPresent();
    }

    /** Returns the note for a replay, which skips the inner operations of a step, and needs their counts to name later ones. */
    String innerCounts(RunOperation step) {
        StringJoiner note = new StringJoiner("\n");
        step.inner.keySet().forEach(name -> note.add(StepNames.formatCount(name, countOf(name))));
        return note.toString();
    }

    void skipInner(RunOperation step, String note) {
        StepNames.parseCounts(note).forEach((name, count) -> {
            step.inner.putIfAbsent(name, countOf(name));
            setCount(step, name, count);
        });
    }

    int countOf(String name) {
        return counts.getOrDefault(name, 0);
    }

    private void setCount(RunOperation operation, String name, int count) {
        int before = countOf(name);
        operation.outer.forEach(outer -> outer.inner.putIfAbsent(name, before));
        failed.values().removeIf(step -> step.inner.containsKey(name));
        counts.put(name, Math.max(before, count));
    }
}
