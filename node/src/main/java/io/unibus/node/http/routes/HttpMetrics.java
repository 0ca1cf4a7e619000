package io.unibus.node.http.routes;

import io.prometheus.metrics.core.datapoints.DistributionDataPoint;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.core.metrics.Info;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.instrumentation.jvm.JvmMetrics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.unibus.bootstrap.health.ClusterState;
import io.unibus.node.activity.RequestCounter;
import io.unibus.node.backup.BackupKeeper;
import io.unibus.node.bus.NodeBus;
import io.unibus.node.bus.system.ServerStatistics;
import io.unibus.node.cluster.ClusterKeeper;
import io.unibus.node.control.DenialCounter;
import io.unibus.node.control.DenialReason;
import io.unibus.node.damage.KnownDamage;
import io.unibus.node.health.HealthCheck;
import io.unibus.node.health.HistoryCensus;
import io.unibus.node.host.NodeInfo;
import io.unibus.node.overview.DamageMetrics;
import io.unibus.node.overview.HealthMetrics;
import io.unibus.node.overview.StoreIndex;
import io.unibus.node.overview.UsageMetrics;
import io.unibus.node.restart.StopKeeper;
import io.unibus.node.tls.NodeTls;
import io.unibus.store.RecordCounts;
import io.unibus.store.Store;
import io.unibus.store.errors.StoreException;
import io.unibus.streams.keeper.KeeperServices;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.function.DoubleSupplier;
import javax.inject.Inject;
import javax.inject.Singleton;

/** Keeps the metrics of this node, and writes them in the Prometheus text format. Thread-safe. */
@Singleton
public final class HttpMetrics {
    private static final Set<String> KNOWN_METHODS =
            Set.of("GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS", "CONNECT", "TRACE");
    private static final double NANOS_PER_SECOND = 1e9;

    private final PrometheusRegistry registry = new PrometheusRegistry();
    private final Counter requests;
    private final Histogram duration;
    private final RequestCounter totals = new RequestCounter();

    private final Counter unconfirmed;
    private final NodeBus bus;
    private final ReadinessCheck readiness;
    private final HealthCheck health;
    /** As of the present scrape. */
    private volatile Optional<ServerStatistics> server = Optional.empty();

    private volatile Optional<HealthCheck.Report> report = Optional.empty();
    private volatile boolean isReady;

    private boolean jvmRegistered;

    @Inject
    public HttpMetrics(
            NodeInfo info,
            NodeBus bus,
            StopKeeper restarts,
            Optional<ClusterKeeper> cluster,
            DenialCounter denials,
            ReadinessCheck readiness,
            HealthCheck health,
            NodeTls tls,
            HistoryCensus census,
            KeeperServices keepers,
            Store store,
            StoreIndex index,
            KnownDamage damage,
            Optional<BackupKeeper> backups) {
        this.bus = bus;
        this.readiness = readiness;
        this.health = health;
        gauge(
                "unibus_ready",
                "1 while this node is ready, as in /readyz, otherwise 0; checked at each scrape.",
                () -> isReady ? 1 : 0);
        HealthMetrics.register(registry, () -> report, tls);
        CounterWithCallback.builder()
                .name("unibus_denials_total")
                .help("Requests, logins and subscriptions that bus-auth enforce refuses, or with soft would"
                        + " refuse, by door and reason.")
                .labelNames("door", "reason")
                .callback(counter -> callWithEach(denials, counter))
                .register(registry);
        unconfirmed = Counter.builder()
                .name("unibus_quorum_unconfirmed_total")
                .help("Requests denied because no quorum confirmed the node's data in time.")
                .register(registry);
        cluster.ifPresent(keeper -> watch(keeper, census, restarts));
        backups.ifPresent(this::watchBackups);
        if (bus.waitingLogins().isPresent()) {
            watchLogins(bus);
        }
        requests = Counter.builder()
                .name("unibus_http_requests_total")
                .help("Requests answered, by route and status.")
                .labelNames("method", "route", "status")
                .register(registry);
        duration = Histogram.builder()
                .name("unibus_http_request_duration_seconds")
                .help("Time from the end of the request's head to the end of the answer.")
                .labelNames("method", "route")
                .classicOnly()
                .classicUpperBounds(.001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10)
                .register(registry);
        gauge(
                "unibus_nats_ready",
                "1 while the nats-server child answers, otherwise 0.",
                () -> bus.child().isReady() ? 1 : 0);
        gauge(
                "unibus_nats_restarts",
                "Unplanned restarts of the nats-server child since the node started.",
                () -> bus.child().restarts());
        gauge(
                "unibus_bus_websocket_connections",
                "Connections to this node's bus through /bus, logged in or not.",
                () -> bus.relayed().count());
        watchServer();
        DamageMetrics.register(registry, info.name(), damage, bus.child().storeGuard());
        UsageMetrics.register(registry, bus.roster().local(), census, keepers);
        GaugeWithCallback.builder()
                .name("unibus_records")
                .help("Number of users and rooms in the store; missing while it does not answer.")
                .labelNames("kind")
                .callback(gauge -> callWithCounts(store, gauge))
                .register(registry);
        GaugeWithCallback.builder()
                .name("unibus_rooms_needing")
                .help("Rooms that need a rekey or an active owner; missing until they are counted.")
                .labelNames("need")
                .callback(gauge -> index.recentUpkeep().ifPresent(counts -> {
                    gauge.call((double) counts.rekeyDue(), "rekey");
                    gauge.call((double) counts.withoutOwner(), "owner");
                }))
                .register(registry);
        Info.builder()
                .name("unibus_node_info")
                .help("Name, version and store of this node.")
                .labelNames("name", "version", "store")
                .register(registry)
                .setLabelValues(info.name(), info.version(), info.store());
        gauge(
                "unibus_node_start_time_seconds",
                "When the node started, in seconds since 1970.",
                () -> info.startedAt().toEpochMilli() / 1e3);
    }

    private static void callWithEach(DenialCounter denials, CounterWithCallback.Callback counter) {
        for (DenialCounter.Door door : DenialCounter.Door.values()) {
            for (DenialReason reason : DenialReason.values()) {
                long total = denials.total(door, reason);
                if (total > 0) {
                    counter.call((double) total, door.key(), reason.code());
                }
            }
        }
    }

    private static void callWithCounts(Store store, GaugeWithCallback.Callback gauge) {
        try {
            RecordCounts counts = store.counts();
            gauge.call((double) counts.users(), "users");
            gauge.call((double) counts.rooms(), "rooms");
        } catch (StoreException e) {
            // unibus_ready and the log say so
        }
    }

    /** Registers what the child has counted since its own start. Missing while it does not answer. */
    private void watchServer() {
        GaugeWithCallback.builder()
                .name("unibus_nats_connections")
                .help("Connections to the nats-server child, including those of the node itself.")
                .callback(gauge -> server.ifPresent(now -> gauge.call((double) now.connections())))
                .register(registry);
        GaugeWithCallback.builder()
                .name("unibus_nats_stored_bytes")
                .help("Disk space that the streams of the nats-server child use.")
                .callback(gauge -> server.ifPresent(now -> gauge.call((double) now.storedBytes())))
                .register(registry);
        CounterWithCallback.builder()
                .name("unibus_nats_messages_total")
                .help("Messages that the nats-server child has received from its clients and sent to them.")
                .labelNames("direction")
                .callback(counter -> server.ifPresent(now -> {
                    counter.call((double) now.messagesIn(), "in");
                    counter.call((double) now.messagesOut(), "out");
                }))
                .register(registry);
        CounterWithCallback.builder()
                .name("unibus_nats_message_bytes_total")
                .help("Size of the messages that the nats-server child has received from its clients and sent to them.")
                .labelNames("direction")
                .callback(counter -> server.ifPresent(now -> {
                    counter.call((double) now.bytesIn(), "in");
                    counter.call((double) now.bytesOut(), "out");
                }))
                .register(registry);
    }

    private void watchLogins(NodeBus bus) {
        gauge(
                "unibus_bus_connections",
                "Connections of peers to this node's bus.",
                () -> bus.peers().orElse(0));
        gauge(
                "unibus_bus_logins_waiting",
                "Logins to the bus that wait until the store answers.",
                () -> bus.waitingLogins().orElse(0));
    }

    private void watchBackups(BackupKeeper backups) {
        gauge(
                "unibus_backup_age_seconds",
                "Time since the last verified backup began; +Inf while there is none.",
                () -> backups.state().age().map(age -> (double) age.toSeconds()).orElse(Double.POSITIVE_INFINITY));
        gauge("unibus_backup_interval_seconds", "Time between backups, as in --backup-every.", () ->
                (double) backups.state().config().every().toSeconds());
    }

    private void watch(ClusterKeeper cluster, HistoryCensus census, StopKeeper restarts) {
        gauge(
                "unibus_cluster_failure_tolerance",
                "Number of servers that can fail now without preventing any write.",
                () -> census.tolerance(cluster.state()));
        GaugeWithCallback.builder()
                .name("unibus_cluster_quorum")
                .help("1 while a majority of the replicas of a bucket answers, otherwise 0.")
                .labelNames("bucket")
                .callback(gauge -> {
                    for (ClusterState.BucketState state : cluster.state().buckets()) {
                        gauge.call(state.quorum() ? 1 : 0, state.bucket().bucketName());
                    }
                })
                .register(registry);
        gauge(
                "unibus_cluster_problems",
                "Number of problems in the cluster, which /status lists.",
                () -> cluster.problems().size());
        gauge("unibus_nats_suspensions", "Always 0: an isolated node keeps its nats-server running.", () -> 0);
        gauge(
                "unibus_nats_write_restarts",
                "How often the nats-server child was restarted because it could not write.",
                restarts::writeRestarts);
    }

    private void gauge(String name, String help, DoubleSupplier value) {
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .callback(gauge -> gauge.call(value.getAsDouble()))
                .register(registry);
    }

    /**
     * Registers the metrics of the JVM at the first scrape: their management classes would take a tenth of the start
     * time.
     */
    private synchronized void registerJvm() {
        if (!jvmRegistered) {
            jvmRegistered = true;
            JvmMetrics.builder().register(registry);
        }
    }

    /** Counts a request that was denied because no quorum confirmed the data. */
    public void countUnconfirmed() {
        unconfirmed.inc();
    }

    /**
     * Counts an answered request and its duration. Unknown methods are counted as one, so that clients cannot fill the
     * memory with series.
     */
    public void countAnswer(String givenMethod, String route, int status, long nanos) {
        String method = KNOWN_METHODS.contains(givenMethod) ? givenMethod : "other";
        requests.labelValues(method, route, Integer.toString(status)).inc();
        DistributionDataPoint point = duration.labelValues(method, route);
        point.observe(nanos / NANOS_PER_SECOND);
        totals.count(route, status);
    }

    /** Returns the sums of the answers that were counted. */
    public RequestCounter totals() {
        return totals;
    }

    public String scrape() {
        registerJvm();
        server = bus.child().statistics();
        var checks = readiness.report();
        isReady = checks.isReady();
        report = Optional.of(health.report(checks.failures()));
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        try {
            PrometheusTextFormatWriter.create().write(text, registry.scrape());
        } catch (IOException e) {
            throw new UncheckedIOException(e); // writing to memory
        }
        return text.toString(StandardCharsets.UTF_8);
    }
}
