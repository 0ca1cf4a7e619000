package io.unibus.replay;

/** The releases whose waiting jobs {@link BranchesIT} lets this tree finish. */
enum BranchRelease {
    V0_4("7d03c53", 100),
    V0_5("e022c526", 100),
    V0_6("7a975587", 300),
    V0_7("54e4ab6f", 300);

    /** The only one whose library must work with this gateway, and whose workers must work beside those of this tree. */
    static final BranchRelease LAST = V0_7;

    final String commit;

    /** The number of handlers that are right with it, and must stay so. */
    final int seeds;

    BranchRelease(String commit, int seeds) {
        this.commit = commit;
        this.seeds = seeds;
    }

    Family familyOf(long seed) {
        return switch (this) {
            case V0_4 -> Family.RELEASE_0_4;
            case V0_5 -> Family.RELEASE_0_5;
            case V0_6, V0_7 -> seed % 8 == 0 ? Family.RELEASE_0_6_TIMERS : Family.RELEASE_0_6;
        };
    }

    /** Returns whether a handler can be right with it by more than chance. */
    boolean admits(BranchOp handler) {
        return storesOrder() || handler.find(BranchOp.First.class).findAny().isEmpty();
    }

    /** Returns how many handlers to try, in order to find so many right ones. */
    int candidatesFor(int count) {
        return storesOrder() ? count * 5 / 4 : 2 * count - 1;
    }

    /** Returns whether it stores the order of a run's events, and so the winners of races. */
    private boolean storesOrder() {
        return compareTo(V0_6) >= 0;
    }
}
