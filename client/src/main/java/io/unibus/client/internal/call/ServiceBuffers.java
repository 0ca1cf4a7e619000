package io.unibus.client.internal.call;

import io.unibus.client.CallException;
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

    private final long limit;
    private final Set<WorkerSide> calls = new HashSet<>();
    private long added;
    private long held;

    ServiceBuffers(long limit) {
        this.limit = limit;
    }

    void add(WorkerSide call) {
        calls.add(call);
        call.countIn(this);
    }

    void remove(WorkerSide call) {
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
            WorkerSide fullest = fullestOfFullestMember();
            held -= fullest.heldBytes();
            calls.remove(fullest);
            fullest.discard(overloaded());
        }
    }

    private WorkerSide fullestOfFullestMember() {
        Collection<List<WorkerSide>> byMember = calls.stream()
                .collect(Collectors.groupingBy(call -> call.caller().endpoint()))
                .values();
        return Collections.max(
                Collections.max(byMember, Comparator.comparingLong(ServiceBuffers::heldBy)),
                Comparator.comparingLong(WorkerSide::heldBytes));
    }

    private static long heldBy(Collection<WorkerSide> calls) {
        return calls.stream().mapToLong(WorkerSide::heldBytes).sum();
    }

    static CallException overloaded() {
        return new CallException(
                OVERLOADED, "the worker held too many unread bytes, and most were this member's: send less at once");
    }
}
