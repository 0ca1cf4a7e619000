package io.unibus.store;

/** The number of rounds of tests that repeat one case with other random choices, or run one race again. */
public final class Rounds {
    private static final int FACTOR = Integer.getInteger("unibus.store.rounds.factor", 1);

    private Rounds() {}

    /** Returns the usual number, multiplied by {@code -Dunibus.store.rounds.factor}. */
    public static int of(int usual) {
        return usual * FACTOR;
    }
}
