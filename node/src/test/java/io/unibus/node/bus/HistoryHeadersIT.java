package io.unibus.node.bus;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.JetStreamManagement;
import io.nats.client.api.StreamConfiguration;
import io.unibus.client.BusRoom;
import io.unibus.client.From;
import io.unibus.client.Identity;
import io.unibus.client.UnibusClient;
import io.unibus.node.TestNode;
import io.unibus.node.bus.keys.BusKeys;
import io.unibus.node.bus.keys.ClusterKey;
import io.unibus.node.config.NodeOption;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.UserRole;
import io.unibus.streams.history.stream.HistorySubjects;
import io.unibus.testsupport.HangLimit;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a history is read whole, live and over HTTP, whatever header blocks its messages have. {@code
 * -Dunibus.seed=N} repeats a run, and {@code -Dunibus.header.blocks=N} makes it longer.
 */
final class HistoryHeadersIT {
    private static final int RANDOM_BLOCKS = Integer.getInteger("unibus.header.blocks", 200);
    private static final RoomPolicy KEPT =
            new RoomPolicy(false).withHistory(new HistoryPolicy(Duration.ofHours(1), 256L << 20));
    private static final RoomPolicy SHARED = KEPT.withHistory(new HistoryPolicy(Duration.ofHours(1), 64L << 20));

    private static TestNode node;
    private static Path data;
    private static Identity alice;

    @BeforeAll
    static void start(@TempDir Path dataDir, @TempDir Path home) {
        data = dataDir;
        node = TestNode.start(dataDir, Map.of(NodeOption.BUS_AUTH, "soft", NodeOption.HISTORY_STREAMS, "0"));
        alice = Identity.create(home.resolve("alice.seed"));
        node.addUser(alice, "alice", UserRole.MEMBER);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void blocksOfAMemberHideNoOtherMessage(boolean isShared) throws Exception {
        try (RawBusClient member = RawBusClient.connect(node.bus(), alice)) {
            assertReadWhole(member, isShared ? SHARED : KEPT, UnaryOperator.identity(), blocks().toList());
        }
    }

    /** The server of 0.1 stored blocks as they came. One of a single byte ended it. */
    @Test
    void blocksThatWereStoredUnchangedHideNoOtherMessage() throws Exception {
        BusKeys keys = BusKeys.user(ClusterKey.loadExisting(data.resolve("cluster.key")), BusAccounts.HISTORY);
        try (RawBusClient inside = RawBusClient.begin(node.bus(), keys.publicKey(), keys::signNonce, "")) {
            assertThat(inside.untilPong()).isEmpty();
            assertReadWhole(
                    inside,
                    KEPT,
                    HistorySubjects::oneWay,
                    blocks().filter(block -> block.length() > 1).toList());
        }
    }

    /** The streams that 0.2.0 created have no limit for the size of a message. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void traceReportThatIsLargerThanAPageHidesNoOtherMessage(boolean isOldStream) throws Exception {
        try (UnibusClient client = UnibusClient.builder(node.http())
                        .identity(alice)
                        .stateless()
                        .connect();
                ControlAccount control =
                        ControlAccount.logIn(node.bus(), data.resolve("cluster.key"), Optional.empty());
                ControlAccount histories = control.logInToHistories()) {
            BusRoom room = client.createRoom(Optional.empty(), KEPT);
            JetStreamManagement streams = histories.connection().jetStreamManagement();
            String stream = BusSubjects.historyStream(room.id());
            if (isOldStream) {
                streams.updateStream(StreamConfiguration.builder(
                                streams.getStreamInfo(stream).getConfiguration())
                        .maximumMessageSize(-1)
                        .build());
            }
            BlockingQueue<String> heard = new LinkedBlockingQueue<>();
            room.subscribe(message -> heard.add(message.bytes().length < 10 ? message.text() : "report"));
            room.publish("begin").join();

            traceLargeThenSmall(room);
            takeThrough("report", heard);
            room.publish("end").join();

            takeThrough("end", heard);
            try (var history = room.history(From.beginning())) {
                assertThat(StreamSupport.stream(history.spliterator(), false).map(message -> message.text()))
                        .contains("begin", "end");
            }
            long bytes = streams.getStreamInfo(stream).getStreamState().getByteCount();
            assertThat(bytes > 8 << 20)
                    .as("a stored report, with %d bytes", bytes)
                    .isEqualTo(isOldStream);
        }
    }

    /** Causes a report of 9 MB, which has the escaped headers and names each subscription, and then a small one. */
    private static void traceLargeThenSmall(BusRoom room) throws Exception {
        String subject = BusSubjects.announcements(room.id());
        try (RawBusClient member = RawBusClient.connect(node.bus(), alice)) {
            for (int id = 0; id < 160; id++) {
                assertThat(member.say("SUB " + subject + " " + "<".repeat(3_000) + id + " " + id))
                        .isEmpty();
            }
            trace(member, subject, room, 1_040_000);
            trace(member, BusSubjects.written(room.id()), room, 1);
        }
    }

    private static void trace(RawBusClient member, String subject, BusRoom room, int escaped) throws Exception {
        String block = "NATS/1.0\r\nNats-Trace-Only: true\r\nNats-Trace-Dest: " + BusSubjects.written(room.id())
                + "\r\nA: " + "<".repeat(escaped) + "\r\n\r\n";
        assertThat(member.say("HPUB " + subject + " " + block.length() + " " + block.length() + "\r\n" + block))
                .isEmpty();
    }

    /** Publishes a message with each block, which the stream may refuse, and after each one without headers. */
    private static void assertReadWhole(
            RawBusClient publisher, RoomPolicy policy, UnaryOperator<String> subjects, List<String> blocks)
            throws Exception {
        List<String> good =
                IntStream.range(0, blocks.size()).mapToObj(i -> "good " + i).toList();
        try (UnibusClient client = UnibusClient.builder(node.http())
                .identity(alice)
                .state(Files.createTempDirectory(data, "state"))
                .connect()) {
            BusRoom room = client.createRoom(Optional.empty(), policy);
            BlockingQueue<String> heard = new LinkedBlockingQueue<>();
            room.subscribe(message -> heard.add(new String(message.bytes(), StandardCharsets.ISO_8859_1)));
            room.publish("begin").get(HangLimit.SECONDS, TimeUnit.SECONDS);
            String subject = subjects.apply(BusSubjects.written(room.id()));

            for (int i = 0; i < blocks.size(); i++) {
                String block = blocks.get(i);
                assertThat(publisher.say("HPUB " + subject + " " + block.length() + " " + (block.length() + 3) + "\r\n"
                                + block + "bad\r\nPUB " + subject + " "
                                + good.get(i).length() + "\r\n" + good.get(i)))
                        .isEmpty();
            }

            List<String> live = takeThrough(good.get(good.size() - 1), heard);
            assertThat(live).filteredOn(text -> text.startsWith("good")).isEqualTo(good);
            assertThat(stored(room)).isEqualTo(live);
        }
    }

    private static List<String> takeThrough(String last, BlockingQueue<String> heard) throws InterruptedException {
        List<String> taken = new ArrayList<>();
        String next;
        do {
            next = heard.poll(HangLimit.SECONDS, TimeUnit.SECONDS);
            assertThat(next).as("the message after " + taken.size()).isNotNull();
            taken.add(next);
        } while (!next.equals(last));
        return taken;
    }

    /** Returns the payloads of all pages, whose sequences must have no gap. */
    private static List<String> stored(BusRoom room) throws Exception {
        List<String> payloads = new ArrayList<>();
        List<String> page;
        do {
            String path = "/rooms/" + room.id() + "/history?after=" + payloads.size();
            page = HistoryRequest.jsonLines(node.http(), alice, path).lines().toList();
            for (String line : page) {
                JsonObject record = JsonObject.parse(line.getBytes(StandardCharsets.UTF_8));
                byte[] payload = Base64.getUrlDecoder().decode(record.requiredString("data"));
                payloads.add(new String(payload, StandardCharsets.ISO_8859_1));
                assertThat(record.requiredLong("sequence")).isEqualTo(payloads.size());
            }
        } while (!page.isEmpty());
        return payloads;
    }

    private static Stream<String> blocks() {
        long seed = Long.getLong("unibus.seed", 1);
        System.out.println("HistoryHeadersIT: seed " + seed);
        return OddHeaders.blocks(new Random(seed), RANDOM_BLOCKS);
    }
}
