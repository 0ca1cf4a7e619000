package io.unibus.cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.cluster.Await;
import io.unibus.cluster.Cluster;
import io.unibus.cluster.ClusterNode;
import io.unibus.cluster.Command;
import io.unibus.cluster.Http;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Unibus;
import io.unibus.protocol.JsonObject;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests what a node and its nats-server show of themselves. */
final class MonitoringIT {
    private static final String LOOPBACK = "0100007F:"; // 127.0.0.1 as the kernel writes it

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void whenDebuggedItAnswersOnLoopbackAndShowsOneRouteForEachPeer() {
        Cluster cluster = scenario.aCluster()
                .withNodes(3)
                .environment("UNIBUS_NATS_DEBUG", "1")
                .start()
                .awaitReady();
        for (ClusterNode node : cluster.nodes()) {
            URI monitoring = monitoringOf(node);
            assertThat(monitoring.getHost()).isEqualTo("127.0.0.1");
            assertThat(portsOf(node)).contains(LOOPBACK + "%04X".formatted(monitoring.getPort()));
            assertThat(Http.get(monitoring, "/varz")
                            .json()
                            .object("cluster")
                            .orElseThrow()
                            .requiredLong("pool_size"))
                    .isEqualTo(-1);
            assertThat(peersOf(monitoring))
                    .as("routes of %s", node)
                    .containsExactlyInAnyOrderElementsOf(
                            cluster.others(node).stream().map(ClusterNode::name).toList());
        }
    }

    @Test
    void otherwiseItsMonitoringIsClosed() {
        Cluster cluster = scenario.aCluster().withNodes(3).start().awaitReady();
        for (ClusterNode node : cluster.nodes()) {
            assertThat(Http.get(node.url(), "/status")
                            .json()
                            .object("nats")
                            .orElseThrow()
                            .string("monitoring"))
                    .isEmpty();
            assertThat(portsOf(node))
                    .as("listening sockets of the server of %s: for peers, for nodes, and for /bus on loopback", node)
                    .hasSize(3)
                    .filteredOn(address -> address.startsWith(LOOPBACK))
                    .hasSize(1);
        }
    }

    @Test
    void scrapeShowsALostQuorumAlthoughNobodyAsksForAnything() {
        Cluster cluster = scenario.aCluster()
                .withNodes(3)
                .with("--bus-auth", "enforce")
                .with("--backup-dir", scenario.directory("backups").toString())
                .start()
                .awaitReady();
        ClusterNode lonely = cluster.node(1);
        assertThat(metricsOf(lonely)).contains("unibus_ready 1.0").contains("unibus_cluster_quorum{");
        requireMetricsOfDashboardAndAlerts(lonely);
        cluster.others(lonely).forEach(ClusterNode::killHost);
        Duration took = Await.until(
                "a scrape that shows it",
                HangLimit.DURATION,
                () -> metricsOf(lonely).contains("unibus_ready 0.0")
                        && metricsOf(lonely).contains("unibus_health{verdict=\"no-quorum\"} 1.0")
                        && metricsOf(lonely).lines().noneMatch(line -> line.matches("unibus_cluster_quorum.* 1\\.0")));
        System.out.println("MonitoringIT: a scrape shows the lost quorum after " + took.toMillis() + " ms");
    }

    @Test
    void queriesOfTheDashboardAreValid() throws IOException {
        Assumptions.assumeTrue(
                Command.problemOf(List.of("promtool", "--version")).isEmpty(), "promtool is not installed");
        String rules = OperatorQueries.ofDashboard().stream()
                .map(query -> "{record: checked, expr: '" + query.replace("$__rate_interval", "1m") + "'}")
                .collect(Collectors.joining(", ", "groups: [{name: dashboard, rules: [", "]}]"));
        Path file = Files.writeString(scenario.root().resolve("rules.yaml"), rules);
        Command.run(List.of("promtool", "check", "rules", "--lint=none", file.toString()));
    }

    @Test
    void logIsJsonWhenAskedFor() {
        Unibus.Result node = scenario.unibus()
                .run(
                        "node",
                        "--stop-when-ready",
                        "--log-format=json",
                        "--http=127.0.0.1:0",
                        "--nats=127.0.0.1:0",
                        "--data-dir=" + scenario.directory("json"));
        assertThat(node.exitCode()).as(node.errors()).isZero();
        assertThat(node.errors()
                        .lines()
                        .map(line -> JsonObject.parse(line.getBytes(StandardCharsets.UTF_8))
                                .requiredString("formattedMessage")))
                .anyMatch(message -> message.startsWith("start took"));
    }

    /** Runs Prometheus's own tool on the alerts of the documentation. */
    @Test
    void alertsFireWhenTheyShould() {
        Path alerts = Path.of("..", "docs", "operation");
        String missing = Command.problemOf(List.of("promtool", "--version"));
        Assumptions.assumeTrue(missing.isEmpty(), "promtool is not installed");
        Command.run(List.of(
                "promtool", "check", "rules", alerts.resolve("alerts.yaml").toString()));
        Command.run(List.of(
                "promtool", "test", "rules", alerts.resolve("alerts.test.yaml").toString()));
    }

    /** Requires that the node has each metric that the documentation queries, with the labels that the query uses. */
    private static void requireMetricsOfDashboardAndAlerts(ClusterNode node) {
        Http.get(node.url(), "/users"); // is refused, and counted as that
        Await.until(
                "histories to be counted",
                HangLimit.DURATION,
                () -> metricsOf(node).contains("\nunibus_histories "));
        String scrape = metricsOf(node);
        for (String query : OperatorQueries.all()) {
            assertThat(OperatorQueries.missingIn(scrape, query)).as(query).isEmpty();
        }
        assertThat(OperatorQueries.missingIn(scrape, "sum by (room) (unibus_peers) + unibus_pears"))
                .contains("unibus_peers{room}", "unibus_pears");
    }

    private static String metricsOf(ClusterNode node) {
        return Http.get(node.url(), "/metrics").body();
    }

    private static URI monitoringOf(ClusterNode node) {
        return URI.create(Http.get(node.url(), "/status")
                .json()
                .object("nats")
                .orElseThrow()
                .requiredString("monitoring"));
    }

    private static List<String> portsOf(ClusterNode node) {
        return node.process().child().listeningAddresses();
    }

    private static List<String> peersOf(URI monitoring) {
        List<String> names = new ArrayList<>();
        for (JsonObject route : Http.get(monitoring, "/routez").json().objects("routes")) {
            names.add(route.requiredString("remote_name"));
        }
        return names;
    }
}
