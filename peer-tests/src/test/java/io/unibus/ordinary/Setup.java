package io.unibus.ordinary;

import static io.unibus.ordinary.Version.RELEASE_0_5;
import static io.unibus.ordinary.Version.RELEASE_0_6;
import static io.unibus.ordinary.Version.RELEASE_0_7;
import static io.unibus.ordinary.Version.THIS_TREE;

/** The version of the worker that begins the jobs, and of the one that finishes them after they have parked. */
enum Setup {
    ON_0_7("0.7.0", RELEASE_0_7, RELEASE_0_7),
    NOW("now", THIS_TREE, THIS_TREE),
    FROM_0_5("0.5.0, then now", RELEASE_0_5, THIS_TREE),
    FROM_0_6("0.6.0, then now", RELEASE_0_6, THIS_TREE),
    FROM_0_7("0.7.0, then now", RELEASE_0_7, THIS_TREE);

    final String title;
    final Version first;
    final Version last;

    Setup(String title, Version first, Version last) {
        this.title = title;
        this.first = first;
        this.last = last;
    }
}
