package io.unibus.client.internal.call;

import io.unibus.client.CallException;
import io.unibus.client.internal.call.WaitingGroups.Place;
import io.unibus.client.internal.presence.InstanceRoster;
import io.unibus.client.internal.presence.KnownInstance;
import io.unibus.client.internal.presence.PresenceAnnouncer;
import io.unibus.client.internal.presence.PresenceClock;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/** The waiting calls of this client that the same workers can take. Guarded by the {@code CallLock}. */
final class WaitingLine {
    /** The pauses between questions for a worker. They only make up for lost announcements, since a new worker tells all. */
    private static final long FIRST_PAUSE = Duration.ofMillis(250).toNanos();

    private static final long LONGEST_PAUSE = Duration.ofSeconds(30).toNanos();

    private record Started(WorkerSeat seat, long at) {}

    private final PresenceClock clock;
    private final InstanceRoster roster;
    private final PresenceAnnouncer announcer;
    private final LocalInstances instances;
    private final BooleanSupplier canAsk;
    private final String service;

    private final Map<CallerSide, Place> places = new HashMap<>();
    private final WaitingGroups groups = new WaitingGroups();
    private final NavigableSet<Place> byDeadline = new TreeSet<>(
            Comparator.<Place>comparingLong(place -> place.call().deadline).thenComparingLong(Place::number));
    private final Map<CallerSide, Started> started = new HashMap<>();
    private final Map<KnownInstance, WorkerSeat> seats = new LinkedHashMap<>();

    /** The workers that do not serve this member. They are asked again once the line was empty. */
    private final Set<KnownInstance> denying = new HashSet<>();

    /** The moving average of the time from the start of a call to its reply. */
    private long usualTime;

    private long lastNumber;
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

    /** Adds a new call at the end of its group, or one that a worker has not taken at its old place. */
    void add(CallerSide call) {
        Started before = started.remove(call);
        if (before != null) {
            before.seat().refused();
            if (call.wasDenied()) {
                denying.add(before.seat().worker);
            }
        } else if (!groups.hasSpaceFor(call)) {
            call.abort(new CallException(
                    CallException.BUSY,
                    "100000 calls or 64 MiB wait for " + service + " already: make fewer at once, or submit jobs"));
            return;
        }
        Place place =
                places.computeIfAbsent(call, first -> new Place(call, ++lastNumber, call.out.heldBytes(), clock.now()));
        groups.add(place);
        byDeadline.add(place);
        review();
    }

    /** Forgets a call that is over. */
    void ended(CallerSide call) {
        Optional.ofNullable(places.remove(call)).ifPresent(this::stopWaiting);
        usedAt = clock.now();
        Started run = started.remove(call);
        if (run != null) {
            run.seat().ended();
            usualTime += call.failure().isEmpty() ? (usedAt - run.at() - usualTime) / (usualTime == 0 ? 1 : 8) : 0;
        }
        if (places.isEmpty()) {
            denying.clear();
        }
        review();
    }

    private void stopWaiting(Place place) {
        if (byDeadline.remove(place)) {
            groups.remove(place);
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
            if (!byDeadline.isEmpty() && canAsk.getAsBoolean()) {
                findWorkers(groups.next().call(), now);
                startCalls(now);
            }
            seats.values().forEach(seat -> seat.waitFor(byDeadline.size(), now));
        } finally {
            isReviewing = false;
        }
    }

    private CallException timeOutOf(CallerSide call) {
        return seats.isEmpty() && !call.wasBusy()
                ? call.withoutWorker(canAsk.getAsBoolean())
                : unlessRun(
                        call,
                        CallException.BUSY,
                        "no worker of " + service + " had a free slot in time: add workers, or wait longer");
    }

    /** Returns an error that denies a run, unless an idempotent call has lost an earlier worker. */
    private static CallException unlessRun(CallerSide call, String code, String text) {
        CallException earlier = call.withoutWorker(true);
        return earlier.ran() == CallException.Ran.NO ? new CallException(code, text) : earlier;
    }

    /** Returns whether a call would only waste a slot. Under lasting overload, each would otherwise start just before its deadline. */
    private boolean isTooLate(Place place, long now) {
        long needed = usualTime * 3 / 2;
        return place.call().deadline - now < Math.min(needed, now - place.since())
                && byDeadline.last().call().deadline - now > needed;
    }

    private void findWorkers(CallerSide call, long now) {
        Set<KnownInstance> workers = new LinkedHashSet<>(roster.present());
        workers.removeIf(instance -> !call.accepts(instance));
        if (workers.removeAll(denying) && workers.isEmpty()) {
            List.copyOf(byDeadline)
                    .forEach(place -> place.call()
                            .abort(unlessRun(
                                    place.call(),
                                    CallException.NOT_ALLOWED,
                                    "no worker offers " + service + " to this member")));
        }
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
        while (!byDeadline.isEmpty()) {
            WorkerSeat seat = seats.values().stream()
                    .filter(one -> one.hasSlot(now))
                    .min(Comparator.comparingInt(WorkerSeat::running))
                    .orElse(null);
            if (seat == null) {
                return;
            }
            Place next = groups.next();
            if (isTooLate(next, now)) {
                next.call().abort(timeOutOf(next.call()));
            } else if (seat.start(next.call())) {
                stopWaiting(next);
                groups.endTurnOf(next.call());
                started.put(next.call(), new Started(seat, now));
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
        List.copyOf(byDeadline).forEach(place -> place.call().abort(reason));
        isReviewing = false;
        review();
    }
}
