package io.unibus.node.bus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import io.nats.client.impl.NatsMessage;
import io.unibus.client.Identity;
import io.unibus.client.Rooms;
import io.unibus.node.TestNode;
import io.unibus.node.config.NodeOption;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.CreateRoomRequest;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import io.unibus.protocol.UserRole;
import io.unibus.testsupport.HangLimit;
import io.unibus.testsupport.Polling;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The contract of histories, on a complete node with bus-auth {@code enforce} and with plain NATS clients. Here each room has its own
 * stream.
 */
class RoomHistoryIT {
    private static final Duration WHILE = Duration.ofMillis(300);
    private static final RoomPolicy OPEN =
            new RoomPolicy(false).withHistory(new HistoryPolicy(Duration.ofHours(1), 4L << 20));
    private static final RoomPolicy ENCRYPTED =
            new RoomPolicy(true).withHistory(OPEN.history().orElseThrow());

    private final Identity alice = Identity.generate(new SecureRandom());
    private final Identity bob = Identity.generate(new SecureRandom());

    @TempDir
    private Path dataDir;

    private TestNode node;

    @BeforeEach
    void start() {
        node = startNode();
        node.addUser(alice, "alice", UserRole.ADMIN);
        node.addUser(bob, "bob", UserRole.MEMBER);
    }

    private TestNode startNode() {
        return TestNode.start(
                dataDir,
                Map.of(
                        NodeOption.BUS_AUTH,
                        "enforce",
                        NodeOption.HISTORY_MAX_BYTES,
                        "200M",
                        NodeOption.HISTORY_STREAMS,
                        ownStreams()));
    }

    String ownStreams() {
        return "64";
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private Room room(Identity owner, String subject, RoomPolicy policy) {
        return new Rooms(node.client(owner), owner).create(Optional.of(new Subject(subject)), policy);
    }

    private byte[] get(Identity identity, String path) {
        return node.client(identity).request("GET", path, new byte[0]);
    }

    private static String path(Room room, String query) {
        return "/rooms/" + room.roomId() + "/history" + query;
    }

    /** A record in the binary format. */
    @SuppressWarnings("ArrayRecordComponent")
    private record Read(long sequence, long time, String id, byte[] data) {
        String text() {
            return new String(data, StandardCharsets.UTF_8);
        }
    }

    private List<Read> read(Identity identity, Room room, String query) {
        ByteBuffer bytes = ByteBuffer.wrap(get(identity, path(room, query)));
        List<Read> records = new ArrayList<>();
        while (bytes.hasRemaining()) {
            long sequence = bytes.getLong();
            long time = bytes.getLong();
            byte[] id = new byte[bytes.getShort() & 0xffff];
            bytes.get(id);
            byte[] data = new byte[bytes.getInt()];
            bytes.get(data);
            records.add(new Read(sequence, time, new String(id, StandardCharsets.US_ASCII), data));
        }
        return records;
    }

    private static void publish(BusClient client, Room room, String id, byte[] data) {
        Headers headers = new Headers();
        headers.put("Nats-Msg-Id", id);
        client.connection()
                .publish(NatsMessage.builder()
                        .subject(BusSubjects.written(room.roomId()))
                        .headers(headers)
                        .data(data)
                        .build());
    }

    private static void publish(BusClient client, Room room, String id, String text) {
        publish(client, room, id, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Waits until this number of messages is stored, since publishers get no acknowledgement. */
    private void awaitStored(Identity identity, Room room, int count) {
        Polling.everyMillis(10)
                .await(
                        count + " stored messages",
                        () -> String.valueOf(count)
                                .equals(HistoryRequest.headers(node.http(), identity, path(room, "?limit=1"))
                                        .get("unibus-last-sequence")));
    }

    private static Message heard(Subscription subscription) throws InterruptedException {
        Message message = subscription.nextMessage(HangLimit.DURATION);
        assertThat(message).isNotNull();
        return message;
    }

    @Test
    void messageIsStoredOnceAndDeliveredWithItsSequence() throws Exception {
        Room room = room(alice, "team.a", OPEN);
        long before = System.currentTimeMillis();
        try (BusClient client = BusClient.connect(node.bus(), alice)) {
            Subscription log = client.subscribe(BusSubjects.logged(room.roomId()));
            publish(client, room, "one", "first");
            publish(client, room, "one", "first again");
            publish(client, room, "two", "second");
            for (String expected : List.of("1 first", "2 second")) {
                Message message = heard(log);
                assertThat(message.getHeaders().getLast("Nats-Sequence") + " " + BusClient.text(message))
                        .isEqualTo(expected);
                assertThat(message.getReplyTo()).isNull();
            }
            assertThat(BusClient.next(log, WHILE)).isEmpty();
        }
        List<Read> read = read(alice, room, "");
        assertThat(read).extracting(Read::text).containsExactly("first", "second");
        assertThat(read).extracting(Read::id).containsExactly("one", "two");
        assertThat(read).extracting(Read::sequence).containsExactly(1L, 2L);
        assertThat(read.get(0).time()).isBetween(before - 1000, System.currentTimeMillis() + 1000);
        assertThat(read(alice, room, "?after=1")).extracting(Read::text).containsExactly("second");
        assertThat(read(alice, room, "?limit=1")).extracting(Read::text).containsExactly("first");
        assertThat(read(alice, room, "?after=2")).isEmpty();
        node.close();
        node = startNode();
        Thread.sleep(1_100); // a node refuses signatures from the second of its start
        assertThat(read(alice, room, "")).extracting(Read::text).containsExactly("first", "second");
    }

    @Test
    void onlyMembersReadAndOnlyRoomsWithHistoryAreRead() {
        Room kept = room(alice, "team.a", OPEN);
        Room other = room(alice, "team.b", new RoomPolicy(false));
        assertThatThrownBy(() -> read(bob, kept, "")).hasMessageContaining("does not exist, or you are not a member");
        assertThatThrownBy(() -> read(alice, other, "")).hasMessageContaining("has no history");
        assertThatThrownBy(() -> read(bob, other, "")).hasMessageContaining("does not exist, or you are not a member");
        assertThatThrownBy(() -> read(alice, kept, "?limit=1001")).hasMessageContaining("limit");
        assertThatThrownBy(() -> read(alice, kept, "?after=-1")).hasMessageContaining("after");
        assertThat(read(alice, kept, "")).isEmpty();
    }

    @Test
    void historiesStayWithinTheirLimits() {
        RoomPolicy large = OPEN.withHistory(new HistoryPolicy(Duration.ofHours(1), 67L << 20));
        room(alice, "team.a", large);
        room(alice, "team.b", large);
        assertThatThrownBy(() -> room(alice, "team.c", large)).hasMessageContaining("--history-max-bytes");
        room(alice, "team.d", OPEN.withHistory(new HistoryPolicy(Duration.ofHours(1), 66L << 20)));
    }

    /** The two ids have one hash, and so one shard. */
    @Test
    void aBurstKeepsItsOrderAndEachRoomHasItsOwnIdsAndPositions() throws Exception {
        List<Room> rooms = Stream.of("Aa", "BB")
                .map(id -> node.client(alice)
                        .createRoom(
                                new CreateRoomRequest(Optional.of(new RoomId(id)), Optional.empty(), OPEN, Map.of())))
                .toList();
        Random random = new Random(1);
        try (BusClient client = BusClient.connect(node.bus(), alice)) {
            List<Subscription> logs = List.of(client.subscribe("_L.Aa"), client.subscribe("_L.BB"));
            for (int i = 1; i <= 300; i++) {
                for (Room room : rooms) {
                    publish(client, room, "id" + i, room.roomId() + " " + i);
                    if (random.nextInt(100) == 0) {
                        publish(client, room, "id" + (1 + random.nextInt(i)), "again");
                    }
                }
            }
            for (int i = 1; i <= 300; i++) {
                for (Subscription log : logs) {
                    Message message = heard(log);
                    assertThat(message.getSubject() + " " + message.getHeaders().getLast("Nats-Sequence"))
                            .isEqualTo(log.getSubject() + " " + i)
                            .isEqualTo("_L." + BusClient.text(message));
                }
            }
        }
        for (int after : random.ints(30, 0, 299).toArray()) {
            assertThat(read(alice, rooms.get(1), "?limit=2&after=" + after))
                    .extracting(Read::text)
                    .containsExactly("BB " + (after + 1), "BB " + (after + 2));
        }
    }

    @Test
    void theLargestMessagesPassAndPushTheOldestOut() throws Exception {
        Room room = room(alice, "team.a", OPEN);
        try (BusClient client = BusClient.connect(node.bus(), alice)) {
            Subscription log = client.subscribe(BusSubjects.logged(room.roomId()));
            assertThat(client.connection().getMaxPayload()).isEqualTo(1 << 20);
            for (int i = 0; i < 5; i++) {
                client.connection().publish(BusSubjects.written(room.roomId()), new byte[1 << 20]);
                assertThat(heard(log).getData()).hasSize(1 << 20);
            }
        }
        assertThat(HistoryRequest.headers(node.http(), alice, path(room, "?after=5")))
                .containsEntry("unibus-first-sequence", "3")
                .containsEntry("unibus-last-sequence", "5");
        assertThat(read(alice, room, "?limit=1")).extracting(Read::sequence).containsExactly(3L);
    }

    @Test
    void aReceiptHasThePublishersHeadersAndThoseOfAStream() throws Exception {
        Room room = room(alice, "team.a", OPEN);
        String subject = BusSubjects.written(room.roomId());
        try (BusClient client = BusClient.connect(node.bus(), alice)) {
            Subscription log = client.subscribe(BusSubjects.logged(room.roomId()));
            publish(client, room, "one", "first");
            heard(log);
            for (String expected : List.of("7", "1")) {
                client.connection()
                        .publish(
                                subject,
                                new Headers()
                                        .add("Nats-Expected-Last-Sequence", expected)
                                        .add("Own", "a", expected)
                                        .add("Nats-Sequence", "9"),
                                new byte[0]);
            }
            Headers headers = heard(log).getHeaders();
            assertThat(headers.get("Own")).containsExactly("a", "1");
            assertThat(headers.get("Nats-Sequence")).containsExactly("9", "2");
            assertThat(headers.get("Nats-Last-Sequence")).containsExactly("1");
            assertThat(headers.get("Nats-Stream")).containsExactly("ROOM_" + room.roomId());
            assertThat(headers.get("Nats-Subject")).containsExactly(subject);
            assertThat(headers.keySet()).doesNotContain("Nats-Msg-Id");
            assertThat(headers.get("Nats-Request-Info"))
                    .as("the server's own, which says nothing about the publisher")
                    .singleElement()
                    .asString()
                    .matches("\\{\"acc\":\"HISTORY\"(,\"rtt\":\\d+)?}");
            assertThat(Instant.parse(headers.getLast("Nats-Time-Stamp")).toEpochMilli())
                    .isEqualTo(read(alice, room, "?after=1").get(0).time());
        }
    }

    /**
     * A stream would send its acknowledgement to the reply subject of a message, which must not reach another room.
     */
    @Test
    void publisherCannotReachAnotherRoomThroughTheHistory() throws Exception {
        Room own = room(alice, "team.a", OPEN);
        Room other = room(bob, "team.b", OPEN);
        try (BusClient speaking = BusClient.connect(node.bus(), alice);
                BusClient listening = BusClient.connect(node.bus(), bob)) {
            Subscription log = listening.subscribe(BusSubjects.logged(other.roomId()));
            for (String reply : List.of(
                    BusSubjects.written(other.roomId()),
                    BusSubjects.logged(other.roomId()),
                    BusSubjects.hints(bob.endpoint()),
                    "$JS.API.STREAM.DELETE." + BusSubjects.historyStream(other.roomId()))) {
                speaking.connection().publish(BusSubjects.written(own.roomId()), reply, new byte[] {1});
            }
            speaking.flush();
            assertThat(BusClient.next(log, WHILE)).isEmpty();
        }
        awaitStored(alice, own, 4);
        assertThat(read(alice, own, "")).hasSize(4);
        assertThat(read(bob, other, "")).isEmpty();
    }

    @Test
    void malformedHeadersDisturbNoOtherPeer() throws Exception {
        Room room = room(alice, "team.a", OPEN);
        try (RawBusClient raw = RawBusClient.connect(node.bus(), alice);
                BusClient client = BusClient.connect(node.bus(), alice)) {
            for (String headers : List.of("NATS/1.0\r\nno header\r\n\r\n", "HTTP/1.1\r\n\r\n", "\u0001\u0002")) {
                assertThat(raw.say("HPUB " + BusSubjects.written(room.roomId()) + " " + headers.length() + " "
                                + (headers.length() + 3) + "\r\n" + headers + "bad"))
                        .isEmpty();
            }
            publish(client, room, "good", "good");
            client.flush();
            awaitStored(alice, room, 4);
            for (int i = 0; i < 3; i++) {
                assertThat(read(alice, room, "?after=" + i))
                        .extracting(Read::text)
                        .containsExactlyElementsOf(
                                // The server makes a block of less than three bytes a part of the payload.
                                List.of("bad", "bad", "\u0001\u0002bad", "good").subList(i, 4));
            }
            String forged = "NATS/1.0\r\nNats-Sequence: 999\r\nNats-Time-Stamp: 1999\r\nNats-Stream: x\r\n\r\n";
            raw.say("HPUB " + BusSubjects.written(room.roomId()) + " " + forged.length() + " " + (forged.length() + 3)
                    + "\r\n" + forged + "lie");
            awaitStored(alice, room, 5);
            assertThat(read(alice, room, "?after=4")).extracting(Read::sequence).containsExactly(5L);
        }
    }

    @Test
    void jsonLinesHaveTheSameRecords() throws Exception {
        Room room = room(alice, "team.a", OPEN);
        try (BusClient client = BusClient.connect(node.bus(), alice)) {
            publish(client, room, "one", "first");
            client.connection().publish(BusSubjects.written(room.roomId()), new byte[] {-1, 0});
            client.flush();
        }
        awaitStored(alice, room, 2);
        List<Read> read = read(alice, room, "");
        assertThat(read).hasSize(2);
        String lines = HistoryRequest.jsonLines(node.http(), alice, path(room, ""));
        List<JsonObject> json = lines.lines()
                .map(line -> JsonObject.parse(line.getBytes(StandardCharsets.UTF_8)))
                .toList();
        assertThat(json).hasSize(2);
        assertThat(json.get(0).requiredLong("sequence")).isEqualTo(1);
        assertThat(json.get(0).requiredString("id")).isEqualTo("one");
        assertThat(json.get(0).requiredInstant("time").toEpochMilli())
                .isEqualTo(read.get(0).time());
        assertThat(Base64.getUrlDecoder().decode(json.get(1).requiredString("data")))
                .isEqualTo(new byte[] {-1, 0});
        assertThat(json.get(1).string("id")).isEmpty();
        Map<String, String> headers = HistoryRequest.headers(node.http(), alice, path(room, "?limit=1"));
        assertThat(headers)
                .containsEntry("unibus-first-sequence", "1")
                .containsEntry("unibus-last-sequence", "2")
                .containsEntry("unibus-through-sequence", "1");
    }

    @Test
    void memberReadsOnlyEpochsForWhichItHasAKey() throws Exception {
        Room room = room(alice, "team.a", ENCRYPTED);
        Rooms rooms = new Rooms(node.client(alice), alice);
        try (BusClient client = BusClient.connect(node.bus(), alice)) {
            publish(client, room, "1", frame(1));
            rooms.rekey(room.roomId());
            publish(client, room, "2", frame(2));
            rooms.invite(room.roomId(), bob.endpoint(), MemberRole.MEMBER);
            publish(client, room, "3", frame(2));
            rooms.rekey(room.roomId());
            publish(client, room, "4", frame(3));
            publish(client, room, "5", frame(9));
            publish(client, room, "6", "no frame");
            client.flush();
        }
        awaitStored(alice, room, 6);
        assertThat(read(alice, room, "")).extracting(Read::id).containsExactly("1", "2", "3", "4", "6");
        assertThat(read(bob, room, "")).extracting(Read::id).containsExactly("2", "3", "4", "6");
        assertThat(HistoryRequest.headers(node.http(), bob, path(room, "?after=4&limit=1")))
                .containsEntry("unibus-last-sequence", "6")
                .containsEntry("unibus-through-sequence", "6");
    }

    /** Returns the unencrypted header of a frame, followed by other bytes. */
    private static byte[] frame(long epoch) {
        return ByteBuffer.allocate(400)
                .put((byte) 1)
                .put((byte) 1)
                .putLong(epoch)
                .put(new byte[32 + 16])
                .putLong(1)
                .putInt(0)
                .putLong(0)
                .putLong(1)
                .array();
    }

    @Test
    void membersReceiveHintsOfChanges() throws Exception {
        Room room = room(alice, "team.a", OPEN);
        try (BusClient client = BusClient.connect(node.bus(), bob)) {
            Subscription hints = client.subscribe(BusSubjects.hints(bob.endpoint()));
            new Rooms(node.client(alice), alice).invite(room.roomId(), bob.endpoint(), MemberRole.MEMBER);
            Message hint = heard(hints);
            assertThat(hint.getData()).isEmpty();
            assertThat(hint.getHeaders().getFirst("Unibus-Changed")).isEqualTo("rooms:" + room.roomId());
        }
        assertThat(JsonObject.parse(get(alice, "/nodes"))
                        .objects("nodes")
                        .get(0)
                        .requiredString("nats"))
                .isEqualTo(node.bus());
    }
}
