package io.unibus.client.internal.call;

import io.unibus.client.internal.bus.BusLink;
import io.unibus.client.internal.presence.PresenceClock;
import io.unibus.client.internal.runtime.ClientRuntime;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Finds out, without blocking, whether the server has received what was sent up to some time. On a slow network, a question can
 * wait for many seconds behind a large message. Makes one round trip at a time. Guarded by the room's {@code CallLock}.
 */
final class RoundTrips {
    private final PresenceClock clock;
    private final Supplier<Optional<BusLink>> link;
    private long confirmedUntil = Long.MIN_VALUE;
    private boolean isUnderWay;

    RoundTrips(PresenceClock clock, Supplier<Optional<BusLink>> link) {
        this.clock = clock;
        this.link = link;
    }

    /** Returns whether a round trip that began at or after a past time is complete. If not, begins one, whose success causes a tick. */
    boolean confirm(long time) {
        assert clock.lock().isHeld();
        if (confirmedUntil < time && !isUnderWay) {
            link.get().ifPresent(current -> {
                isUnderWay = true;
                clock.runtime().executor(ClientRuntime.Work.CALLS).execute(() -> make(current));
            });
        }
        return confirmedUntil >= time;
    }

    private void make(BusLink current) {
        long begin = clock.now();
        boolean isAnswered = current.flush();
        synchronized (clock.lock()) {
            isUnderWay = false;
            if (isAnswered) {
                confirmedUntil = begin;
                clock.wakeAt(clock.now());
            }
        }
    }
}
