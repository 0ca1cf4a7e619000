package io.unibus.ordinary;

import java.util.Optional;

/** This tree, and the releases whose parked jobs it finishes. */
enum Version {
    RELEASE_0_5("e022c526"),
    RELEASE_0_6("7a975587"),
    RELEASE_0_7("54e4ab6f"),
    THIS_TREE("");

    private final String commit;

    Version(String commit) {
        this.commit = commit;
    }

    Optional<String> commit() {
        return Optional.of(commit).filter(text -> !text.isEmpty());
    }

    /** Returns whether its runs follow the same rules as those of this tree. */
    boolean hasTodaysRules() {
        return compareTo(RELEASE_0_7) >= 0;
    }
}
