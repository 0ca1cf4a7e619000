package io.unibus.benchmarks;

import java.util.EnumSet;
import java.util.Set;

/** The ways in which a user reaches a queue. */
enum FeatureInterface {
    JAVA("Java"),
    PYTHON("Python"),
    TYPESCRIPT("TypeScript"),
    HTTP("HTTP"),
    COMMANDS("commands"),
    PAGE("page");

    private final String label;

    FeatureInterface(String label) {
        this.label = label;
    }

    String label() {
        return label;
    }

    /** Returns the library whose probe drives this interface, and runs its jobs. */
    FeatureInterface library() {
        return compareTo(TYPESCRIPT) > 0 ? TYPESCRIPT : this;
    }

    Set<FeatureInterface> through(FeatureInterface last) {
        return EnumSet.range(this, last);
    }
}
