package io.unibus.node.damage;

import io.unibus.node.bus.BusChild;
import io.unibus.node.restart.StopCause;
import io.unibus.node.restart.StopKeeper;
import io.unibus.store.kv.Deadline;
import java.io.IOException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports a server that hangs in a damaged block. The other checks and the repair need its answers, so this one reads only the disk.
 * Used by one thread.
 */
final class RunawayWatch {
    private static final Logger log = LoggerFactory.getLogger(RunawayWatch.class);

    /** The watch rests this many times as long as it read, since the server may only be waiting for a busy disk. */
    private static final int REST_FACTOR = 10;

    private final BusChild child;
    private final StopKeeper stops;
    private Deadline rest = Deadline.in(Duration.ZERO, System::nanoTime);

    RunawayWatch(BusChild child, StopKeeper stops) {
        this.stops = stops;
        this.child = child;
    }

    /** Looks for the cause of an unanswered request. */
    void explainSilence() throws InterruptedException {
        if (child.serverId().isEmpty() || !rest.hasPassed()) {
            return;
        }
        long begun = System.nanoTime();
        try {
            stops.observe().report(StopCause.RUNAWAY, child.storeGuard().findRunawaySequence());
        } catch (IOException e) {
            log.debug("the blocks of the silent server cannot be read: {}", e.getMessage());
        }
        rest = Deadline.in(Duration.ofNanos(REST_FACTOR * (System.nanoTime() - begun)), System::nanoTime);
    }
}
