package io.unibus.gateway.service;

/** The place of one call or job at one program. Thread-safe. */
public interface ServiceSlot {
    /** Ends the program's offer now, so that it gets nothing further. */
    void withdraw();

    /** Keeps one slot of the program empty, and returns the action that ends this. A handler may outlive its lost work. */
    Runnable block();

    /** Lets another job have this slot, or takes it back even if none is free. */
    void setLent(boolean isLent);

    /** Takes a lent slot back if the program has a free one. Otherwise returns false, and runs an action when it may have one. */
    boolean reclaim(Runnable onFree);

    /** Sets the action for when other work gets this slot, if the program has no other. The action must not block. */
    void onDisplacement(Runnable action);

    /** Sets the action for the end of the program's offer, or runs it here if that has come. */
    void onWithdrawal(Runnable action);
}
