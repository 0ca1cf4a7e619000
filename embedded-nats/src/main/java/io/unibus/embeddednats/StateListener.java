package io.unibus.embeddednats;

/**
 * Receives every change of a server's state, in order, on the supervisor's thread. It must return soon, and must
 * neither stop nor suspend the server.
 */
@FunctionalInterface
public interface StateListener {
    /**
     * Called when the server's state has changed.
     *
     * @param reason the cause, as text for operators; empty when the state explains itself
     */
    void changed(ServerState state, String reason);
}
