package io.unibus.bootstrap;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Describes which peers this node's server is not connected to, and possible reasons; or that the cluster has too few
 * nodes. Thread-safe.
 */
final class MissingPeers implements Supplier<String> {
    private static final long WAIT_MILLIS = 500;

    private final String ownName;
    private final int replicas;
    private final List<PeerAddress> peers;
    private final ServerMonitor servers;
    private final PeerProbes probes;

    /**
     * Creates the description.
     *
     * @param replicas the number of replicas that the buckets of a new cluster are to have; 0 for an existing one
     * @param peers the configured route addresses, which may include the own one
     */
    MissingPeers(String ownName, int replicas, List<PeerAddress> peers, ServerMonitor servers, PeerProbes probes) {
        this.ownName = ownName;
        this.replicas = replicas;
        this.peers = List.copyOf(peers);
        this.servers = servers;
        this.probes = probes;
    }

    @Override
    public String get() {
        if (peers.isEmpty()) {
            return "";
        }
        Optional<Set<String>> connected = servers.connectedPeers();
        if (connected.isEmpty()) {
            return "this node's own server does not answer";
        }
        try {
            String missing = sentence(
                    connected.get(),
                    probes.latest(peers, WAIT_MILLIS),
                    servers.ownId().orElse(""),
                    ownName);
            return missing.isEmpty() ? tooFewNodes(connected.get().size() + 1, replicas) : missing;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "";
        }
    }

    static String tooFewNodes(int nodes, int replicas) {
        return nodes >= replicas
                ? ""
                : "the cluster has " + nodes + " nodes, too few for " + replicas
                        + " replicas: add nodes, or start all with --replicas " + (nodes - 1 + nodes % 2);
    }

    static String sentence(Set<String> connected, List<ProbeResult> reached, String ownId, String ownName) {
        List<String> missing = new ArrayList<>();
        for (ProbeResult result : reached) {
            if (result.status() != ProbeResult.Status.REACHABLE) {
                missing.add(result.describe());
            } else if (result.serverName().equals(ownName)) {
                if (!result.serverId().equals(ownId)) {
                    missing.add(result.peer() + " is another node that is also named " + ownName);
                }
            } else if (!connected.contains(result.serverName())) {
                missing.add(result.describe() + " but is not connected: does it have another cluster key or"
                        + " cluster name (" + result.cluster() + ")?");
            }
        }
        return missing.isEmpty() ? "" : "peers not connected: " + String.join(", ", missing);
    }
}
