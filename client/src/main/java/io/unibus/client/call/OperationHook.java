package io.unibus.client.call;

import java.util.Optional;

/** Observes each outgoing and incoming call and job of a client, for logs, metrics and traces. It must be thread-safe. */
@FunctionalInterface
public interface OperationHook {
    /**
     * Called when an operation is about to start, on the thread of the caller or of the handler. An exception fails the
     * operation before it starts.
     *
     * @return the listener for the end of this operation
     */
    EndListener begin(BusOperation operation);

    /** Learns how one operation has ended. */
    @FunctionalInterface
    interface EndListener {
        /**
         * Called when the operation has ended. It runs once, on the thread that ran {@link OperationHook#begin}. Only an
         * outgoing call may end on another thread. An exception is logged, and does not change the outcome.
         */
        void onEnd(Optional<Throwable> failure);
    }
}
