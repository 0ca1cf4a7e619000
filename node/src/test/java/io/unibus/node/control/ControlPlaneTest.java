package io.unibus.node.control;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.bootstrap.health.RecordGate;
import io.unibus.bootstrap.health.RecordKind;
import io.unibus.client.Identity;
import io.unibus.node.audit.AuditLog;
import io.unibus.node.config.BusAuth;
import io.unibus.node.config.UserLimits;
import io.unibus.protocol.AddUserRequest;
import io.unibus.protocol.CreateRoomRequest;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.Handle;
import io.unibus.protocol.InviteRequest;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.Member;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.MemberRoom;
import io.unibus.protocol.RekeyRequest;
import io.unibus.protocol.RemoveMemberRequest;
import io.unibus.protocol.RenameUserRequest;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.SealedKey;
import io.unibus.protocol.Subject;
import io.unibus.protocol.User;
import io.unibus.protocol.UserRole;
import io.unibus.store.MemoryStore;
import io.unibus.store.Outcome;
import io.unibus.store.PageRequest;
import io.unibus.store.Rejection;
import io.unibus.store.errors.OutcomeUnknownException;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.streams.history.TestHistories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ControlPlaneTest {
    private static final Instant NOW = Instant.parse("2026-11-21T08:50:00.123456Z");
    private static final Instant NOW_IN_MILLIS = Instant.parse("2026-11-21T08:50:00.123Z");
    private static final Duration OP_TIMEOUT = Duration.ofSeconds(2);

    private static final Identity OWNER_IDENTITY = Identity.generate(new SecureRandom());
    private static final Identity MEMBER_IDENTITY = Identity.generate(new SecureRandom());
    private static final Identity STRANGER_IDENTITY = Identity.generate(new SecureRandom());
    private static final Endpoint OWNER = OWNER_IDENTITY.endpoint();
    private static final Endpoint MEMBER = MEMBER_IDENTITY.endpoint();
    private static final Endpoint STRANGER = STRANGER_IDENTITY.endpoint();
    private static final Endpoint ADMIN = endpoint(4);
    private static final Endpoint REVOKED =
            Identity.generate(new SecureRandom()).endpoint();
    private static final Endpoint ANYBODY =
            Identity.generate(new SecureRandom()).endpoint();
    private static final Subject SUBJECT = new Subject("team");
    private static final SealedKey KEY = SealedKey.of(new byte[] {1});
    private static final PageRequest<Endpoint> ALL = PageRequest.first(1_000);
    private static final PageRequest<RoomId> ALL_ROOMS = PageRequest.first(1_000);
    private static final RoomId NO_ROOM = new RoomId("nowhere");

    private final SignedRoom signed = new SignedRoom(OWNER_IDENTITY, SUBJECT, KEY);
    private final RoomId room = signed.id();
    private final MemoryStore store = new MemoryStore();
    private final AtomicLong nanos = new AtomicLong();
    private final DenialCounter denials = new DenialCounter(() -> NOW);
    private final List<Set<Endpoint>> hinted = new ArrayList<>();
    private Duration suspended = Duration.ZERO;

    @TempDir
    private Path dataDir;

    private ControlPlane control;

    private AuditLog auditLog() {
        return AuditLog.ofNode(dataDir, "one", () -> NOW);
    }

    private ControlPlane controlWith(BusAuth mode) {
        return new ControlPlane(
                store,
                () -> NOW.plus(suspended),
                nanos::get,
                new SecureRandom(),
                OP_TIMEOUT,
                mode,
                denials,
                auditLog(),
                (changed, endpoints) -> hinted.add(endpoints),
                TestHistories.of(store),
                UserLimits.NONE,
                () -> RecordGate.standalone(RecordKind.KNOWN));
    }

    @BeforeEach
    void givenARoomWithAnOwnerAndAMember() {
        control = controlWith(BusAuth.OFF);
        store.addUser(User.active(ADMIN, new Handle("admin"), UserRole.ADMIN, NOW));
        store.addUser(User.active(REVOKED, new Handle("gone"), UserRole.MEMBER, NOW));
        store.revokeUser(REVOKED, NOW);
        valueOf(control.createRoom(as(OWNER), signed.creation()));
        valueOf(control.invite(as(OWNER), room, invitationOf(MEMBER)));
    }

    @Test
    void permissionIsCheckedAgainAfterASlowRead() {
        AdmittedCaller owner = as(OWNER);
        AdmittedCaller member = as(MEMBER);
        valueOf(remove(MEMBER_IDENTITY, MEMBER));
        assertThat(valueOf(control.renewPermission(owner, room))).isEqualTo(owner.admittedAt());

        long later = nanos.addAndGet(OP_TIMEOUT.toNanos());

        assertThat(valueOf(control.renewPermission(owner, room)).nanos()).isEqualTo(later);
        assertThat(refusal(control.renewPermission(member, room))).isEqualTo(new Rejection.RoomNotFound(room));
        store.addUser(User.active(OWNER, new Handle("owner"), UserRole.MEMBER, NOW));
        store.revokeUser(OWNER, NOW);
        assertThat(refusal(control.renewPermission(owner, room))).isEqualTo(new Rejection.CallerRevoked(OWNER));
    }

    @Test
    void membersBeforeAndAfterAChangeGetHints() {
        assertThat(hinted).containsExactly(Set.of(OWNER), Set.of(OWNER, MEMBER));
        hinted.clear();
        valueOf(remove(MEMBER_IDENTITY, MEMBER));
        assertThat(hinted).containsExactly(Set.of(OWNER, MEMBER));
        refusal(control.rekey(as(STRANGER), room, rekey(2)));
        assertThat(hinted).hasSize(1);
    }

    // A view that lags.

    @Test
    void roomThatAnotherNodeHasJustCreatedIsFound() {
        RoomId created = createElsewhere();

        assertThat(valueOf(control.room(as(OWNER), created)).roomId()).isEqualTo(created);
    }

    @Test
    void adminDeletesARoomThatAnotherNodeHasJustCreated() {
        RoomId created = createElsewhere();

        assertThat(valueOf(control.deleteRoom(as(ADMIN), created))).isEqualTo(created);
    }

    private RoomId createElsewhere() {
        SignedRoom other = new SignedRoom(OWNER_IDENTITY, new Subject("other"), KEY);
        store.atNextRefresh(() -> valueOf(control.createRoom(as(OWNER), other.creation())));
        return other.id();
    }

    @Test
    void memberThatAnotherNodeHasJustAddedFindsItsRoom() {
        store.atNextRefresh(() -> valueOf(control.invite(as(OWNER), room, invitationOf(STRANGER))));

        assertThat(valueOf(control.room(as(STRANGER), room)).roomId()).isEqualTo(room);
    }

    @Test
    void withoutAQuorumHiddenAndMissingRoomsFailAlike() {
        for (RoomId id : List.of(room, NO_ROOM)) {
            store.atNextRefresh(() -> {
                throw new StoreUnavailableException("no quorum", null);
            });

            assertThat(valueOf(control.room(as(MEMBER), room)).roomId()).isEqualTo(room);
            assertThatThrownBy(() -> control.room(as(STRANGER), id)).hasMessage("no quorum");
        }
    }

    // Permissions.

    @Test
    void onlyRevokedCallersAreRefusedWithoutEnforce() {
        assertThat(valueOf(admit(BusAuth.OFF, STRANGER)).endpoint()).isEqualTo(STRANGER);
        assertThat(valueOf(admit(BusAuth.SOFT, STRANGER)).endpoint()).isEqualTo(STRANGER);
        assertThat(refusal(admit(BusAuth.ENFORCE, STRANGER))).isEqualTo(new Rejection.CallerUnknown(STRANGER));
        for (BusAuth mode : BusAuth.values()) {
            assertThat(valueOf(admit(mode, ADMIN)).isAdmin()).isTrue();
            assertThat(refusal(admit(mode, REVOKED))).isEqualTo(new Rejection.CallerRevoked(REVOKED));
        }
    }

    @Test
    void callersWhomEnforceRefusesAreCounted() {
        admit(BusAuth.OFF, STRANGER);
        admit(BusAuth.OFF, REVOKED);
        admit(BusAuth.SOFT, ADMIN);
        assertThat(denials.all()).isEmpty();
        admit(BusAuth.SOFT, STRANGER);
        admit(BusAuth.ENFORCE, STRANGER);
        admit(BusAuth.SOFT, REVOKED);
        assertThat(denials.total(DenialCounter.Door.HTTP, DenialReason.USER_UNKNOWN))
                .isEqualTo(2);
        assertThat(denials.total(DenialCounter.Door.HTTP, DenialReason.USER_REVOKED))
                .isEqualTo(1);
    }

    @Test
    void nobodyIsShutOutOfTheBusByInvitations() {
        store.addUser(User.active(MEMBER, new Handle("member"), UserRole.MEMBER, NOW));
        suspended = Duration.ofSeconds(1);
        int invitations = 1_000;
        for (int i = 0; i < invitations; i++) {
            Subject longSubject = new Subject(String.format("%0255d", i));
            RoomId id = valueOf(control.createRoom(
                            as(STRANGER),
                            new CreateRoomRequest(
                                    Optional.empty(), Optional.of(longSubject), new RoomPolicy(false), Map.of())))
                    .roomId();
            valueOf(control.invite(
                    as(STRANGER), id, new InviteRequest(MEMBER, MemberRole.MEMBER, Epoch.FIRST, Optional.empty())));
        }

        BusAccess.Granted access = (BusAccess.Granted) control.busAccess(MEMBER);

        assertThat(access.rooms()).extracting(GrantedRoom::roomId).contains(room);
        assertThat(access.memberships())
                .hasSize(1 + invitations)
                .hasSizeGreaterThan(access.rooms().size());
        assertThat(access.rooms().stream()
                        .mapToInt(GrantedRoom::permissionLength)
                        .sum())
                .isBetween(400_000, 500_000);

        int listings = store.listings();
        BusAccess.Granted named =
                (BusAccess.Granted) control.busAccess(MEMBER, Set.of(room, new RoomId("unknown")), Set.of());
        assertThat(named.memberships()).extracting(GrantedRoom::roomId).containsExactly(room);
        assertThat(store.listings()).isEqualTo(listings);
    }

    @Test
    void onlyActiveAdminsAreAdmins() {
        store.addUser(User.active(STRANGER, new Handle("second"), UserRole.ADMIN, NOW));
        assertThat(as(STRANGER).isAdmin()).isTrue();
        assertThat(as(OWNER).isAdmin()).isFalse();
    }

    @Test
    void changeReadsAllowlistAndRoomOnceAndCommitsOnce() {
        assertThat(storeCallsOfARemoval()).isEqualTo(3);
    }

    @Test
    void changeAlsoReadsTheLastLinkIfAnotherNodeCommittedThat() {
        ControlPlane first = control;
        control = controlWith(BusAuth.OFF);
        valueOf(control.invite(as(OWNER), room, invitationOf(STRANGER)));
        control = first;

        assertThat(storeCallsOfARemoval()).isEqualTo(4);
    }

    private long storeCallsOfARemoval() {
        AtomicLong calls = new AtomicLong();
        RemoveMemberRequest removal = present().removal(OWNER_IDENTITY, MEMBER);
        store.beforeEachCall(calls::incrementAndGet);
        valueOf(control.removeMember(as(OWNER), room, MEMBER, removal));
        store.beforeEachCall(() -> {});
        return calls.get();
    }

    @Test
    void roomIdAndSubjectAreChosenWhenNotGiven() {
        var created = valueOf(control.createRoom(
                as(STRANGER),
                new CreateRoomRequest(Optional.empty(), Optional.empty(), new RoomPolicy(false), Map.of())));
        assertThat(created.subject()).isEqualTo(Subject.defaultFor(created.roomId()));
        assertThat(created.owner()).isEqualTo(STRANGER);
        assertThat(created.createdAt()).isEqualTo(NOW_IN_MILLIS);
    }

    @Test
    void hiddenRoomIsRefusedLikeOneThatIsMissing() {
        assertThat(refusal(control.room(as(STRANGER), room))).isEqualTo(new Rejection.RoomNotFound(room));
        assertThat(refusal(control.room(as(STRANGER), NO_ROOM))).isEqualTo(new Rejection.RoomNotFound(NO_ROOM));
        assertThat(refusal(control.members(as(STRANGER), room, ALL))).isEqualTo(new Rejection.RoomNotFound(room));
        assertThat(refusal(control.invite(as(STRANGER), room, invitationOf(STRANGER))))
                .isEqualTo(new Rejection.RoomNotFound(room));
        assertThat(refusal(remove(STRANGER, MEMBER))).isEqualTo(new Rejection.RoomNotFound(room));
        assertThat(refusal(remove(STRANGER, STRANGER))).isEqualTo(new Rejection.RoomNotFound(room));
        assertThat(refusal(control.rekey(as(STRANGER), room, rekey(2)))).isEqualTo(new Rejection.RoomNotFound(room));
        assertThat(refusal(control.key(as(STRANGER), room, STRANGER, Optional.empty())))
                .isEqualTo(new Rejection.RoomNotFound(room));
    }

    @Test
    void adminWhoIsNotAMemberSeesNoRoom() {
        assertThat(refusal(control.room(as(ADMIN), room))).isEqualTo(new Rejection.RoomNotFound(room));
    }

    @Test
    void memberReadsTheRoomButCannotChangeIt() {
        assertThat(valueOf(control.room(as(MEMBER), room)).owner()).isEqualTo(OWNER);
        assertThat(valueOf(control.members(as(MEMBER), room, ALL))).hasSize(2);
        Rejection ownerOnly = new Rejection.OwnerOnly(room);
        assertThat(refusal(control.invite(as(MEMBER), room, invitationOf(STRANGER))))
                .isEqualTo(ownerOnly);
        assertThat(refusal(remove(MEMBER, OWNER))).isEqualTo(ownerOnly);
        assertThat(refusal(control.rekey(as(MEMBER), room, rekey(2)))).isEqualTo(ownerOnly);
    }

    @Test
    void memberMayLeave() {
        valueOf(remove(MEMBER_IDENTITY, MEMBER));
        assertThat(refusal(control.room(as(MEMBER), room))).isEqualTo(new Rejection.RoomNotFound(room));
        assertThat(valueOf(control.room(as(OWNER), room)).rekeyRequired()).isTrue();
    }

    @Test
    void lastOwnerMayNotLeave() {
        assertThat(refusal(remove(OWNER, OWNER))).isEqualTo(new Rejection.LastOwner(OWNER));
    }

    @Test
    void revokedEndpointCannotBeInvited() {
        assertThat(refusal(control.invite(as(OWNER), room, invitationOf(REVOKED))))
                .isEqualTo(new Rejection.UserRevoked(REVOKED));
    }

    @Test
    void onlyOwnersLearnWhetherAnEndpointIsRevoked() {
        assertThat(refusal(control.invite(as(STRANGER), room, invitationOf(REVOKED))))
                .isEqualTo(new Rejection.RoomNotFound(room));
        assertThat(refusal(control.invite(as(MEMBER), room, invitationOf(REVOKED))))
                .isEqualTo(new Rejection.OwnerOnly(room));
    }

    // Keys.

    @Test
    void onlyTheEndpointReadsItsKey() {
        assertThat(valueOf(control.key(as(MEMBER), room, MEMBER, Optional.empty()))
                        .sealedKey())
                .isEqualTo(KEY);
        assertThat(refusal(control.key(as(OWNER), room, MEMBER, Optional.empty())))
                .isEqualTo(new Rejection.KeyNotFound(MEMBER));
        assertThat(refusal(control.key(as(ADMIN), room, MEMBER, Optional.empty())))
                .isEqualTo(new Rejection.KeyNotFound(MEMBER));
    }

    @Test
    void keyOfAMissingEpochIsNotFound() {
        assertThat(refusal(control.key(as(MEMBER), room, MEMBER, Optional.of(new Epoch(2)))))
                .isEqualTo(new Rejection.KeyNotFound(MEMBER));
    }

    @Test
    void keysOfEarlierEpochsStay() {
        SealedKey second = SealedKey.of(new byte[] {2});
        valueOf(control.rekey(as(OWNER), room, signedRekey(second)));
        assertThat(valueOf(control.key(as(MEMBER), room, MEMBER, Optional.empty()))
                        .sealedKey())
                .isEqualTo(second);
        assertThat(valueOf(control.key(as(MEMBER), room, MEMBER, Optional.of(Epoch.FIRST)))
                        .sealedKey())
                .isEqualTo(KEY);
    }

    // Users.

    @Test
    void roomsOfAnEndpointAreForItselfAndForAdmins() {
        assertThat(valueOf(control.roomsOf(as(MEMBER), MEMBER, ALL_ROOMS)))
                .extracting(MemberRoom::roomId)
                .containsExactly(room);
        assertThat(valueOf(control.roomsOf(as(ADMIN), MEMBER, ALL_ROOMS))).hasSize(1);
        assertThat(valueOf(control.roomsOf(as(ADMIN), STRANGER, ALL_ROOMS))).isEmpty();
        assertThat(valueOf(control.roomsOf(as(STRANGER), STRANGER, ALL_ROOMS))).isEmpty();
        assertThat(refusal(control.roomsOf(as(OWNER), MEMBER, ALL_ROOMS)))
                .isEqualTo(new Rejection.MemberNotFound(MEMBER));
        assertThat(refusal(control.roomsOf(as(OWNER), STRANGER, ALL_ROOMS)))
                .isEqualTo(new Rejection.MemberNotFound(STRANGER));
    }

    @Test
    void membersSeeWhoIsRevokedAndReleasedClientsStillSealToThem() {
        revoke(MEMBER);

        assertThat(valueOf(control.members(as(OWNER), room, ALL)))
                .filteredOn(Member::revoked)
                .extracting(Member::endpoint)
                .containsExactly(MEMBER);
        assertThat(listedTo(OWNER).revokedMembers()).isEqualTo(1);
        assertThat(listedTo(OWNER).lastLink()).isEqualTo(2);
        valueOf(control.rekey(as(OWNER), room, signedRekey(KEY)));
        assertThat(listedTo(OWNER).lastLink()).isEqualTo(3);
    }

    @Test
    void revokedMembersOfALargeRoomAreCountedForOwnersOnly() {
        IntStream.range(0, 97).forEach(i -> inviteAnother());
        revoke(inviteAnother());
        assertThat(listedTo(MEMBER).revokedMembers()).isEqualTo(1);

        inviteAnother();

        assertThat(listedTo(MEMBER).revokedMembers()).isZero();
        assertThat(listedTo(OWNER).revokedMembers()).isEqualTo(1);
    }

    private Endpoint inviteAnother() {
        Endpoint invited = Identity.generate(new SecureRandom()).endpoint();
        valueOf(control.invite(as(OWNER), room, invitationOf(invited)));
        return invited;
    }

    private void revoke(Endpoint user) {
        valueOf(store.addUser(User.active(user, new Handle("departed"), UserRole.MEMBER, NOW_IN_MILLIS)));
        valueOf(control.revokeUser(as(ADMIN), user));
    }

    private MemberRoom listedTo(Endpoint member) {
        return valueOf(control.roomsOf(as(member), member, ALL_ROOMS)).get(0);
    }

    @Test
    void allowlistIsForAdmins() {
        Rejection adminOnly = new Rejection.AdminOnly();
        AddUserRequest request = new AddUserRequest(STRANGER, new Handle("new"), UserRole.MEMBER);
        assertThat(refusal(control.users(as(OWNER), ALL))).isEqualTo(adminOnly);
        assertThat(refusal(control.addUser(as(OWNER), request))).isEqualTo(adminOnly);
        assertThat(refusal(control.revokeUser(as(OWNER), ADMIN))).isEqualTo(adminOnly);
        assertThat(refusal(control.renameUser(as(OWNER), OWNER, new RenameUserRequest(new Handle("o")))))
                .isEqualTo(adminOnly);
        assertThat(valueOf(control.addUser(as(ADMIN), request)).createdAt()).isEqualTo(NOW_IN_MILLIS);
        assertThat(valueOf(control.users(as(ADMIN), ALL)))
                .extracting(User::endpoint)
                .contains(STRANGER, ADMIN, REVOKED);
        assertThat(refusal(control.addUser(as(ADMIN), request))).isEqualTo(new Rejection.UserExists(STRANGER));
        assertThat(refusal(control.revokeUser(as(ADMIN), ADMIN))).isEqualTo(new Rejection.LastAdmin(ADMIN));
    }

    @Test
    void userRecordIsForItselfAndForAdmins() {
        valueOf(control.addUser(as(ADMIN), new AddUserRequest(MEMBER, new Handle("m"), UserRole.MEMBER)));
        assertThat(valueOf(control.user(as(MEMBER), MEMBER)).handle()).isEqualTo(new Handle("m"));
        assertThat(valueOf(control.user(as(ADMIN), MEMBER)).isActive()).isTrue();
        assertThat(refusal(control.user(as(OWNER), MEMBER))).isEqualTo(new Rejection.UserNotFound(MEMBER));
        assertThat(refusal(control.user(as(OWNER), OWNER))).isEqualTo(new Rejection.UserNotFound(OWNER));
        assertThat(refusal(control.user(as(ADMIN), STRANGER))).isEqualTo(new Rejection.UserNotFound(STRANGER));
    }

    // Races.

    @Test
    void staleCommitIsDecidedAgain() {
        interfere(() -> store.touch(room));
        assertThat(valueOf(control.invite(as(OWNER), room, invitationOf(STRANGER)))
                        .endpoint())
                .isEqualTo(STRANGER);
        assertThat(valueOf(control.members(as(OWNER), room, ALL))).hasSize(3);
    }

    @Test
    void ownerWhoIsRemovedMeanwhileMayNotInvite() {
        valueOf(control.invite(as(OWNER), room, present().invitation(OWNER_IDENTITY, STRANGER, MemberRole.OWNER, KEY)));
        interfere(() -> valueOf(remove(OWNER_IDENTITY, STRANGER)));
        assertThat(refusal(control.invite(
                        as(STRANGER), room, present().invitation(STRANGER_IDENTITY, ANYBODY, MemberRole.MEMBER, KEY))))
                .isEqualTo(new Rejection.RoomNotFound(room));
        assertThat(valueOf(control.members(as(OWNER), room, ALL))).hasSize(2);
    }

    @Test
    void invitationMadeForAnOlderEpochConflicts() {
        interfere(() -> valueOf(control.rekey(as(OWNER), room, signedRekey(KEY))));
        assertThat(refusal(control.invite(as(OWNER), room, invitationOf(STRANGER))))
                .isEqualTo(new Rejection.EpochConflict(new Epoch(2)));
    }

    @Test
    void oneOfTwoConcurrentRekeysWinsCompletely() {
        SealedKey winner = SealedKey.of(new byte[] {7});
        interfere(() -> valueOf(control.rekey(as(OWNER), room, signedRekey(winner))));
        assertThat(refusal(control.rekey(as(OWNER), room, signedRekey(KEY))))
                .isEqualTo(new Rejection.EpochConflict(new Epoch(2)));
        assertThat(valueOf(control.key(as(MEMBER), room, MEMBER, Optional.empty()))
                        .sealedKey())
                .isEqualTo(winner);
    }

    @Test
    void ownersWhoRemoveEachOtherLeaveOneOwner() {
        valueOf(control.invite(as(OWNER), room, present().invitation(OWNER_IDENTITY, STRANGER, MemberRole.OWNER, KEY)));
        interfere(() -> valueOf(remove(STRANGER_IDENTITY, OWNER)));
        assertThat(refusal(remove(OWNER_IDENTITY, STRANGER))).isEqualTo(new Rejection.RoomNotFound(room));
        assertThat(valueOf(control.room(as(STRANGER), room)).owner()).isEqualTo(STRANGER);
    }

    @Test
    void retriesEndWithTheOperationTimeout() {
        store.beforeEachCommit(() -> {
            nanos.addAndGet(OP_TIMEOUT.dividedBy(10).toNanos());
            store.touch(room);
        });
        assertThatThrownBy(() -> control.invite(as(OWNER), room, invitationOf(STRANGER)))
                .isInstanceOf(StoreUnavailableException.class)
                .hasMessageContaining("nothing was written");
        assertThat(nanos.get()).isEqualTo(OP_TIMEOUT.toNanos());
        store.beforeEachCommit(() -> {});
        assertThat(valueOf(control.members(as(OWNER), room, ALL))).hasSize(2);
    }

    @Test
    void decisionOfAPausedProcessIsNotCommitted() {
        List<Runnable> writes = List.of(
                () -> control.addUser(as(ADMIN), new AddUserRequest(STRANGER, new Handle("s"), UserRole.MEMBER)),
                () -> control.revokeUser(as(ADMIN), MEMBER),
                () -> remove(OWNER_IDENTITY, MEMBER),
                () -> control.createRoom(
                        as(STRANGER), new SignedRoom(STRANGER_IDENTITY, new Subject("other"), KEY).creation()));
        // The pause is after the first reading on which the write is based.
        store.beforeEachCall(() -> nanos.addAndGet(OP_TIMEOUT.toNanos() + 1));
        assertThat(writes)
                .allSatisfy(write -> assertThatThrownBy(write::run).isInstanceOf(StoreUnavailableException.class));
        store.beforeEachCall(() -> {});
        assertThat(store.findUser(STRANGER)).isEmpty();
        assertThat(valueOf(control.members(as(OWNER), room, ALL))).hasSize(2);
        assertThat(store.roomsOf(STRANGER)).isEmpty();
    }

    /** The monotonic clock stands still while a machine is suspended. */
    @Test
    void decisionFromBeforeTheMachineWasSuspendedIsNotCommitted() {
        store.beforeEachCall(() -> suspended = suspended.plusHours(1));
        assertThatThrownBy(() -> remove(OWNER_IDENTITY, MEMBER)).isInstanceOf(StoreUnavailableException.class);
        store.beforeEachCall(() -> {});
        assertThat(valueOf(control.members(as(OWNER), room, ALL))).hasSize(2);
    }

    @Test
    void callerWhoIsRevokedBetweenAttemptsChangesNothing() {
        interfere(() -> {
            store.addUser(User.active(OWNER, new Handle("owner"), UserRole.MEMBER, NOW));
            store.revokeUser(OWNER, NOW);
            store.touch(room);
        });
        assertThat(refusal(remove(OWNER_IDENTITY, MEMBER))).isEqualTo(new Rejection.CallerRevoked(OWNER));
    }

    // Deletion.

    @Test
    void permissionIsObsoleteOnlyIfItsRoomIsDeletedAndItsSubjectsCannotBeTaken() {
        store.addUser(User.active(STRANGER, new Handle("former"), UserRole.MEMBER, NOW));
        GrantedRoom byId = new GrantedRoom(room, "_W." + room, "_L." + room, true);
        Set<GrantedRoom> held = Set.of(byId, new GrantedRoom(room, "team", "team", true));
        assertThat(((BusAccess.Granted) control.busAccess(STRANGER, Set.of(room), held)).obsolete())
                .isEmpty();

        valueOf(control.deleteRoom(as(OWNER), room));

        assertThat(((BusAccess.Granted) control.busAccess(STRANGER, Set.of(room), held)).obsolete())
                .containsExactly(byId);
    }

    @Test
    void deletionByAnOwnerSendsHintsToMembers() throws IOException {
        assertThat(refusal(control.deleteRoom(as(MEMBER), room))).isEqualTo(new Rejection.OwnerOnly(room));
        assertThat(refusal(control.deleteRoom(as(STRANGER), room))).isEqualTo(new Rejection.RoomNotFound(room));
        hinted.clear();
        assertThat(valueOf(control.deleteRoom(as(OWNER), room))).isEqualTo(room);
        assertThat(hinted).containsExactly(Set.of(OWNER, MEMBER));
        assertThat(refusal(control.room(as(MEMBER), room))).isEqualTo(new Rejection.RoomDeleted(room));
        assertThat(refusal(control.deleteRoom(as(OWNER), room))).isEqualTo(new Rejection.RoomDeleted(room));
        assertThat(audited())
                .contains("room-deleted " + OWNER + " done -1", "room-deleted " + MEMBER + " owner-only -1");
    }

    @Test
    void adminDeletesARoomThatItCannotRead() throws IOException {
        assertThat(refusal(control.room(as(ADMIN), room))).isEqualTo(new Rejection.RoomNotFound(room));
        assertThat(refusal(control.deleteRoom(as(ADMIN), NO_ROOM))).isEqualTo(new Rejection.RoomNotFound(NO_ROOM));
        hinted.clear();

        valueOf(control.deleteRoom(as(ADMIN), room));

        assertThat(hinted).containsExactly(Set.of(OWNER, MEMBER));
        assertThat(refusal(control.room(as(OWNER), room))).isEqualTo(new Rejection.RoomDeleted(room));
        assertThat(Files.readAllLines(dataDir.resolve("audit.log")))
                .last()
                .asString()
                .contains(ADMIN.nkey(), "room-deleted", room.value(), "\"role\":\"admin\"", "\"answer\":\"done\"");
    }

    @Test
    void deletionIsDecidedAgainAfterAnotherChange() {
        interfere(() -> store.touch(room));
        valueOf(control.deleteRoom(as(OWNER), room));
        assertThat(store.isDeleted(room)).isTrue();
    }

    // Audit log.

    @Test
    void changesAreAuditedWithTheirAnswers() throws IOException {
        valueOf(remove(OWNER_IDENTITY, MEMBER));
        refusal(control.rekey(as(STRANGER), room, rekey(2)));
        refusal(control.revokeUser(as(OWNER), ADMIN));
        valueOf(control.members(as(OWNER), room, ALL));
        assertThat(audited())
                .containsExactly(
                        "room-created " + OWNER + " done 1",
                        "member-added " + OWNER + " done 2",
                        "member-removed " + OWNER + " done 3",
                        "room-rekeyed " + STRANGER + " room-not-found -1",
                        "user-revoked " + OWNER + " admin-only -1");
    }

    @Test
    void changeOfUnknownOutcomeIsAudited() throws IOException {
        store.beforeEachCommit(() -> {
            throw new OutcomeUnknownException("the disk is slow", null);
        });
        assertThatThrownBy(() -> remove(OWNER_IDENTITY, MEMBER)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(audited()).last().isEqualTo("member-removed " + OWNER + " outcome-unknown -1");
    }

    @Test
    void removalOfANodeIsForAdminsAndAudited() throws IOException {
        List<String> removed = new ArrayList<>();
        Function<String, Outcome<String>> removal = name -> {
            removed.add(name);
            return Outcome.done(name);
        };
        assertThat(refusal(control.removeNode(as(OWNER), "c", removal))).isEqualTo(new Rejection.AdminOnly());
        assertThat(removed).isEmpty();
        assertThat(valueOf(control.removeNode(as(ADMIN), "c", removal))).isEqualTo("c");
        assertThat(removed).containsExactly("c");
        assertThat(audited())
                .endsWith("node-removed " + OWNER + " admin-only -1", "node-removed " + ADMIN + " done -1");
    }

    @Test
    void refusalsOfOneCallerDoNotFillTheAuditLog() throws IOException {
        for (int i = 0; i < 10 * ChangeAudit.MAX_REFUSALS; i++) {
            refusal(control.rekey(as(STRANGER), room, rekey(2)));
        }
        refusal(control.rekey(as(MEMBER), room, rekey(2)));
        valueOf(control.createRoom(
                as(STRANGER), new SignedRoom(STRANGER_IDENTITY, new Subject("other"), KEY).creation()));
        List<String> audited = audited();
        assertThat(audited).hasSize(2 + ChangeAudit.MAX_REFUSALS + 2);
        assertThat(audited.get(audited.size() - 2)).isEqualTo("room-rekeyed " + MEMBER + " owner-only -1");
        assertThat(audited.get(audited.size() - 1)).startsWith("room-created " + STRANGER + " done");
    }

    @Test
    void refusalsOfManyInventedCallersDoNotFillTheAuditLog() throws IOException {
        int before = audited().size();
        for (int i = 0; i < 10 * ChangeAudit.MAX_REFUSALS; i++) {
            AdmittedCaller invented =
                    valueOf(control.admit(endpoint(10 + i % 100), AdmittedCaller.Proof.NONE, "10.0.0.1"));
            refusal(control.rekey(invented, room, rekey(2)));
        }
        assertThat(audited()).hasSize(before + ChangeAudit.MAX_REFUSALS);
        for (int i = 0; i < 20 * ChangeAudit.MAX_REFUSALS_OF_ALL; i++) {
            AdmittedCaller invented =
                    valueOf(control.admit(endpoint(9), AdmittedCaller.Proof.NONE, "10.0." + i / 250 + "." + i % 250));
            refusal(control.rekey(invented, room, rekey(2)));
        }
        assertThat(audited()).hasSize(before + ChangeAudit.MAX_REFUSALS_OF_ALL);
    }

    @Test
    void refusedRequestCannotMakeALongLine() throws IOException {
        List<Endpoint> many = IntStream.range(0, 200)
                .mapToObj(number -> endpoint(10 + number % 200))
                .toList();
        refusal(control.rekey(as(STRANGER), room, new RekeyRequest(new Epoch(2), Map.of(), many)));
        List<String> lines = Files.readAllLines(dataDir.resolve("audit.log"));
        JsonObject line = JsonObject.parse(lines.get(lines.size() - 1).getBytes(UTF_8));
        assertThat(line.strings("removed")).hasSize(100);
        assertThat(line.requiredLong("removed_more")).isEqualTo(100);
    }

    private List<String> audited() throws IOException {
        return Files.readAllLines(dataDir.resolve("audit.log")).stream()
                .map(line -> JsonObject.parse(line.getBytes(UTF_8)))
                .map(json -> json.requiredString("what") + " " + json.requiredString("by") + " "
                        + json.requiredString("answer") + " "
                        + json.number("revision").orElse(-1L))
                .toList();
    }

    private AdmittedCaller as(Endpoint endpoint) {
        return valueOf(control.admit(endpoint, AdmittedCaller.Proof.SIGNATURE, "127.0.0.1"));
    }

    private Outcome<AdmittedCaller> admit(BusAuth mode, Endpoint endpoint) {
        return controlWith(mode).admit(endpoint, AdmittedCaller.Proof.SIGNATURE, "127.0.0.1");
    }

    /** Runs the actions between decision and commit, one for each of the next changes. */
    private void interfere(Runnable... actions) {
        Deque<Runnable> left = new ArrayDeque<>(List.of(actions));
        store.beforeEachCommit(() -> Optional.ofNullable(left.poll()).ifPresent(Runnable::run));
    }

    /** Returns the present state of the room. */
    private SignedRoom present() {
        signed.follow(store.links(room, 1, 500));
        return signed;
    }

    private InviteRequest invitationOf(Endpoint endpoint) {
        return present().invitation(OWNER_IDENTITY, endpoint, MemberRole.MEMBER, KEY);
    }

    private Outcome<Room> remove(Identity author, Endpoint endpoint) {
        return control.removeMember(
                as(author.endpoint()), room, endpoint, present().removal(author, endpoint));
    }

    /** Requests a removal that is refused before its link is checked. */
    private Outcome<Room> remove(Endpoint author, Endpoint endpoint) {
        return control.removeMember(as(author), room, endpoint, RemoveMemberRequest.WITHOUT_LINK);
    }

    private RekeyRequest signedRekey(SealedKey key) {
        return present().rekey(OWNER_IDENTITY, Map.of(OWNER, key, MEMBER, key), List.of());
    }

    private static RekeyRequest rekey(long epoch) {
        return new RekeyRequest(new Epoch(epoch), Map.of(OWNER, KEY, MEMBER, KEY), List.of());
    }

    private static <T> T valueOf(Outcome<T> outcome) {
        assertThat(outcome).isInstanceOf(Outcome.Done.class);
        return ((Outcome.Done<T>) outcome).value();
    }

    private static Rejection refusal(Outcome<?> outcome) {
        assertThat(outcome).isInstanceOf(Outcome.Refused.class);
        return ((Outcome.Refused<?>) outcome).rejection();
    }

    private static Endpoint endpoint(int number) {
        byte[] key = new byte[32];
        Arrays.fill(key, (byte) number);
        return Endpoint.ofPublicKey(key);
    }
}
