package io.unibus.gateway.session;

import io.unibus.gateway.json.Json;
import io.unibus.gateway.json.JsonMap;
import io.unibus.gateway.view.GatewayException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Takes what a {@link GatewaySession} says to its program. Called on any thread, possibly with a lock, and for one request in
 * order. No method but {@link #beginsAfter} may block.
 */
public interface Outlet {
    /** Tells that a stream is in effect. */
    void open(Json stream);

    /**
     * Tells, before {@link #open}, where a stream of stored messages begins.
     *
     * @param cursor returns the value of {@code after} that begins at the same place. It may ask a node, and may be called here,
     *     since the caller is the request's own thread and holds no lock
     */
    default void beginsAfter(Supplier<String> cursor) {}

    /** Passes the next value of a stream. */
    void item(Json stream, long seq, JsonMap value);

    /** Ends a request that has succeeded. */
    void result(Json id, JsonMap result);

    /** Ends a request that has failed. */
    void error(Json id, GatewayException error);

    /** Tells that the caller of an incoming call sends no more. */
    default void end(Json stream) {}

    /** Tells that an incoming call or job is over without the program's doing. */
    default void cancelled(Json stream, GatewayException error) {}

    /** Returns an event that comes, and never fails, once all that was said so far has left the memory. */
    CompletableFuture<Boolean> written();

    /** Returns whether so much waits to be written that items and new work must wait for {@link GatewaySession#resume}. */
    default boolean isCongested() {
        return false;
    }

    /** Returns whether requests may name local files. Only a program that runs as the gateway's user may. */
    default boolean mayNamePaths() {
        return false;
    }
}
