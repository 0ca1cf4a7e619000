package io.unibus.node.http.routes;

import static io.unibus.node.http.Peers.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.node.http.HttpServer;
import io.unibus.node.http.Peers;
import io.unibus.node.http.RawConnection;
import io.unibus.node.http.SentRequest;
import io.unibus.node.http.ServerParts;
import io.unibus.node.http.transport.HttpLimits;
import io.unibus.protocol.CreateRoomRequest;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.Handle;
import io.unibus.protocol.InviteRequest;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.User;
import io.unibus.protocol.UserRole;
import io.unibus.store.MemoryStore;
import io.unibus.store.NewRoom;
import io.unibus.store.Outcome;
import io.unibus.store.RoomState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a program which knows no pages gets every list whole, from the real routes. */
final class WholeListIT {
    private static final int SIZE = ListAnswers.MAX_ENTRIES + 2;
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

    private final MemoryStore store = new MemoryStore();

    @Test
    void everyListIsWholeUnlessAPageIsRequested(@TempDir Path dataDir) throws IOException {
        fillStore();
        try (HttpServer server = new ServerParts(store, dataDir).server(HttpLimits.DEFAULT)) {
            server.start();
            for (String path : List.of("/users", "/rooms", "/rooms/r0/members", "/members/" + ADMIN + "/rooms")) {
                RawConnection.Response whole = get(server, path);
                RawConnection.Response page = get(server, path + "?limit=1000");

                assertThat(entries(whole)).as(path).isEqualTo(SIZE);
                assertThat(whole.head()).doesNotContain("Link", "Cursor");
                assertThat(entries(page)).as(path).isEqualTo(1_000);
                assertThat(page.head()).contains("Link: <" + path + "?limit=1000&cursor=");
            }
        }
    }

    /** Adds as many users, rooms of the admin, and members of the room {@code r0} as {@link #SIZE} says. */
    private void fillStore() {
        store.addUser(User.active(ADMIN, new Handle("admin"), UserRole.ADMIN, NOW));
        RoomState crowded = createRoom("r0");
        for (int i = 1; i < SIZE; i++) {
            Endpoint user =
                    Endpoint.ofPublicKey(ByteBuffer.allocate(32).putInt(i).array());
            store.addUser(User.active(user, new Handle("u" + i), UserRole.MEMBER, NOW));
            createRoom("r" + i);
            InviteRequest invitation = new InviteRequest(user, MemberRole.MEMBER, Epoch.FIRST, Optional.empty());
            crowded = store.commit(valueOf(crowded.invite(invitation, NOW))).orElseThrow();
        }
    }

    private RoomState createRoom(String id) {
        CreateRoomRequest request = CreateRoomRequest.unencrypted(Optional.empty(), Optional.empty());
        return valueOf(NewRoom.decide(request, new RoomId(id), ADMIN, NOW).flatMap(store::createRoom));
    }

    private static RawConnection.Response get(HttpServer server, String target) throws IOException {
        return SentRequest.to(server.url(), "GET", target, "")
                .naming(Peers.identityOf(ADMIN))
                .response();
    }

    private static int entries(RawConnection.Response response) {
        return JsonObject.parseArray(response.body().getBytes(StandardCharsets.UTF_8))
                .size();
    }

    private static <T> T valueOf(Outcome<T> outcome) {
        return ((Outcome.Done<T>) outcome).value();
    }
}
