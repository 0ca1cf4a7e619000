package io.unibus.node.overview;

import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.unibus.node.health.Health;
import io.unibus.node.health.HealthCheck;
import io.unibus.node.tls.NodeTls;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;

/** Registers the metrics of the node's verdict, its disk and its certificate. */
public final class HealthMetrics {
    private HealthMetrics() {}

    /** @param report returns the report of the present scrape */
    public static void register(
            PrometheusRegistry registry, Supplier<Optional<HealthCheck.Report>> report, NodeTls tls) {
        GaugeWithCallback.builder()
                .name("unibus_health")
                .help("1 for this node's verdict, as in /status, and 0 for the other verdicts.")
                .labelNames("verdict")
                .callback(gauge -> report.get().ifPresent(now -> callWithEach(now.health(), gauge)))
                .register(registry);
        GaugeWithCallback.builder()
                .name("unibus_disk_free_bytes")
                .help("Free space on the disk of the data directory.")
                .callback(gauge -> report.get()
                        .flatMap(HealthCheck.Report::disk)
                        .ifPresent(disk -> gauge.call((double) disk.free())))
                .register(registry);
        GaugeWithCallback.builder()
                .name("unibus_certificate_expiry_time_seconds")
                .help("When this node's certificate expires, in seconds since 1970; missing without TLS.")
                .callback(gauge -> tls.report()
                        .ifPresent(now -> gauge.call((double) now.expires().getEpochSecond())))
                .register(registry);
    }

    private static void callWithEach(Health health, GaugeWithCallback.Callback gauge) {
        for (Health.Verdict verdict : Health.Verdict.values()) {
            gauge.call(
                    verdict == health.verdict() ? 1 : 0,
                    verdict.name().toLowerCase(Locale.ROOT).replace('_', '-'));
        }
    }
}
