package io.unibus.node.bus;

import io.unibus.embeddednats.NatsAccount;
import io.unibus.embeddednats.NatsUser;
import io.unibus.embeddednats.OneWayLink;
import io.unibus.embeddednats.Secret;
import io.unibus.embeddednats.ServerConfig;
import io.unibus.node.bus.keys.BusKeys;
import io.unibus.node.bus.login.AuthRequest;
import io.unibus.protocol.BusSubjects;
import io.unibus.streams.history.shared.SharedSubjects;
import io.unibus.streams.history.stream.HistorySubjects;
import java.util.List;
import java.util.OptionalInt;

/**
 * Defines the four NATS accounts of the node's nats-server, who logs in to each, and which subjects they share. {@code
 * SYS} is the server's system account, {@code CONTROL} holds the replicated store, {@code BUS} is the account of the
 * peers, and {@code HISTORY} holds the streams of rooms with history. Only nodes log in to {@code SYS}, {@code
 * CONTROL} and {@code HISTORY}.
 *
 * <p>{@code BUS} has no JetStream: there, a client that may read a stream could make the server publish messages on any
 * subject. Messages that peers publish on {@code _W.>} reach {@code HISTORY} in {@link HistorySubjects two ways}, and
 * the stored messages are forwarded from there on {@code _L.>}. Each node has a connection to {@code BUS}, on which it sends
 * hints and receives requests for rooms.
 *
 * <p>{@code BUS} must import no stream: a subscription to one that meets a reload crashes nats-server 2.15 ({@code
 * configureAccounts} in its source). {@link ReceiptWatch} makes up for what forwarding drops instead.
 */
final class BusAccounts {
    static final String SYS = "SYS";
    static final String CONTROL = "CONTROL";
    static final String HISTORY = "HISTORY";
    static final String PEERS = "BUS";

    /** Limits the connections of peers to all servers of the cluster together; a single server accepts 65,536. */
    private static final int MAX_PEERS = 30_000;

    /**
     * A password hash that no password matches. It has the prefix of a bcrypt hash but is too short for one, so the
     * server rejects it without computing a hash. It compares passwords once per connection in a reload, which takes 3
     * ms each with a complete hash of the lowest cost.
     */
    private static final String NO_PASSWORD = "$2a$04$none";

    private BusAccounts() {}

    /**
     * Returns the accounts for a server without JetStream, which only nodes use. It needs all accounts, since the other
     * servers refer to them.
     */
    static List<NatsAccount> withoutStreams(BusKeys sys, BusKeys control, BusKeys history) {
        return List.of(
                new NatsAccount(SYS, false, List.of(NatsUser.nkey(sys.publicKey()))),
                new NatsAccount(CONTROL, false, List.of(NatsUser.nkey(control.publicKey()))),
                new NatsAccount(HISTORY, false, List.of(NatsUser.nkey(history.publicKey()))),
                new NatsAccount(PEERS, false, List.of(NatsUser.password(AuthRequest.PEER, Secret.of(NO_PASSWORD)))));
    }

    /** Returns the accounts of a node, which logs in to each with the given key. */
    static List<NatsAccount> of(BusKeys sys, BusKeys control, BusKeys history, BusKeys peers) {
        return List.of(
                new NatsAccount(SYS, false, List.of(NatsUser.nkey(sys.publicKey()))),
                new NatsAccount(CONTROL, true, List.of(NatsUser.nkey(control.publicKey()))),
                new NatsAccount(HISTORY, true, List.of(NatsUser.nkey(history.publicKey())))
                        .importing(BusSubjects.ALL_WRITTEN, PEERS),
                new NatsAccount(
                                PEERS,
                                false,
                                List.of(
                                        NatsUser.password(AuthRequest.PEER, Secret.of(NO_PASSWORD)),
                                        NatsUser.nkey(peers.publicKey())),
                                OptionalInt.of(MAX_PEERS))
                        .exporting(BusSubjects.ALL_WRITTEN, HISTORY));
    }

    /** Adds the ways between peers and histories: to the rooms' own streams, and to and from the node for shared ones. */
    static ServerConfig.Builder linkHistories(ServerConfig.Builder server, String nodeName) {
        SharedSubjects node = SharedSubjects.ofNode(nodeName);
        return server.link(new OneWayLink(
                        PEERS, BusSubjects.ALL_WRITTEN, HISTORY, HistorySubjects.oneWay(BusSubjects.ALL_WRITTEN)))
                .link(new OneWayLink(PEERS, BusSubjects.ALL_WRITTEN, HISTORY, node.written() + ">"))
                .forward(HISTORY, BusSubjects.ALL_LOGGED, PEERS, BusSubjects.ALL_LOGGED)
                .forward(HISTORY, node.receipts() + ">", PEERS, BusSubjects.ALL_LOGGED)
                .maxPayload(SharedSubjects.NODE_PAYLOAD)
                .maxPayloadOf(PEERS, SharedSubjects.PEER_PAYLOAD);
    }
}
