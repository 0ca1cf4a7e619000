package io.unibus.node.bus.access;

import io.nats.client.Connection;
import io.unibus.node.bus.login.LoginPolicy;
import io.unibus.node.bus.system.ServerRequests;
import io.unibus.node.control.ControlPlane;
import io.unibus.node.control.DenialCounter;
import io.unibus.protocol.Endpoint;
import io.unibus.store.Store;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Assembles the parts of bus-auth {@code enforce}: the login policy, and the enforcement of changes on live
 * connections. Closed by whoever created it.
 */
public final class EnforcedAccess implements AutoCloseable {
    private final PeerConnectionRegistry registry = new PeerConnectionRegistry();
    private final Supplier<Optional<String>> ownServer;
    private final GrantReloader reloader;
    private final AccessEnforcer enforcer;
    private final GrantRequestReceiver requests;
    private final ConnectionTracker tracker;
    private final AllowlistLoginPolicy policy;

    /**
     * @param reloadServer reloads the server of an id
     * @param ownServer the id of this node's server; empty while it is not running
     * @param answersLogins returns whether this node can answer the authorization callout
     * @param onGranted receives the endpoints whose connections have got rooms that they named
     * @param account the account of the peers
     */
    public EnforcedAccess(
            ServerRequests servers,
            Function<String, Future<?>> reloadServer,
            Supplier<Optional<String>> ownServer,
            BooleanSupplier answersLogins,
            Consumer<Collection<Endpoint>> onGranted,
            String account,
            DenialCounter denials,
            LongSupplier nanoTime) {
        this.ownServer = ownServer;
        this.reloader = new GrantReloader(reloadServer, ownServer, answersLogins, onGranted, nanoTime);
        this.enforcer = new AccessEnforcer(registry, servers, reloader, nanoTime);
        this.requests = new GrantRequestReceiver(registry, enforcer, nanoTime);
        this.tracker =
                new ConnectionTracker(registry, servers, ownServer, account, nanoTime, enforcer::accessMayHaveChanged);
        this.policy = new AllowlistLoginPolicy(registry, enforcer, denials, nanoTime);
    }

    public LoginPolicy policy() {
        return policy;
    }

    /** Subscribes to the events of connections, on a new login to the system account. */
    public void follow(Connection system) {
        tracker.follow(system);
    }

    /** Subscribes to the requests of peers for further rooms, on a new login to their account. */
    public void followRequests(Connection peers) {
        requests.follow(peers);
    }

    /** Lists the connections of all servers at once, since events may have been lost while there was no login. */
    public void catchUp() {
        tracker.catchUp();
    }

    /** Begins to admit peers, and to apply each change of the store to their connections. */
    public void start(ControlPlane control, Store store, Predicate<String> isEnforced) {
        store.addListener(enforcer);
        enforcer.start(control, isEnforced);
        tracker.start();
        policy.open();
    }

    /** Returns the number of established connections of peers to this node. */
    public long connections() {
        return ownServer.get().map(registry::established).orElse(0L);
    }

    /** Returns the number of logins that wait for a decision. */
    public int waitingLogins() {
        return policy.waiting();
    }

    @Override
    public void close() {
        policy.close();
        enforcer.close();
        reloader.close();
        tracker.close();
    }
}
