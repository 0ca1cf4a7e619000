package io.unibus.cluster;

import io.unibus.client.UnibusClient;
import java.time.Duration;

/** One kind of work that the peers of a {@link PeerWorkload} do during faults, with the check of its promises. Thread-safe. */
interface PeerTraffic {
    /**
     * Does one piece of work as a peer. Each peer calls it from one thread.
     *
     * @param peer the index of the peer
     * @param text a content that no other piece has
     * @throws SetbackException when the piece has failed in a way that a fault allows
     */
    void attempt(int peer, String text) throws Exception;

    /** Returns the usual time between two pieces of work of one peer. */
    default Duration pause() {
        return Duration.ofMillis(400);
    }

    /** Sets whether the work must fit through a congested link of 1 Mbit/s. */
    default void setSmall(boolean isSmall) {}

    /** Fails if a promise was broken, and returns the counts in words. The work has stopped, and the cluster is at rest. */
    String judge(UnibusClient latecomer);

    /** Fails if a new cluster, restored from a snapshot that was taken after {@link #judge}, breaks a promise. */
    default void judgeRestored(UnibusClient reader) {}

    /** Ends the threads and sockets of this work, also after a failure. */
    default void close() {}
}
