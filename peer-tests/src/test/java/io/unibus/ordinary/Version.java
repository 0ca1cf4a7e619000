package io.unibus.ordinary;

import java.util.Optional;

/** The last two releases and this tree. */
enum Version {
    RELEASE_0_5("e022c526"),
    RELEASE_0_6("7a975587"),
    THIS_TREE("");

    private final String commit;

    Version(String commit) {
        this.commit = commit;
    }

    Optional<String> commit() {
        return Optional.of(commit).filter(text -> !text.isEmpty());
    }
}
