package io.unibus.node.cli.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.bootstrap.PeerId;
import io.unibus.cli.program.FatalException;
import io.unibus.client.StatusClient;
import io.unibus.protocol.JsonWriter;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReplicaTakeoverTest {
    private static final Shown WHOLE = new Shown(true, false, List.of("a", "b", "d"));
    private static final Shown BEHIND = new Shown(true, true, List.of("a", "b", "d"));

    /** A bucket as the status shows it. */
    private record Shown(boolean quorum, boolean replicating, List<String> replicas) {}

    /** @param nodes whether each node is alive, by its name */
    private static byte[] status(Map<String, Boolean> nodes, Shown... buckets) {
        return JsonWriter.object(json -> json.object("cluster", cluster -> {
            cluster.strings("problems", List.of("d is behind"));
            cluster.array("nodes", nodes.entrySet(), (node, object) -> {
                object.field("name", node.getKey());
                object.field("alive", node.getValue());
            });
            cluster.array("buckets", IntStream.range(0, buckets.length).boxed().toList(), (number, object) -> {
                object.field("name", "bucket" + number);
                object.field("quorum", buckets[number].quorum());
                object.field("replicating", buckets[number].replicating());
                object.array("replicas", buckets[number].replicas(), (name, replica) -> replica.field("name", name));
            });
        }));
    }

    private static byte[] status(Shown... buckets) {
        return status(Map.of(), buckets);
    }

    private static void assertEndsWithTheLastOf(byte[]... statuses) {
        Queue<byte[]> answers = new ArrayDeque<>(List.of(statuses));
        new ReplicaTakeover("c", answers::remove).await(Duration.ofMinutes(1));
        assertThat(answers).isEmpty();
    }

    @Test
    void waitsUntilTheRemovedNodeIsReplacedAndTheNewReplicaHasCaughtUp() {
        assertEndsWithTheLastOf(
                status(new Shown(true, false, List.of("a", "b", "c"))),
                status(new Shown(true, false, List.of("a", "b", "id:" + PeerId.of("c")))),
                status(new Shown(false, false, List.of())),
                "<html>".getBytes(StandardCharsets.UTF_8),
                status(BEHIND),
                status(WHOLE));
    }

    @Test
    void waitsForTheHistories() {
        assertEndsWithTheLastOf(withHistoriesReplicating(2), withHistoriesReplicating(1), withHistoriesReplicating(0));
    }

    private static byte[] withHistoriesReplicating(int count) {
        String buckets = new String(status(WHOLE), StandardCharsets.UTF_8);
        return ("{\"histories\":{\"replicating\":" + count + "}," + buckets.substring(1))
                .getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void bucketsNeedNotBeWholeAtTheSameMoment() {
        assertEndsWithTheLastOf(status(WHOLE, BEHIND), status(WHOLE, BEHIND), status(BEHIND, WHOLE));
    }

    @Test
    void waitsForAStatusThatDoesNotMissTheRemovedNode() {
        assertEndsWithTheLastOf(status(Map.of("c", false), WHOLE), status(WHOLE));
    }

    @Test
    void removedNodeThatRunsAgainDoesNotProlongTheWait() {
        assertEndsWithTheLastOf(status(Map.of("c", true), WHOLE));
    }

    @Test
    void afterTheLimitSaysThatTheNodeIsRemovedAndWhatIsMissing() {
        assertThatThrownBy(() -> new ReplicaTakeover("c", () -> status(BEHIND)).await(Duration.ZERO))
                .isInstanceOf(FatalException.class)
                .hasMessage(
                        "node c was removed, but the others have not taken over its replicas after 0 s (d is behind):"
                                + " stop no other node until `unibus cluster safe-to-stop` allows it");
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
