package io.unibus.cluster.node;

import io.unibus.cluster.Await;
import io.unibus.cluster.NodeProcess;
import io.unibus.cluster.Proc;
import io.unibus.testsupport.FullTier;
import io.unibus.testsupport.HangLimit;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The processes that a killed node left behind, until they have ended by themselves. */
final class Orphans {
    private static final Duration LIMIT = Duration.ofSeconds(1);

    private final long killedAt;
    private final List<Proc> processes;
    private Duration time = Duration.ZERO;

    private Orphans(long killedAt, List<Proc> processes) {
        this.killedAt = killedAt;
        this.processes = processes;
    }

    /**
     * Kills a node, and returns the processes that it leaves behind. Looks for them before, because they may end sooner
     * than a search takes, and after, for those just born.
     */
    static Orphans of(NodeProcess node) {
        Set<Proc> processes = new LinkedHashSet<>(Proc.touching(node.dataDirectory()));
        processes.removeIf(process -> process.pid() == node.pid());
        long killedAt = System.nanoTime();
        node.killJvm();
        processes.addAll(Proc.touching(node.dataDirectory()));
        return new Orphans(killedAt, List.copyOf(processes));
    }

    boolean any() {
        return !processes.isEmpty();
    }

    /**
     * Waits until all processes have ended, and returns how long it took. The full tier allows a second from the kill.
     */
    Duration awaitEnd() {
        if (any() && time.isZero()) {
            Await.until(
                    "the end of " + processes,
                    HangLimit.DURATION,
                    () -> processes.stream().noneMatch(Proc::isRunning));
            time = Duration.ofNanos(System.nanoTime() - killedAt);
        }
        FullTier.requireWithin("the end of " + processes, time, LIMIT);
        return time;
    }
}
