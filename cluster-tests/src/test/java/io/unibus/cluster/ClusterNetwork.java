package io.unibus.cluster;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The network of one cluster: the addresses of its nodes, which are numbered from 1, and the faults of the paths
 * between them.
 */
public interface ClusterNetwork {
    int HTTP_PORT = 8420;
    int ADMIN_PORT = 9420;
    int NATS_PORT = 4222;
    int CLUSTER_PORT = 6222;
    Duration SLOW_ROUND_TRIP = Duration.ofMillis(600);

    /** Returns the words to put before a command that is to run on the host of a node. */
    List<String> on(int node);

    /** Returns the address at which a node listens for other nodes. */
    String clusterAddress(int node);

    /** Returns the host at which a node listens for HTTP and for peers, as seen on its own host. */
    String host(int node);

    /** Returns the port that a node uses in place of a usual one, such as {@link #HTTP_PORT}. */
    default int port(int node, int usual) {
        return usual;
    }

    /** Returns the URL at which the test reaches the HTTP of a node, also when it is cut off from the other nodes. */
    URI url(int node);

    /** Returns the URL at which the test reaches {@link #ADMIN_PORT} of a node; empty if its nodes need no admin listener. */
    default Optional<URI> adminUrl(int node) {
        return Optional.empty();
    }

    /**
     * Returns the address at which the test reaches the nats-server of a node, also when it is cut off from the other
     * nodes.
     */
    String nats(int node);

    /** Drops all packets from one node to another from now on. */
    void cut(int from, int to);

    /** Makes a node answer all packets of another with TCP resets from now on. Needs {@code nft}. */
    void reject(int from, int to);

    /** Drops the packets with which one node opens connections to another, for good. Needs {@code nft}. */
    void forbidDialing(int from, int to);

    /** Delays the packets from and to a node from now on, and loses some. */
    void congest(int node);

    /** Limits the link of a node to so many Mbit/s in each direction from now on. */
    void throttle(int node, int megabits);

    /** Delays all packets between nodes by half of {@link #SLOW_ROUND_TRIP} from now on. It replaces any cuts. */
    void slowAll();

    /** Undoes every {@link #cut}, {@link #reject}, {@link #congest}, {@link #throttle} and {@link #slowAll}. */
    void heal();
}
