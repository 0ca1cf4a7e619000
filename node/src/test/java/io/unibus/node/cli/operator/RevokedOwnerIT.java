package io.unibus.node.cli.operator;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.BusRoom;
import io.unibus.client.ClientListener;
import io.unibus.client.Identity;
import io.unibus.client.Rooms;
import io.unibus.client.UnibusClient;
import io.unibus.node.TestNode;
import io.unibus.node.cli.CommandRun;
import io.unibus.node.config.NodeOption;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An operator revokes the only owner of a room, learns of that room, and deletes it as an admin. */
final class RevokedOwnerIT {
    private static final RoomPolicy KEPT =
            RoomPolicy.DEFAULT.withHistory(new HistoryPolicy(Duration.ofHours(1), HistoryPolicy.LEAST_BYTES));

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"sqlite", "kv"})
    void roomWithoutAnOwnerIsListedAndEndsForItsMembersWhenAnAdminDeletesIt(String store) {
        Map<NodeOption, String> options = Map.of(NodeOption.STORE, store, NodeOption.BUS_AUTH, "enforce");
        try (TestNode node = TestNode.start(directory.resolve("data"), options)) {
            user("admin", " --admin");
            Identity gone = user("gone", "");
            Identity bob = user("bob", "");
            Rooms rooms = new Rooms(node.client(gone), gone);
            RoomId orphan =
                    rooms.create(Optional.of(new Subject("orphan")), KEPT).roomId();
            rooms.invite(orphan, bob.endpoint(), MemberRole.MEMBER);
            RoomId shared = rooms.create(Optional.of(new Subject("shared")), RoomPolicy.DEFAULT)
                    .roomId();
            rooms.invite(shared, bob.endpoint(), MemberRole.OWNER);

            CommandRun revoked = run("user revoke gone");
            assertThat(revoked.out())
                    .containsPattern(orphan + " +orphan +owner +none")
                    .containsPattern(shared + " +shared +owner +1");
            assertThat(revoked.err()).contains("1 room is left without an owner");
            assertThat(JsonObject.parse(run("user revoke gone --json").out().getBytes(UTF_8))
                            .objects("rooms"))
                    .extracting(room -> room.requiredString("subject") + " " + room.requiredLong("owners_left"))
                    .containsExactlyInAnyOrder("orphan 0", "shared 1");

            assertThat(delete("orphan", "bob").err()).contains("owner-only");
            requireEndOfDeletedRoom(node, bob, orphan);
            assertThat(delete("orphan", "admin").err()).contains("no room has the id or subject orphan");
            assertThat(delete("orphan", "bob").err()).contains("You are not a member");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"sqlite", "kv"})
    void lastOwnerOfAQueueIsRevokedOnlyAfterAPromotionOrByForce(String store) {
        Map<NodeOption, String> options = Map.of(NodeOption.STORE, store, NodeOption.BUS_AUTH, "enforce");
        try (TestNode node = TestNode.start(directory.resolve("data"), options)) {
            user("admin", " --admin");
            Identity alice = user("alice", "");
            Identity bob = user("bob", "");
            Rooms rooms = new Rooms(node.client(alice), alice);
            RoomId queue = rooms.create(
                            Optional.of(new Subject("jobs")),
                            RoomPolicy.DEFAULT.withQueue(KEPT.history().orElseThrow()))
                    .roomId();
            rooms.invite(queue, bob.endpoint(), MemberRole.MEMBER);

            for (String caller : List.of("", " --identity " + directory.resolve("admin"))) {
                CommandRun refused = attempt("user revoke alice" + caller);
                assertThat(refused.err()).contains("last owner of jobs", "unibus room promote jobs", "--force");
                assertThat(refused.exitCode()).isEqualTo(1);
            }
            rooms.promote(queue, bob.endpoint());

            assertThat(run("user revoke alice").out()).containsPattern("jobs +owner +1 +bob");
            assertThat(attempt("user revoke bob").err()).contains("last owner of jobs");
            assertThat(run("user revoke bob --force").err()).contains("1 room is left without an owner");
        }
    }

    private void requireEndOfDeletedRoom(TestNode node, Identity member, RoomId id) {
        CompletableFuture<RoomId> left = new CompletableFuture<>();
        ClientListener listener = new ClientListener() {
            @Override
            public void onRoomLeft(RoomId room) {
                left.complete(room);
            }
        };
        try (UnibusClient client = UnibusClient.builder(node.http())
                .identity(member)
                .stateless()
                .listener(listener)
                .connect()) {
            BusRoom room = client.room(id);
            room.publish("before").join();

            CommandRun deleted = delete("orphan", "admin");

            assertThat(deleted.out()).as(deleted.err()).contains("deleted room orphan");
            assertThat(left).succeedsWithin(Duration.ofSeconds(15)).isEqualTo(id);
            assertThatThrownBy(() -> room.publish("after").join())
                    .hasMessageContaining("deleted by an owner or an admin");
        }
    }

    private Identity user(String handle, String options) {
        Identity identity = Identity.create(directory.resolve(handle));
        run("user add " + identity.endpoint() + " --handle " + handle + options);
        return identity;
    }

    private CommandRun delete(String room, String handle) {
        return attempt("room delete " + room + " --yes --identity " + directory.resolve(handle));
    }

    private CommandRun run(String words) {
        CommandRun run = attempt(words);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run;
    }

    private CommandRun attempt(String words) {
        return CommandRun.of(words + " --data-dir " + directory.resolve("data"));
    }
}
