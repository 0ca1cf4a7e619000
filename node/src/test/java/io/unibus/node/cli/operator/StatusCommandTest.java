package io.unibus.node.cli.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.bootstrap.health.RecordGate;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StatusCommandTest {
    private static final String WORKS = "HEALTHY: All is well.";

    @Test
    void summarySaysWhatWaitsForWhichNodes() {
        assertThat(summary(new RecordGate(2, 1, List.of("n2", "n3"), List.of("labels", "quotas"))))
                .containsExactly(
                        WORKS,
                        "  labels, quotas: not available until these nodes run a release with record level 2: n2, n3");
    }

    @Test
    void summarySaysWhatWaitsWhileTheNodesAreUnknown() {
        assertThat(summary(new RecordGate(2, 1, List.of(), List.of("labels"))))
                .containsExactly(WORKS, "  labels: not available until the cluster has a leader that knows all nodes");
    }

    @Test
    void summaryIsSilentAboutLevelsWhenNothingWaits() {
        assertThat(summary(new RecordGate(2, 2, List.of(), List.of()))).containsExactly(WORKS);
    }

    private static List<String> summary(RecordGate gate) {
        StringWriter out = new StringWriter();
        JsonObject status = JsonObject.parse(JsonWriter.object(all -> {
            all.object("health", json -> {
                json.field("verdict", "healthy");
                json.field("summary", "All is well.");
                json.strings("problems", List.of());
            });
            all.object("cluster", json -> json.object("record_level", gate::writeFields));
        }));
        StatusCommand.printSummary(status, new PrintWriter(out, true));
        return out.toString().lines().toList();
    }
}
