package io.unibus.cluster.hosts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.unibus.client.BusRoom;
import io.unibus.client.ClientListener;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.From;
import io.unibus.client.Identity;
import io.unibus.client.MessageHistory;
import io.unibus.client.MessageLoss;
import io.unibus.client.UnibusClient;
import io.unibus.client.UnibusClientBuilder;
import io.unibus.client.UnreachableException;
import io.unibus.cluster.Await;
import io.unibus.cluster.Http;
import io.unibus.cluster.LoopbackNetwork;
import io.unibus.cluster.NodeProcess;
import io.unibus.cluster.Scenario;
import io.unibus.cluster.Unibus;
import io.unibus.protocol.Headers;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A node is restored while its old host still runs, and a peer has both among its URLs. */
final class RestoredPeersIT {
    private static final RoomPolicy KEPT =
            RoomPolicy.DEFAULT.withHistory(new HistoryPolicy(Duration.ofHours(1), 1 << 20));

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final Identity identity = Identity.generate(new SecureRandom());
    private final List<MessageLoss> losses = new CopyOnWriteArrayList<>();
    private final List<String> read = new CopyOnWriteArrayList<>();

    @Test
    void peerLeavesTheOldHostOfADatabase() throws Exception {
        leaveOldHost(false);
    }

    @Test
    void peerLeavesTheOldHostOfBucketsWithASharedHistory() throws Exception {
        leaveOldHost(true);
    }

    private void leaveOldHost(boolean hasBuckets) throws Exception {
        NodeProcess old = node("old", hasBuckets).start();
        URI oldUrl = old.awaitReady().http();
        RoomId room;
        try (UnibusClient client = peer(oldUrl).connect()) {
            BusRoom created = client.createRoom(Optional.empty(), KEPT);
            room = created.id();
            created.subscribe(From.saved("reader"), message -> read.add(message.text()));
            say(created, "copied");
            snapshot("export", "backup", "old");
            say(created, "gone");
        }
        if (!hasBuckets) {
            snapshot("import", "backup", "restored");
        }
        NodeProcess restored = node("restored", hasBuckets)
                .with(
                        "--cluster-key",
                        old.dataDirectory().resolve("cluster.key").toString())
                .start();
        URI url = restored.awaitReady().http();
        assertThat(Http.isReady(url)).isTrue();
        if (hasBuckets) {
            snapshot("import", "backup", "restored");
        }

        ControlPlaneClient command = ControlPlaneClient.of(List.of(oldUrl, url), identity, Optional.empty());
        assertThat(command.room(room).roomId()).isEqualTo(room);
        assertThat(command.preferred()).isEqualTo(url);

        try (UnibusClient client = peer(oldUrl).alsoAsk(url).connect()) {
            BusRoom open = client.room(room);
            open.subscribe(From.saved("reader"), message -> read.add(message.text()), loss -> {});
            Await.until("the reader to notice the restore", HangLimit.DURATION, () -> !losses.isEmpty());
            say(open, "new");
            assertThat(read).containsExactly("copied", "gone", "new");
            assertThat(losses).containsExactly(new MessageLoss(room, MessageLoss.Cause.ROLLED_BACK, 1));

            HttpResponse<String> page = send(HttpRequest.newBuilder(url.resolve("/rooms/" + room + "/history")));
            assertThat(page.headers().firstValue(Headers.RESTORED_SEQUENCE)).contains("1");
            assertThat(send(HttpRequest.newBuilder(oldUrl.resolve("/rooms/" + room))
                                    .header(
                                            Headers.GENERATION,
                                            page.headers()
                                                    .firstValue(Headers.GENERATION)
                                                    .orElseThrow())
                                    .DELETE())
                            .body())
                    .contains("generation-superseded");

            restored.stop();
            var unused = open.publish("for no old host");
            assertThatExceptionOfType(UnreachableException.class)
                    .isThrownBy(() -> client.controlPlane().deleteRoom(room))
                    .withMessageContaining(oldUrl + " has older data");
            assertThatExceptionOfType(UnreachableException.class)
                    .isThrownBy(() -> peer(oldUrl).connect())
                    .withMessageContaining("generations.json");
            assertThatExceptionOfType(UnreachableException.class)
                    .isThrownBy(() -> ControlPlaneClient.of(oldUrl, identity)
                            .fallBackOnLearnedNodes(this::state)
                            .deleteRoom(room));
        }
        try (UnibusClient stranger = peer(oldUrl).stateless().connect()) {
            assertThat(historyOf(stranger.room(room))).containsExactly("copied", "gone");
        }

        snapshot("export", "wanted", "old");
        if (!hasBuckets) {
            old.stop();
        }
        snapshot("import", "wanted", "old");
        if (!hasBuckets) {
            node("old", false).http(oldUrl.getAuthority()).start().awaitReady();
        }
        try (UnibusClient client = peer(oldUrl).waitForNode(HangLimit.DURATION).connect()) {
            assertThat(historyOf(client.room(room))).containsExactly("copied", "gone");
        }
    }

    private NodeProcess.Builder node(String name, boolean hasBuckets) {
        NodeProcess.Builder node = scenario.aNode()
                .in(scenario.directory(name))
                .http(LoopbackNetwork.unused().host(1) + ":0");
        return hasBuckets ? node.with("--store", "kv", "--history-streams", "0") : node;
    }

    private UnibusClientBuilder peer(URI url) {
        return UnibusClient.builder(url)
                .identity(identity)
                .state(state())
                .drainOnClose(Duration.ZERO)
                .listener(new ClientListener() {
                    @Override
                    public void onLoss(MessageLoss loss) {
                        losses.add(loss);
                    }
                });
    }

    private Path state() {
        return scenario.directory("state");
    }

    private void say(BusRoom room, String text) {
        assertThat(room.publish(text)).succeedsWithin(HangLimit.DURATION);
        Await.until("the reader to get " + text, HangLimit.DURATION, () -> read.contains(text));
    }

    private static List<String> historyOf(BusRoom room) {
        List<String> texts = new ArrayList<>();
        try (MessageHistory history = room.history(From.beginning())) {
            history.forEach(message -> texts.add(message.text()));
        }
        return texts;
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        request.header(Headers.ENDPOINT, identity.endpoint().nkey()).timeout(HangLimit.DURATION);
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .build()
                .send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private void snapshot(String command, String file, String node) {
        Unibus.Result result = scenario.unibus()
                .run(
                        "snapshot",
                        command,
                        scenario.directory(file).toString(),
                        "--data-dir=" + scenario.directory(node));
        assertThat(result.exitCode()).as(result.errors()).isZero();
    }
}
