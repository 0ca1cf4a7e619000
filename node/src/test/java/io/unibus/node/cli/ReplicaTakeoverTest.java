package io.unibus.node.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.bootstrap.PeerId;
import io.unibus.client.StatusClient;
import io.unibus.node.host.FatalException;
import io.unibus.protocol.JsonWriter;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class ReplicaTakeoverTest {
    private static byte[] status(boolean quorum, boolean replicating, String... nodes) {
        return JsonWriter.object(json -> json.object("cluster", cluster -> {
            cluster.field("quorum", quorum);
            cluster.field("replicating", replicating);
            cluster.strings("problems", replicating ? List.of("d is behind") : List.of());
            cluster.array("nodes", List.of(nodes), (name, node) -> node.field("name", name));
        }));
    }

    @Test
    void waitsUntilTheRemovedNodeIsReplacedAndTheNewReplicaHasCaughtUp() {
        Queue<byte[]> answers = new ArrayDeque<>(List.of(
                status(true, false, "a", "b", "c"),
                status(true, false, "a", "b", "id:" + PeerId.of("c")),
                status(false, false),
                "<html>".getBytes(StandardCharsets.UTF_8),
                status(true, true, "a", "b", "d"),
                status(true, false, "a", "b", "d")));
        new ReplicaTakeover("c", answers::remove).await(Duration.ofMinutes(1));
        assertThat(answers).isEmpty();
    }

    @Test
    void afterTheLimitSaysThatTheNodeIsRemovedAndWhatIsMissing() {
        assertThatThrownBy(() -> new ReplicaTakeover("c", () -> status(true, true, "a", "b", "d")).await(Duration.ZERO))
                .isInstanceOf(FatalException.class)
                .hasMessage(
                        "node c was removed, but the others have not taken over its replicas after 0 s (d is behind):"
                                + " stop no other node until `unibus status` shows that they have");
    }

    @Test
    void nodeThatDoesNotAnswerDoesNotHideTheRemoval() {
        StatusClient nobody = new StatusClient(URI.create("http://127.0.0.1:1"), Optional.empty());
        assertThatThrownBy(() -> new ReplicaTakeover("c", nobody::status).await(Duration.ZERO))
                .isInstanceOf(FatalException.class)
                .hasMessageStartingWith("node c was removed, but")
                .hasMessageContaining("127.0.0.1:1");
    }
}
