package io.unibus.ordinary;

import java.util.Optional;

/** This tree, and the last release, whose workers share queues with it during an upgrade. */
enum Version {
    RELEASE("0.7.0", "54e4ab6f"),
    THIS_TREE("now", "");

    final String title;

    private final String commit;

    Version(String title, String commit) {
        this.title = title;
        this.commit = commit;
    }

    Optional<String> commit() {
        return Optional.of(commit).filter(text -> !text.isEmpty());
    }
}
