package io.unibus.bootstrap.health;

/** The ways in which a node of a cluster treats its peers, by the state of its routes. */
public enum PeerService {
    /** It serves them. */
    FULL,
    /**
     * It serves them without a majority, and advises them to look for a node that has one. It cannot tell whether the others are
     * stopped or a firewall rejects its connections. It disconnects plain NATS clients once, since they take no advice.
     */
    LAST_RESORT,
    /**
     * It disconnects them once, and advises those that return to move, since they do not hear the peers of another node. It
     * admits them, since they may reach no other node.
     */
    YIELDED,
    /** It keeps them out for a moment, since its link is congested. */
    DISMISSED,
    /** It keeps them out, since it is isolated. */
    NONE
}
