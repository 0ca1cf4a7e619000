package io.unibus.node.overview;

import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.unibus.node.damage.DamagedReplica;
import io.unibus.node.damage.KnownDamage;
import io.unibus.node.disk.StoreGuard;
import java.util.List;
import java.util.Locale;

/** Registers the metrics of damage to this node's disk. */
public final class DamageMetrics {
    private DamageMetrics() {}

    public static void register(PrometheusRegistry registry, String node, KnownDamage damage, StoreGuard guard) {
        GaugeWithCallback.builder()
                .name("unibus_damaged_replica")
                .help(
                        "1 for each damaged stream on this node's disk, until it is repaired or its loss is accepted; 0 if there is none.")
                .labelNames("stream", "state", "what")
                .callback(gauge -> callWithEach(node, damage, gauge))
                .register(registry);
        CounterWithCallback.builder()
                .name("unibus_disk_repairs_total")
                .help("Damaged replicas that this node has set aside to copy them again.")
                .callback(counter -> counter.call((double) guard.repairs()))
                .register(registry);
    }

    private static void callWithEach(String node, KnownDamage damage, GaugeWithCallback.Callback gauge) {
        List<DamagedReplica> own = damage.all().stream()
                .filter(replica -> replica.isOpen() && replica.node().equals(node))
                .toList();
        for (DamagedReplica replica : own) {
            gauge.call(1, replica.stream(), replica.state().name().toLowerCase(Locale.ROOT), replica.subject());
        }
        if (own.isEmpty()) {
            gauge.call(0, "", "", "");
        }
    }
}
