package io.unibus.client.internal.run;

import io.unibus.client.internal.run.StepUse.Kind;
import io.unibus.client.internal.run.StepUse.State;
import io.unibus.client.job.JobFailureException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.Stream;

/** The open uses of one run, and the counts from which their stored names derive. Guarded by its {@link RunOrder}. */
final class OpenUses {
    private final Map<String, Integer> counts = new HashMap<>();
    private final Map<String, StepUse> open = new LinkedHashMap<>();

    /** The steps that threw, for as long as another try can take over their inner steps. */
    private final Map<String, StepUse> failed = new HashMap<>();

    /** The steps that threw and that a replay would run again, by their stored names. */
    private final Map<String, StepUse> repeatable = new LinkedHashMap<>();

    private int begun;

    StepUse add(String service, String name, Kind kind, List<StepUse> outer) {
        // A name that was used inside a step belongs to that step until it ends.
        if (open.containsKey(name) || all().anyMatch(use -> use.inner.containsKey(name) && !outer.contains(use))) {
            throw JobFailureException.permanent(
                    "step-overlap",
                    "two steps named '" + name + "' overlap, so a replay could swap them: give each its own name");
        }
        if (kind.isWait() && outer.stream().anyMatch(step -> step.hasTimeOut)) {
            throw JobFailureException.permanent(
                    "step-overlap",
                    "'" + name
                            + "' waits inside a step with a time-out, which no replay could measure: race it against a sleep");
        }
        if (kind.isWait() && !repeatable.isEmpty()) {
            StepLog.waitAfterFailure(service, repeatable.keySet().iterator().next());
        }
        StepUse earlier = failed.remove(name);
        if (earlier != null) {
            counts.putAll(earlier.inner);
        }
        if (countOf(name) > 0) {
            StepLog.repeatedName(service, name);
        }
        StepUse use = new StepUse(name, StepNames.stored(name, countOf(name) + 1), kind, ++begun, outer);
        open.put(name, use);
        return use;
    }

    /** @param isCounted whether the next use of its name is a new one */
    void remove(StepUse use, boolean isCounted) {
        open.remove(use.name);
        if (isCounted) {
            use.inner.clear();
            setCount(use, use.name, countOf(use.name) + 1);
            repeatable.values().removeIf(step -> step.stored.equals(use.stored) || step.outer.contains(use));
        } else if (!use.inner.isEmpty()) {
            failed.put(use.name, use);
        }
        if (use.kind == Kind.STEP && use.failure.isPresent() && !use.keepsFailure) {
            repeatable.put(use.stored, use);
        }
    }

    /** Returns them in the order in which they began. */
    Stream<StepUse> all() {
        return open.values().stream();
    }

    Stream<StepUse> in(State state) {
        return all().filter(use -> use.state == state);
    }

    Optional<StepUse> named(String name) {
        return Optional.ofNullable(open.get(name));
    }

    List<StepUse> inside(StepUse step) {
        return all().filter(use -> use.outer.contains(step)).toList();
    }

    /** Returns at most two of the other uses that are not around one. */
    List<StepUse> rivalsOf(StepUse use) {
        return all().filter(other -> !other.equals(use) && !use.outer.contains(other))
                .limit(2)
                .toList();
    }

    /** Returns whether a look is under way, or a step runs without an open use inside it. */
    boolean hasWork() {
        return in(State.STARTED).anyMatch(use -> !use.endsRun && inside(use).isEmpty());
    }

    /** Returns the note for a replay, which skips the inner uses of a step, and needs their counts to name later ones. */
    String innerCounts(StepUse step) {
        StringJoiner note = new StringJoiner("\n");
        step.inner.keySet().forEach(name -> note.add(StepNames.formatCount(name, countOf(name))));
        return note.toString();
    }

    void skipInner(StepUse step, String note) {
        StepNames.parseCounts(note).forEach((name, count) -> {
            step.inner.putIfAbsent(name, countOf(name));
            setCount(step, name, count);
        });
    }

    int countOf(String name) {
        return counts.getOrDefault(name, 0);
    }

    private void setCount(StepUse use, String name, int count) {
        int before = countOf(name);
        use.outer.forEach(outer -> outer.inner.putIfAbsent(name, before));
        failed.values().removeIf(step -> step.inner.containsKey(name));
        counts.put(name, Math.max(before, count));
    }
}
