package io.unibus.node.bus;

import io.nats.client.Connection;
import io.unibus.cli.program.ExitCode;
import io.unibus.cli.program.FatalException;
import io.unibus.embeddednats.HostPort;
import io.unibus.embeddednats.InstalledBinary;
import io.unibus.embeddednats.LogLine;
import io.unibus.embeddednats.NatsBinary;
import io.unibus.embeddednats.NatsServer;
import io.unibus.embeddednats.NatsServerException;
import io.unibus.embeddednats.ProbeLogin;
import io.unibus.embeddednats.ServerConfig;
import io.unibus.embeddednats.ServerState;
import io.unibus.embeddednats.StateListener;
import io.unibus.node.bus.access.EnforcedAccess;
import io.unibus.node.bus.access.LoginObserver;
import io.unibus.node.bus.access.SubscriptionObserver;
import io.unibus.node.bus.keys.BusKeys;
import io.unibus.node.bus.keys.ClusterKey;
import io.unibus.node.bus.login.AuthCalloutResponder;
import io.unibus.node.bus.login.AuthRequest;
import io.unibus.node.bus.login.LoginGate;
import io.unibus.node.bus.login.LoginPolicy;
import io.unibus.node.bus.login.OpenLoginPolicy;
import io.unibus.node.bus.peers.LocalPeers;
import io.unibus.node.bus.peers.PeerRoster;
import io.unibus.node.bus.system.AccountTraffic;
import io.unibus.node.bus.system.ControlConnection;
import io.unibus.node.bus.system.RelayedConnections;
import io.unibus.node.bus.system.ServerRequests;
import io.unibus.node.bus.system.ServerStatistics;
import io.unibus.node.config.BusAuth;
import io.unibus.node.config.NodeConfig;
import io.unibus.node.config.StoreKind;
import io.unibus.node.config.TlsMode;
import io.unibus.node.control.ControlPlane;
import io.unibus.node.control.DenialCounter;
import io.unibus.node.tls.NodeTls;
import io.unibus.protocol.Endpoint;
import io.unibus.store.Store;
import io.unibus.store.errors.StoreUnavailableException;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import javax.inject.Inject;
import javax.inject.Singleton;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the bus of this node: the nats-server child with its {@link BusAccounts}, the connections to it, and the
 * decisions about logins. Thread-safe; started once, closed by whoever started it.
 */
@Singleton
public final class NodeBus implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(NodeBus.class);

    /** The account that owns the replicated store. */
    public static final String CONTROL = BusAccounts.CONTROL;

    /** The account that owns the histories of rooms. */
    public static final String HISTORY = BusAccounts.HISTORY;

    private static final Duration START_LIMIT = Duration.ofSeconds(30);
    private static final Duration OWN_LOGIN_LIMIT = Duration.ofSeconds(15);
    private static final Duration SUSPEND_LIMIT = Duration.ofMillis(500);

    private final NodeConfig config;
    private final SecureRandom random;
    private final InstantSource clock;
    private final StateListener listener;
    /** Present with bus-auth {@code soft} only. */
    private final Optional<LoginObserver> loginObserver;

    private final ServerRequests servers;
    /** Present with bus-auth {@code enforce} only. */
    private final Optional<EnforcedAccess> enforced;

    private final HintPublisher hints = new HintPublisher(this::controlConnection);
    private final RevocationHints revocations = new RevocationHints(hints::publish);
    private final RelayedConnections relayed = new RelayedConnections();
    private final PeerRoster roster;
    private final NodeTls tls;
    private final ChildConfig childConfig;
    private final ClusterTroubles troubles;
    /** Present for a single node. */
    private final Optional<FullStoreRecovery> fullStore;

    private final LoginGate gate;
    /** Present for a node with a database. */
    private final Optional<MigrationFence> fence;

    private volatile @Nullable Running running;
    private @Nullable RouteMeeting meeting;
    private boolean closed;

    /**
     * @param tls provides the certificate for clients; opened by {@link #start}
     * @param listener receives every change of the child's state
     * @param denials counts the logins that are refused, or would be
     */
    @Inject
    public NodeBus(
            NodeConfig config,
            NodeTls tls,
            SecureRandom random,
            InstantSource clock,
            LongSupplier nanoTime,
            StateListener listener,
            DenialCounter denials) {
        this.servers = new ServerRequests(
                () -> Optional.ofNullable(running).flatMap(now -> now.system().connection()));
        this.loginObserver = config.busAuth() == BusAuth.SOFT
                ? Optional.of(new LoginObserver(
                        denials,
                        new SubscriptionObserver(denials, servers, this::serverId, BusAccounts.PEERS, nanoTime)))
                : Optional.empty();
        this.enforced = config.busAuth() == BusAuth.ENFORCE
                ? Optional.of(new EnforcedAccess(
                        servers,
                        this::serverId,
                        this::answersLogins,
                        hints::publishNow,
                        BusAccounts.PEERS,
                        denials,
                        nanoTime))
                : Optional.empty();
        this.roster = new PeerRoster(
                new LocalPeers(config.name(), servers, this::askableServer, BusAccounts.PEERS, enforced.isPresent()),
                this::controlConnection);
        this.gate = new LoginGate(loginPolicy());
        this.fence = config.store() == StoreKind.KV
                ? Optional.empty()
                : Optional.of(
                        new MigrationFence(config.dataDir().resolve("unibus.db"), gate, servers, this::askableServer));
        this.troubles = new ClusterTroubles(nanoTime);
        this.fullStore = config.store() == StoreKind.KV
                ? Optional.empty()
                : Optional.of(new FullStoreRecovery(config.dataDir().resolve("jetstream"), nanoTime, this::restart));
        this.config = config;
        this.tls = tls;
        this.childConfig = new ChildConfig(config, tls, random);
        this.random = random;
        this.clock = clock;
        this.listener = listener;
    }

    private record Running(
            NatsServer server,
            String version,
            ControlConnection control,
            ControlConnection history,
            ControlConnection system,
            ControlConnection grantRequests) {}

    /**
     * Starts a server without JetStream and without peers, with routes to the other nodes, so that nodes can negotiate
     * before they join their stores. The caller closes it before {@link #start}.
     *
     * @throws FatalException with advice for the operator
     */
    public RouteMeeting meet() {
        ClusterKey key = ClusterKey.loadExisting(config.clusterKey());
        BusKeys control = BusKeys.user(key, BusAccounts.CONTROL);
        ServerConfig server = childConfig.forMeeting(key);
        try {
            RouteMeeting begun = new RouteMeeting(
                    NatsServer.builder(
                                    NatsBinary.bundled()
                                            .installInto(config.dataDir().resolve("bin")),
                                    server,
                                    config.dataDir())
                            .probeLogin(ProbeLogin.nkey(control.publicKey(), control::signNonce))
                            .logListener(troubles)
                            .build(),
                    control,
                    this::clusterTroubles);
            register(begun);
            begun.open(START_LIMIT, OWN_LOGIN_LIMIT);
            return begun;
        } catch (NatsServerException e) {
            throw StartFailures.of(e);
        } catch (IOException e) {
            throw StartFailures.ofLogin(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FatalException(ExitCode.UNAVAILABLE, "interrupted while connecting to nats-server", e);
        }
    }

    /**
     * Starts the child; returns when it is ready and the node is logged in. With bus-auth {@code enforce} logins of
     * peers wait for {@link #admit}.
     *
     * @throws FatalException with advice for the operator
     */
    public void start() {
        ClusterKey key = config.cluster().isPresent()
                ? ClusterKey.loadExisting(config.clusterKey())
                : ClusterKey.loadOrCreate(config.clusterKey(), random);
        BusKeys sys = BusKeys.user(key, BusAccounts.SYS);
        BusKeys control = BusKeys.user(key, BusAccounts.CONTROL);
        BusKeys history = BusKeys.user(key, BusAccounts.HISTORY);
        BusKeys issuer = BusKeys.admissionIssuer(key);
        tls.open(hosts -> childConfig.issue(key, hosts));
        try {
            InstalledBinary binary =
                    NatsBinary.bundled().installInto(config.dataDir().resolve("bin"));
            NatsServer.Builder builder = NatsServer.builder(
                    binary, childConfig.forService(key, sys, control, history, issuer), config.dataDir());
            tls.ownTrust().ifPresent(builder::probeTls);
            NatsServer server = builder.probeLogin(ProbeLogin.nkey(control.publicKey(), control::signNonce))
                    .listener(this::childChanged)
                    .logListener(this::childSaid)
                    .build();
            AuthCalloutResponder responder = new AuthCalloutResponder(
                    issuer, clock, BusAccounts.PEERS, AuthRequest.PEER, gate, relayed, roster.local()::admitted);
            Consumer<Connection> services = connection -> {
                responder.serve(connection);
                roster.serve(connection);
                fence.ifPresent(migration -> migration.serve(connection));
            };
            Running begun = new Running(
                    server,
                    binary.version(),
                    new ControlConnection(() -> urlOf(server), tls.ownTrust(), control, services, () -> {}),
                    new ControlConnection(() -> urlOf(server), tls.ownTrust(), history, connection -> {}, () -> {}),
                    new ControlConnection(
                            () -> urlOf(server), tls.ownTrust(), sys, this::followConnections, this::catchUp),
                    new ControlConnection(
                            () -> urlOf(server), tls.ownTrust(), control, this::followRequests, () -> {}));
            register(begun);
            server.start(START_LIMIT);
            begun.control().open(OWN_LOGIN_LIMIT);
            begun.history().open(OWN_LOGIN_LIMIT);
            fence.ifPresent(MigrationFence::start);
            if (usesSystemAccount()) {
                begun.system().open(OWN_LOGIN_LIMIT);
            }
            if (enforced.isPresent()) {
                begun.grantRequests().open(OWN_LOGIN_LIMIT);
            }
        } catch (NatsServerException e) {
            throw StartFailures.of(e);
        } catch (IOException e) {
            throw StartFailures.ofLogin(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FatalException(ExitCode.UNAVAILABLE, "interrupted while connecting to nats-server", e);
        }
    }

    private void childSaid(LogLine line) {
        troubles.said(line);
        fullStore.ifPresent(recovery -> recovery.said(line));
    }

    private LoginPolicy loginPolicy() {
        return enforced.map(EnforcedAccess::policy)
                .orElseGet(() ->
                        new OpenLoginPolicy(request -> loginObserver.ifPresent(observer -> observer.observe(request))));
    }

    private void followConnections(Connection system) {
        enforced.ifPresent(access -> access.follow(system));
    }

    private void followRequests(Connection control) {
        enforced.ifPresent(access -> access.followRequests(control));
    }

    private void catchUp() {
        enforced.ifPresent(EnforcedAccess::catchUp);
    }

    /**
     * Begins to check logins against the store. With bus-auth {@code enforce} peers are admitted from now on, and each
     * change of the store is applied to their connections; with {@code soft}, logins and subscriptions that would be
     * refused are counted. Called once, when bus and store are ready.
     *
     * @param isEnforced returns whether the node of a name has bus-auth {@code enforce} too
     */
    public void admit(ControlPlane control, Store store, Predicate<String> isEnforced) {
        loginObserver.ifPresent(observer -> observer.open(control));
        enforced.ifPresent(access -> access.start(control, store, isEnforced));
        revocations.follow(store);
    }

    /** Notifies peers of changes of their rooms, best effort. Never blocks. */
    public void hint(Collection<Endpoint> endpoints) {
        hints.publish(endpoints);
    }

    /**
     * Registers what {@link #close} must close, before it is started.
     *
     * @throws FatalException when the bus was closed already
     */
    private synchronized void register(Running begun) {
        if (closed) {
            throw new FatalException(ExitCode.UNAVAILABLE, "the bus was closed while it was being started");
        }
        running = begun;
    }

    /**
     * Registers the server of {@link #meet}, which {@link #close} must close.
     *
     * @throws FatalException when the bus was closed already
     */
    private synchronized void register(RouteMeeting begun) {
        if (closed) {
            throw new FatalException(ExitCode.UNAVAILABLE, "the bus was closed while it was being started");
        }
        meeting = begun;
    }

    private void childChanged(ServerState state, String reason) {
        @Nullable Running now = running;
        if (state == ServerState.READY && now != null) {
            now.control().ensureLogin();
            now.history().ensureLogin();
            now.system().ensureLogin();
            now.grantRequests().ensureLogin();
        }
        listener.changed(state, reason);
    }

    /** Returns whether the child answers and peers can log in. */
    public boolean isReady() {
        return problem().isEmpty();
    }

    /** Returns what prevents peers from connecting, as a sentence; empty when they can. */
    public Optional<String> problem() {
        @Nullable Running now = running;
        if (now == null || now.server().state() != ServerState.READY) {
            return Optional.of("nats-server is " + state());
        }
        if (!now.server().isAnswering()) {
            return Optional.of("nats-server does not answer");
        }
        return now.control().isConnected() ? Optional.empty() : Optional.of("the node is not logged in to nats-server");
    }

    /**
     * Returns the TLS context for connections to the routes of other nodes; empty before the start, and without a
     * cluster.
     */
    public Optional<SSLContext> routeTls() {
        return childConfig.routeTls();
    }

    /**
     * Returns the connection to the account of the replicated store.
     *
     * @throws StoreUnavailableException before the first login
     */
    public Connection controlConnection() {
        return connection(started().control());
    }

    /**
     * Returns the connection to the account of the rooms' histories.
     *
     * @throws StoreUnavailableException before the first login
     */
    public Connection historyConnection() {
        return connection(started().history());
    }

    /**
     * Returns the connection to the system account.
     *
     * @throws StoreUnavailableException before the first login, and when the configuration of the node does not need
     *     this account
     */
    public Connection systemConnection() {
        return connection(started().system());
    }

    private static Connection connection(ControlConnection login) {
        return login.connection()
                .orElseThrow(
                        () -> new StoreUnavailableException("the node is not logged in to its nats-server yet", null));
    }

    /** Returns the state of the child as a word in lower case. */
    public String state() {
        return Optional.ofNullable(running)
                .map(now -> now.server().state())
                .orElse(ServerState.STOPPED)
                .name()
                .toLowerCase(Locale.ROOT);
    }

    /** Returns the address for peers, as {@code nats://host:port} or {@code tls://host:port}. */
    public String clientUrl() {
        return urlOf(started().server());
    }

    /** Returns the present child's address for WebSocket; empty while there is none. */
    public Optional<HostPort> webSocketAddress() {
        return Optional.ofNullable(running).flatMap(now -> now.server().webSocketAddress());
    }

    public PeerRoster roster() {
        return roster;
    }

    public RelayedConnections relayed() {
        return relayed;
    }

    public Optional<String> monitoringUrl() {
        return started().server().monitoringAddress().map(address -> "http://" + address);
    }

    public String serverVersion() {
        return started().version();
    }

    /** Returns the number of unplanned restarts of the child; 0 before the start. */
    public int restarts() {
        return Optional.ofNullable(running).map(now -> now.server().restarts()).orElse(0);
    }

    public OptionalLong childPid() {
        return started().server().pid();
    }

    private String urlOf(NatsServer server) {
        return config.tls().busScheme() + "://" + server.clientAddress();
    }

    private Running started() {
        @Nullable Running now = running;
        if (now == null) {
            throw new IllegalStateException("the bus was not started");
        }
        return now;
    }

    /**
     * Makes the child present the current certificate to clients, without closing connections. Returns when it does.
     *
     * @throws IllegalStateException when that is not possible now; to be called again then
     */
    public void takeCertificate() {
        childConfig.clientTls().ifPresent(started().server()::replaceClientTls);
        String server = serverId()
                .filter(id -> answersLogins())
                .orElseThrow(() -> new IllegalStateException("nats-server is being started"));
        try {
            servers.reload(server).get();
            log.info("the bus uses the new certificate");
        } catch (ExecutionException e) {
            throw new IllegalStateException("nats-server did not accept the new certificate: " + e.getCause(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    /**
     * Returns whether this node can answer the authorization callout. In a reload the server sends one for each
     * connection.
     */
    private boolean answersLogins() {
        @Nullable Running now = running;
        return now != null && now.control().isConnected();
    }

    private boolean usesSystemAccount() {
        return config.store() == StoreKind.KV
                || enforced.isPresent()
                || loginObserver.isPresent()
                || config.tls().mode() == TlsMode.FILES;
    }

    /** Returns mistakes in the configuration of the cluster, of this node or another, as sentences. */
    public List<String> clusterTroubles() {
        return troubles.present();
    }

    /**
     * Stops the child immediately, and keeps it stopped until {@link #resume}.
     *
     * @return whether it has ended for certain
     */
    public boolean suspend(String reason) {
        return started().server().suspend(reason, SUSPEND_LIMIT);
    }

    public void resume() {
        started().server().resume();
    }

    /** Restarts the child gracefully. Does not wait. */
    public void restart(String reason) {
        started().server().restart(reason);
    }

    /**
     * Returns the number of established connections of peers to this node; empty unless bus-auth is {@code enforce}.
     */
    public OptionalLong peers() {
        return enforced.map(access -> OptionalLong.of(access.connections())).orElse(OptionalLong.empty());
    }

    /** Returns the number of logins that wait for a decision; empty unless bus-auth is {@code enforce}. */
    public OptionalLong waitingLogins() {
        return enforced.map(access -> OptionalLong.of(access.waitingLogins())).orElse(OptionalLong.empty());
    }

    /** Returns for how long the present child has been ready. */
    public Optional<Duration> readyFor() {
        return started().server().readyFor();
    }

    /** Returns the server id of the present child; empty while there is none. */
    public Optional<String> serverId() {
        return Optional.ofNullable(running).flatMap(now -> now.server().serverId());
    }

    /** Returns what the child has counted; empty when it does not answer within 2 s. */
    public Optional<ServerStatistics> statistics() {
        return askChild(servers::statistics);
    }

    /** Returns the traffic of the peers that use this node; empty when the child does not answer within 2 s. */
    public Optional<AccountTraffic> peerTraffic() {
        return askChild(id -> servers.traffic(config.name(), BusAccounts.PEERS));
    }

    private <T> Optional<T> askChild(Function<String, CompletableFuture<T>> request) {
        return askableServer()
                .flatMap(id -> request.apply(id)
                        .thenApply(Optional::of)
                        .exceptionally(failure -> Optional.empty())
                        .join());
    }

    private Optional<String> askableServer() {
        return serverId().filter(id -> isLoggedInToSystem());
    }

    /** Logs in to the system account if the start did not, because only statistics need it. */
    private synchronized boolean isLoggedInToSystem() {
        @Nullable Running now = running;
        if (now == null || closed) {
            return false;
        }
        try {
            if (now.system().connection().isEmpty()) {
                now.system().open(Duration.ZERO);
            }
            return true;
        } catch (IOException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /**
     * Marks the node as stopping, so that the end of the child is not an error: the service manager may stop the child
     * before the node's own shutdown sequence does.
     */
    public void expectStop() {
        @Nullable Running now = running;
        if (now != null) {
            now.server().expectStop();
        }
    }

    /**
     * Closes the connections to the child, then stops it. Idempotent; may be called while the bus is being started.
     */
    @Override
    public void close() {
        @Nullable Running now;
        @Nullable RouteMeeting before;
        synchronized (this) {
            closed = true;
            now = running;
            before = meeting;
        }
        try {
            if (before != null) {
                before.close();
            }
            enforced.ifPresent(EnforcedAccess::close);
            revocations.close();
            hints.close();
            roster.local().close();
            fence.ifPresent(MigrationFence::close);
            fullStore.ifPresent(FullStoreRecovery::close);
            if (now != null) {
                close(now);
            }
        } finally {
            loginObserver.ifPresent(LoginObserver::close);
        }
    }

    private static void close(Running running) {
        try {
            running.grantRequests().close();
            running.system().close();
            running.history().close();
            running.control().close();
        } finally {
            running.server().close();
        }
    }
}
