package io.unibus.node.http;

import io.unibus.bootstrap.health.RecordGate;
import io.unibus.bootstrap.health.RecordKind;
import io.unibus.embeddednats.DebugMode;
import io.unibus.embeddednats.HostPort;
import io.unibus.node.TestNode;
import io.unibus.node.activity.ActivityRecorder;
import io.unibus.node.audit.AuditLog;
import io.unibus.node.bus.NodeBus;
import io.unibus.node.cluster.NodeDirectory;
import io.unibus.node.config.BearerToken;
import io.unibus.node.config.BusAuth;
import io.unibus.node.config.NodeConfig;
import io.unibus.node.config.StoreKind;
import io.unibus.node.config.TlsConfig;
import io.unibus.node.config.UserLimits;
import io.unibus.node.control.ControlPlane;
import io.unibus.node.control.DenialCounter;
import io.unibus.node.control.InvitationControl;
import io.unibus.node.control.InvitationRedeemer;
import io.unibus.node.damage.KnownDamage;
import io.unibus.node.health.HealthCheck;
import io.unibus.node.health.HistoryCensus;
import io.unibus.node.health.StopCheck;
import io.unibus.node.host.HostToken;
import io.unibus.node.host.NodeInfo;
import io.unibus.node.http.auth.CallerAuthenticator;
import io.unibus.node.http.auth.OperatorGate;
import io.unibus.node.http.bus.BusUpgrade;
import io.unibus.node.http.bus.SpliceBudget;
import io.unibus.node.http.routes.ApiRoutes;
import io.unibus.node.http.routes.HttpMetrics;
import io.unibus.node.http.routes.OperatorRoutes;
import io.unibus.node.http.routes.OverviewRoutes;
import io.unibus.node.http.routes.ReadinessCheck;
import io.unibus.node.http.routes.RecentRoutes;
import io.unibus.node.http.transport.HttpLimits;
import io.unibus.node.overview.PeerOverview;
import io.unibus.node.overview.StoreIndex;
import io.unibus.node.overview.StoreOverview;
import io.unibus.node.overview.UsageReader;
import io.unibus.node.restart.StopKeeper;
import io.unibus.node.tls.NodeTls;
import io.unibus.protocol.Generation;
import io.unibus.store.Store;
import io.unibus.streams.file.FileCluster;
import io.unibus.streams.file.FileIndex;
import io.unibus.streams.file.FileLimits;
import io.unibus.streams.file.FileStreams;
import io.unibus.streams.file.NodeFiles;
import io.unibus.streams.history.DiskBudgets;
import io.unibus.streams.history.HistoryLimits;
import io.unibus.streams.history.TestHistories;
import io.unibus.streams.history.shared.SharedHistories;
import io.unibus.streams.keeper.KeeperServices;
import io.unibus.streams.keeper.NodeClock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.event.Level;

/** Assembles the HTTP interface over a given store, as the node does. */
public final class ServerParts {
    public final NodeBus bus;
    public final HttpMetrics metrics;
    public final ApiRoutes routes;
    public final DenialCounter denials;
    private final NodeConfig config;

    /** @param dataDir the data directory of the bus, if a test starts it */
    public ServerParts(Store store, Path dataDir) {
        this(store, dataDir, new HostPort("127.0.0.1", 0));
    }

    ServerParts(Store store, Path dataDir, HostPort http) {
        this(store, dataDir, http, List.of(), BusAuth.OFF);
    }

    public ServerParts(Store store, Path dataDir, HostPort http, List<String> names, BusAuth busAuth) {
        this.config = new NodeConfig(
                dataDir,
                "node-1",
                http,
                names,
                List.of(),
                Optional.empty(),
                Optional.of(dataDir.resolve("metrics.token"))
                        .filter(Files::exists)
                        .map(BearerToken::in),
                new HostPort("127.0.0.1", 0),
                List.of(),
                busAuth,
                TlsConfig.OFF,
                dataDir.resolve("cluster.key"),
                Optional.empty(),
                StoreKind.SQLITE,
                1,
                false,
                TestNode.OP_TIMEOUT,
                Duration.ofMinutes(2),
                Duration.ofSeconds(2),
                new HistoryLimits(10L << 30, 64, 10L << 30),
                new FileLimits(10L << 30, OptionalLong.empty(), "total", "user"),
                UserLimits.NONE,
                true,
                Optional.empty(),
                DebugMode.OFF,
                Level.INFO,
                false,
                Map.of());
        SecureRandom random = new SecureRandom();
        Clock clock = Clock.systemUTC();
        NodeInfo info = new NodeInfo("node-1", "1.2.3", ProcessHandle.current().pid(), clock.instant(), "sqlite");
        this.denials = new DenialCounter(clock);
        AuditLog auditLog = AuditLog.ofNode(dataDir, "node-1", clock);
        ControlPlane control = new ControlPlane(
                store,
                clock,
                System::nanoTime,
                random,
                config.opTimeout(),
                busAuth,
                denials,
                auditLog,
                (changed, endpoints) -> {},
                TestHistories.of(store),
                UserLimits.NONE,
                () -> RecordGate.standalone(RecordKind.KNOWN));
        NodeTls tls = new NodeTls(config, clock);
        this.bus = new NodeBus(config, tls, random, clock, System::nanoTime, (state, reason) -> {}, denials);
        FileStreams fileStorage = new FileStreams(bus.child()::historyConnection, System::nanoTime, config.opTimeout());
        KeeperServices keepers = new KeeperServices(KeeperServices.DEFAULT_PERIOD, System::nanoTime);
        NodeClock nodeClock = new NodeClock(clock, System::nanoTime, false);
        NodeFiles files = new NodeFiles(
                store,
                fileStorage,
                new FileIndex(System::nanoTime),
                config.fileLimits(),
                () -> Long.MAX_VALUE,
                FileCluster.STANDALONE,
                bus::isMigrating,
                keepers,
                nodeClock);
        SharedHistories shared = TestHistories.of(store).shared();
        KnownDamage damage = new KnownDamage(System::nanoTime);
        HistoryCensus census = new HistoryCensus(
                config, bus, new FileIndex(System::nanoTime), shared, Optional.empty(), damage, clock);
        ReadinessCheck readiness = new ReadinessCheck(store, bus, System::nanoTime, config);
        StoreIndex index = new StoreIndex(store, System::nanoTime);
        StopKeeper restarts = new StopKeeper(bus, clock, System::nanoTime);
        HealthCheck health = new HealthCheck(config, Optional.empty(), census, tls, Optional.empty(), damage, clock);
        this.metrics = new HttpMetrics(
                info,
                bus,
                restarts,
                Optional.empty(),
                denials,
                readiness,
                health,
                tls,
                census,
                keepers,
                store,
                index,
                damage,
                Optional.empty());
        UsageReader usage = new UsageReader(census, bus, shared);
        CallerAuthenticator callers = new CallerAuthenticator(control, denials, config, nodeClock, System::nanoTime);
        this.routes = new ApiRoutes(
                control,
                new InvitationControl(control, store, clock),
                new InvitationRedeemer(store, clock, System::nanoTime, busAuth, auditLog, endpoints -> {}),
                callers,
                new OperatorGate(callers, HostToken.generate(random), config),
                new RecentRoutes(
                        config,
                        new ActivityRecorder(bus, metrics.totals(), denials, busAuth, clock, System::nanoTime),
                        store,
                        System::nanoTime),
                new NodeDirectory(config, () -> "nats://127.0.0.1:4222", Optional::empty, Optional.empty()),
                new OverviewRoutes(
                        new PeerOverview(bus, Optional.empty(), index, System::nanoTime),
                        new StoreOverview(store, index, usage),
                        usage),
                files,
                new OperatorRoutes(
                        config,
                        info,
                        bus,
                        tls,
                        Optional.empty(),
                        readiness,
                        health,
                        new StopCheck(config, damage, bus),
                        restarts,
                        metrics,
                        denials,
                        store,
                        index,
                        () -> new DiskBudgets(0, 0, 0, 0, 0),
                        Optional.empty()));
    }

    public HttpServer server(HttpLimits limits) {
        return server(limits, Duration.ofDays(1));
    }

    HttpServer server(HttpLimits limits, Duration maxReadAge) {
        return server(limits, maxReadAge, new SpliceBudget());
    }

    public HttpServer server(HttpLimits limits, Duration maxReadAge, SpliceBudget splices) {
        return new HttpServer(
                config.http(),
                config.httpNames(),
                config.admin(),
                Optional.empty(),
                new RequestDispatcher(
                        routes,
                        () -> new Generation("test", 0),
                        new BusUpgrade(bus, config, splices, limits),
                        metrics,
                        System::nanoTime,
                        InstantSource.system(),
                        limits,
                        maxReadAge),
                limits);
    }
}
