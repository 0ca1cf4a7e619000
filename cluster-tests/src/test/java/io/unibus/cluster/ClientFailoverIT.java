package io.unibus.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.BusRoom;
import io.unibus.client.ControlPlaneClient;
import io.unibus.client.From;
import io.unibus.client.Identity;
import io.unibus.client.MessageHistory;
import io.unibus.client.ProblemException;
import io.unibus.client.RawHistory;
import io.unibus.client.Receipt;
import io.unibus.client.RoomMessage;
import io.unibus.client.UnibusClient;
import io.unibus.protocol.AddUserRequest;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Handle;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.UserRole;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Peers on three nodes speak in a room with history while one of their nodes dies, and go on.
 *
 * <p>Long variant: {@code -Dunibus.failovers=20} (nodes die under a room with history).
 */
@Tag("long")
@Tag("alone")
final class ClientFailoverIT {
    private static final Duration PAUSE = Duration.ofMillis(15);
    private static final Duration BEFORE = Duration.ofSeconds(2);
    private static final Duration AFTER = Duration.ofSeconds(10);
    private static final Duration RECEIPT_LIMIT = Duration.ofSeconds(60);
    private static final RoomPolicy KEPT =
            RoomPolicy.DEFAULT.withHistory(new HistoryPolicy(Duration.ofHours(1), 64L << 20));

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final Identity admin = Identity.generate(Randoms.secure(Settings.random()));

    /** A peer that says one number after the other, and remembers what it hears. */
    private static final class Speaker implements AutoCloseable {
        private final Identity identity = Identity.generate(Randoms.secure(Settings.random()));
        private final Map<String, CompletableFuture<Receipt>> said = new HashMap<>();
        private final Queue<String> heard = new ConcurrentLinkedQueue<>();
        private final String name;

        @SuppressWarnings("NullAway.Init") // by connect
        private UnibusClient client;

        @SuppressWarnings("NullAway.Init") // by join
        private BusRoom room;

        private long lastHeard;
        private long longestGap;
        private int count;

        Speaker(String name) {
            this.name = name;
        }

        Endpoint endpoint() {
            return identity.endpoint();
        }

        void connect(ClusterNode node, Path state) {
            client = UnibusClient.builder(node.url())
                    .identity(identity)
                    .state(state)
                    .connect();
        }

        void join(BusRoom joined) {
            room = joined;
            room.subscribe(message -> {
                long now = System.nanoTime();
                if (!heard.isEmpty()) {
                    longestGap = Math.max(longestGap, now - lastHeard);
                }
                lastHeard = now;
                heard.add(message.text());
            });
        }

        void say() {
            String text = name + " " + count++;
            said.put(text, room.publish(text));
        }

        void awaitReceipts() throws Exception {
            for (CompletableFuture<Receipt> receipt : said.values()) {
                assertThat(receipt.get(RECEIPT_LIMIT.toSeconds(), TimeUnit.SECONDS)
                                .isStored())
                        .isTrue();
            }
        }

        @Override
        public void close() {
            if (client != null) {
                client.close();
            }
        }
    }

    @Test
    void nothingIsLostOrDoubledWhenANodeDies() throws Exception {
        Cluster cluster = scenario.aCluster()
                .withNodes(3)
                .with("--bus-auth", "enforce")
                .start()
                .awaitReady();
        cluster.addAdmin(admin.endpoint());
        cluster.awaitReplicas(3);
        for (int round = 1; round <= Settings.failovers(); round++) {
            playRound(cluster, round);
            cluster.awaitRecovered();
        }
    }

    private void playRound(Cluster cluster, int round) throws Exception {
        List<Speaker> speakers = List.of(new Speaker("a"), new Speaker("b"), new Speaker("c"));
        try {
            for (int i = 0; i < 3; i++) {
                Speaker speaker = speakers.get(i);
                ControlPlaneClient.of(cluster.node(1).url(), admin)
                        .addUser(new AddUserRequest(
                                speaker.endpoint(), new Handle(speaker.name + "-" + round), UserRole.MEMBER));
                ClusterNode node = cluster.node(i + 1);
                Await.until(
                        "the peer to be known at " + node,
                        Duration.ofSeconds(10),
                        () -> isKnown(node, speaker.identity));
                speaker.connect(node, scenario.directory("state-" + round + "-" + speaker.name));
            }
            BusRoom room = speakers.get(0).client.createRoom(Optional.empty(), KEPT);
            room.invite(speakers.get(1).endpoint());
            room.invite(speakers.get(2).endpoint());
            for (Speaker speaker : speakers) {
                speaker.join(speaker.client.room(room.id()));
            }
            speak(cluster, round, speakers);
            judge(round, speakers);
        } finally {
            for (Speaker speaker : speakers) {
                speaker.close();
            }
        }
    }

    static boolean isKnown(ClusterNode node, Identity identity) {
        try {
            ControlPlaneClient.of(node.url(), identity).roomsOf(identity.endpoint());
            return true;
        } catch (ProblemException e) {
            return false;
        }
    }

    private void speak(Cluster cluster, int round, List<Speaker> speakers) throws Exception {
        AtomicBoolean ended = new AtomicBoolean();
        List<Thread> threads = new ArrayList<>();
        for (Speaker speaker : speakers) {
            Thread thread = new Thread(() -> {
                while (!ended.get()) {
                    speaker.say();
                    Await.pause(PAUSE);
                }
            });
            thread.start();
            threads.add(thread);
        }
        Await.pause(BEFORE);
        ClusterNode victim = cluster.node(1 + (round % 3));
        victim.killHost();
        Await.pause(AFTER);
        ended.set(true);
        for (Thread thread : threads) {
            thread.join();
        }
        for (Speaker speaker : speakers) {
            speaker.awaitReceipts();
        }
        victim.start().awaitReady();
    }

    private static void judge(int round, List<Speaker> speakers) throws Exception {
        List<String> stored = new ArrayList<>();
        try (MessageHistory history = speakers.get(0).room.history(From.beginning())) {
            for (RoomMessage message : history) {
                stored.add(message.text());
            }
        }
        assertThat(stored).doesNotHaveDuplicates();
        Speaker reader = speakers.get(0);
        assertThat(RawHistory.messageIds(reader.client.controlPlane(), reader.room.id()))
                .isNotEmpty()
                .doesNotHaveDuplicates();
        for (Speaker speaker : speakers) {
            List<String> own = stored.stream()
                    .filter(text -> text.startsWith(speaker.name + " "))
                    .toList();
            assertThat(own).containsExactlyInAnyOrderElementsOf(speaker.said.keySet());
            assertThat(own.stream()
                            .map(text -> Integer.valueOf(text.substring(text.indexOf(' ') + 1)))
                            .toList())
                    .isSorted();
            Await.until(
                    "all to be heard by " + speaker.name,
                    Duration.ofSeconds(40),
                    () -> speaker.heard.size() >= stored.size());
            assertThat(new ArrayList<>(speaker.heard)).isEqualTo(stored);
        }
        System.out.println("ClientFailoverIT: round " + round + ": " + stored.size() + " messages, longest gaps "
                + speakers.stream()
                        .map(speaker -> speaker.name + " " + TimeUnit.NANOSECONDS.toMillis(speaker.longestGap) + " ms")
                        .collect(Collectors.joining(", ")));
    }
}
