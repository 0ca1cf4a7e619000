package io.unibus.client.internal.room;

import io.unibus.client.CallException;
import io.unibus.client.call.BusOperation;
import io.unibus.client.call.CallHandler;
import io.unibus.client.call.CallReply;
import io.unibus.client.call.CallRequest;
import io.unibus.client.call.OperationHook;
import io.unibus.client.call.OutgoingCall;
import io.unibus.client.call.ServiceHandle;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.job.JobQueue;
import io.unibus.protocol.Subject;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;

/**
 * The options that a client applies to the calls and jobs of all its rooms.
 *
 * @param callsWait whether a call waits for a worker unless its request says otherwise
 */
public record OperationPolicy(boolean callsWait, Optional<OperationHook> hook) {
    public CallReply request(JoinedRoom room, CallRequest request) {
        if (hook.isEmpty()) {
            return room.calls().request(withDefaults(request));
        }
        HookedOperation call = operationOf(room, request);
        return call.run(hook.get(), () -> room.calls().request(changedBy(call, request)));
    }

    public CompletableFuture<CallReply> requestAsync(JoinedRoom room, CallRequest request, IntPredicate mayHold) {
        if (hook.isEmpty()) {
            return room.calls().requestAsync(withDefaults(request), mayHold);
        }
        HookedOperation call = operationOf(room, request);
        return call.start(hook.get(), end -> {
            CompletableFuture<CallReply> reply = room.calls().requestAsync(changedBy(call, request), mayHold);
            var unused = reply.whenComplete((result, failure) -> end.onEnd(Optional.ofNullable(failure)));
            return reply; // cancelling a dependent future would not cancel the call
        });
    }

    public OutgoingCall open(JoinedRoom room, CallRequest request, boolean finishes) {
        if (hook.isEmpty()) {
            return room.calls().open(withDefaults(request), finishes);
        }
        HookedOperation call = operationOf(room, request);
        return call.start(hook.get(), end -> room.calls().open(changedBy(call, request), finishes, end::onEnd));
    }

    public ServiceHandle serve(JoinedRoom room, ServiceOffer offer, CallHandler handler) {
        if (hook.isEmpty()) {
            return room.calls().serve(offer, handler);
        }
        Subject subject = room.ref().subject();
        CallHandler hooked = call -> HookedOperation.of(subject, call).handle(hook.get(), () -> {
            handler.handle(call);
            return call.isCancelled()
                    ? Optional.of(new CallException(CallException.CANCELLED, "the call has ended before its handler"))
                    : Optional.empty();
        });
        return room.calls().serve(offer, hooked);
    }

    public JobQueue jobs(JoinedRoom room) {
        return hook.isEmpty()
                ? room.jobs()
                : new HookedJobs(room.jobs(), room.ref().subject(), hook.get());
    }

    private static HookedOperation operationOf(JoinedRoom room, CallRequest request) {
        return HookedOperation.outgoing(
                BusOperation.OperationKind.CALL, room.ref().subject(), request.service(), request.headers());
    }

    private CallRequest changedBy(BusOperation operation, CallRequest request) {
        CallRequest changed = withDefaults(request);
        for (Map.Entry<String, String> header : operation.headers().entrySet()) {
            changed = changed.header(header.getKey(), header.getValue());
        }
        return changed;
    }

    private CallRequest withDefaults(CallRequest request) {
        return callsWait && request.waitsForWorker().isEmpty() ? request.waitForWorker(true) : request;
    }
}
