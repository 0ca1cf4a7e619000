package io.unibus.client.internal.call;

import io.unibus.client.CallException;
import io.unibus.client.call.CallRequest;
import io.unibus.client.call.ServiceInfo;
import io.unibus.client.internal.presence.KnownInstance;
import io.unibus.client.internal.presence.PresenceClock;
import io.unibus.protocol.frame.FrameRefusedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The running calls and the tickets that a line of waiting calls has at one worker. A worker that takes no ticket, as from a
 * caller that it does not allow, is tried again with backoff. Guarded by the {@code CallLock}.
 */
final class WorkerSeat {
    private static final long FIRST_DELAY = Duration.ofMillis(20).toNanos();
    private static final long LONGEST_DELAY = Duration.ofMillis(500).toNanos();

    final KnownInstance worker;

    private final PresenceClock clock;
    private final LocalInstances instances;
    private final String service;
    private final Runnable onChange;
    private final Set<CallerSide> tickets = new LinkedHashSet<>();
    private final Set<CallerSide> granted = new LinkedHashSet<>();

    private int running;
    private boolean isFull;
    private boolean takesTickets = true;
    private long retryAt;
    private long delay = FIRST_DELAY;

    WorkerSeat(PresenceClock clock, LocalInstances instances, KnownInstance worker, String service, Runnable onChange) {
        this.clock = clock;
        this.instances = instances;
        this.worker = worker;
        this.service = service;
        this.onChange = onChange;
    }

    int running() {
        return running;
    }

    private int capacity() {
        return worker.info().services().stream()
                .filter(offer -> offer.name().equals(service))
                .mapToInt(ServiceInfo::capacity)
                .findFirst()
                .orElse(0);
    }

    /** Returns whether a slot is reserved, or probably free. */
    boolean hasSlot(long now) {
        return worker.takesCallsTo(service)
                && (!granted.isEmpty()
                        || (running < capacity()
                                && (takesTickets ? !isFull && tickets.isEmpty() : clock.isDue(retryAt, now))));
    }

    /** Gives a call to the worker, which then ends the ticket of its slot. Returns false if that worker cannot be called. */
    boolean start(CallerSide call) {
        if (!open(call)) {
            return false;
        }
        running++;
        granted.stream().findFirst().ifPresent(granted::remove);
        return true;
    }

    private boolean open(CallerSide call) {
        try {
            instances.current().open(call, worker);
            return true;
        } catch (FrameRefusedException e) {
            worker.suspect(true);
            return false;
        }
    }

    void ended() {
        running--;
        delay = FIRST_DELAY;
        retryAt = 0;
    }

    void refused() {
        running--;
        isFull = true;
        if (!takesTickets) {
            backOff();
        }
    }

    private void backOff() {
        long now = clock.now();
        if (now >= retryAt) {
            retryAt = now + (long) (delay * (0.5 + clock.runtime().jitter()));
            delay = Math.min(2 * delay, LONGEST_DELAY);
        }
    }

    /** Takes tickets for a number of waiting calls, or returns all if there is none. */
    void waitFor(int calls, long now) {
        if (calls == 0) {
            List<CallerSide> unused = new ArrayList<>(tickets);
            unused.addAll(granted);
            tickets.clear();
            granted.clear();
            isFull = false;
            unused.forEach(
                    ticket -> ticket.abort(new CallException(CallException.CANCELLED, "no call waits any more")));
            return;
        }
        int wanted = Math.min(calls, capacity());
        while (takesTickets && tickets.size() < wanted && worker.takesCallsTo(service) && clock.isDue(retryAt, now)) {
            takeTicket();
        }
    }

    private void takeTicket() {
        CallRequest request = CallRequest.to(ServiceSlots.TICKET_SERVICE).header(ServiceSlots.TICKET_HEADER, service);
        CallerSide ticket = new CallerSide(
                clock,
                request,
                Optional.empty(),
                refused -> refused.abort(refused.withoutWorker(true)),
                this::ticketEnded);
        if (open(ticket)) {
            tickets.add(ticket);
            var unused = ticket.change().thenRun(() -> {
                if (!ticket.isOver() && tickets.remove(ticket)) {
                    granted.add(ticket);
                    onChange.run();
                }
            });
        }
    }

    private void ticketEnded(CallerSide ticket) {
        if (tickets.remove(ticket) || granted.remove(ticket)) {
            takesTickets = ticket.failure()
                    .map(CallException::code)
                    .filter(code ->
                            code.equals(CallException.UNKNOWN_SERVICE) || code.equals(CallException.NOT_ALLOWED))
                    .isEmpty();
            isFull = true;
            backOff();
            onChange.run();
        }
    }
}
