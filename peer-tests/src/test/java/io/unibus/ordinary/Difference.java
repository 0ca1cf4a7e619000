package io.unibus.ordinary;

import java.util.Set;

/**
 * A known way in which a handler is not right.
 *
 * @param symptoms those that its jobs may show
 * @param isCertain whether they must show one if a single version runs them; otherwise the timing decides
 */
record Difference(Cause cause, Set<Symptom> symptoms, boolean isCertain) {
    Difference {
        if (!cause.affects(Version.RELEASE) && symptoms.stream().anyMatch(symptom -> symptom.grade == Grade.WRONG)) {
            throw new IllegalArgumentException(cause + " must not make a handler wrong that was right");
        }
    }

    static Difference always(Cause cause, Symptom... symptoms) {
        return new Difference(cause, Set.of(symptoms), true);
    }

    static Difference sometimes(Cause cause, Symptom... symptoms) {
        return new Difference(cause, Set.of(symptoms), false);
    }
}
