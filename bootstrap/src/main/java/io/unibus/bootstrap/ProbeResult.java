package io.unibus.bootstrap;

/**
 * The result of probing the route port of a peer.
 *
 * @param serverName the name of the server there; empty if none greeted
 * @param serverId the id of that server; empty if none greeted
 * @param cluster the cluster name of that server; empty if none greeted
 * @param hasStore whether that server runs with its store, so that it is a member of that cluster
 */
public record ProbeResult(
        PeerAddress peer, Status status, String serverName, String serverId, String cluster, boolean hasStore) {
    /** The state of the peer, from best to worst. */
    public enum Status {
        /** A server greeted. */
        REACHABLE,
        /** The host refused the connection: no server listens there. */
        REFUSED,
        /**
         * The peer is not a server of this cluster: it sent another greeting, or its certificate has another authority
         * or name.
         */
        STRANGER,
        /**
         * The peer accepted the connection but sent nothing: a paused process, or a load balancer without a backend.
         */
        PAUSED,
        /** The peer was not probed, because its name has no address or the time was over. */
        UNKNOWN,
        /** The peer did not respond: the host is down or the network between is interrupted. */
        UNREACHABLE
    }

    public static ProbeResult without(PeerAddress peer, Status status) {
        return new ProbeResult(peer, status, "", "", "", false);
    }

    public String describe() {
        return peer
                + switch (status) {
                    case REACHABLE -> " (" + serverName + ") answers";
                    case REFUSED -> " refuses connections";
                    case STRANGER ->
                        " is not a node of this cluster: it has another cluster key or a certificate without this"
                                + " name, or still runs unibus 0.0 and must be upgraded too";
                    case PAUSED -> " accepts connections but does not answer";
                    case UNKNOWN -> " could not be probed: its name cannot be resolved, or there was no time";
                    case UNREACHABLE -> " cannot be reached";
                };
    }
}
