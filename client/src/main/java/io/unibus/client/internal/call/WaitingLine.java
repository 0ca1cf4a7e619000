package io.unibus.client.internal.call;

import io.unibus.client.CallException;
import io.unibus.client.internal.presence.InstanceRoster;
import io.unibus.client.internal.presence.KnownInstance;
import io.unibus.client.internal.presence.PresenceAnnouncer;
import io.unibus.client.internal.presence.PresenceClock;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/** The waiting calls of this client that the same workers can take, in their order. Guarded by the {@code CallLock}. */
final class WaitingLine {
    private static final int MOST_CALLS = 100_000;
    private static final long MOST_BYTES = 64 << 20;

    /** The pauses between questions for a worker. They only make up for lost announcements, since a new worker tells all. */
    private static final long FIRST_PAUSE = Duration.ofMillis(250).toNanos();

    private static final long LONGEST_PAUSE = Duration.ofSeconds(30).toNanos();

    private record Place(CallerSide call, long number, long bytes) {}

    private final PresenceClock clock;
    private final InstanceRoster roster;
    private final PresenceAnnouncer announcer;
    private final LocalInstances instances;
    private final BooleanSupplier canAsk;
    private final String service;

    private final Map<CallerSide, Place> places = new HashMap<>();
    private final NavigableSet<Place> waiting = new TreeSet<>(Comparator.comparingLong(Place::number));
    private final NavigableSet<Place> byDeadline = new TreeSet<>(
            Comparator.<Place>comparingLong(place -> place.call().deadline).thenComparingLong(Place::number));
    private final Map<CallerSide, WorkerSeat> started = new HashMap<>();
    private final Map<KnownInstance, WorkerSeat> seats = new LinkedHashMap<>();

    private long lastNumber;
    private long waitingBytes;
    private long usedAt;
    private boolean hasAsked;
    private long askAt;
    private long pause = FIRST_PAUSE;
    private boolean isReviewing;

    WaitingLine(
            PresenceClock clock,
            InstanceRoster roster,
            PresenceAnnouncer announcer,
            LocalInstances instances,
            BooleanSupplier canAsk,
            String service) {
        this.clock = clock;
        this.roster = roster;
        this.announcer = announcer;
        this.instances = instances;
        this.canAsk = canAsk;
        this.service = service;
    }

    /** Adds a new call at the end, or one that a worker has not taken at its old place. */
    void add(CallerSide call) {
        WorkerSeat seat = started.remove(call);
        if (seat != null) {
            seat.refused();
        } else if (waiting.size() >= MOST_CALLS || waitingBytes >= MOST_BYTES) {
            call.abort(new CallException(
                    CallException.BUSY,
                    "100000 calls or 64 MiB wait for " + service + " already: make fewer at once, or submit jobs"));
            return;
        }
        Place place = places.computeIfAbsent(call, first -> new Place(call, ++lastNumber, call.out.heldBytes()));
        waiting.add(place);
        byDeadline.add(place);
        waitingBytes += place.bytes();
        review();
    }

    /** Forgets a call that is over. */
    void ended(CallerSide call) {
        Optional.ofNullable(places.remove(call)).ifPresent(this::stopWaiting);
        Optional.ofNullable(started.remove(call)).ifPresent(WorkerSeat::ended);
        usedAt = clock.now();
        review();
    }

    private void stopWaiting(Place place) {
        if (waiting.remove(place)) {
            byDeadline.remove(place);
            waitingBytes -= place.bytes();
        }
    }

    /** Ends the calls whose time is over, starts those that have a slot, and takes tickets for the others. */
    void review() {
        if (isReviewing) {
            return; // a call that this review has ended
        }
        isReviewing = true;
        try {
            long now = clock.now();
            while (!byDeadline.isEmpty() && clock.isDue(byDeadline.first().call().deadline, now)) {
                byDeadline.first().call().abort(timeOutOf(byDeadline.first().call()));
            }
            if (!waiting.isEmpty() && canAsk.getAsBoolean()) {
                findWorkers(waiting.first().call(), now);
                startCalls(now);
            }
            seats.values().forEach(seat -> seat.waitFor(waiting.size(), now));
        } finally {
            isReviewing = false;
        }
    }

    private CallException timeOutOf(CallerSide call) {
        CallException error = call.withoutWorker(canAsk.getAsBoolean());
        return error.ran() != CallException.Ran.NO || (seats.isEmpty() && !call.wasBusy())
                ? error
                : new CallException(
                        CallException.BUSY,
                        "no worker of " + service
                                + " had a free slot within the time-out: add workers, or wait longer");
    }

    private void findWorkers(CallerSide call, long now) {
        Set<KnownInstance> workers = new LinkedHashSet<>(roster.present());
        workers.removeIf(instance -> !call.accepts(instance));
        seats.values().stream().filter(seat -> !workers.contains(seat.worker)).forEach(seat -> seat.waitFor(0, now));
        seats.keySet().retainAll(workers);
        workers.forEach(worker -> seats.computeIfAbsent(
                worker, first -> new WorkerSeat(clock, instances, worker, service, this::review)));
        if (!hasAsked || (workers.isEmpty() && clock.isDue(askAt, now))) {
            hasAsked = true;
            announcer.ask(Optional.of(service), Optional.empty());
            askAt = now + pause;
            pause = Math.min(2 * pause, LONGEST_PAUSE);
            clock.wakeAt(askAt);
        }
        if (!workers.isEmpty()) {
            pause = FIRST_PAUSE;
            askAt = Math.min(askAt, now + pause);
        }
    }

    /** Starts each call at the worker with the fewest, and of those at the one that was used least recently. */
    private void startCalls(long now) {
        while (!waiting.isEmpty()) {
            WorkerSeat seat = seats.values().stream()
                    .filter(one -> one.hasSlot(now))
                    .min(Comparator.comparingInt(WorkerSeat::running))
                    .orElse(null);
            if (seat == null) {
                return;
            }
            Place next = waiting.first();
            if (seat.start(next.call())) {
                stopWaiting(next);
                started.put(next.call(), seat);
                seats.remove(seat.worker);
                seats.put(seat.worker, seat);
            }
        }
    }

    /** Asks for the workers again, since announcements may have been missed. */
    void reconnected() {
        hasAsked = false;
        pause = FIRST_PAUSE;
    }

    boolean isUnused(long now) {
        return places.isEmpty() && now - usedAt > LONGEST_PAUSE;
    }

    /** Ends the calls that wait, and starts none of them meanwhile. */
    void abortAll(CallException reason) {
        isReviewing = true;
        List.copyOf(waiting).forEach(place -> place.call().abort(reason));
        isReviewing = false;
        review();
    }
}
