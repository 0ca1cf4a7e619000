package io.unibus.node.overview;

import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.unibus.node.damage.DamagedReplica;
import io.unibus.node.damage.KnownDamage;
import io.unibus.node.disk.StoreGuard;
import io.unibus.node.disk.StreamKinds;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Registers the metrics of damage to this node's disk. Their labels name no room, since metrics need no key on the host. */
public final class DamageMetrics {
    private DamageMetrics() {}

    public static void register(PrometheusRegistry registry, String node, KnownDamage damage, StoreGuard guard) {
        GaugeWithCallback.builder()
                .name("unibus_damaged_replica")
                .help(
                        "Damaged streams on this node's disk, until they are repaired or their loss is accepted; 0 if there is none.")
                .labelNames("state", "what")
                .callback(gauge -> callWithEach(node, damage, gauge))
                .register(registry);
        CounterWithCallback.builder()
                .name("unibus_disk_repairs_total")
                .help("Damaged replicas that this node has set aside to copy them again.")
                .callback(counter -> counter.call((double) guard.repairs()))
                .register(registry);
    }

    private static void callWithEach(String node, KnownDamage damage, GaugeWithCallback.Callback gauge) {
        Map<List<String>, Long> own = damage.all().stream()
                .filter(replica -> replica.isOpen() && replica.node().equals(node))
                .collect(Collectors.groupingBy(DamageMetrics::labelsOf, Collectors.counting()));
        own.forEach((labels, count) -> gauge.call(count.doubleValue(), labels.toArray(String[]::new)));
        if (own.isEmpty()) {
            gauge.call(0, "", "");
        }
    }

    private static List<String> labelsOf(DamagedReplica replica) {
        return List.of(replica.state().name().toLowerCase(Locale.ROOT), StreamKinds.describe(replica.stream()));
    }
}
