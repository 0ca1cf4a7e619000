package io.unibus.gateway.service;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.call.ServiceHandle;
import io.unibus.client.internal.relay.ChangingService;
import io.unibus.client.internal.relay.SharingService;
import io.unibus.client.internal.relay.SlotShare;
import io.unibus.gateway.view.GatewayException;
import io.unibus.protocol.Endpoint;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One service of the client, whose slots are those of all programs that offer it. Each call or job goes to the program with the most free
 * slots. It has the terms of the newest offer, since a deployment starts the new code before it stops the old. Thread-safe.
 */
final class SharedService<T> {
    private static final int MAX_SLOTS = 1_024;
    private static final long LONGEST_WAIT_MILLIS = 60_000;

    private final boolean isQueued;
    private final Function<T, Endpoint> callerOf;
    private final Consumer<T> refuse;
    private final Runnable onRetired;

    /** The seat that has waited longest for work is the first. */
    @GuardedBy("this")
    private final List<Seat> seats = new ArrayList<>();

    @GuardedBy("this")
    private @Nullable ServiceHandle handle;

    /** The offer whose terms the client's service has. */
    @GuardedBy("this")
    private @Nullable ProgramOffer<T> opened;

    @GuardedBy("this")
    private long offers;

    @GuardedBy("this")
    private int capacity;

    /** The shares that the client's service has. */
    @GuardedBy("this")
    private List<SlotShare> shares = List.of();

    /** The most jobs that a queue may still bring for slots that are gone. */
    @GuardedBy("this")
    private int surplus;

    @GuardedBy("this")
    private boolean isRetired;

    /** An offer, until it is withdrawn and its handlers have ended. Guarded by the service. */
    private final class Seat {
        final ProgramOffer<T> offer;
        final long number;
        final Set<ServiceSlot> running = new HashSet<>();

        /** The slots of idle runs. They do not count as running. */
        final Set<ServiceSlot> lent = new HashSet<>();

        /** Those of them that want a slot back, each with its action. */
        final Map<ServiceSlot, Runnable> claims = new LinkedHashMap<>();

        final Map<ServiceSlot, Runnable> withdrawals = new HashMap<>();

        /** The work that has last begun or gone on here. */
        @Nullable
        SeatSlot last;

        Runnable unwatch = () -> {};
        boolean isWithdrawn;
        int blocked;

        /** True while the service takes callers that this offer does not allow. */
        boolean isOutdated;

        /** The running handlers of a service that was closed in between. Only a queue goes on counting them. */
        final Set<ServiceSlot> uncounted = new HashSet<>();

        Seat(ProgramOffer<T> offer, long number) {
            this.offer = offer;
            this.number = number;
        }

        boolean isPresent() {
            return !isWithdrawn && !offer.program().isFrozen();
        }

        int slots() {
            return isPresent() && !isOutdated ? Math.max(0, offer.terms().concurrency() - blocked) : 0;
        }

        int free() {
            return slots() - running.size() - claims.size();
        }

        void enter(SeatSlot slot) {
            running.add(slot);
            if (last != null && !last.equals(slot) && offer.terms().concurrency() == 1) {
                last.displacement.run();
            }
            last = slot;
        }

        /** Returns whether the client has taken some work for this seat's slots. */
        boolean isMeantFor(T work) {
            if (!(work instanceof SlotShare.Holder job)) {
                return true;
            }
            return hasTotal()
                    ? job.share().owner().equals(offer.program())
                    : !job.share().hasTotal();
        }

        boolean hasTotal() {
            return offer.terms().totalConcurrency().isPresent();
        }

        boolean mayResume() {
            return running.size() + blocked < offer.terms().concurrency();
        }
    }

    private final class SeatSlot implements ServiceSlot {
        private final Seat seat;
        private volatile Runnable displacement = () -> {};

        SeatSlot(Seat seat) {
            this.seat = seat;
        }

        @Override
        public void withdraw() {
            SharedService.this.withdraw(seat);
        }

        @Override
        public Runnable block() {
            change(() -> seat.blocked++);
            return () -> change(() -> seat.blocked--);
        }

        @Override
        public void setLent(boolean isLent) {
            change(() -> {
                seat.claims.remove(this);
                if (isLent && seat.running.remove(this)) {
                    seat.lent.add(this);
                } else if (!isLent && seat.lent.remove(this)) {
                    seat.enter(this);
                }
            });
        }

        @Override
        public boolean reclaim(Runnable onFree) {
            synchronized (SharedService.this) {
                if (seat.lent.contains(this) && !seat.mayResume()) {
                    seat.claims.put(this, onFree);
                    return false;
                }
                setLent(false);
                return true;
            }
        }

        @Override
        public void onDisplacement(Runnable action) {
            displacement = action;
        }

        @Override
        public void onWithdrawal(Runnable action) {
            change(() -> {
                if (seat.lent.contains(this)) {
                    seat.withdrawals.put(this, action);
                }
            });
        }
    }

    SharedService(boolean isQueued, Function<T, Endpoint> callerOf, Consumer<T> refuse, Runnable onRetired) {
        this.callerOf = callerOf;
        this.isQueued = isQueued;
        this.refuse = refuse;
        this.onRetired = onRetired;
    }

    /** Adds an offer, and returns the action that withdraws it; empty if this service has lost its last seat, and needs a successor. */
    synchronized Optional<Runnable> add(ProgramOffer<T> offer) {
        if (isRetired) {
            return Optional.empty();
        }
        String name = offer.terms().name();
        if (isOfferedBy(offer.program())) {
            throw new IllegalStateException("this program offers " + name + " in the room already: close that first");
        }
        Seat seat = new Seat(offer, ++offers);
        seat.unwatch = offer.program().watch(this::settle);
        seats.add(seat);
        settle();
        return Optional.of(() -> withdraw(seat));
    }

    @GuardedBy("this")
    private boolean isOfferedBy(ProgramState program) {
        return seats.stream()
                .anyMatch(seat -> !seat.isWithdrawn && seat.offer.program().equals(program));
    }

    private void withdraw(Seat seat) {
        change(() -> seat.isWithdrawn = true);
    }

    private synchronized void change(Runnable action) {
        action.run();
        settle();
    }

    /** Lets the client's service follow the seats. */
    private synchronized void settle() {
        boolean wasInterrupted = Thread.interrupted(); // as a cancelled handler is, which would fail the announcement
        resize();
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
        for (Iterator<Seat> all = seats.iterator(); all.hasNext(); ) {
            Seat seat = all.next();
            if (seat.mayResume()) {
                seat.claims.values().forEach(Runnable::run);
            }
            if (seat.isWithdrawn) {
                seat.withdrawals.values().forEach(Runnable::run);
                seat.withdrawals.clear();
            }
            if (seat.isWithdrawn && seat.running.isEmpty() && seat.lent.isEmpty()) {
                seat.unwatch.run();
                all.remove();
            }
        }
        if (seats.isEmpty() && !isRetired) {
            isRetired = true;
            onRetired.run();
        }
        notifyAll();
    }

    @GuardedBy("this")
    private void resize() {
        Seat newest = null;
        for (Seat seat : seats) {
            if (seat.isPresent() && (newest == null || seat.number > newest.number)) {
                newest = seat;
            }
        }
        if (newest != null) {
            adopt(newest.offer);
        }
        int wanted = emptiest(any -> true) == null ? 0 : wantedCapacity();
        if (newest == null || wanted == 0) {
            close();
        } else if (handle == null) {
            setCapacity(wanted);
            open(newest.offer);
        } else if (wanted != capacity) {
            setCapacity(wanted);
            handle.setConcurrency(wanted);
        }
        if (handle instanceof SharingService jobs) {
            List<SlotShare> next = wantedShares();
            if (!next.equals(shares)) {
                shares = next;
                jobs.setShares(next);
            }
        }
    }

    /** Returns a share for each program with a limit over all its services, and one for the others together. */
    @GuardedBy("this")
    private List<SlotShare> wantedShares() {
        List<SlotShare> wanted = new ArrayList<>();
        int others = 0;
        for (Seat seat : seats) {
            if (!seat.hasTotal()) {
                others += capacityOf(seat);
            } else if (seat.slots() > 0) {
                int total = seat.offer.terms().totalConcurrency().orElseThrow();
                wanted.add(new SlotShare(seat.offer.program(), seat.slots(), total));
            }
        }
        if (emptiest(seat -> !seat.hasTotal()) != null) {
            wanted.add(wanted.isEmpty() ? SlotShare.ALL : SlotShare.withoutTotal(others));
        }
        return wanted;
    }

    /** Gives the client's service the terms of an offer. One for jobs is closed for that, since those can wait. */
    @GuardedBy("this")
    private void adopt(ProgramOffer<T> offer) {
        seats.forEach(seat -> seat.isOutdated = !seat.offer.covers(offer));
        if (opened != null && !opened.agreesWith(offer)) {
            GatewayException.LOG.log(
                    System.Logger.Level.INFO,
                    "programs have offered {0} with different options, so those of the newest offer count now",
                    offer.terms().name());
            if (handle instanceof ChangingService calls) {
                calls.allowAs(offer.terms());
                opened = offer;
            } else {
                close();
            }
        }
    }

    @GuardedBy("this")
    private void setCapacity(int slots) {
        surplus = Math.max(0, surplus + capacity - slots);
        capacity = slots;
    }

    @GuardedBy("this")
    private void close() {
        setCapacity(0);
        if (handle != null) {
            handle.close();
            handle = null;
            opened = null;
            shares = List.of();
            seats.forEach(seat -> seat.uncounted.addAll(isQueued ? Set.of() : seat.running));
        }
    }

    @GuardedBy("this")
    private int wantedCapacity() {
        int sum = 0;
        for (Seat seat : seats) {
            sum += capacityOf(seat);
        }
        return Math.min(MAX_SLOTS, sum);
    }

    /** Counts the last handlers of a program that drains or is frozen, so that they take no slot from another program. */
    @GuardedBy("this")
    private int capacityOf(Seat seat) {
        boolean isReplaced = seat.isWithdrawn && isOfferedBy(seat.offer.program());
        seat.uncounted.retainAll(seat.running);
        int slots = seat.slots() == 0 && !isReplaced ? seat.running.size() : seat.slots();
        return Math.max(0, slots - seat.uncounted.size());
    }

    @GuardedBy("this")
    private void open(ProgramOffer<T> offer) {
        try {
            handle = offer.open().apply(offer.terms().concurrency(capacity), this::handle);
            opened = offer;
        } catch (RuntimeException e) {
            capacity = 0;
            List<Seat> refused =
                    seats.stream().filter(seat -> seat.offer.agreesWith(offer)).toList();
            refused.forEach(seat -> seat.isWithdrawn = true);
            refused.forEach(seat -> seat.offer.onFailure().accept(e));
            resize(); // on the terms of an earlier offer
        }
    }

    @GuardedBy("this")
    private @Nullable Seat emptiest(Predicate<Seat> fits) {
        Seat best = null;
        for (Seat seat : seats) {
            if (seat.slots() > 0 && fits.test(seat) && (best == null || seat.free() > best.free())) {
                best = seat;
            }
        }
        return best;
    }

    private void handle(T work) {
        boolean isHandled = false;
        while (!isHandled) {
            Seat seat;
            ServiceSlot slot;
            synchronized (this) {
                seat = awaitSeat(work).orElse(null);
                if (seat == null) {
                    break;
                }
                slot = take(seat);
            }
            isHandled = pass(work, seat, slot);
        }
        if (!isHandled) {
            refuse.accept(work);
        }
    }

    /**
     * Returns a seat with a free slot. If its slot has just gone, a job returns to its queue, and other work waits for the next one.
     * A full queue also brings a job beyond all slots on purpose, when all running ones wait for its space.
     */
    @GuardedBy("this")
    private Optional<Seat> awaitSeat(T work) {
        Endpoint caller = callerOf.apply(work);
        // The work may have come under earlier terms.
        Predicate<Seat> allows = each -> each.offer.terms().allows(caller) && each.isMeantFor(work);
        Seat seat = emptiest(allows);
        try {
            while (seat != null && seat.free() <= 0 && !isQueued) {
                wait(LONGEST_WAIT_MILLIS);
                seat = emptiest(allows);
            }
        } catch (InterruptedException e) { // the work has ended
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
        if (seat != null && seat.free() <= 0 && surplus > 0) {
            surplus--;
            return Optional.empty();
        }
        return seat != null
                ? Optional.of(seat)
                : seats.stream()
                        .filter(allows.and(Seat::isPresent).and(Seat::mayResume))
                        .findFirst();
    }

    @GuardedBy("this")
    private ServiceSlot take(Seat seat) {
        SeatSlot slot = new SeatSlot(seat);
        seat.enter(slot);

        seats.remove(seat);
        seats.add(seat);
        return slot;
    }

    private boolean pass(T work, Seat seat, ServiceSlot slot) {
        try {
            return seat.offer.handler().test(work, slot);
        } finally {
            change(() -> {
                seat.running.remove(slot);
                seat.lent.remove(slot);
                seat.claims.remove(slot);
                seat.withdrawals.remove(slot);
                slot.onDisplacement(() -> {}); // or the seat would keep the job in memory
            });
        }
    }
}
