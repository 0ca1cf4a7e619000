package io.unibus.ordinary;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * A known way in which a handler is wrong.
 *
 * @param symptoms those that its jobs may show
 * @param isCertain whether they must show one; otherwise the timing decides
 */
record Difference(Cause cause, Set<Symptom> symptoms, boolean isCertain, Set<Setup> setups, Set<Language> languages) {
    Difference {
        if (!cause.remains && (setups.contains(Setup.NOW) || symptoms.contains(Symptom.STALLS_NOW))) {
            throw new IllegalArgumentException(cause + " is no known break of this tree");
        }
    }

    static Difference always(Cause cause, Symptom... symptoms) {
        return new Difference(cause, Set.of(symptoms), true, Set.of(), EnumSet.allOf(Language.class));
    }

    static Difference sometimes(Cause cause, Symptom... symptoms) {
        return new Difference(cause, Set.of(symptoms), false, Set.of(), EnumSet.allOf(Language.class));
    }

    Difference on(Setup... chosen) {
        return new Difference(cause, symptoms, isCertain, EnumSet.copyOf(List.of(chosen)), languages);
    }

    Difference in(Language... chosen) {
        return new Difference(cause, symptoms, isCertain, setups, EnumSet.copyOf(List.of(chosen)));
    }
}
