package io.unibus.gateway.port.http;

import io.unibus.client.CallException;
import io.unibus.client.UnreachableException;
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
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Gives a request to an instance of a port. It tries another only if the request has not reached a server. Thread-safe. */
final class RequestRouter {
    /** An instance that changes its node is back within this time. */
    private static final Duration RECONNECT_TIME = Duration.ofSeconds(5);

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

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

    /** The instance of each open request that has named one. Each request has its own key. */
    private final Map<Object, String> named = new ConcurrentHashMap<>();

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
        long deadline = System.nanoTime() + slotLimit.toNanos();
        Object key = new Object();
        Function<CallRequest, Taken> attempt = request -> {
            if (over.isDone()) {
                throw new CallException(CallException.CANCELLED, "the client has gone");
            }
            OutgoingCall call =
                    port.room().call(request.bytes(HeadCodec.TYPE, part).halfClose());
            request.instance().ifPresent(instance -> named.put(key, instance));
            var unused = over.thenRun(() -> {
                named.remove(key);
                call.cancel();
            });
            if (request.waitsForWorker().orElse(false)) {
                awaitSlot(call, request, deadline);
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
                if (isDeclined(e)) {
                    return atWillingInstance(attempt).orElseThrow(() -> port.explain(e));
                }
                if (!e.code().equals(CallException.NO_WORKER)
                        || System.nanoTime() - start > RECONNECT_TIME.toNanos()
                        || instances().isEmpty()) {
                    throw port.explain(e);
                }
            }
        }
    }

    /** Returns whether an instance has declined a request that another may take. */
    private static boolean isDeclined(CallException failure) {
        return failure.code().equals(HttpPortExposure.UNREACHABLE)
                || failure.code().equals(CallException.NOT_ALLOWED);
    }

    /**
     * Tries each instance by name, since one that declines has the fewest open calls and would be chosen again. It waits for a busy
     * instance only after it has tried all others.
     */
    private Optional<Taken> atWillingInstance(Function<CallRequest, Taken> attempt) {
        Set<String> failed = new HashSet<>();
        Set<String> busy = new HashSet<>();
        while (true) {
            List<String> load = List.copyOf(named.values());
            List<String> left = new ArrayList<>(instances());
            left.removeAll(failed);
            if (left.isEmpty()) {
                return Optional.empty();
            }
            Collections.shuffle(left);
            String next = Collections.min(
                    left,
                    Comparator.<String, Boolean>comparing(busy::contains)
                            .thenComparingInt(id -> Collections.frequency(load, id)));
            try {
                return Optional.of(
                        attempt.apply(port.toAnyInstance().instance(next).waitForWorker(busy.contains(next))));
            } catch (CallException e) {
                if (e.ran() != CallException.Ran.NO && !isDeclined(e)) {
                    throw e;
                }
                if (!e.code().equals(CallException.BUSY) || !busy.add(next)) {
                    failed.add(next);
                }
            }
        }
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

    /** Ends the wait for a slot at a deadline, or when its instances have gone. A time-out of the call would also end a long response. */
    private void awaitSlot(OutgoingCall call, CallRequest request, long deadline) {
        CountDownLatch readable = new CountDownLatch(1);
        call.whenReadable(readable::countDown);
        try {
            while (!readable.await(Math.min(slotLimit.toNanos(), CHECK_INTERVAL.toNanos()), TimeUnit.NANOSECONDS)) {
                if (System.nanoTime() - deadline >= 0 && withdraw(call)) {
                    throw new HttpProblem(
                            504,
                            "no-slot",
                            "No instance had a free slot within " + slotLimit.toSeconds()
                                    + " s: send fewer requests, or start more instances.");
                }
                if (hasNoInstance(request) && withdraw(call)) {
                    throw new CallException(CallException.NO_WORKER, "the instance has stopped");
                }
            }
        } catch (InterruptedException e) {
            call.cancel();
            Thread.currentThread().interrupt();
        }
    }

    private boolean hasNoInstance(CallRequest request) {
        try {
            return instances().stream()
                    .noneMatch(id -> request.instance().orElse(id).equals(id));
        } catch (UnreachableException e) {
            return false; // the listener's own outage says nothing about them
        }
    }

    /** Cancels a call that still waits, and returns whether no instance can have got it. */
    private static boolean withdraw(OutgoingCall call) {
        if (call.worker().isPresent()) {
            return false;
        }
        call.cancel();
        return call.worker().isEmpty();
    }
}
