package io.unibus.client.internal.relay;

import java.util.concurrent.CompletableFuture;

/** An incoming job whose outcome is stored after its handler has returned. */
public interface SettlingJob {
    /** Returns the event that its outcome is stored, or never will be. That comes with a lock, so its actions must not wait. */
    CompletableFuture<Boolean> settled();
}
