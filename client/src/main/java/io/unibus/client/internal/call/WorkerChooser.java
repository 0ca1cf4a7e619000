package io.unibus.client.internal.call;

import io.unibus.client.CallException;
import io.unibus.client.internal.bus.BusLink;
import io.unibus.client.internal.presence.InstanceRoster;
import io.unibus.client.internal.presence.KnownInstance;
import io.unibus.client.internal.presence.PresenceAnnouncer;
import io.unibus.client.internal.presence.PresenceClock;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.frame.FrameRefusedException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives each call to the instance with the fewest of this client's open calls, and asks the room when it knows none. Queue
 * groups cannot do this: any member could swallow or copy their messages. Guarded by the {@code CallLock}.
 */
final class WorkerChooser {
    /** The time within which workers answer. */
    static final Duration ANSWER_TIME = Duration.ofSeconds(1);

    private static final long QUESTION_PAUSE = ANSWER_TIME.toNanos() / 4;
    /** The further time for which a search waits for announcements that have arrived but are not verified yet. */
    private static final long VERIFICATION_TIME = Duration.ofSeconds(4).toNanos();

    private final PresenceClock clock;
    private final InstanceRoster roster;
    private final PresenceAnnouncer announcer;
    private final LocalInstances instances;
    private final BooleanSupplier canAsk;
    private final RoundTrips roundTrips;
    private final BooleanSupplier isVerifying;
    private final BooleanSupplier hasJustReconnected;
    private final Map<CallerSide, Search> searches = new LinkedHashMap<>();
    /** For each service that was asked for and had a worker, the time by which all had answered. */
    private final Map<String, Long> answeredAt = new HashMap<>();

    private final Map<LineKey, WaitingLine> lines = new LinkedHashMap<>();

    private long askAt;

    private record LineKey(String service, Set<Endpoint> workers, Optional<String> instance) {
        static LineKey of(CallerSide call) {
            return new LineKey(
                    call.request().service(),
                    call.request().workers(),
                    call.request().instance());
        }
    }

    private static final class Search {
        final long givesUpAt;
        long endsAt = PresenceClock.NEVER;
        /** The time from which it waits for the proof that its question has reached the server; never, once it has that. */
        long confirmsAt = PresenceClock.NEVER;

        Search(long givesUpAt) {
            this.givesUpAt = givesUpAt;
        }
    }

    /** @param link returns the link on which announcements go out now */
    WorkerChooser(
            PresenceClock clock,
            InstanceRoster roster,
            PresenceAnnouncer announcer,
            LocalInstances instances,
            Supplier<Optional<BusLink>> link,
            BooleanSupplier isVerifying,
            BooleanSupplier hasJustReconnected) {
        this.clock = clock;
        this.roster = roster;
        this.announcer = announcer;
        this.instances = instances;
        this.canAsk = () -> link.get().isPresent();
        this.roundTrips = new RoundTrips(clock, link);
        this.isVerifying = isVerifying;
        this.hasJustReconnected = hasJustReconnected;
    }

    /** Gives a call to a worker, now or when one has answered, or ends it. */
    void seek(CallerSide call) {
        assert clock.lock().isHeld();
        String service = call.request().service();
        if (call.waits()) {
            lines.computeIfAbsent(
                            LineKey.of(call),
                            first -> new WaitingLine(clock, roster, announcer, instances, canAsk, service))
                    .add(call);
            return;
        }
        if (!answeredAt.containsKey(service)) { // the workers that it has heard of by chance may not be all
            askAt = 0;
        } else if (assign(call)) {
            return;
        }
        long now = clock.now();
        Search search = new Search(now + CallSide.SILENCE_LIMIT);
        if (call.wasBusy()) {
            search.endsAt = answeredAt.getOrDefault(service, PresenceClock.NEVER);
        }
        searches.put(call, search);
        if (search.endsAt > now) {
            ask(now);
        }
        look(call, search, now);
    }

    boolean hasWorkerFor(CallerSide call) {
        return roster.present().stream().anyMatch(call::accepts);
    }

    private boolean assign(CallerSide call) {
        LocalInstance self = instances.current();
        for (KnownInstance best = choose(call, self); best != null; best = choose(call, self)) {
            try {
                self.open(call, best);
                return true;
            } catch (FrameRefusedException e) {
                best.suspect(true);
            }
        }
        return false;
    }

    private @Nullable KnownInstance choose(CallerSide call, LocalInstance self) {
        KnownInstance best = null;
        int fewest = Integer.MAX_VALUE;
        int equals = 0;
        for (KnownInstance instance : roster.present()) {
            if (call.accepts(instance)) {
                int open = self.channel(instance.address().id())
                        .map(CallChannel::ownCalls)
                        .orElse(0);
                equals = open < fewest ? 1 : open == fewest ? equals + 1 : equals;
                if (open < fewest || (open == fewest && clock.runtime().jitter() * equals < 1)) {
                    best = instance;
                    fewest = open;
                }
            }
        }
        return best;
    }

    /** Looks again for each call that has no worker: an announcement has come, the link is back, or time has passed. */
    void review() {
        assert clock.lock().isHeld();
        lines.values().removeIf(line -> line.isUnused(clock.now()));
        lines.values().forEach(WaitingLine::review);
        if (!searches.isEmpty()) {
            long now = clock.now();
            ask(now);
            List.copyOf(searches.entrySet()).forEach(each -> look(each.getKey(), each.getValue(), now));
        }
    }

    private void ask(long now) {
        if (clock.isDue(askAt, now) && canAsk.getAsBoolean()) {
            askAt = now + QUESTION_PAUSE;
            searches.keySet()
                    .forEach(call -> announcer.ask(Optional.of(call.request().service()), Optional.empty()));
        }
        clock.wakeAt(Math.max(askAt, now + QUESTION_PAUSE / 2));
    }

    private void look(CallerSide call, Search search, long now) {
        if (!canAsk.getAsBoolean()) {
            search.endsAt = call.wasBusy() ? search.endsAt : PresenceClock.NEVER;
            search.confirmsAt = PresenceClock.NEVER;
        } else if (search.endsAt == PresenceClock.NEVER) {
            search.endsAt = clock.after(ANSWER_TIME);
            search.confirmsAt = now + QUESTION_PAUSE;
        } else if (clock.isDue(search.confirmsAt, now) && roundTrips.confirm(search.confirmsAt)) {
            search.endsAt = Math.max(search.endsAt, clock.after(ANSWER_TIME.dividedBy(2)));
            search.confirmsAt = PresenceClock.NEVER;
        }
        boolean isHeldUp = search.confirmsAt <= now;
        if (clock.isDue(Math.min(call.deadline, search.givesUpAt), now)) {
            call.abort(call.withoutWorker(canAsk.getAsBoolean() && !isHeldUp));
        } else if (assign(call)) {
            searches.remove(call);
            answeredAt.putIfAbsent(call.request().service(), Math.min(search.endsAt, clock.after(ANSWER_TIME)));
        } else if (!isHeldUp
                && clock.isDue(search.endsAt, now)
                && (!isVerifying.getAsBoolean() || now - search.endsAt > VERIFICATION_TIME)) {
            if (call.seeksOn(now) || (!call.wasBusy() && hasJustReconnected.getAsBoolean())) {
                search.endsAt = PresenceClock.NEVER;
            } else {
                call.abort(withAdvice(call.withoutWorker(true)));
            }
        }
    }

    private static CallException withAdvice(CallException error) {
        return error.ran() == CallException.Ran.NO
                ? new CallException(
                        error.code(),
                        error.getMessage()
                                + ". With the option `wait` (--wait, or waitForWorker in Java), a call waits for a worker"
                                + ". If the service takes jobs, submit one instead, as with `unibus job submit`")
                : error;
    }

    /** Forgets a call that is over. */
    void ended(CallerSide call) {
        if (call.waits()) {
            Optional.ofNullable(lines.get(LineKey.of(call))).ifPresent(line -> line.ended(call));
        }
        searches.remove(call);
    }

    /** Asks again for each service at its next call, since announcements may have been missed. */
    void reconnected() {
        lines.values().forEach(WaitingLine::reconnected);
        answeredAt.clear();
        askAt = 0;
    }

    void abortAll(CallException reason) {
        lines.values().forEach(line -> line.abortAll(reason));
        List.copyOf(searches.keySet()).forEach(call -> call.abort(reason));
    }
}
