package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.protocol.CreateRoomRequest;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.Member;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.RekeyRequest;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.SealedKey;
import io.unibus.protocol.Subject;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the methods and constructors that remain for programs written against 0.0. */
@SuppressWarnings("deprecation")
final class DeprecatedApiTest {
    private final SecureRandom random = SeededRandom.fresh();
    private final Identity alice = Identity.generate(random);
    private final Endpoint bob = Identity.generate(random).endpoint();

    @Test
    void memberIsRemovedFromARoomWithoutAChain() throws IOException {
        try (FakeNode node = FakeNode.start()) {
            ControlPlaneClient client = ControlPlaneClient.of(node.url(), alice);
            RoomId room = RoomId.random(random);
            client.createRoom(
                    new CreateRoomRequest(Optional.of(room), Optional.empty(), new RoomPolicy(false), new TreeMap<>()));
            new Rooms(client, alice).invite(room, bob, MemberRole.MEMBER);

            client.removeMember(room, bob);

            assertThat(client.members(room)).extracting(Member::endpoint).containsExactly(alice.endpoint());
        }
    }

    @Test
    void requestsOfSortedCollectionsHaveNoLink() {
        SortedMap<Endpoint, SealedKey> keys = new TreeMap<>(Map.of(alice.endpoint(), SealedKey.parse("c2VhbGVk")));
        SortedSet<Endpoint> remove = new TreeSet<>(List.of(bob));
        Optional<RoomId> id = Optional.of(new RoomId("news"));
        Optional<Subject> subject = Optional.of(new Subject("team.news"));

        assertThat(new CreateRoomRequest(id, subject, RoomPolicy.DEFAULT, keys))
                .isEqualTo(new CreateRoomRequest(id, subject, RoomPolicy.DEFAULT, keys, Optional.empty()));
        assertThat(new RekeyRequest(new Epoch(2), keys, remove))
                .isEqualTo(new RekeyRequest(new Epoch(2), keys, remove, Optional.empty()));
    }

    @Test
    void entryWithoutATimeOfJoiningIsWrittenAndRead() {
        MemberRoom entry = new MemberRoom(
                new RoomId("news"), new Subject("team.news"), new Epoch(2), RoomPolicy.DEFAULT, MemberRole.OWNER);

        assertThat(entry.joinedAt()).isEqualTo(Instant.EPOCH);
        assertThat(MemberRoom.fromJson(JsonObject.parse(JsonWriter.object(entry::writeFields))))
                .isEqualTo(entry);
    }

    @Test
    void everyDigitOfARandomIdIsRandom() {
        List<RoomId> ids =
                Stream.generate(() -> RoomId.random(random)).limit(2_000).toList();

        assertThat(ids).allMatch(RoomId::isGenerated);
        for (int place = 0; place < 26; place++) {
            int index = place;
            assertThat(ids.stream().map(id -> id.value().charAt(index)).distinct())
                    .hasSize(RoomId.DIGITS.length());
        }
    }
}
