package io.unibus.ordinary;

import static io.unibus.ordinary.Version.RELEASE;
import static io.unibus.ordinary.Version.THIS_TREE;

import java.util.List;
import java.util.stream.Collectors;

/** The versions of the workers that have the jobs in turn. The next one takes over while the jobs wait. */
enum Setup {
    RELEASED(RELEASE),
    NOW(THIS_TREE),
    UPGRADED(RELEASE, THIS_TREE),
    UPGRADED_TWICE(RELEASE, THIS_TREE, RELEASE, THIS_TREE),
    BACK_AND_FORTH(THIS_TREE, RELEASE, THIS_TREE);

    @SuppressWarnings("ImmutableEnumChecker") // made by List.of
    final List<Version> turns;

    Setup(Version... turns) {
        this.turns = List.of(turns);
    }

    String title() {
        return turns.stream().map(version -> version.title).collect(Collectors.joining(" > "));
    }

    boolean isMixed() {
        return turns.size() > 1;
    }

    /** Returns how often a worker lets a job wait after its handler has returned. The handler itself waits for only one change of workers. */
    int stops() {
        return Math.max(0, turns.size() - 2);
    }

    /** Returns whether a cause may show. A job that waits since the release must not suffer from one that only this tree has, unless it looks new. */
    boolean admits(Cause cause) {
        return (cause == Cause.FAILED_LOOP && turns.contains(THIS_TREE))
                || cause.affects(turns.get(0))
                || (cause.affects(RELEASE) && turns.contains(RELEASE));
    }
}
