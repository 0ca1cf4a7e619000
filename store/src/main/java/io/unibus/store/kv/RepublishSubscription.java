package io.unibus.store.kv;

import java.util.function.Consumer;

/**
 * Receives the entries that the stream of a bucket republishes, in the order of one server. Entries are missed while
 * there is no connection.
 */
public interface RepublishSubscription extends AutoCloseable {
    /**
     * Subscribes on the present connection, unless it has done so already. The subscription is in effect once the
     * server has answered any later request on that connection.
     *
     * <p>It does not flush the connection: the client library takes several concurrent flushes, as several followers
     * would make them, for a dead connection and drops it.
     *
     * @param sink receives the entries one at a time, from one thread
     * @throws io.unibus.store.errors.StoreUnavailableException when there is no connection now
     */
    Session attach(Consumer<BucketEntry> sink);

    /**
     * Returns the present session with a server. @throws io.unibus.store.errors.StoreUnavailableException when there is no
     * connection now
     */
    Session session();

    /** Returns whether entries have arrived in this process that the sink has not finished with. Does not block. */
    boolean hasBacklog();

    @Override
    void close();

    /** An uninterrupted session with one server. Entries may have been missed between two different sessions. */
    record Session(Object connection, String serverId, long reconnects) {}
}
