package io.unibus.node.activity;

import io.unibus.node.bus.NodeBus;
import io.unibus.node.config.BusAuth;
import io.unibus.node.control.DenialCounter;
import io.unibus.protocol.JsonWriter;
import io.unibus.store.thread.PeriodicService;
import java.time.InstantSource;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the counters of a node every few seconds, on a thread of its own. Thread-safe; closed by the node. */
public final class ActivityRecorder implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ActivityRecorder.class);

    private final PeriodicService worker = new PeriodicService("activity", log);
    private final NodeBus bus;
    private final RequestCounter http;
    private final LongSupplier busRefusals;
    private final InstantSource clock;
    private final LongSupplier nanoTime;
    private final ActivityWindow window;

    public ActivityRecorder(
            NodeBus bus,
            RequestCounter http,
            DenialCounter denials,
            BusAuth busAuth,
            InstantSource clock,
            LongSupplier nanoTime) {
        this.bus = bus;
        this.http = http;
        // With soft, denials are counted although nobody is refused.
        this.busRefusals = () -> busAuth == BusAuth.ENFORCE ? denials.total(DenialCounter.Door.BUS) : 0;
        this.clock = clock;
        this.nanoTime = nanoTime;
        this.window = new ActivityWindow(nanoTime.getAsLong());
    }

    /** Begins to sample. Returns at once. */
    public void start() {
        worker.repeat("the activity", ActivityWindow.INTERVAL, () -> ActivityWindow.INTERVAL, this::sample);
    }

    private void sample() {
        window.add(new ActivityWindow.Reading(
                nanoTime.getAsLong(),
                http.requests(),
                http.refusals() + busRefusals.getAsLong(),
                bus.child().peerTraffic()));
    }

    /** Writes the samples of the last 15 minutes. */
    public void writeFields(JsonWriter json) {
        window.writeFields(json, clock.instant(), nanoTime.getAsLong());
    }

    @Override
    public void close() {
        worker.close();
    }
}
