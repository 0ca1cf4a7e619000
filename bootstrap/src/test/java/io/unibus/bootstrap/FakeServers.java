package io.unibus.bootstrap;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;

/** A server monitor whose answers a test chooses. */
public final class FakeServers implements ServerMonitor {
    public List<ServerReport> reports = List.of();
    /** Answers that are given once each, before {@link #reports}. */
    public final Queue<List<ServerReport>> earlierReports = new ArrayDeque<>();

    public Optional<Set<String>> peers = Optional.of(Set.of("n2", "n3"));
    public RouteMap routes = RouteMap.UNKNOWN;

    @Override
    public List<ServerReport> reports() {
        return earlierReports.isEmpty() ? reports : earlierReports.remove();
    }

    @Override
    public Optional<Set<String>> connectedPeers() {
        return peers;
    }

    @Override
    public RouteMap routesOf(Collection<String> servers) {
        return routes;
    }

    @Override
    public Optional<String> ownId() {
        return Optional.of("ID");
    }
}
