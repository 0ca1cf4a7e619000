package io.unibus.bootstrap;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The routes between the servers, as those report them that this node's server can ask. A message passes only one route, so two
 * servers without one do not hear each other, although both may belong to the quorum.
 *
 * @param byServer for each server that answered, the names of those to which it has a route
 */
public record RouteMap(Map<String, Set<String>> byServer) {
    /** The map in which no route is known to be missing. */
    public static final RouteMap UNKNOWN = new RouteMap(Map.of());

    public RouteMap {
        byServer = Map.copyOf(byServer);
    }

    /** Two running servers without a route between them, in the order of their names. */
    public record Gap(String one, String other) {
        @Override
        public String toString() {
            return "between " + one + " and " + other;
        }
    }

    /** Returns the servers to which one has a route. For one that has not answered, these are the ones that name it. */
    public Set<String> neighborsOf(String server) {
        return byServer.containsKey(server)
                ? byServer.get(server)
                : byServer.keySet().stream()
                        .filter(other -> neighborsOf(other).contains(server))
                        .collect(Collectors.toSet());
    }

    /** Returns the servers that have answered, or have a route to one that has. */
    public Set<String> running() {
        Set<String> names = new HashSet<>(byServer.keySet());
        byServer.values().forEach(names::addAll);
        return names;
    }

    /** Returns the map of only some servers. */
    public RouteMap among(Predicate<String> isKept) {
        return new RouteMap(byServer.keySet().stream()
                .filter(isKept)
                .collect(Collectors.toMap(
                        server -> server,
                        server -> neighborsOf(server).stream().filter(isKept).collect(Collectors.toSet()))));
    }

    /** Returns a map in which a route between two of these servers is missing unless one of them has reported it. */
    public RouteMap assumingWorstOf(Collection<String> servers) {
        Map<String, Set<String>> all = new HashMap<>(byServer);
        servers.forEach(server -> all.put(server, neighborsOf(server)));
        return new RouteMap(all);
    }

    /** Returns the routes that are known to be missing. */
    public List<Gap> gaps() {
        return gapsAmong(running());
    }

    /** Returns the routes that are known to be missing between these servers. */
    public List<Gap> gapsAmong(Collection<String> servers) {
        List<Gap> gaps = new ArrayList<>();
        for (String one : new TreeSet<>(servers)) {
            servers.stream()
                    .filter(other -> one.compareTo(other) < 0 && areApart(one, other))
                    .sorted()
                    .forEach(other -> gaps.add(new Gap(one, other)));
        }
        return gaps;
    }

    private boolean areApart(String one, String other) {
        return denies(one, other) || denies(other, one);
    }

    private boolean denies(String server, String other) {
        return byServer.containsKey(server) && !neighborsOf(server).contains(other);
    }

    /**
     * Returns whether so many of these servers all have routes to each other. Routes to a common neighbor are not enough for a
     * quorum: only that neighbor could be elected, and it may have the shortest log.
     */
    public boolean connects(List<String> servers, int count) {
        if (count <= 0 || servers.size() < count) {
            return count <= 0;
        }
        String first = servers.get(0);
        List<String> rest = servers.subList(1, servers.size());
        return connects(rest.stream().filter(other -> !areApart(first, other)).toList(), count - 1)
                || connects(rest, count);
    }

    /** Returns how many of these servers, whichever they are, can fail while a quorum stays connected; -1 if none is now. */
    public int tolerance(List<String> servers, int quorum) {
        if (gapsAmong(servers).isEmpty()) {
            return Math.max(-1, servers.size() - quorum);
        }
        if (!connects(servers, quorum)) {
            return -1;
        }
        return 1
                + servers.stream()
                        .mapToInt(lost -> tolerance(
                                servers.stream()
                                        .filter(other -> !other.equals(lost))
                                        .toList(),
                                quorum))
                        .min()
                        .orElseThrow();
    }
}
