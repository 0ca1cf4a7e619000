package io.unibus.node.damage;

import io.unibus.bootstrap.ServerReport;
import io.unibus.bootstrap.StreamReport;
import io.unibus.bootstrap.SystemAccountMonitor;
import io.unibus.bootstrap.SystemAccountMonitor.OrderedReports;
import io.unibus.bootstrap.health.ReplicaSurvey;
import io.unibus.node.bus.NodeBus;
import io.unibus.node.disk.StreamKinds;
import io.unibus.store.kv.ConnectionSource;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Asks the servers for the streams of both accounts. Needs no quorum. Thread-safe; each call has a time limit. */
public final class ServerSurveys {
    /** Allows for the reports of some thousand histories. */
    private static final Duration LIMIT = Duration.ofSeconds(3);

    private final SystemAccountMonitor control;
    private final SystemAccountMonitor history;

    public ServerSurveys(ConnectionSource system) {
        this.control = new SystemAccountMonitor(system, NodeBus.CONTROL);
        this.history = new SystemAccountMonitor(system, NodeBus.HISTORY);
    }

    /** Returns the report of this node's server; empty if it does not answer. */
    Optional<ServerReport> own() {
        return control.ownReport(LIMIT)
                .flatMap(buckets -> history.ownReport(LIMIT).flatMap(histories -> merge(buckets, histories)));
    }

    /** Returns the reports of all servers that answer. */
    List<ServerReport> all() {
        List<ServerReport> buckets = control.reports();
        List<ServerReport> merged = new ArrayList<>();
        for (ServerReport histories :
                history.reportsOf(buckets.stream().map(ServerReport::name).toList(), LIMIT)) {
            buckets.forEach(report -> merge(report, histories).ifPresent(merged::add));
        }
        return merged;
    }

    Optional<OrderedReports> inLogOrder(String stream, String other) {
        return (StreamKinds.isBucket(stream) ? control : history).inLogOrder(stream, other, LIMIT);
    }

    /** Returns the names of the servers to which this node's has a route. */
    Set<String> others() {
        return control.connectedPeers().orElse(Set.of());
    }

    /** Returns the replicas of the buckets on all servers that answer. */
    public ReplicaSurvey buckets() throws InterruptedException {
        return take(control::reports);
    }

    /** Returns the replicas of the histories. Waits only for the named servers. */
    public ReplicaSurvey histories(Collection<String> servers) throws InterruptedException {
        return take(() -> history.reportsOf(servers, LIMIT));
    }

    /**
     * Returns the replicated streams that no server leads, ordered by name.
     *
     * @throws IOException when no server answers
     */
    public List<String> leaderless() throws IOException {
        List<ServerReport> reports = all();
        if (reports.isEmpty()) {
            throw new IOException("nats-server does not answer");
        }
        return ReplicaSurvey.of(reports, reports).streams().entrySet().stream()
                .filter(stream -> stream.getValue().leader().isEmpty())
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    ReplicaSurvey replicas() throws InterruptedException {
        return take(this::all);
    }

    private ReplicaSurvey take(Supplier<List<ServerReport>> reports) throws InterruptedException {
        ReplicaSurvey survey = ReplicaSurvey.take(reports);
        return survey.servers().size() > 1
                ? survey.withRoutes(control.lastingRoutesOf(survey.servers(), LIMIT))
                : survey;
    }

    private static Optional<ServerReport> merge(ServerReport one, ServerReport other) {
        if (!one.id().equals(other.id())) {
            return Optional.empty();
        }
        Map<String, StreamReport> streams = new HashMap<>(one.streams());
        streams.putAll(other.streams());
        return Optional.of(new ServerReport(
                one.name(), one.id(), one.version(), one.metaLeader(), one.metaSize(), one.metaFollowers(), streams));
    }
}
