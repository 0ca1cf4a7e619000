package io.unibus.node.damage;

import io.unibus.node.bus.BusChild;
import io.unibus.node.disk.StoreGuard;
import io.unibus.store.kv.Deadline;
import io.unibus.store.thread.PeriodicService;
import java.time.Duration;
import java.util.Optional;

/**
 * Restarts the server of a single node after a finding, since its {@link StoreGuard} takes bad records out only between two children.
 * The server would otherwise drop the whole block of such a record once it trims it. Thread-safe.
 */
final class CleaningRestart {
    /** Leaves the server to the command or the backup that has found the damage. */
    private static final Duration DELAY = Duration.ofMinutes(1);

    /** Limits restarts that do not help. */
    private static final Duration MIN_UPTIME = Duration.ofSeconds(5);

    private final BusChild child;
    private final StoreGuard guard;
    private final PeriodicService.Pass lastCheck;
    private volatile boolean isUrgent;

    // Only for the thread that runs the steps.
    private Optional<Deadline> due = Optional.empty();

    /** @param lastCheck finds the damage of which only the running server knows */
    CleaningRestart(BusChild child, PeriodicService.Pass lastCheck) {
        this.lastCheck = lastCheck;
        this.child = child;
        this.guard = child.storeGuard();
    }

    void hurry() {
        isUrgent = true;
    }

    void step() throws InterruptedException {
        if (!guard.hasFoundDamageSinceStart()) {
            due = Optional.empty();
        } else if (due.isEmpty()) {
            due = Optional.of(Deadline.in(DELAY, System::nanoTime));
        }
        if ((isUrgent || guard.hasTruncated() || due.filter(Deadline::hasPassed).isPresent())
                && child.readyFor().orElse(Duration.ZERO).compareTo(MIN_UPTIME) > 0) {
            isUrgent = false;
            due = Optional.empty();
            lastCheck.run();
            child.restart("bad records are taken out of its streams");
        }
    }
}
