package io.unibus.client.job;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A step, sleep, spawn or wait that has begun. What can change is guarded by its {@link StepOrder}. */
final class StepUse {
    enum Kind {
        STEP,
        SLEEP,
        SPAWN,
        WAIT,
        QUESTION;

        boolean isWait() {
            return this == SLEEP || this == WAIT || this == QUESTION;
        }

        /** Returns whether the two would race. A job can wait for only one of them, and would miss the other. */
        boolean racesWith(Kind other) {
            return isWait() && other.isWait() && (this != other || this == WAIT);
        }
    }

    final String name;
    final String stored;
    final Kind kind;

    /** Tells it from each other use in its run. */
    final int number;

    /** The steps around it, the innermost first. */
    final List<StepUse> outer;

    /** The names that were used inside it, each with its count before that. */
    final Map<String, Integer> inner = new HashMap<>();

    /** True once it may end the run, so that new steps wait for its answer. */
    boolean isClosed;

    StepUse(String name, String stored, Kind kind, int number, List<StepUse> outer) {
        this.name = name;
        this.stored = stored;
        this.kind = kind;
        this.number = number;
        this.outer = outer;
    }
}
