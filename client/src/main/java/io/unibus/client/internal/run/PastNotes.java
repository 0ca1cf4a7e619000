package io.unibus.client.internal.run;

import io.unibus.client.internal.run.RunEvent.Kind;
import io.unibus.client.internal.run.RunEvent.Role;
import io.unibus.client.internal.run.error.StoredErrors;
import io.unibus.client.job.JobFailureException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Reads the events of a job's earlier runs, and holds those that still count. Guarded by its {@link RunOrder}. */
final class PastNotes {
    /** The operations by their ids, in the order of their beginnings. */
    final Map<String, PastOperation> operations = new LinkedHashMap<>();

    final Set<Kind> marks = EnumSet.noneOf(Kind.class);

    /** The ids of the new steps at which replays have diverged. */
    final Set<String> stuckAt = new HashSet<>();

    final Set<String> skipped = new HashSet<>();

    /** No beginning before this place binds, since an old worker may have left its path. */
    int bindsFrom;

    /** The place of the last beginning that a new path has freed. The errors before it stay final. */
    int finalBefore;

    private long[] ages = {};

    /** @param isStored tells whether the step with a name has an outcome in the ledger */
    void read(List<RunEvent> events, Predicate<String> isStored) {
        ages = events.stream().mapToLong(RunEvent::age).toArray();
        for (int place = 0; place < events.size(); place++) {
            read(events.get(place), place);
        }
        dropOverruledErrors(isStored);
    }

    private void read(RunEvent event, int place) {
        switch (event.kind()) {
            case BEGIN -> readBeginning(event, place);
            case END, CANCEL, FAIL -> find(event.operation()).ifPresent(operation -> close(operation, event, place));
            case KEEP ->
                find(event.operation()).ifPresent(step -> addError(step, event.counts(), keptError(event.error())));
            case SKIP -> {
                operations.remove(event.operation());
                skipped.add(event.operation());
            }
            case RETRY, PROBE -> {
                marks.removeAll(Set.of(Kind.RETRY, Kind.PROBE));
                marks.add(event.kind());
                event.counts().lines().flatMap(id -> find(id).stream()).forEach(step -> step.hasFailedAttempt = true);
            }
            case UNDO -> {}
            case PACE -> {
                marks.add(Kind.PACE);
                if (!event.counts().isEmpty()) {
                    stuckAt.add(event.counts());
                }
            }
        }
    }

    private void readBeginning(RunEvent event, int place) {
        if (event.role() == Role.UNKNOWN) {
            bindsFrom = place + 1;
        }
        PastOperation first = operations.putIfAbsent(event.operation(), new PastOperation(event, place));
        if (first == null) {
            marks.clear();
            if (event.role() == Role.BINDS) {
                stuckAt.clear();
            }
        } else if (event.role() != Role.UNKNOWN) {
            first.role = event.role() == Role.FREE ? Role.FREE : first.role;
            first.isLate = false;
            if (event.counts().equals(RunEvent.ACCEPTED)) {
                finalBefore = Math.max(finalBefore, first.from);
            }
        }
    }

    private static void close(PastOperation operation, RunEvent event, int place) {
        if (operation.closing.isEmpty()) {
            operation.to = place;
            operation.closing = Optional.of(event);
            operation.failedTry = FailedTry.read(event.error());
        } else if (event.kind() == Kind.FAIL) {
            operation.hasFailedAgain |= operation.failure().isEmpty();
            addError(operation, event.counts(), event.error());
        }
    }

    /** Completes a failure that has no error, as those of 0.7.0. */
    private static void addError(PastOperation step, String counts, String error) {
        if (step.isClosedBy(Kind.FAIL) && step.failure().isEmpty()) {
            step.setError(counts, error);
        }
    }

    /** Returns the stored error for the text of a {@code keep}; empty if that is malformed. */
    private static String keptError(String text) {
        String[] lines = text.split("\n", 3);
        try {
            return lines.length < 3
                    ? ""
                    : StoredErrors.freeze(JobFailureException.retryAfter(
                            Duration.ofMillis(Long.parseLong(lines[0])), lines[1], lines[2]));
        } catch (IllegalArgumentException e) {
            return "";
        }
    }

    /** Lets the value of a step win over its last error. An old worker has then run that step again, and has taken another path. */
    private void dropOverruledErrors(Predicate<String> isStored) {
        List<PastOperation> failed =
                operations.values().stream().filter(PastOperation::hasError).toList();
        Set<String> overruled = failed.stream()
                .filter(step -> isStored.test(step.name()) && nextTryOf(step).isEmpty())
                .map(PastOperation::name)
                .collect(Collectors.toSet());
        for (PastOperation step : failed) {
            if (overruled.contains(step.name())) {
                step.setError("", "");
                bindsFrom = ages.length;
            }
        }
    }

    Optional<PastOperation> find(String id) {
        return Optional.ofNullable(operations.get(id));
    }

    Optional<PastOperation> nextTryOf(PastOperation operation) {
        String number = operation.id.substring(0, Math.max(0, operation.id.indexOf(' ')));
        return number.matches("[0-9]{1,9}")
                ? find((Integer.parseInt(number) + 1) + " " + operation.name())
                : Optional.empty();
    }

    /**
     * Returns for how many milliseconds an operation was open in its last run. Without a closing, that is until the end of the past. An
     * age that falls belongs to the next run.
     */
    long durationOf(PastOperation operation) {
        int end = Math.min(operation.to, ages.length - 1);
        boolean spansRuns = IntStream.range(operation.from, end).anyMatch(place -> ages[place + 1] < ages[place]);
        return ages[end] - (spansRuns ? 0 : ages[operation.from]);
    }
}
