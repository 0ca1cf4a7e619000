package io.unibus.ordinary;

import java.util.Set;

/**
 * A known way in which a handler is not right.
 *
 * @param symptoms those that its jobs may show
 */
record Difference(Cause cause, Set<Symptom> symptoms, When when) {
    enum When {
        /** The jobs must show a symptom if a single version runs them. */
        ALWAYS,
        /** The timing decides. */
        SOMETIMES,
        /** Only a setup with {@linkplain Setup#stops stops} has the replay that shows it. */
        IF_REPLAYED
    }

    Difference {
        if (!cause.affects(Version.RELEASE) && symptoms.stream().anyMatch(symptom -> symptom.grade == Grade.WRONG)) {
            throw new IllegalArgumentException(cause + " must not make a handler wrong that was right");
        }
    }

    static Difference always(Cause cause, Symptom... symptoms) {
        return new Difference(cause, Set.of(symptoms), When.ALWAYS);
    }

    static Difference sometimes(Cause cause, Symptom... symptoms) {
        return new Difference(cause, Set.of(symptoms), When.SOMETIMES);
    }

    static Difference ifReplayed(Cause cause, Symptom... symptoms) {
        return new Difference(cause, Set.of(symptoms), When.IF_REPLAYED);
    }

    boolean isCertainIn(Setup setup) {
        return when == When.ALWAYS && !setup.isMixed();
    }

    boolean mayShowIn(Setup setup) {
        return setup.admits(cause) && (when != When.IF_REPLAYED || setup.stops() > 0);
    }
}
