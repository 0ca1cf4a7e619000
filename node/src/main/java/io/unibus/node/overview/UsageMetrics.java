package io.unibus.node.overview;

import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.unibus.node.bus.peers.ConnectedPeer;
import io.unibus.node.bus.peers.LocalPeers;
import io.unibus.node.health.FileState;
import io.unibus.node.health.Histories;
import io.unibus.node.health.HistoryCensus;
import io.unibus.streams.keeper.KeeperServices;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** Defines the metrics of peers, histories and files. None has a label for a peer or a room, of which there may be millions. */
public final class UsageMetrics {
    private final PrometheusRegistry registry;
    private final HistoryCensus census;

    private UsageMetrics(PrometheusRegistry registry, HistoryCensus census) {
        this.registry = registry;
        this.census = census;
    }

    public static void register(
            PrometheusRegistry registry, LocalPeers peers, HistoryCensus census, KeeperServices keepers) {
        GaugeWithCallback.builder()
                .name("unibus_peers")
                .help("Peers that are logged in to this node, by way; missing while its nats-server does not answer.")
                .labelNames("way")
                .callback(gauge -> peers.countByWay().ifPresent(counts -> {
                    for (String way : List.of(ConnectedPeer.PORT, ConnectedPeer.WEBSOCKET)) {
                        gauge.call(counts.getOrDefault(way, 0L).doubleValue(), way);
                    }
                }))
                .register(registry);
        GaugeWithCallback.builder()
                .name("unibus_keeper_success_age_seconds")
                .help("Time since a keeper of this node ended a pass with none of its work failing.")
                .labelNames("keeper")
                .callback(gauge ->
                        keepers.sinceSuccess().forEach((keeper, age) -> gauge.call((double) age.toSeconds(), keeper)))
                .register(registry);
        UsageMetrics metrics = new UsageMetrics(registry, census);
        metrics.registerHistories();
        metrics.registerFiles();
    }

    private void registerHistories() {
        gauge("unibus_histories", "Histories in the cluster.", all -> (double) all.count());
        gauge("unibus_histories_lacking_replicas", "Histories with a replica that is missing or behind.", all ->
                (double) (all.count() - all.whole()));
        gauge("unibus_histories_without_quorum", "Histories that can store nothing now.", all ->
                (double) all.withoutQuorum());
        gauge("unibus_history_messages", "Messages in all histories.", all -> (double) all.messages());
        gauge("unibus_history_bytes", "Size of one replica of all histories.", all -> (double) all.bytes());
        gauge("unibus_history_limit_bytes", "Sum of the limits of all histories.", all -> (double) all.maxBytes());
        gauge("unibus_shared_history_bytes", "Size of one replica of the shared histories.", all ->
                (double) all.shared().usage().bytes());
        gauge("unibus_shared_history_limit_bytes", "The budget of the shared histories; 0 until one exists.", all ->
                (double) all.shared().usage().maxBytes());
    }

    private void registerFiles() {
        fileGauge("unibus_files", "Complete stored files.", 0, files ->
                (double) files.usage().complete());
        fileGauge("unibus_file_bytes", "Size of one replica of all files.", 0, files -> (double) files.bytes());
        fileGauge("unibus_file_reserved_bytes", "What files and uploads take of their limit.", 0, files ->
                (double) files.usage().bytes());
        gauge("unibus_file_limit_bytes", "The limit of all files.", all -> (double) census.fileMaxBytes());
        fileGauge(
                "unibus_file_replicas_current",
                "1 if the files have all replicas, and all are current.",
                1,
                files -> files.worst().isWhole() ? 1 : 0);
    }

    private void fileGauge(String name, String help, double beforeFirstFile, ToDoubleFunction<FileState> value) {
        gauge(name, help, all -> all.files().map(value::applyAsDouble).orElse(beforeFirstFile));
    }

    private void gauge(String name, String help, ToDoubleFunction<Histories> value) {
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .callback(gauge -> census.latest().ifPresent(all -> gauge.call(value.applyAsDouble(all))))
                .register(registry);
    }
}
