package io.unibus.cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.protocol.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The queries of the dashboard and of the alerts in {@code docs/operation}. */
final class OperatorQueries {
    private static final String METRIC = "\\b((?:unibus|jvm|process)_\\w+)";

    /** The labels that Prometheus adds. */
    private static final Set<String> OF_TARGET = Set.of("job", "instance");

    private OperatorQueries() {}

    static List<String> ofDashboard() {
        JsonObject dashboard = JsonObject.parseAnswer(read("grafana.json").getBytes(StandardCharsets.UTF_8));
        List<String> queries = dashboard.objects("panels").stream()
                .flatMap(panel -> panel.objects("targets").stream())
                .map(target -> target.requiredString("expr"))
                .toList();
        assertThat(queries).isNotEmpty();
        return queries;
    }

    /** Returns the queries of a node's metrics. Those of a queue come from a member. */
    static List<String> all() {
        return Stream.concat(ofDashboard().stream(), find("expr: (.*)", read("alerts.yaml")))
                .filter(query -> !query.contains("unibus_queue_") && !query.contains("unibus_worker_"))
                .toList();
    }

    /** Returns the metrics of a query that a scrape lacks, and the labels and their values that these metrics lack. */
    static List<String> missingIn(String scrape, String query) {
        List<String> labels = Stream.concat(
                        find("by \\(([^)]*)\\)", query).flatMap(names -> Stream.of(names.split(", *"))),
                        find("(\\w+=\"[^\"]*\")", query))
                .filter(label -> !OF_TARGET.contains(label.replaceFirst("=.*", "")))
                .toList();
        List<String> missing = new ArrayList<>();
        find(METRIC, query).forEach(metric -> {
            List<String> series = find("(?m)^(" + metric + "[{ ].*)", scrape).toList();
            if (series.isEmpty()) {
                missing.add(metric);
            }
            labels.stream()
                    .filter(label -> series.stream()
                            .noneMatch(line -> line.matches(".*[{,]" + Pattern.quote(label) + "[=,}].*")))
                    .forEach(label -> missing.add(metric + "{" + label + "}"));
        });
        return missing;
    }

    private static Stream<String> find(String pattern, String text) {
        return Pattern.compile(pattern).matcher(text).results().map(match -> match.group(1));
    }

    private static String read(String file) {
        try {
            return Files.readString(Path.of("..", "docs", "operation", file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
