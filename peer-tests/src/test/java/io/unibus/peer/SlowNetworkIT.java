package io.unibus.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.ClientListener;
import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import io.unibus.client.UnibusClientBuilder;
import io.unibus.client.job.JobRequest;
import io.unibus.node.TestNode;
import io.unibus.protocol.BusNode;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.frame.MessageType;
import java.net.URI;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Moves 850 kB over 512 kbit/s. The cases run side by side, since they mostly wait. */
final class SlowNetworkIT {
    private static final int SIZE = 850_000;
    private static final JobRequest JOB = JobRequest.to("ocr").bytes(MessageType.BYTES, new byte[SIZE]);

    private record SlowPeer(UnibusClient client, NetworkPath bus, CompletableFuture<String> loss) {}

    private interface Case {
        void run(SlowPeer slow, UnibusClient fast);
    }

    @Test
    void connectionsLastWhileBytesMoveAndNoLonger(@TempDir Path directory) throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try (TestNode node = TestNode.start(directory, Map.of());
                UnibusClient fast = builder(node.http()).connect()) {
            List<Callable<Boolean>> cases = List.of(
                    () -> run(node, fast, false, SlowNetworkIT::jobIsUploadedOnce),
                    () -> run(node, fast, true, SlowNetworkIT::jobIsUploadedOnce),
                    () -> { // one after the other, since a slow download would explain the silence
                        run(node, fast, false, SlowNetworkIT::freezeIsNoticedDuringAnUpload);
                        run(node, fast, true, SlowNetworkIT::freezeIsNoticedDuringAnUpload);
                        return run(node, fast, true, SlowNetworkIT::historyIsRead);
                    });
            for (Future<Boolean> result : threads.invokeAll(cases)) {
                result.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private static void jobIsUploadedOnce(SlowPeer slow, UnibusClient fast) {
        BusRoom room = queueOf(fast, slow);
        String id = slow.client().room(room.id()).jobs().submit(JOB).id();

        assertThat(room.jobs().find(id)).isPresent();
        assertThat(slow.bus().uploaded).hasValueBetween(SIZE, SIZE + SIZE / 10);
        assertThat(slow.loss()).isNotDone();
    }

    private static void freezeIsNoticedDuringAnUpload(SlowPeer slow, UnibusClient fast) {
        BusRoom room = slow.client().createRoom();
        room.invite(fast.endpoint());
        room.publish("granted").join();
        slow.bus().isFrozen = true;
        var unused = room.publish(MessageType.BYTES, new byte[SIZE]);

        assertThat(slow.loss())
                .as("before the 53 s that an upload to a living node may take")
                .succeedsWithin(Duration.ofSeconds(45));
    }

    private static void historyIsRead(SlowPeer slow, UnibusClient fast) {
        BusRoom room = queueOf(fast, slow);
        String id = room.jobs().submit(JOB).id();

        assertThat(slow.client().room(room.id()).jobs().find(id)).isPresent();
    }

    private static BusRoom queueOf(UnibusClient owner, SlowPeer member) {
        BusRoom room = owner.createRoom(
                Optional.empty(), RoomPolicy.DEFAULT.withQueue(new HistoryPolicy(Duration.ofHours(1), 16 << 20)));
        room.invite(member.client().endpoint());
        return room;
    }

    private static boolean run(TestNode node, UnibusClient fast, boolean isWebSocket, Case test) throws Exception {
        BusNode real = fast.controlPlane().nodes().get(0);
        CompletableFuture<String> loss = new CompletableFuture<>();
        ClientListener listener = new ClientListener() {
            @Override
            public void onDisconnected(String reason) {
                loss.complete(reason);
            }
        };
        try (NetworkPath http = new NetworkPath(node.http(), client -> true);
                NetworkPath port = new NetworkPath(real.nats(), client -> true);
                ForwardingFront front = new ForwardingFront(
                        http.url(),
                        /* passesWebSockets= */ true,
                        List.of(new BusNode(real.name(), http.url(), port.url(), List.of(), real.serverId())))) {
            UnibusClientBuilder builder = builder(front.url()).listener(listener);
            try (UnibusClient slow = (isWebSocket ? builder.onlyWebSocket() : builder.onlyNatsPort()).connect()) {
                test.run(new SlowPeer(slow, isWebSocket ? http : port, loss), fast);
                return true;
            }
        }
    }

    private static UnibusClientBuilder builder(URI url) {
        return UnibusClient.builder(url)
                .identity(Identity.generate(new SecureRandom()))
                .stateless();
    }
}
