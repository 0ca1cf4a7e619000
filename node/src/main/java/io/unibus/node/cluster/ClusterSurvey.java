package io.unibus.node.cluster;

import io.unibus.bootstrap.SystemAccountMonitor;
import io.unibus.bootstrap.health.ReplicaSurvey;
import io.unibus.node.bus.NodeBus;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Set;

/** Asks the servers of the cluster anew at each call. Needs no quorum, and every call has a time limit. Thread-safe. */
public final class ClusterSurvey {
    /** Allows for the reports of some thousand histories. */
    private static final Duration HISTORIES_LIMIT = Duration.ofSeconds(3);

    private final SystemAccountMonitor control;
    private final SystemAccountMonitor history;

    ClusterSurvey(NodeBus bus) {
        this.control = new SystemAccountMonitor(bus.child()::systemConnection, NodeBus.CONTROL);
        this.history = new SystemAccountMonitor(bus.child()::systemConnection, NodeBus.HISTORY);
    }

    /** Returns the replicas of the buckets on all servers that answer. */
    public ReplicaSurvey buckets() throws InterruptedException {
        return ReplicaSurvey.take(control::reports);
    }

    /** Returns the replicas of the histories. Waits only for the named servers. */
    public ReplicaSurvey histories(Collection<String> servers) throws InterruptedException {
        return ReplicaSurvey.take(() -> history.reportsOf(servers, HISTORIES_LIMIT));
    }

    /** Returns the names of the servers to which each of the named ones has a route. */
    public Map<String, Set<String>> links(Collection<String> servers) {
        return control.routesOf(servers);
    }
}
