package io.unibus.client.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.FakeRoutes.Answer;
import io.unibus.client.InProcessResponse;
import io.unibus.client.ProblemException;
import io.unibus.client.SimulatedNode;
import io.unibus.client.SimulatedProcess;
import io.unibus.client.SimulatedTime;
import io.unibus.client.internal.http.ClusterHttp;
import io.unibus.client.internal.http.HttpQueueStorage;
import io.unibus.client.internal.http.NodeHttp;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.internal.queue.CheckpointManifest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Tests in simulated time for how long the later parts of a checkpoint are repeated. */
final class CheckpointTransferTest {
    private static final Answer STORED = new Answer(204, "text/plain", new byte[0]);
    private static final Answer BUSY = Answer.problem(503, "store-unavailable");

    private final SimulatedTime time = new SimulatedTime(1);

    @Test
    void uploadOutlastsAnElection() {
        upload(() -> elapsed().toSeconds() < 3 ? BUSY : STORED);

        assertThat(elapsed()).isBetween(Duration.ofSeconds(3), Duration.ofSeconds(5));
    }

    @Test
    void uploadGivesUpOnNodesThatStayBusy() {
        assertThatThrownBy(() -> upload(() -> BUSY)).isInstanceOf(ProblemException.class);
        assertThat(elapsed()).isBetween(Duration.ofSeconds(5), Duration.ofSeconds(7));
    }

    @Test
    void refusalIsNotRepeated() {
        assertThatThrownBy(() -> upload(() -> Answer.problem(409, "checkpoint-stale")))
                .isInstanceOf(ProblemException.class);
        assertThat(elapsed()).isZero();
    }

    private Duration elapsed() {
        return Duration.ofNanos(time.nanos());
    }

    private void upload(Supplier<Answer> toLaterParts) {
        NodeHttp.Transport node = request -> InProcessResponse.of(
                request.uri().getQuery().endsWith("part=0") ? STORED : toLaterParts.get(), Map.of());
        ClusterHttp http = new ClusterHttp(
                SimulatedNode.URL, url -> new NodeHttp(url, Optional.empty(), Duration.ofHours(1), node));
        String digest = "0".repeat(64);
        new HttpQueueStorage(http, new RoomId("gb721nq6rd3aem9tezjd5f0njcq"), new SimulatedProcess(time, () -> {}))
                .store(new CheckpointManifest(1, digest, digest, List.of(), List.of()), new byte[2 << 20]);
    }
}
