package io.unibus.embeddednats;

/**
 * Is called at the moments when no child uses the store, so that it can check or move the store's files. The directories are locked.
 * It runs on the supervisor's thread, so no child starts before it returns. It must not throw.
 */
public interface StoreListener {
    /** Called when a child is about to be started. */
    default void beforeStart() {}

    /**
     * Called when a child has ended, for whatever reason.
     *
     * @param wasOrderly whether it had been ready, and has closed its store
     */
    default void afterEnd(boolean wasOrderly) {}
}
