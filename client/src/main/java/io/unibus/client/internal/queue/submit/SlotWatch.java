package io.unibus.client.internal.queue.submit;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.call.ServiceOffer;
import io.unibus.client.internal.runtime.ClientLog;
import io.unibus.client.internal.runtime.ClientRuntime;
import io.unibus.client.job.JobHandler;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Warns once when the handlers in all slots of a service wait for jobs of that service, which this worker then cannot run. Thread-safe. */
public final class SlotWatch {
    /** Spares handlers whose results are about to come. */
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    private static final ThreadLocal<Slot> CURRENT = new ThreadLocal<>();

    private final ClientRuntime runtime;
    private final QueueResults room;
    private final ServiceOffer offer;

    /** The number of such waits in each slot that has any. */
    @GuardedBy("this")
    private final Map<Slot, Integer> waits = new HashMap<>();

    @GuardedBy("this")
    private long timesFilled;

    @GuardedBy("this")
    private boolean hasWarned;

    /** One run of a handler. */
    private static final class Slot {
        final SlotWatch watch;

        Slot(SlotWatch watch) {
            this.watch = watch;
        }
    }

    private SlotWatch(ClientRuntime runtime, QueueResults room, ServiceOffer offer) {
        this.runtime = runtime;
        this.room = room;
        this.offer = offer;
    }

    /**
     * Returns a handler whose waits are watched.
     *
     * @param room stands for the queue here and in {@link #noted}
     */
    public static JobHandler around(ClientRuntime runtime, QueueResults room, ServiceOffer offer, JobHandler handler) {
        SlotWatch watch = new SlotWatch(runtime, room, offer);
        return job -> {
            Slot slot = new Slot(watch);
            CURRENT.set(slot);
            try {
                handler.handle(job);
            } finally {
                CURRENT.remove();
                watch.free(slot);
            }
        };
    }

    /** Notes that this thread has asked for the result of a job, and returns that result. */
    static <T> CompletableFuture<T> noted(QueueResults room, String service, CompletableFuture<T> result) {
        Slot slot = CURRENT.get();
        if (slot != null
                && slot.watch.room.equals(room)
                && slot.watch.offer.name().equals(service)) {
            slot.watch.beginWait(slot);
            var unused = result.whenComplete((value, failure) -> slot.watch.endWait(slot));
        }
        return result;
    }

    private synchronized void beginWait(Slot slot) {
        if (waits.merge(slot, 1, Integer::sum) == 1 && waits.size() == offer.concurrency() && !hasWarned) {
            long filling = ++timesFilled;
            runtime.schedule(PATIENCE, () -> warnIfStillFull(filling));
        }
    }

    private synchronized void endWait(Slot slot) {
        waits.computeIfPresent(slot, (same, count) -> count == 1 ? null : count - 1);
    }

    private synchronized void free(Slot slot) {
        waits.remove(slot);
    }

    private void warnIfStillFull(long filling) {
        synchronized (this) {
            if (filling != timesFilled || waits.size() < offer.concurrency()) {
                return;
            }
            hasWarned = true;
        }
        ClientLog.warn(
                "the handlers in all {0} slots of the service {1} wait for jobs of that service, which only another"
                        + " worker can run now: give those jobs a service of their own",
                offer.concurrency(), offer.name());
    }
}
