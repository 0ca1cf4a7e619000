package io.unibus.ordinary;

import java.util.Set;
import java.util.stream.Stream;

/**
 * A known way in which a handler is wrong.
 *
 * @param symptoms those that its jobs may show
 * @param isCertain whether they must show one; otherwise the timing decides
 */
record Difference(Cause cause, Set<Symptom> symptoms, boolean isCertain, Set<Setup> setups) {
    Difference {
        if (!cause.remains && (setups.contains(Setup.NOW) || symptoms.contains(Symptom.STALLS_NOW))) {
            throw new IllegalArgumentException(cause + " is no known limit of this tree");
        }
    }

    static Difference always(Cause cause, Symptom... symptoms) {
        return new Difference(cause, Set.of(symptoms), true, Set.of());
    }

    static Difference sometimes(Cause cause, Symptom... symptoms) {
        return new Difference(cause, Set.of(symptoms), false, Set.of());
    }

    Difference on(Setup... chosen) {
        return new Difference(cause, symptoms, isCertain, Set.of(chosen));
    }

    /** Chooses each setup whose jobs begin under today's rules, and some others. */
    Difference todayAndOn(Setup... others) {
        Stream<Setup> today = Stream.of(Setup.values()).filter(setup -> setup.first.hasTodaysRules());
        return on(Stream.concat(today, Stream.of(others)).toArray(Setup[]::new));
    }
}
