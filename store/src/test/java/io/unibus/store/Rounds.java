package io.unibus.store;

import io.unibus.testsupport.FullTier;

/** The number of rounds of tests that repeat one case with other random choices, or run one race again. */
public final class Rounds {
    private static final int FACTOR = Integer.getInteger("unibus.store.rounds.factor", FullTier.size(1, 4));

    private Rounds() {}

    /** Returns the usual number, multiplied by {@code -Dunibus.store.rounds.factor}, which is 4 in the full tier. */
    public static int of(int usual) {
        return usual * FACTOR;
    }
}
