package io.unibus.node.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.bootstrap.health.RecordGate;
import io.unibus.bootstrap.health.RecordKind;
import io.unibus.client.Identity;
import io.unibus.node.audit.AuditLog;
import io.unibus.node.config.BusAuth;
import io.unibus.node.config.UserLimits;
import io.unibus.protocol.CreateRoomRequest;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Handle;
import io.unibus.protocol.JsonObject;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.User;
import io.unibus.protocol.UserRole;
import io.unibus.protocol.invitation.InvitationId;
import io.unibus.protocol.invitation.InvitationProof;
import io.unibus.protocol.invitation.InvitationStatus;
import io.unibus.protocol.invitation.InvitationTerms;
import io.unibus.protocol.invitation.Redemption;
import io.unibus.protocol.invitation.RegisteredInvitation;
import io.unibus.store.MemoryStore;
import io.unibus.store.Outcome;
import io.unibus.store.PageRequest;
import io.unibus.store.invitation.InvitationRegistry;
import io.unibus.store.invitation.InvitationRules;
import io.unibus.streams.history.TestHistories;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests who may make invitations, and whom they admit. */
final class InvitationsTest {
    private static final RoomId ROOM = new RoomId("team");
    private static final Duration LIFE = Duration.ofHours(1);
    private static final String DONE = "done";

    private final MemoryStore store = new MemoryStore();
    private final List<Endpoint> hinted = new ArrayList<>();
    private Instant now = Instant.parse("2026-11-21T08:50:00Z");
    private final InstantSource clock = () -> now;
    private final Endpoint admin = user("admin", UserRole.ADMIN);
    private final Endpoint bob = user("bob", UserRole.MEMBER);

    @TempDir
    private Path dataDir;

    private AuditLog auditLog;
    private ControlPlane control;
    private InvitationControl invitations;
    private InvitationRedeemer redeemer;

    @BeforeEach
    void start() {
        auditLog = AuditLog.ofCommand(dataDir, clock);
        control = new ControlPlane(
                store,
                clock,
                () -> 0,
                new SecureRandom(),
                Duration.ofSeconds(2),
                BusAuth.ENFORCE,
                new DenialCounter(clock),
                auditLog,
                (changed, endpoints) -> {},
                TestHistories.of(store),
                UserLimits.NONE,
                () -> RecordGate.standalone(RecordKind.KNOWN));
        invitations = new InvitationControl(control, store, clock);
        redeemer = redeemerWith(BusAuth.ENFORCE);
    }

    @AfterEach
    void stop() {
        auditLog.close();
    }

    private InvitationRedeemer redeemerWith(BusAuth mode) {
        return new InvitationRedeemer(store, clock, () -> 0, mode, auditLog, hinted::addAll);
    }

    @Test
    void joinersGetDistinctHandlesUntilTheUsesAreTaken() throws IOException {
        Invited invited = toBus(admin, "bot", UserRole.MEMBER, 3);
        user("bot-2", UserRole.MEMBER);
        List<Endpoint> joiners = List.of(stranger(), stranger(), stranger());
        joiners.forEach(joiner -> assertThat(invited.redeem(joiner)).isEqualTo(DONE));

        assertThat(joiners).map(this::handleOf).containsExactly("bot", "bot-3", "bot-4");
        assertThat(invited.redeem(stranger())).isEqualTo("invitation-used");
        assertThat(invited.redeem(joiners.get(0))).isEqualTo(DONE);
        assertThat(hinted).containsExactly(admin, admin, admin);
        assertThat(Files.readAllLines(dataDir.resolve("audit.log")))
                .filteredOn(line -> line.contains(invited.key.id().value()))
                .map(line -> line.replaceAll(".*\"what\":\"invitation-([a-z]+)\".*\"answer\":\"([a-z-]+)\".*", "$1 $2"))
                .containsExactly(
                        "created done", "redeemed done", "redeemed done", "redeemed done", "redeemed invitation-used");
    }

    @Test
    void revokedJoinerVoidsTheInvitationForAllWhoHaveNotJoined() {
        Invited invited = toBus(admin, "bot", UserRole.MEMBER, 5);
        Endpoint stolen = stranger();
        Endpoint earlier = stranger();
        invited.redeem(stolen);
        invited.redeem(earlier);

        store.revokeUser(stolen, now);

        assertThat(invited.redeem(stranger())).isEqualTo("invitation-void");
        assertThat(invited.redeem(bob)).isEqualTo("invitation-void");
        assertThat(invited.redeem(earlier)).isEqualTo(DONE);
        assertThat(new InvitationRegistry(store, clock).all())
                .map(RegisteredInvitation::status)
                .containsExactly(InvitationStatus.VOID);
    }

    @Test
    void longestHandleIsShortenedForItsNumber() {
        Invited invited = toBus(admin, "x".repeat(64), UserRole.MEMBER, 2);
        Endpoint second = stranger();
        invited.redeem(stranger());
        invited.redeem(second);
        assertThat(handleOf(second)).isEqualTo("x".repeat(62) + "-2");
    }

    @Test
    void admissionThatEndedAfterCountingIsCompletedByARepetition() {
        Invited invited = toBus(admin, "carol", UserRole.MEMBER, 1);
        Endpoint carol = stranger();
        Redemption use = new Redemption(carol, invited.key.proof(Optional.empty(), carol), now);
        store.changeInvitation(invited.key.id(), found -> InvitationRules.redeem(found.orElseThrow(), use));
        now = now.plus(LIFE);

        assertThat(invited.redeem(carol)).isEqualTo(DONE);
        assertThat(handleOf(carol)).isEqualTo("carol");
        assertThat(hinted).containsExactly(admin);
    }

    @Test
    void userKeepsHandleAndRoleUnlessPromoted() {
        assertThat(toBus(admin, "robert", UserRole.MEMBER, 1).redeem(admin)).isEqualTo(DONE);
        assertThat(store.findUser(admin).orElseThrow().isActiveAdmin()).isTrue();
        assertThat(toBus(admin, "robert", UserRole.ADMIN, 1).redeem(bob)).isEqualTo(DONE);
        assertThat(store.findUser(bob).orElseThrow().isActiveAdmin()).isTrue();
        assertThat(handleOf(bob)).isEqualTo("bob");
    }

    @Test
    void revokedUserStaysOutAndSpendsNoUse() {
        Invited invited = toBus(admin, "again", UserRole.ADMIN, 1);
        store.revokeUser(bob, now);
        assertThat(invited.redeem(bob)).isEqualTo("user-revoked");
        assertThat(invited.redeem(stranger())).isEqualTo(DONE);
    }

    @Test
    void invitationOfARevokedAdminAdmitsNobody() {
        Endpoint former = user("former", UserRole.ADMIN);
        Invited invited = toBus(former, "friend", UserRole.ADMIN, 1);
        store.revokeUser(former, now);
        assertThat(invited.redeem(stranger())).isEqualTo("invitation-void");
    }

    @Test
    void invitationWithAnAdminsRightsIsVoidOnceItsInviterIsNone() {
        Invited invited = new Invited(Optional.empty(), Optional.of(new Handle("friend")), UserRole.MEMBER, 1);
        new InvitationRegistry(store, clock).register(invited.terms, Optional.of(bob));
        assertThat(invited.redeem(stranger())).isEqualTo("invitation-void");
    }

    @Test
    void hostInvitesTheFirstAdmin() {
        Invited invited = new Invited(Optional.empty(), Optional.of(new Handle("alice")), UserRole.ADMIN, 1);
        new InvitationRegistry(store, clock).register(invited.terms, Optional.empty());
        Endpoint alice = stranger();
        assertThat(invited.redeem(alice)).isEqualTo(DONE);
        assertThat(store.findUser(alice).orElseThrow().isActiveAdmin()).isTrue();
    }

    @Test
    void ownerWhoIsNoAdminAdmitsOnlyThoseWhoAreServedAnyway() {
        createRoom(bob);
        Invited invited = toRoom(bob);
        Endpoint stranger = stranger();
        assertThat(invited.redeem(stranger)).isEqualTo("invitation-for-users");
        assertThat(invited.redeem(admin)).isEqualTo(DONE);

        redeemer = redeemerWith(BusAuth.OFF);
        assertThat(toRoom(bob).redeem(stranger)).isEqualTo(DONE);
        assertThat(store.findUser(stranger)).isEmpty();

        control.deleteRoom(caller(bob), ROOM);
        assertThat(invited.redeem(admin)).isEqualTo("invitation-void");
    }

    @Test
    void joinerLearnsByRepeatingThatTheInvitationHasEnded() {
        for (InvitationStatus status : List.of(InvitationStatus.REVOKED, InvitationStatus.VOID)) {
            Invited invited = toBus(admin, "guest-" + status, UserRole.MEMBER, 2);
            assertThat(invited.redeem(bob)).isEqualTo(DONE);
            assertThat(code(invitations.end(caller(bob), invited.key.id(), status)))
                    .isEqualTo("invitation-unknown");
            invitations.end(caller(admin), invited.key.id(), status);
            assertThat(invited.registerAs(admin)).as("which does not revive it").isEqualTo(DONE);
            assertThat(List.of(invited.redeem(bob), invited.redeem(stranger()))).containsOnly("invitation-" + status);
        }
    }

    @Test
    void expiredInvitationIsKeptForAWeek() {
        Invited invited = toBus(admin, "late", UserRole.MEMBER, 1);
        now = now.plus(LIFE);
        toBus(admin, "next", UserRole.MEMBER, 1);
        assertThat(invited.redeem(stranger())).isEqualTo("invitation-expired");
        now = now.plus(InvitationRegistry.KEPT_AFTER_EXPIRY).plusMillis(1);
        toBus(admin, "next", UserRole.MEMBER, 1);
        assertThat(invited.redeem(stranger())).isEqualTo("invitation-unknown");
        assertThatThrownBy(() -> invited.registerAs(admin)).hasMessageContaining("must expire within 366 days");
    }

    @Test
    void registrationRefusesWhatTheCallerMayNotGive() {
        createRoom(bob);
        assertThat(new Invited(Optional.of(ROOM), Optional.of(new Handle("new")), UserRole.MEMBER, 1).registerAs(bob))
                .isEqualTo("admin-only");
        assertThat(new Invited(Optional.of(ROOM), Optional.empty(), UserRole.ADMIN, 1).registerAs(bob))
                .isEqualTo("admin-only");
        assertThat(new Invited(Optional.empty(), Optional.of(new Handle("BOB")), UserRole.MEMBER, 1).registerAs(admin))
                .isEqualTo("handle-taken");
        assertThat(toBus(admin, "new", UserRole.MEMBER, 1).registerAs(user("other", UserRole.ADMIN)))
                .isEqualTo("invitation-exists");
        assertThat(invitations.list(caller(bob), PageRequest.first(9))).isEqualTo(Outcome.done(List.of()));
    }

    @Test
    void userAtTheLimitMakesSpaceByRevoking() {
        createRoom(bob);
        Invited first = toRoom(bob);
        InvitationRegistry registry = new InvitationRegistry(store, clock);
        for (int i = 1; i < InvitationRegistry.MAX_OF_USER; i++) {
            InvitationId id = new InvitationId("%064x".formatted(i));
            registry.register(
                    new InvitationTerms(id, Optional.of(ROOM), Optional.empty(), UserRole.MEMBER, 1, now.plus(LIFE)),
                    Optional.of(bob));
        }
        Invited further = new Invited(Optional.of(ROOM), Optional.empty(), UserRole.MEMBER, 1);
        assertThat(further.registerAs(bob)).isEqualTo("user-limit");
        invitations.end(caller(bob), first.key.id(), InvitationStatus.REVOKED);
        assertThat(further.registerAs(bob)).isEqualTo(DONE);
        assertThat(store.invitations(Optional.of(bob), PageRequest.first(999))).hasSize(InvitationRegistry.MAX_OF_USER);
    }

    @Test
    void wrongGuessesAreLimitedForTheirAddressAndARightProofNever() {
        Invited invited = toBus(admin, "carol", UserRole.MEMBER, 1);
        InvitationId id = invited.key.id();
        Endpoint carol = stranger();
        List<InvitationProof> wrong = List.of(
                invited.key.proof(Optional.empty(), bob),
                invited.key.proof(Optional.of(ROOM), carol),
                new InvitationKey().proof(Optional.empty(), carol));
        for (int i = 0; i < InvitationRedeemer.MAX_GUESSES; i++) {
            assertThat(code(redeemer.redeem(joiner(carol), id, wrong.get(i % 3))))
                    .isEqualTo("invitation-unknown");
        }
        assertThat(code(redeemer.redeem(joiner(stranger()), id, wrong.get(0)))).isEqualTo("too-many-requests");
        Joiner elsewhere = new Joiner(carol, AdmittedCaller.Proof.SIGNATURE, "192.0.2.2");
        assertThat(code(redeemer.redeem(elsewhere, id, wrong.get(0)))).isEqualTo("invitation-unknown");
        assertThat(invited.redeem(carol)).isEqualTo(DONE);
    }

    @Test
    void onlyNewUsersBecomeGuestsAndEndEvenAfterALongOutage() {
        Invited invited = new Invited(Optional.empty(), Optional.of(new Handle("guest")), UserRole.MEMBER, 2, true);
        Endpoint guest = stranger();
        Endpoint colleague = stranger();
        assertThat(List.of(
                        invited.registerAs(admin),
                        invited.redeem(guest),
                        invited.redeem(guest),
                        toBus(admin, "colleague", UserRole.MEMBER, 1).redeem(colleague)))
                .containsOnly(DONE);
        assertThat(invited.redeem(bob)).isEqualTo("invitation-for-guests");

        try (GuestExpiry expiry = new GuestExpiry(store, clock)) {
            expiry.check();
            assertThat(store.findUser(guest)).get().matches(User::isActive);
            now = now.plus(Duration.ofDays(30));
            toBus(admin, "prunes", UserRole.MEMBER, 1);
            expiry.check();
        }
        assertThat(Stream.of(guest, colleague, bob)
                        .filter(one -> store.findUser(one).orElseThrow().isActive()))
                .containsExactly(colleague, bob);
    }

    /** An invitation with its key. Its methods return the code of the answer. */
    private final class Invited {
        private final InvitationKey key = new InvitationKey();
        private final InvitationTerms terms;

        Invited(Optional<RoomId> room, Optional<Handle> handle, UserRole role, int uses) {
            this(room, handle, role, uses, false);
        }

        Invited(Optional<RoomId> room, Optional<Handle> handle, UserRole role, int uses, boolean isForGuests) {
            terms = new InvitationTerms(key.id(), room, handle, role, uses, now.plus(LIFE), isForGuests);
        }

        String registerAs(Endpoint inviter) {
            return code(invitations.register(caller(inviter), terms));
        }

        String redeem(Endpoint endpoint) {
            return code(redeemer.redeem(joiner(endpoint), key.id(), key.proof(terms.room(), endpoint)));
        }
    }

    private Invited toBus(Endpoint inviter, String handle, UserRole role, int uses) {
        Invited invited = new Invited(Optional.empty(), Optional.of(new Handle(handle)), role, uses);
        assertThat(invited.registerAs(inviter)).isEqualTo(DONE);
        return invited;
    }

    private Invited toRoom(Endpoint inviter) {
        Invited invited = new Invited(Optional.of(ROOM), Optional.empty(), UserRole.MEMBER, 1);
        assertThat(invited.registerAs(inviter)).isEqualTo(DONE);
        return invited;
    }

    private void createRoom(Endpoint owner) {
        byte[] json = "{\"room_id\":\"team\",\"policy\":{\"encrypted\":false}}".getBytes(StandardCharsets.UTF_8);
        assertThat(code(control.createRoom(caller(owner), CreateRoomRequest.fromJson(JsonObject.parse(json)))))
                .isEqualTo(DONE);
    }

    private AdmittedCaller caller(Endpoint endpoint) {
        return ((Outcome.Done<AdmittedCaller>) control.admit(endpoint, AdmittedCaller.Proof.SIGNATURE, "")).value();
    }

    private static Joiner joiner(Endpoint endpoint) {
        return new Joiner(endpoint, AdmittedCaller.Proof.SIGNATURE, "192.0.2.1");
    }

    private static String code(Outcome<?> outcome) {
        return outcome instanceof Outcome.Refused<?> refused
                ? refused.rejection().code()
                : DONE;
    }

    private String handleOf(Endpoint endpoint) {
        return store.findUser(endpoint).orElseThrow().handle().value();
    }

    private Endpoint user(String handle, UserRole role) {
        Endpoint endpoint = stranger();
        store.addUser(User.active(endpoint, new Handle(handle), role, now));
        return endpoint;
    }

    private static Endpoint stranger() {
        return Identity.generate(new SecureRandom()).endpoint();
    }
}
