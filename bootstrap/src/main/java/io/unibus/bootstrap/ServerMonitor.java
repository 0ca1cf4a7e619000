package io.unibus.bootstrap;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Queries the state of the servers. Every call has a time limit and throws nothing. */
public interface ServerMonitor {
    /** Returns the reports of all servers that answer in time, including this node's own. */
    List<ServerReport> reports();

    /** Returns the names of the servers that are connected to this node's server; empty if that one does not answer. */
    Optional<Set<String>> connectedPeers();

    /** Returns the routes of the named servers, as far as those answer in time. */
    RouteMap routesOf(Collection<String> servers);

    /** Returns the id of this node's own server; empty if there is no connection to it. */
    Optional<String> ownId();
}
