package io.unibus.node.bus;

import io.nats.client.Connection;
import io.unibus.node.bus.access.EnforcedAccess;
import io.unibus.node.bus.keys.BusKeys;
import io.unibus.node.bus.system.ControlConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/** Holds the node's own connections to its nats-server. Thread-safe; opened and closed by {@link BusChild}. */
final class OwnConnections {
    /**
     * Answers the authorization callout. It must outlast a pause of the child, in which a reload may wait. A reload
     * without answers takes 30 s for each peer, and lets nobody log in meanwhile, not even this node.
     */
    final ControlConnection logins;

    final ControlConnection control;
    final ControlConnection history;
    final ControlConnection system;
    final ControlConnection peers;

    private final Function<Consumer<Connection>, ControlConnection> historyLogins;
    private final List<ControlConnection> further = new CopyOnWriteArrayList<>();

    OwnConnections(
            Supplier<String> url,
            Optional<SSLContext> tls,
            OwnKeys keys,
            BiConsumer<Connection, BusKeys> answerLogins,
            Consumer<Connection> serve,
            Optional<EnforcedAccess> enforced) {
        Consumer<Connection> followLogins = own -> enforced.ifPresent(access -> access.follow(own));
        Consumer<Connection> followRequests = own -> enforced.ifPresent(access -> access.followRequests(own));
        Runnable catchUp = () -> enforced.ifPresent(EnforcedAccess::catchUp);
        historyLogins = onLogin -> new ControlConnection(url, tls, keys.history(), onLogin, () -> {});
        logins = ControlConnection.patient(url, tls, keys.control(), own -> answerLogins.accept(own, keys.issuer()));
        control = new ControlConnection(url, tls, keys.control(), serve, () -> {});
        history = historyLogins.apply(own -> {});
        system = new ControlConnection(url, tls, keys.sys(), followLogins, catchUp);
        peers = new ControlConnection(url, tls, keys.peers(), followRequests, () -> {});
    }

    /** Logs in to each account, within the limit for each. The system account is left out unless it is wanted. */
    void open(Duration limit, boolean withSystem) throws IOException, InterruptedException {
        logins.open(limit);
        control.open(limit);
        history.open(limit);
        if (withSystem) {
            system.open(limit);
        }
        peers.openEventually(limit); // peers can fill their account
    }

    /** Returns a further connection to the account of the histories, which is not yet open. */
    ControlConnection newHistoryLogin(Consumer<Connection> onLogin) {
        return historyLogins.apply(onLogin);
    }

    /** Takes over a further connection, which then lasts as long as the others. */
    void keep(ControlConnection connection) {
        further.add(connection);
    }

    /** Makes all connections log in to a child that has become ready. */
    void ensureLogins() {
        List.of(logins, control, history, system, peers).forEach(ControlConnection::ensureLogin);
        further.forEach(ControlConnection::ensureLogin);
    }

    void close() {
        further.forEach(ControlConnection::close);
        List.of(peers, system, history, control, logins).forEach(ControlConnection::close);
    }
}
