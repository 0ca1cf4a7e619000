package io.unibus.bootstrap;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the cluster of a node that has not served. Only the servers at its configured routes count, so an old host that
 * merely dials in cannot draw it into the old cluster.
 */
final class ClusterSearch {
    private ClusterSearch() {}

    /**
     * Returns the name under which the node should meet the others.
     *
     * @param routes the results of probing the configured routes
     * @param callers the cluster names of the servers that have dialed in and were refused, by their addresses
     */
    static String nameToMeetUnder(
            String configured, String present, List<ProbeResult> routes, Map<String, String> callers) {
        List<String> seen = routes.stream()
                .flatMap(route -> clusterAt(route, callers).stream())
                .filter(name -> !name.isEmpty())
                .toList();
        List<String> running = routes.stream()
                .filter(ProbeResult::hasStore)
                .map(ProbeResult::cluster)
                .toList();
        return ClusterNames.toMeetUnder(configured, present, seen, running);
    }

    private static Optional<String> clusterAt(ProbeResult route, Map<String, String> callers) {
        return switch (route.status()) {
            case REACHABLE -> Optional.of(route.cluster());
            case REFUSED, UNREACHABLE ->
                callers.entrySet().stream()
                        .filter(caller -> isHostOf(route.peer(), caller.getKey()))
                        .map(Map.Entry::getValue)
                        .findFirst();
            case STRANGER, PAUSED, UNKNOWN -> Optional.empty();
        };
    }

    /**
     * Returns whether a caller is the host of a route, which a firewall may allow in one direction only. On loopback,
     * the address of a caller does not tell which node it is.
     */
    private static boolean isHostOf(PeerAddress route, String caller) {
        try {
            InetAddress address = InetAddress.getByName(caller);
            return !address.isLoopbackAddress()
                    && List.of(InetAddress.getAllByName(route.host())).contains(address);
        } catch (UnknownHostException e) {
            return false;
        }
    }
}
