package io.unibus.bootstrap.health;

import io.unibus.bootstrap.Quorum;
import io.unibus.bootstrap.RouteMap;
import io.unibus.bootstrap.TimeSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether this node yields its peers to the others, because it lacks a route to a running node. All nodes apply one rule
 * to what their neighbors report, and those that keep their peers all have routes to each other. Not thread-safe.
 */
public final class SplitWatch {
    private static final Logger log = LoggerFactory.getLogger(SplitWatch.class);

    /** Outlasts the moments in which the servers close their routes to a lost node one after the other. */
    private static final long GAP_MILLIS = 5_000;

    /** Outlasts the time in which the routes of a distant node that has just started come up one after the other. */
    private static final long ARRIVAL_MILLIS = 15_000;

    /** Outlasts one late report, and a route that is closed as soon as it stands. */
    private static final long RECOVERY_MILLIS = 2_500;

    private final String ownName;
    private final Supplier<ClusterState> state;
    private final TimeSource timing;
    private final Set<String> running = new HashSet<>();

    /** For each server in {@link #running} that is missing in the reports, the first check that missed it. */
    private final Map<String, Long> missedSince = new HashMap<>();

    private long lastArrival;
    private OptionalLong splitSince = OptionalLong.empty();
    private long lastSplit;
    private boolean yields;

    public SplitWatch(String ownName, Supplier<ClusterState> state, TimeSource timing) {
        this.ownName = ownName;
        this.state = state;
        this.timing = timing;
    }

    /** Returns whether the node yields its peers now. Call it about once a second. */
    boolean check() {
        ClusterState now = state.get();
        noteArrivals(now.routes().running());
        if (mustYield(ownName, now.routes(), now.clusterSize())) {
            lastSplit = timing.nanoTime().getAsLong();
            splitSince = OptionalLong.of(splitSince.orElse(lastSplit));
            if (!yields
                    && timing.millisSince(splitSince.getAsLong()) >= GAP_MILLIS
                    && timing.millisSince(lastArrival) >= ARRIVAL_MILLIS) {
                yields = true;
                log.warn(
                        "this node sends its peers to the others, since it lacks a route: check the network {}",
                        now.routes().gaps().stream().map(RouteMap.Gap::toString).collect(Collectors.joining(", ")));
            }
        } else if (timing.millisSince(lastSplit) >= RECOVERY_MILLIS) {
            if (yields) {
                log.info("this node no longer sends its peers to the others");
            }
            yields = false;
            splitSince = OptionalLong.empty();
        }
        return yields;
    }

    private void noteArrivals(Set<String> reported) {
        long now = timing.nanoTime().getAsLong();
        missedSince.keySet().removeAll(reported);
        running.stream().filter(name -> !reported.contains(name)).forEach(name -> missedSince.putIfAbsent(name, now));
        running.removeIf(name -> timing.millisSince(missedSince.getOrDefault(name, now)) >= RECOVERY_MILLIS);
        if (running.addAll(reported)) {
            lastArrival = now;
        }
    }

    /**
     * Applies the rule. Of two nodes without a route, one that lacks routes to a majority yields, or else the one with the greater
     * name. A node that cannot be asked is taken to have routes to all the others that cannot be asked.
     */
    static boolean mustYield(String server, RouteMap routes, int clusterSize) {
        int majority = Quorum.majority(clusterSize);
        Set<String> neighbors = routes.neighborsOf(server);
        int unasked = Math.max(0, clusterSize - neighbors.size() - 2);
        return routes.byServer().containsKey(server)
                && routes.running().stream()
                        .filter(other -> !other.equals(server) && !neighbors.contains(other))
                        .anyMatch(other -> 1 + neighbors.size() < majority
                                || (other.compareTo(server) < 0
                                        && 1 + routes.neighborsOf(other).size() + unasked >= majority));
    }
}
