package io.unibus.client.internal.call;

import io.unibus.client.CallException;
import io.unibus.client.call.InstanceInfo;
import io.unibus.client.internal.presence.PresenceClock;
import io.unibus.protocol.frame.MessageType;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * The slots of one service, and the callers that wait for one. A caller waits with a <em>ticket</em>: a call without a body to
 * {@link #TICKET_SERVICE}. A part on it says that a slot is reserved for the caller's next call. So a worker holds no waiting call,
 * and its death leaves no doubt whether one has run. Guarded by the {@code CallLock}.
 */
final class ServiceSlots {
    static final String TICKET_SERVICE = "unibus/slot";
    static final String TICKET_HEADER = "service";

    /** The time after which the slot of a caller that does not come goes to the next one. */
    private static final Duration RESERVATION_TIME = Duration.ofSeconds(3);

    private static final int MAX_TICKETS = 16_384;

    private final PresenceClock clock;
    private int capacity;

    /** The tickets of each calling instance. The first instance gets the next slot, and then becomes the last. */
    private final Map<String, Set<WorkerSide>> waiting = new LinkedHashMap<>();

    /** The ends of the reservations, earliest first. */
    private final Map<WorkerSide, Long> reserved = new LinkedHashMap<>();

    private int tickets;
    private int handlers;

    ServiceSlots(PresenceClock clock, int capacity) {
        this.clock = clock;
        this.capacity = capacity;
    }

    /** Adds a ticket, and returns false if there are too many. */
    boolean await(WorkerSide ticket) {
        String caller = ticket.caller().id();
        if (tickets == MAX_TICKETS || waiting.getOrDefault(caller, Set.of()).size() >= 2 * capacity) {
            return false;
        }
        tickets++;
        waiting.computeIfAbsent(caller, first -> new LinkedHashSet<>()).add(ticket);
        ticket.hold(() -> {
            tickets--;
            waiting.computeIfPresent(caller, (same, own) -> own.remove(ticket) && own.isEmpty() ? null : own);
            reserved.remove(ticket);
            reserve();
        });
        reserve();
        return true;
    }

    /** Takes a slot that is free or reserved for this caller, and returns whether there was one. */
    boolean take(InstanceInfo caller) {
        for (WorkerSide ticket : reserved.keySet()) {
            if (ticket.caller().id().equals(caller.id())) {
                handlers++;
                end(ticket);
                return true;
            }
        }
        boolean isFree = hasFreeSlot();
        handlers += isFree ? 1 : 0;
        return isFree;
    }

    void resize(int slots) {
        capacity = slots;
        reserve();
    }

    void release() {
        handlers--;
        reserve();
    }

    boolean isIdle() {
        return handlers == 0;
    }

    private boolean hasFreeSlot() {
        return handlers + reserved.size() < capacity;
    }

    private void reserve() {
        while (hasFreeSlot() && !waiting.isEmpty()) {
            String caller = waiting.keySet().iterator().next();
            Set<WorkerSide> own = Objects.requireNonNull(waiting.remove(caller));
            WorkerSide ticket = own.iterator().next();
            own.remove(ticket);
            if (!own.isEmpty()) {
                waiting.put(caller, own);
            }
            long end = clock.after(RESERVATION_TIME);
            reserved.put(ticket, end);
            clock.wakeAt(end);
            ticket.out.add(MessageType.BYTES, false, ByteBuffer.allocate(0));
            ticket.wake();
        }
    }

    /** Ends a reservation that was not used in time, and with it all tickets of its caller, who may be frozen. */
    void tick(long now) {
        while (!reserved.isEmpty() && clock.isDue(reserved.values().iterator().next(), now)) {
            WorkerSide late = reserved.keySet().iterator().next();
            Optional.ofNullable(waiting.remove(late.caller().id())).ifPresent(own -> own.forEach(ServiceSlots::end));
            end(late);
        }
    }

    /** Ends all tickets. */
    void close() {
        List<WorkerSide> all = new ArrayList<>(reserved.keySet());
        waiting.values().forEach(all::addAll);
        waiting.clear();
        all.forEach(ServiceSlots::end);
    }

    private static void end(WorkerSide ticket) {
        ticket.abort(new CallException(CallException.CANCELLED, "the ticket has ended"));
    }
}
