package io.unibus.client.internal.room;

import io.unibus.client.CallException;
import io.unibus.client.call.BusOperation;
import io.unibus.client.call.IncomingCall;
import io.unibus.client.call.OperationHook;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.client.job.IncomingJob;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Subject;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;

/** One operation, with the means to tell a hook of its beginning and its end. */
record HookedOperation(
        OperationKind kind,
        Subject room,
        String service,
        Map<String, String> headers,
        Optional<Endpoint> peer,
        Optional<String> jobId,
        OptionalInt attempt)
        implements BusOperation {

    /** The code that a hook surrounds. */
    interface Action<T, E extends Exception> {
        T run() throws E;
    }

    static HookedOperation outgoing(OperationKind kind, Subject room, String service, Map<String, String> headers) {
        return new HookedOperation(
                kind, room, service, new HashMap<>(headers), Optional.empty(), Optional.empty(), OptionalInt.empty());
    }

    static HookedOperation of(Subject room, IncomingCall call) {
        return new HookedOperation(
                OperationKind.SERVE,
                room,
                call.service(),
                Map.copyOf(call.headers()),
                Optional.of(call.caller().endpoint()),
                Optional.empty(),
                OptionalInt.empty());
    }

    static HookedOperation of(Subject room, IncomingJob job) {
        return new HookedOperation(
                OperationKind.WORK,
                room,
                job.service(),
                Map.copyOf(job.headers()),
                Optional.of(job.submitter()),
                Optional.of(job.id()),
                OptionalInt.of(job.attempt()));
    }

    /** Runs an action that is the whole operation. */
    <T, E extends Exception> T run(OperationHook hook, Action<T, E> action) throws E {
        OperationHook.EndListener end = begin(hook);
        T result = endIfFails(end, action);
        end.onEnd(Optional.empty());
        return result;
    }

    /** Runs a handler, which returns the reason if it was cancelled meanwhile. */
    void handle(OperationHook hook, Action<Optional<CallException>, Exception> handler) throws Exception {
        OperationHook.EndListener end = begin(hook);
        end.onEnd(endIfFails(end, handler).map(Throwable.class::cast));
    }

    /** Starts an operation that reports its own end later. */
    <T> T start(OperationHook hook, Function<OperationHook.EndListener, T> starter) {
        OperationHook.EndListener end = begin(hook);
        return endIfFails(end, () -> starter.apply(end));
    }

    private OperationHook.EndListener begin(OperationHook hook) {
        OperationHook.EndListener end = hook.begin(this);
        return failure -> {
            try {
                end.onEnd(failure);
            } catch (RuntimeException e) {
                ClientLog.warn("the hook has failed at the end of " + this + ": " + e);
            }
        };
    }

    private static <T, E extends Exception> T endIfFails(OperationHook.EndListener end, Action<T, E> action) throws E {
        try {
            return action.run();
        } catch (Exception | Error e) {
            end.onEnd(Optional.of(e));
            throw e;
        }
    }

    /** Leaves out the headers, which may hold secrets. */
    @Override
    public String toString() {
        return kind + " " + service + " in " + room;
    }
}
