package io.unibus.client.internal.call;

import io.unibus.client.CallException;
import io.unibus.client.call.InstanceInfo;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Keeps the parts that the running calls of a service hold within a limit. A caller decides how much of its window it fills, and the
 * only defence against that is to end its call. Guarded by the {@code CallLock}.
 */
final class ServiceBuffers {

    /** The code with which a call is cancelled to free its parts. */
    static final String OVERLOADED = "overloaded";

    /** The calls are counted whenever this share of the limit has been added. */
    private static final int REVIEW_SHARE = 32;

    /** A running call, as its service counts it. */
    interface Holder {
        InstanceInfo caller();

        void countIn(ServiceBuffers shared);

        long heldBytes();

        /** Ends the call, and frees the parts that its handler has not read. */
        void discard(CallException reason);
    }

    private final long limit;
    private final Set<Holder> calls = new HashSet<>();
    private long added;
    private long held;

    ServiceBuffers(long limit) {
        this.limit = limit;
    }

    void add(Holder call) {
        calls.add(call);
        call.countIn(this);
    }

    void remove(Holder call) {
        calls.remove(call);
    }

    /** Returns whether handlers should wait with further parts, so that a slow network ends no call. */
    boolean isTight() {
        return held > limit / 3 * 2;
    }

    /** Notes a further part, and ends calls while they hold more than the limit. */
    void grew(int bytes) {
        added += bytes + CallInflow.PART_OVERHEAD;
        if (added < limit / REVIEW_SHARE) {
            return;
        }
        added = 0;
        held = heldBy(calls);
        while (held > limit) {
            Holder fullest = fullestOfFullestMember();
            held -= fullest.heldBytes();
            calls.remove(fullest);
            fullest.discard(overloaded());
        }
    }

    private Holder fullestOfFullestMember() {
        Collection<List<Holder>> byMember = calls.stream()
                .collect(Collectors.groupingBy(call -> call.caller().endpoint()))
                .values();
        return Collections.max(
                Collections.max(byMember, Comparator.comparingLong(ServiceBuffers::heldBy)),
                Comparator.comparingLong(Holder::heldBytes));
    }

    private static long heldBy(Collection<Holder> calls) {
        return calls.stream().mapToLong(Holder::heldBytes).sum();
    }

    static CallException overloaded() {
        return new CallException(
                OVERLOADED, "the worker held too many unread bytes, and most were this member's: send less at once");
    }
}
