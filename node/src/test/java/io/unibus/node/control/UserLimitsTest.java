package io.unibus.node.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.bootstrap.health.RecordGate;
import io.unibus.bootstrap.health.RecordKind;
import io.unibus.client.Identity;
import io.unibus.node.audit.AuditLog;
import io.unibus.node.config.BusAuth;
import io.unibus.node.config.UserLimits;
import io.unibus.protocol.CreateRoomRequest;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.Handle;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.InviteRequest;
import io.unibus.protocol.Member;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RemoveMemberRequest;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.SealedKey;
import io.unibus.protocol.User;
import io.unibus.protocol.UserRole;
import io.unibus.store.MemoryStore;
import io.unibus.store.NewRoom;
import io.unibus.store.Outcome;
import io.unibus.store.Rejection;
import io.unibus.streams.history.TestHistories;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SuppressWarnings("NullAway.Init")
class UserLimitsTest {
    private static final OptionalLong ANY = OptionalLong.empty();
    private static final SealedKey KEY = SealedKey.of(new byte[] {1});
    private static final RoomPolicy PLAIN = new RoomPolicy(false);

    private final MemoryStore store = new MemoryStore();
    private final AtomicLong millis = new AtomicLong();
    private final Identity aliceIdentity = user("alice", UserRole.MEMBER);
    private final Endpoint alice = aliceIdentity.endpoint();
    private final Endpoint bob = user("bob", UserRole.MEMBER).endpoint();
    private final Endpoint admin = user("admin", UserRole.ADMIN).endpoint();

    @TempDir
    private Path dataDir;

    private ControlPlane control;

    @Test
    void roomBeyondTheLimitIsRefusedUntilOneIsDeleted() {
        limitRooms(2);
        RoomId first = valueOf(create(alice, PLAIN)).roomId();
        valueOf(create(alice, PLAIN));
        assertThat(store.listings()).as("lists below the limit").isZero();

        assertThat(refusal(create(alice, PLAIN)).detail()).contains("would need 3", "--user-max-rooms is 2");
        valueOf(create(bob, PLAIN));
        valueOf(control.deleteRoom(as(alice), first));
        valueOf(create(alice, PLAIN));
    }

    @Test
    void historiesOfAUserAreLimitedTogether() {
        limit(new UserLimits(ANY, OptionalLong.of(3 << 20), ANY));
        valueOf(create(alice, withHistory(2)));

        assertThat(refusal(create(alice, withHistory(2))).detail()).contains("--user-max-history-bytes is 3145728");
        valueOf(create(alice, withHistory(1)));
        valueOf(create(bob, withHistory(3)));

        limit(new UserLimits(ANY, OptionalLong.of(1 << 20), ANY));
        valueOf(create(alice, PLAIN));
    }

    @Test
    void adminHasNoLimits() {
        limit(new UserLimits(OptionalLong.of(1), OptionalLong.of(1), OptionalLong.of(1)));
        valueOf(create(admin, withHistory(1)));
        valueOf(create(admin, withHistory(1)));
    }

    @Test
    void creationThatIsNotStoredYetCounts() {
        RoomQuota quota = new RoomQuota(
                new UserLimits(OptionalLong.of(1), ANY, ANY), store, BusAuth.OFF, TestHistories.of(store));
        limit(UserLimits.NONE);
        Room first = valueOf(create(alice, PLAIN));
        Room second = valueOf(create(alice, PLAIN));
        List.of(first, second).forEach(room -> valueOf(control.deleteRoom(as(alice), room.roomId())));

        Outcome<Room> overlapping = quota.createWithin(
                as(alice),
                unstored(first),
                () -> quota.createWithin(as(alice), unstored(second), () -> Outcome.done(second)));

        assertThat(refusal(overlapping).code()).isEqualTo("user-limit");
        valueOf(quota.createWithin(as(alice), unstored(second), () -> Outcome.done(second)));
    }

    @Test
    void roomsOfOthersLeaveWhatAUserMayCreate() {
        limitRooms(1);
        valueOf(leave(alice, sharedWith(bob)));
        sharedWith(bob);

        valueOf(create(bob, PLAIN));
        refusal(create(bob, PLAIN));
    }

    @Test
    void handingRoomsOverIsLimitedEvenToAnAdmin() {
        limitRooms(1);
        valueOf(leave(alice, sharedWith(admin)));

        assertThat(refusal(leave(alice, sharedWith(admin))).detail()).contains(admin.nkey(), "--user-max-rooms is 1");
        refusal(create(alice, PLAIN));
    }

    @Test
    void roomDoesNotPassToAnInventedOwner() {
        limitRooms(1);
        Endpoint invented = Identity.generate(new SecureRandom()).endpoint();

        assertThat(refusal(leave(alice, sharedWith(invented)))).isEqualTo(new Rejection.SuccessorUnknown(invented));
    }

    @Test
    void revokedOwnerCanAlwaysBeRemoved() {
        limitRooms(1);
        valueOf(leave(alice, sharedWith(bob)));
        RoomId room = sharedWith(bob);
        store.revokeUser(alice, Instant.EPOCH);

        valueOf(control.removeMember(as(bob), room, alice, RemoveMemberRequest.WITHOUT_LINK));
    }

    @Test
    void changesBeyondTheLimitWaitForTheNextMinute() {
        limit(new UserLimits(ANY, ANY, OptionalLong.of(2)));
        RoomId room = sharedWith(bob);

        assertThat(refusal(create(alice, PLAIN)).detail()).contains("--user-max-changes, which is 2");
        assertThat(refusal(control.invite(as(alice), room, asOwner(admin)))).isEqualTo(new Rejection.TooManyChanges(2));
        valueOf(create(bob, PLAIN));
        millis.addAndGet(60_001);
        valueOf(create(alice, PLAIN));
    }

    @Test
    void takingAccessAwayIsNotLimited() {
        limit(new UserLimits(ANY, ANY, OptionalLong.of(3)));
        SignedRoom room = new SignedRoom(aliceIdentity, KEY, RoomPolicy.DEFAULT);
        RoomId id = valueOf(control.createRoom(as(alice), room.creation())).roomId();
        for (Endpoint guest : List.of(bob, admin)) {
            valueOf(control.invite(
                    as(alice), id, present(room).invitation(aliceIdentity, guest, MemberRole.MEMBER, KEY)));
        }

        valueOf(control.rekey(
                as(alice), id, present(room).rekey(aliceIdentity, Map.of(alice, KEY, bob, KEY), List.of(admin))));
        valueOf(control.removeMember(as(alice), id, bob, present(room).removal(aliceIdentity, bob)));
        valueOf(rekey(room));
        assertThat(refusal(rekey(room))).isEqualTo(new Rejection.TooManyChanges(3));
        valueOf(control.deleteRoom(as(alice), id));
    }

    private Outcome<Room> rekey(SignedRoom room) {
        return control.rekey(as(alice), room.id(), present(room).rekey(aliceIdentity, Map.of(alice, KEY), List.of()));
    }

    private SignedRoom present(SignedRoom room) {
        room.follow(store.links(room.id(), 1, 500));
        return room;
    }

    private void limitRooms(long rooms) {
        limit(new UserLimits(OptionalLong.of(rooms), ANY, ANY));
    }

    private void limit(UserLimits limits) {
        control = new ControlPlane(
                store,
                () -> Instant.ofEpochMilli(millis.incrementAndGet()),
                () -> Duration.ofMillis(millis.get()).toNanos(),
                new SecureRandom(),
                Duration.ofSeconds(2),
                BusAuth.ENFORCE,
                new DenialCounter(() -> Instant.EPOCH),
                AuditLog.ofNode(dataDir, "one", () -> Instant.EPOCH),
                (changed, endpoints) -> {},
                TestHistories.of(store),
                limits,
                () -> RecordGate.standalone(RecordKind.KNOWN));
    }

    private Identity user(String handle, UserRole role) {
        Identity identity = Identity.generate(new SecureRandom());
        store.addUser(User.active(identity.endpoint(), new Handle(handle), role, Instant.EPOCH));
        return identity;
    }

    private static RoomPolicy withHistory(long mebibytes) {
        return PLAIN.withHistory(new HistoryPolicy(Duration.ofHours(1), mebibytes << 20));
    }

    private Outcome<Room> create(Endpoint creator, RoomPolicy policy) {
        return control.createRoom(
                as(creator),
                new CreateRoomRequest(Optional.empty(), Optional.empty(), policy, Map.of(), Optional.empty()));
    }

    /** Creates a room of Alice with a second owner. */
    private RoomId sharedWith(Endpoint owner) {
        RoomId room = valueOf(create(alice, PLAIN)).roomId();
        valueOf(control.invite(as(alice), room, asOwner(owner)));
        return room;
    }

    private static InviteRequest asOwner(Endpoint endpoint) {
        return new InviteRequest(endpoint, MemberRole.OWNER, Epoch.FIRST, Optional.empty());
    }

    private Outcome<Room> leave(Endpoint member, RoomId room) {
        return control.removeMember(as(member), room, member, RemoveMemberRequest.WITHOUT_LINK);
    }

    private AdmittedCaller as(Endpoint endpoint) {
        return valueOf(control.admit(endpoint, AdmittedCaller.Proof.SIGNATURE, "127.0.0.1"));
    }

    private static <T> T valueOf(Outcome<T> outcome) {
        assertThat(outcome).isInstanceOf(Outcome.Done.class);
        return ((Outcome.Done<T>) outcome).value();
    }

    private static Rejection refusal(Outcome<?> outcome) {
        assertThat(outcome).isInstanceOf(Outcome.Refused.class);
        return ((Outcome.Refused<?>) outcome).rejection();
    }

    private static NewRoom unstored(Room room) {
        return new NewRoom(
                room,
                new Member(room.owner(), MemberRole.OWNER, room.createdAt()),
                new TreeMap<>(),
                Optional.empty(),
                OptionalInt.empty());
    }
}
