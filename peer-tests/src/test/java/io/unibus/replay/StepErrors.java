package io.unibus.replay;

import io.unibus.replay.Op.Fate;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The errors that the steps of one job have given to its handler. One is final once its fallback has run. Not thread-safe. */
final class StepErrors {
    private record Given(int step, String error) {}

    /** For each fallback, the step whose error leads to it. */
    private final Map<Integer, Integer> causes = new HashMap<>();

    private final Set<Given> given = new HashSet<>();
    private final Map<Integer, String> latest = new HashMap<>();
    private final Map<Integer, String> finals = new HashMap<>();

    StepErrors(List<Op> handler) {
        Op.find(Op.Try.class, handler)
                .filter(guarded -> !guarded.recovery().equals(guarded.body()))
                .forEach(guarded -> {
                    if (guarded.body().get(0) instanceof Op.Step step && !step.keepsFailure()) {
                        Op.find(Op.Step.class, guarded.recovery())
                                .forEach(fallback -> causes.put(fallback.id(), step.id()));
                    }
                });
    }

    void give(int step, String error) {
        given.add(new Given(step, error));
        latest.put(step, error);
    }

    /** Returns whether a replay may give this error without the step's work. */
    boolean mayRepeat(int step, String error) {
        return given.contains(new Given(step, error))
                && finals.getOrDefault(step, error).equals(error);
    }

    /** Takes the work of a step. A fallback that fails leaves the error before it open. */
    void worked(int step, Fate fate) {
        Integer cause = causes.get(step);
        if (cause != null && (fate == Fate.OK || fate == Fate.LOSE)) {
            finals.put(cause, latest.getOrDefault(cause, ""));
        }
    }

    boolean hasFinalError(int step) {
        return finals.containsKey(step);
    }

    boolean isFinal(String error) {
        return finals.containsValue(error);
    }
}
