package io.unibus.embeddednats;

import java.io.IOException;

/**
 * Is called at the moments when no child uses the store, so that it can check or move the store's files. The directories are locked.
 * It runs on the supervisor's thread, so no child starts before it returns.
 */
public interface StoreListener {
    /**
     * Called when a child is about to be started.
     *
     * @throws IOException when no child may use the store now; that counts as a failed start, with this message
     */
    default void beforeStart() throws IOException {}

    /**
     * Called when a child has ended, for whatever reason.
     *
     * @param wasOrderly whether it had been ready, and has closed its store
     */
    default void afterEnd(boolean wasOrderly) {}
}
