package io.unibus.store.packed;

import static io.unibus.store.StoreFixtures.ENCRYPTED;
import static io.unibus.store.StoreFixtures.NOW;
import static io.unibus.store.StoreFixtures.admin;
import static io.unibus.store.StoreFixtures.endpoint;
import static io.unibus.store.StoreFixtures.openRoom;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.Handle;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.Member;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import io.unibus.protocol.chain.ChainDigest;
import io.unibus.protocol.chain.ChainHead;
import io.unibus.store.RoomState;
import io.unibus.store.kv.Revisioned;
import io.unibus.store.records.KeySets;
import io.unibus.store.records.RoomRecord;
import io.unibus.store.records.UserRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

final class PackedRecordsTest {
    private static final RoomId ID = new RoomId("team");

    @Test
    void roomWithEveryFieldIsUnpackedAsItWas() {
        RoomPolicy policy = ENCRYPTED.withHistory(new HistoryPolicy(Duration.ofDays(1), 1L << 30));
        Room room =
                new Room(ID, new Subject("a.b"), new Epoch(300), policy, endpoint(2), true, Instant.MIN, Instant.MAX);
        List<Member> members = List.of(
                new Member(endpoint(1), MemberRole.MEMBER, Instant.EPOCH),
                new Member(endpoint(2), MemberRole.OWNER, Instant.ofEpochMilli(-1)),
                new Member(endpoint(3), MemberRole.MEMBER, NOW));
        ChainHead head = new ChainHead(77, ChainDigest.of(endpoint(9).publicKey()));
        KeySets sets = new KeySets("set", Map.of(endpoint(3), "short", endpoint(4), "of-one-who-has-left"));

        assertUnpackedAsItWas(new RoomRecord(
                RoomState.of(room, Long.MAX_VALUE, members, Optional.of(head)),
                128,
                List.of("first", "second"),
                Optional.of(sets)));
    }

    @Test
    void roomWithoutOptionalFieldsIsUnpackedAsItWas() {
        assertUnpackedAsItWas(RoomRecord.created(openRoom(ID, endpoint(1)), "change", "set"));
    }

    @Test
    void memberAndOwnerAreTheSharedInstance() {
        Endpoint shared = endpoint(1);
        RoomRecord record = RoomRecord.created(openRoom(ID, endpoint(1)), "change", "set");

        RoomState state = PackedRoom.of(ID, record, unused -> shared).state();

        assertThat(state.members().firstKey()).isSameAs(shared);
        assertThat(state.room().owner()).isSameAs(shared);
    }

    @Test
    void userIsUnpackedAsItWas() {
        UserRecord added = UserRecord.added(admin(endpoint(1)), "added");
        UserRecord revoked = added.renamed(new Handle("zo\u00eb"), NOW).revoked(NOW.plusSeconds(1), "revoked");

        assertThat(PackedUser.of(added, 1).unpack()).isEqualTo(new Revisioned<>(added, 1));
        assertThat(PackedUser.of(revoked, 1L << 40).unpack()).isEqualTo(new Revisioned<>(revoked, 1L << 40));
    }

    private static void assertUnpackedAsItWas(RoomRecord record) {
        PackedRoom packed = PackedRoom.of(ID, record, UnaryOperator.identity());
        assertThat(packed.unpack()).isEqualTo(record);
        assertThat(packed.revision()).isEqualTo(record.revision());
    }
}
