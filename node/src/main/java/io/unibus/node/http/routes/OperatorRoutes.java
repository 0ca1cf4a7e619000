package io.unibus.node.http.routes;

import io.undertow.util.StatusCodes;
import io.unibus.bootstrap.health.ClusterState;
import io.unibus.bootstrap.health.Heartbeat;
import io.unibus.node.backup.BackupKeeper;
import io.unibus.node.bus.NodeBus;
import io.unibus.node.cluster.ClusterKeeper;
import io.unibus.node.config.NodeConfig;
import io.unibus.node.control.DenialCounter;
import io.unibus.node.host.NodeInfo;
import io.unibus.node.host.Version;
import io.unibus.node.http.exchange.HttpAnswer;
import io.unibus.node.http.exchange.Problem;
import io.unibus.node.http.exchange.RouteRequest;
import io.unibus.node.tls.NodeTls;
import io.unibus.protocol.ApiLevel;
import io.unibus.protocol.BusNodes;
import io.unibus.protocol.JsonWriter;
import io.unibus.store.RecordCounts;
import io.unibus.store.Store;
import io.unibus.store.errors.StoreException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import javax.inject.Inject;

/** Handles the routes for operators: health, status, metrics and the description of the API. */
public final class OperatorRoutes {
    private final NodeConfig config;
    private final NodeInfo info;
    private final NodeBus bus;
    private final NodeTls tls;
    private final Optional<ClusterKeeper> cluster;
    private final ReadinessCheck readiness;
    private final HttpMetrics metrics;
    private final DenialCounter denials;
    private final Store store;
    private final Optional<BackupKeeper> backups;

    @Inject
    public OperatorRoutes(
            NodeConfig config,
            NodeInfo info,
            NodeBus bus,
            NodeTls tls,
            Optional<ClusterKeeper> cluster,
            ReadinessCheck readiness,
            HttpMetrics metrics,
            DenialCounter denials,
            Store store,
            Optional<BackupKeeper> backups) {
        this.backups = backups;
        this.store = store;
        this.config = config;
        this.denials = denials;
        this.cluster = cluster;
        this.info = info;
        this.bus = bus;
        this.tls = tls;
        this.readiness = readiness;
        this.metrics = metrics;
    }

    /** Answers whenever the process can answer at all. */
    HttpAnswer livez(RouteRequest request) {
        return HttpAnswer.json(200, json -> json.field("status", "live"));
    }

    HttpAnswer readyz(RouteRequest request) {
        ReadinessCheck.Report report = readiness.report();
        if (!report.isReady()) {
            return new Problem(
                            StatusCodes.SERVICE_UNAVAILABLE,
                            "not-ready",
                            "This node is not ready; see the checks.",
                            json -> writeChecks(json, report.checks()))
                    .answer();
        }
        boolean verbose = request.query("verbose").isPresent();
        return HttpAnswer.json(200, json -> {
            json.field("status", "ready");
            if (verbose) {
                writeChecks(json, report.checks());
            }
        });
    }

    HttpAnswer status(BusNodes nodes) {
        ReadinessCheck.Report report = readiness.report();
        Optional<RecordCounts> counts = counts();
        return HttpAnswer.json(200, json -> {
            json.field("ready", report.isReady());
            writeChecks(json, report.details());
            json.object("node", node -> {
                node.field("name", info.name());
                node.field("version", info.version());
                node.since(ApiLevel.V2, later -> Version.commit().ifPresent(commit -> later.field("commit", commit)));
                node.field("pid", info.pid());
                node.field("started_at", info.startedAt());
                node.field("data_dir", config.dataDir().toString());
            });
            json.object("store", fields -> {
                fields.field("kind", info.store());
                fields.field("replicas", config.replicas());
                counts.ifPresent(found -> fields.object("records", records -> {
                    records.field("users", found.users());
                    records.field("rooms", found.rooms());
                }));
            });
            json.object("nats", this::writeBus);
            cluster.ifPresent(keeper -> json.object("cluster", fields -> writeCluster(keeper, fields)));
            json.since(
                    ApiLevel.V2,
                    later -> later.strings(
                            "urls",
                            nodes.nodes().stream()
                                    .map(node -> node.http().toString())
                                    .toList()));
            json.field("bus_auth", config.busAuth().toString());
            tls.report().ifPresent(shown -> json.object("tls", fields -> writeTls(shown, fields)));
            json.since(
                    ApiLevel.V2,
                    later -> backups.ifPresent(keeper -> later.object("backup", keeper.state()::writeFields)));
            json.array("denials", denials.all(), OperatorRoutes::writeDenial);
        });
    }

    /** Returns the number of records; empty while the store does not answer, which the checks report. */
    private Optional<RecordCounts> counts() {
        try {
            return Optional.of(store.counts());
        } catch (StoreException e) {
            return Optional.empty();
        }
    }

    /** Returns whether a request has the token that lets scrapers on other hosts read the metrics. */
    boolean showsMetricsToken(RouteRequest request) {
        return config.metricsToken()
                .flatMap(token -> request.header("Authorization").filter(token::isShownIn))
                .isPresent();
    }

    HttpAnswer metrics(RouteRequest request) {
        return HttpAnswer.text("text/plain; version=0.0.4", metrics.scrape());
    }

    HttpAnswer openApi(RouteRequest request) {
        try (InputStream yaml = OperatorRoutes.class.getResourceAsStream("/io/unibus/node/http/openapi.yaml")) {
            if (yaml == null) {
                throw new IllegalStateException("openapi.yaml is not in the jar");
            }
            return HttpAnswer.text("application/yaml", new String(yaml.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void writeBus(JsonWriter json) {
        json.field("state", bus.state());
        json.field("address", bus.clientUrl());
        json.field("version", bus.serverVersion());
        json.field("restarts", bus.restarts());
        bus.peers().ifPresent(peers -> json.field("peers", peers));
        bus.waitingLogins().ifPresent(waiting -> json.field("waiting_logins", waiting));
        bus.childPid().ifPresent(pid -> json.field("pid", pid));
        bus.monitoringUrl().ifPresent(url -> json.field("monitoring", url));
    }

    private static void writeTls(NodeTls.Report report, JsonWriter json) {
        json.field("mode", report.mode().toString());
        json.field("certificate_expires_at", report.expires());
        json.strings("problems", report.problems());
    }

    private void writeCluster(ClusterKeeper keeper, JsonWriter json) {
        ClusterState state = keeper.state();
        json.field("name", config.cluster().map(NodeConfig.ClusterConfig::name).orElse(info.name()));
        json.field("as_of", state.at().truncatedTo(ChronoUnit.MILLIS));
        json.field("quorum", state.buckets().stream().allMatch(ClusterState.BucketState::quorum));
        json.field("failure_tolerance", state.tolerance());
        json.field("servers", state.clusterSize());
        json.field("replicas", state.replicas());
        state.metaLeader().ifPresent(leader -> json.field("meta_leader", leader));
        json.strings("problems", keeper.problems());
        json.since(ApiLevel.V2, later -> later.object("record_level", keeper.recordGate()::writeFields));
        json.array("nodes", nodes(keeper, state), OperatorRoutes::writeNode);
        json.array("buckets", state.buckets(), OperatorRoutes::writeBucket);
    }

    /** A node of the cluster. The heartbeat is missing if only its server is known, from the state of the cluster. */
    private record NodeLine(String name, Optional<Heartbeat> heartbeat) {}

    private static List<NodeLine> nodes(ClusterKeeper keeper, ClusterState state) {
        Map<String, NodeLine> nodes = new TreeMap<>();
        state.buckets().stream()
                .flatMap(bucket -> bucket.replicas().stream())
                .map(ClusterState.ReplicaState::server)
                .forEach(name -> nodes.put(name, new NodeLine(name, Optional.empty())));
        state.servers().forEach(name -> nodes.put(name, new NodeLine(name, Optional.empty())));
        state.absent().forEach(name -> nodes.put(name, new NodeLine(name, Optional.empty())));
        keeper.nodes().forEach(node -> nodes.put(node.name(), new NodeLine(node.name(), Optional.of(node))));
        return List.copyOf(nodes.values());
    }

    private static void writeNode(NodeLine node, JsonWriter json) {
        json.field("name", node.name());
        json.field("alive", node.heartbeat().isPresent());
        node.heartbeat().ifPresent(heartbeat -> {
            json.field("version", heartbeat.version());
            json.field("http", heartbeat.http());
            json.field("replicas", heartbeat.replicas());
            json.field("bus_auth", heartbeat.busAuth());
            json.field("started_at", heartbeat.startedAt());
        });
    }

    private static void writeBucket(ClusterState.BucketState bucket, JsonWriter json) {
        json.field("name", bucket.bucket().bucketName());
        bucket.leader().ifPresent(leader -> json.field("leader", leader));
        json.field("quorum", bucket.quorum());
        json.field("replicating", bucket.replicating());
        bucket.identical().ifPresent(identical -> json.field("identical", identical));
        json.array("replicas", bucket.replicas(), (replica, object) -> {
            object.field("name", replica.server());
            object.field("current", replica.current());
            object.field("offline", replica.offline());
            object.field("lag", replica.lag());
            replica.lastSequence().ifPresent(sequence -> object.field("last_sequence", sequence));
        });
    }

    private static void writeDenial(DenialCounter.Denial denial, JsonWriter json) {
        json.field("door", denial.door().key());
        denial.endpoint().ifPresent(endpoint -> json.field("endpoint", endpoint.nkey()));
        json.field("reason", denial.reason().code());
        json.field("count", denial.count());
        json.field("last", denial.last());
    }

    private static void writeChecks(JsonWriter json, Map<String, String> results) {
        json.object("checks", checks -> {
            for (Map.Entry<String, String> check : results.entrySet()) {
                checks.field(check.getKey(), check.getValue());
            }
        });
    }
}
