package io.unibus.client.internal.bus;

import io.unibus.protocol.BusNode;
import java.net.URI;
import java.util.List;
import java.util.Set;

/**
 * The addresses at which a client may find the bus, and the servers that it expects there.
 *
 * @param addresses of both transports, the more promising ones first
 * @param given those that follow from a URL of the user. The others are announced by nodes, and may lead elsewhere from here
 * @param nodes as they were listed last
 * @param isRestored whether old hosts may have the names and addresses of these nodes
 */
public record BusServers(List<URI> addresses, Set<URI> given, List<BusNode> nodes, boolean isRestored) {
    public BusServers {
        addresses = List.copyOf(addresses);
        given = Set.copyOf(given);
        nodes = List.copyOf(nodes);
    }

    /** Returns these with only one of their addresses. */
    BusServers only(String address) {
        return new BusServers(
                addresses.stream()
                        .filter(each -> each.toString().equals(address))
                        .toList(),
                given,
                nodes,
                isRestored);
    }

    /**
     * Returns whether the server that greets at an address belongs to this bus. This guards against a mix-up, not against an
     * attacker, which takes TLS. Names are not unique beyond a cluster, so one suffices only for a node that lists no id, and
     * at an address that has led to this bus before: a server gets a new id at each start. After a restore, no address is trusted.
     */
    boolean expects(URI address, String id, String name, boolean hasWorked) {
        return (given.contains(address) && !isRestored)
                || nodes.stream()
                        .anyMatch(node -> node.serverId().filter(id::equals).isPresent()
                                || (node.name().equals(name)
                                        && ((hasWorked && !isRestored)
                                                || node.serverId().isEmpty())));
    }
}
