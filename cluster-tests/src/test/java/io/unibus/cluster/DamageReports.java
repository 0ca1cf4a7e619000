package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.protocol.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Reads what nodes say of damage to their disks, without making them check anything. */
public final class DamageReports {
    /** The pause between two checks in the background, with {@link Cluster.Builder#withQuickChecks}. */
    public static final Duration PERIOD = Duration.ofSeconds(5);

    public static final String FINDING = "is damaged";
    private static final String REPAIR = "is set aside";

    private DamageReports() {}

    /** Returns the lines about damage and repairs that the nodes have logged since their first starts. */
    public static List<String> logged(Cluster cluster) {
        return cluster.nodes().stream()
                .flatMap(node -> node.log()
                        .lines()
                        .filter(line -> line.contains(FINDING) || line.contains(REPAIR))
                        .map(line -> node + ": " + line))
                .toList();
    }

    /** Leaves the finding of a flipped record on the disk of a stopped node, as 0.4 does. Only a running node finds a flip. */
    public static void noteFlip(ClusterNode node, String stream, long sequence) throws IOException {
        Files.writeString(
                node.dataDirectory().resolve("jetstream/damage.json"), """
                {"format_version":1,"streams":[{"stream":"%s","found_at":"2026-12-30T10:00:00Z","phase":"damaged",
                 "faults":[{"text":"a record in block 1 has a wrong checksum or length","first":%d,"last":%d}]}]}
                """.formatted(stream, sequence, sequence));
    }

    public static long loggedRepairs(ClusterNode node) {
        return node.log()
                .lines()
                .filter(line -> line.contains("Z WARN ") && line.contains(REPAIR))
                .count();
    }

    public static void requireNoneLogged(Cluster cluster) {
        assertThat(logged(cluster)).as("false alarms of damage").isEmpty();
    }

    /** Returns how often the running process of a node has found damage; empty if it does not say. */
    public static Optional<Long> findings(ClusterNode node) {
        return damage(node).map(damage -> damage.requiredLong("found"));
    }

    /** Returns whether a node answers, and knows of no damaged replica. */
    public static boolean showsNone(ClusterNode node) {
        return damage(node)
                .filter(damage -> damage.objects("replicas").isEmpty())
                .isPresent();
    }

    private static Optional<JsonObject> damage(ClusterNode node) {
        return node.status().flatMap(status -> status.object("damage"));
    }
}
