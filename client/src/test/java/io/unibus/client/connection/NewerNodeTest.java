package io.unibus.client.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.unibus.client.ControlPlaneClient;
import io.unibus.client.FakeNode;
import io.unibus.client.Identity;
import io.unibus.client.ProblemException;
import io.unibus.client.SeededRandom;
import io.unibus.protocol.BusNode;
import io.unibus.protocol.BusNodes;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.Handle;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.Member;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomKey;
import io.unibus.protocol.RoomLinks;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.SealedKey;
import io.unibus.protocol.Subject;
import io.unibus.protocol.User;
import io.unibus.protocol.UserRole;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the client with a node whose answers have an unknown field in every object. */
final class NewerNodeTest {
    /** A field that is nested more deeply than a request may be. */
    private static final String UNKNOWN = "\"later\":[1.5,null,{\"a\":[[[[[[true]]]]]]}],";

    private static final RoomId ID = new RoomId("news");
    private static final Subject SUBJECT = new Subject("team.news");
    private static final Epoch EPOCH = new Epoch(3);
    private static final Instant NOW = Instant.parse("2026-11-21T08:50:00Z");
    private static final RoomPolicy POLICY =
            RoomPolicy.DEFAULT.withHistory(new HistoryPolicy(Duration.ofHours(1), HistoryPolicy.LEAST_BYTES));

    private final Identity me = Identity.generate(SeededRandom.fresh());
    private final Room room = new Room(ID, SUBJECT, EPOCH, POLICY, me.endpoint(), false, NOW, NOW);
    private FakeNode node;
    private ControlPlaneClient client;

    @BeforeEach
    void start() throws IOException {
        node = FakeNode.start();
        client = ControlPlaneClient.of(node.url(), me);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void recordsAreRead() {
        RoomKey key = new RoomKey(ID, EPOCH, me.endpoint(), SealedKey.parse("c2VhbGVk"));
        RoomLinks links = new RoomLinks(List.of(), false);
        BusNodes nodes = new BusNodes(List.of(new BusNode("a", node.url(), URI.create("nats://127.0.0.1:4222"))));
        answer("/rooms/news ", newer(room::writeFields));
        answer("/rooms/news/keys/", newer(key::writeFields));
        answer("/rooms/news/links", newer(links::writeFields));
        answer("/nodes", newer(nodes::writeFields));

        assertThat(client.room(ID)).isEqualTo(room);
        assertThat(client.key(ID)).isEqualTo(key);
        assertThat(client.links(ID, 1)).isEqualTo(links);
        assertThat(client.nodes()).isEqualTo(nodes.nodes());
    }

    @Test
    void listsAreRead() {
        Member member = new Member(me.endpoint(), MemberRole.OWNER, NOW);
        MemberRoom own = new MemberRoom(ID, SUBJECT, EPOCH, POLICY, MemberRole.OWNER, NOW);
        User user = User.active(me.endpoint(), new Handle("me"), UserRole.ADMIN, NOW);
        answer("/rooms?", "[" + newer(room::writeFields) + "]");
        answer("/rooms/news/members", "[" + newer(member::writeFields) + "]");
        answer("/members/", "[" + newer(own::writeFields) + "]");
        answer("/users", "[" + newer(user::writeFields) + "]");

        assertThat(client.rooms()).containsExactly(room);
        assertThat(client.members(ID)).containsExactly(member);
        assertThat(client.roomsOf(me.endpoint())).containsExactly(own);
        assertThat(client.users()).containsExactly(user);
    }

    @Test
    void problemsAreRead() {
        node.answerWith(
                "GET /rooms/news", 404, "application/problem+json", newer(json -> json.field("code", "room-deleted")));

        assertThatExceptionOfType(ProblemException.class)
                .isThrownBy(() -> client.room(ID))
                .satisfies(e -> assertThat(e.code()).isEqualTo("room-deleted"));
    }

    @Test
    void recordThatIsNoAnswerStaysStrict() {
        byte[] stored = text(room::writeFields)
                .replace("\"max_age", "\"later\":1,\"max_age")
                .getBytes(StandardCharsets.UTF_8);

        assertThatExceptionOfType(MalformedException.class)
                .isThrownBy(() -> Room.fromJson(JsonObject.parse(stored)))
                .withMessageContaining("unknown field policy.history.later");
    }

    private void answer(String path, String json) {
        node.answerWith("GET " + path, 200, "application/json", json);
    }

    private static String newer(Consumer<JsonWriter> fields) {
        return text(fields).replace("{", "{" + UNKNOWN);
    }

    private static String text(Consumer<JsonWriter> fields) {
        return new String(JsonWriter.object(fields), StandardCharsets.UTF_8);
    }
}
