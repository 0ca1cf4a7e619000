package io.unibus.gateway.port.http;

import io.unibus.client.CallException;
import io.unibus.client.call.CallRequest;
import io.unibus.client.call.InstanceInfo;
import io.unibus.client.call.OutgoingCall;
import io.unibus.client.call.ServiceInfo;
import io.unibus.gateway.loopback.HttpProblem;
import io.unibus.gateway.port.RemotePort;
import java.net.ProtocolException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Gives a request to an instance of a port. It tries another only if the request has not reached a server. Thread-safe. */
final class RequestRouter {
    /** An instance that changes its node is back within this time. */
    private static final Duration RECONNECT_TIME = Duration.ofSeconds(5);

    /** A call that an instance has taken, with the first part of its reply. */
    static final class Taken {
        final OutgoingCall call;
        private final byte[] first;

        private Taken(OutgoingCall call, byte[] first) {
            this.call = call;
            this.first = first;
        }

        /** Waits for the head. An empty part before it only asks for the body of the request. */
        ResponseHead awaitHead() throws ProtocolException {
            return ResponseHead.decode(first.length > 0 ? first : HeadCodec.nextPart(call));
        }
    }

    private final RemotePort port;
    private final boolean balances;
    private final Duration slotLimit;

    RequestRouter(RemotePort port, boolean balances, Duration slotLimit) {
        this.port = port;
        this.balances = balances;
        this.slotLimit = slotLimit;
    }

    /**
     * Waits until an instance has taken a request.
     *
     * @param over cancels the call when it completes
     */
    Taken open(RequestHead head, CompletableFuture<?> over) {
        byte[] part = head.encode();
        Function<CallRequest, Taken> attempt = request -> {
            OutgoingCall call =
                    port.room().call(request.bytes(HeadCodec.TYPE, part).halfClose());
            var unused = over.thenRun(call::cancel);
            if (request.waitsForWorker().orElse(false)) {
                awaitSlot(call);
            }
            return new Taken(call, HeadCodec.nextPart(call));
        };
        return balances ? atAnyInstance(attempt) : port.atPinnedInstance(attempt);
    }

    private Taken atAnyInstance(Function<CallRequest, Taken> attempt) {
        long start = System.nanoTime();
        while (true) {
            try {
                return inFreeSlot(port.toAnyInstance(), attempt);
            } catch (CallException e) {
                if (e.code().equals(HttpPortExposure.UNREACHABLE)) {
                    return atRunningServer(attempt).orElseThrow(() -> e);
                }
                if (!e.code().equals(CallException.NO_WORKER)
                        || System.nanoTime() - start > RECONNECT_TIME.toNanos()
                        || instances().isEmpty()) {
                    throw port.explain(e);
                }
            }
        }
    }

    /** Tries each instance by name. One whose server is down has the fewest open calls, so it would be chosen again. */
    private Optional<Taken> atRunningServer(Function<CallRequest, Taken> attempt) {
        List<String> instances = new ArrayList<>(instances());
        Collections.shuffle(instances);
        for (String instance : instances) {
            try {
                return Optional.of(inFreeSlot(port.toAnyInstance().instance(instance), attempt));
            } catch (CallException e) {
                if (e.ran() != CallException.Ran.NO && !e.code().equals(HttpPortExposure.UNREACHABLE)) {
                    throw e;
                }
            }
        }
        return Optional.empty();
    }

    private List<String> instances() {
        CallRequest request = port.toAnyInstance();
        return port.room().present().stream()
                .filter(instance -> request.workers().contains(instance.endpoint()))
                .filter(instance ->
                        instance.services().stream().map(ServiceInfo::name).anyMatch(request.service()::equals))
                .map(InstanceInfo::id)
                .toList();
    }

    /** Waits only for instances that are busy: a client should learn at once that there is none. */
    private static Taken inFreeSlot(CallRequest request, Function<CallRequest, Taken> attempt) {
        try {
            return attempt.apply(request.waitForWorker(false));
        } catch (CallException e) {
            if (!e.code().equals(CallException.BUSY)) {
                throw e;
            }
            return attempt.apply(request.waitForWorker(true));
        }
    }

    /** Bounds the wait for a slot. A time-out of the call would also end a long response. */
    private void awaitSlot(OutgoingCall call) {
        CountDownLatch readable = new CountDownLatch(1);
        call.whenReadable(readable::countDown);
        try {
            while (!readable.await(slotLimit.toNanos(), TimeUnit.NANOSECONDS)) {
                if (call.worker().isEmpty()) {
                    call.cancel();
                    throw new HttpProblem(
                            504,
                            "no-slot",
                            "No instance had a free slot within " + slotLimit.toSeconds()
                                    + " s: send fewer requests, or start more instances.");
                }
            }
        } catch (InterruptedException e) {
            call.cancel();
            Thread.currentThread().interrupt();
        }
    }
}
