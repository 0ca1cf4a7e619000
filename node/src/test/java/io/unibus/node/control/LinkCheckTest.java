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
import io.unibus.protocol.EncodedLink;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.InviteRequest;
import io.unibus.protocol.Member;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RekeyRequest;
import io.unibus.protocol.RemoveMemberRequest;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomLinks;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.SealedKey;
import io.unibus.protocol.Subject;
import io.unibus.protocol.chain.CreationNonce;
import io.unibus.protocol.chain.LinkDraft;
import io.unibus.protocol.chain.LinkOutcome;
import io.unibus.store.MemoryStore;
import io.unibus.store.NewRoom;
import io.unibus.store.Outcome;
import io.unibus.store.PageRequest;
import io.unibus.store.Rejection;
import io.unibus.store.RoomChange;
import io.unibus.store.errors.QuorumUnconfirmedException;
import io.unibus.streams.history.TestHistories;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LinkCheckTest {
    private static final Instant NOW = Instant.parse("2026-11-21T08:50:00Z");
    private static final SealedKey KEY = SealedKey.of(new byte[] {1});
    private static final SealedKey OTHER_KEY = SealedKey.of(new byte[] {2});

    private final SecureRandom random = new SecureRandom();
    private final Identity alice = Identity.generate(random);
    private final Identity bob = Identity.generate(random);
    private final Endpoint carol = Identity.generate(random).endpoint();
    private final MemoryStore store = new MemoryStore();
    private final SignedRoom signed = new SignedRoom(alice, new Subject("team"), KEY);
    private final RoomId room = signed.id();

    @TempDir
    private Path dataDir;

    private ControlPlane control;

    @BeforeEach
    void givenARoomWithTwoOwners() {
        control = controlPlane();
        valueOf(control.createRoom(as(alice), signed.creation()));
        valueOf(invite(alice, signed.invitation(alice, bob.endpoint(), MemberRole.OWNER, KEY)));
        follow();
    }

    private ControlPlane controlPlane() {
        return new ControlPlane(
                store,
                () -> NOW,
                System::nanoTime,
                random,
                Duration.ofSeconds(2),
                BusAuth.OFF,
                new DenialCounter(() -> NOW),
                AuditLog.ofNode(dataDir, "one", () -> NOW),
                (changed, endpoints) -> {},
                TestHistories.of(store),
                UserLimits.NONE,
                () -> RecordGate.standalone(RecordKind.KNOWN));
    }

    @Test
    void linksAreReturnedUnchanged() {
        RoomLinks all = valueOf(control.links(as(bob), room, 1));
        assertThat(all.links())
                .hasSize(2)
                .last()
                .isEqualTo(signed.state().link().encoded());
        assertThat(all.more()).isFalse();
        assertThat(valueOf(control.links(as(bob), room, 2)).links()).hasSize(1);
        assertThat(valueOf(control.links(as(bob), room, 3)).links()).isEmpty();
    }

    @Test
    void linksAreReturnedInPages() {
        for (int i = 0; i < RoomLinks.MOST; i++) {
            valueOf(rekey(alice, signed.rekey(alice, Map.of(alice.endpoint(), KEY, bob.endpoint(), KEY), List.of())));
            follow();
        }
        RoomLinks first = valueOf(control.links(as(bob), room, 1));
        assertThat(first.links()).hasSize(RoomLinks.MOST);
        assertThat(first.more()).isTrue();
        RoomLinks second = valueOf(control.links(as(bob), room, RoomLinks.MOST + 1));
        assertThat(second.links()).hasSize(2);
        assertThat(second.more()).isFalse();
    }

    @Test
    void emptyPageOfLinksNeedsAConfirmedReading() {
        AtomicInteger calls = new AtomicInteger();
        AdmittedCaller caller = as(bob);
        store.beforeEachCall(() -> {
            if (calls.incrementAndGet() == 2) { // the first reading came from a node that lags behind
                throw new QuorumUnconfirmedException("cut off", null);
            }
        });
        assertThatThrownBy(() -> control.links(caller, room, 3)).isInstanceOf(QuorumUnconfirmedException.class);
        store.beforeEachCall(() -> {});
        assertThat(valueOf(control.links(caller, room, 3)).links()).isEmpty();
    }

    @Test
    void onlyMembersReadLinks() {
        assertThat(refusal(control.links(as(carol), room, 1))).isEqualTo(new Rejection.RoomNotFound(room));
    }

    @Test
    void encryptedRoomBeginsWithALink() {
        CreateRoomRequest creation = new SignedRoom(bob, new Subject("b"), KEY).creation();
        CreateRoomRequest bare = new CreateRoomRequest(
                creation.roomId(), creation.subject(), creation.policy(), creation.keys(), Optional.empty());
        assertThat(reason(control.createRoom(as(bob), bare))).isEqualTo("link-missing");
        assertThat(reason(control.createRoom(as(alice), withKeyOf(creation, alice.endpoint()))))
                .isEqualTo("author-not-caller");
        assertThat(reason(control.createRoom(as(bob), withId(creation, new RoomId("team")))))
                .isEqualTo("room-differs");
        assertThat(reason(control.createRoom(as(bob), withSubject(creation, new Subject("c")))))
                .isEqualTo("room-differs");
        assertThat(reason(control.createRoom(as(bob), withKey(creation, bob.endpoint(), OTHER_KEY))))
                .isEqualTo("keys-differ");
        assertThat(reason(control.createRoom(
                        as(bob), withLink(creation, signed.state().link().encoded()))))
                .isEqualTo("number-does-not-follow");
        assertThat(valueOf(control.createRoom(as(bob), withoutId(creation))).roomId())
                .isEqualTo(creation.roomId().orElseThrow());
    }

    @Test
    void roomWithoutEncryptionHasNoLinks() {
        CreateRoomRequest creation = new CreateRoomRequest(
                Optional.empty(),
                Optional.empty(),
                new RoomPolicy(false),
                Map.of(),
                Optional.of(signed.state().link().encoded()));
        assertThat(reason(control.createRoom(as(bob), creation))).isEqualTo("not-encrypted");
        Room open = valueOf(control.createRoom(
                as(bob), CreateRoomRequest.unencrypted(Optional.empty(), Optional.of(new Subject("open")))));
        assertThat(valueOf(control.links(as(bob), open.roomId(), 1)).links()).isEmpty();
        InviteRequest invitation = new InviteRequest(carol, MemberRole.MEMBER, Epoch.FIRST, Optional.empty());
        assertThat(valueOf(control.invite(as(bob), open.roomId(), invitation)).endpoint())
                .isEqualTo(carol);
    }

    @Test
    void changeWithoutALinkIsRefused() {
        InviteRequest invitation = new InviteRequest(carol, MemberRole.MEMBER, Epoch.FIRST, Optional.of(KEY));
        assertThat(reason(invite(alice, invitation))).isEqualTo("link-missing");
        assertThat(reason(control.removeMember(as(alice), room, bob.endpoint(), RemoveMemberRequest.WITHOUT_LINK)))
                .isEqualTo("link-missing");
        assertThat(reason(rekey(alice, new RekeyRequest(new Epoch(2), keys(KEY), List.of()))))
                .isEqualTo("link-missing");
        assertUnchanged();
    }

    @Test
    void linkThatDiffersFromTheRequestIsRefused() {
        InviteRequest signedForMember = signed.invitation(alice, carol, MemberRole.MEMBER, KEY);
        assertThat(reason(invite(
                        alice,
                        new InviteRequest(
                                carol, MemberRole.OWNER, Epoch.FIRST, Optional.of(KEY), signedForMember.link()))))
                .isEqualTo("members-differ");
        assertThat(reason(invite(
                        alice,
                        new InviteRequest(
                                carol,
                                MemberRole.MEMBER,
                                Epoch.FIRST,
                                Optional.of(OTHER_KEY),
                                signedForMember.link()))))
                .isEqualTo("keys-differ");
        assertThat(reason(invite(bob, signedForMember))).isEqualTo("author-not-caller");
        RekeyRequest rekey = signed.rekey(alice, keys(KEY), List.of());
        assertThat(reason(invite(
                        alice,
                        new InviteRequest(carol, MemberRole.MEMBER, Epoch.FIRST, Optional.of(KEY), rekey.link()))))
                .isEqualTo("epoch-differs");
        assertUnchanged();
    }

    @Test
    void linkThatBreaksARuleIsRefusedWithTheRule() {
        byte[] bytes = signed.invitation(alice, carol, MemberRole.MEMBER, KEY)
                .link()
                .orElseThrow()
                .bytes();
        bytes[bytes.length - 1] ^= 1;
        InviteRequest forged = new InviteRequest(
                carol, MemberRole.MEMBER, Epoch.FIRST, Optional.of(KEY), Optional.of(EncodedLink.of(bytes)));
        assertThat(reason(invite(alice, forged))).isEqualTo("signature-wrong");
        assertUnchanged();
    }

    @Test
    void secondChangeOnTheSameHeadGetsTheNewHead() {
        InviteRequest overtaken = signed.invitation(bob, carol, MemberRole.MEMBER, KEY);
        Endpoint dave = Identity.generate(random).endpoint();
        valueOf(invite(alice, signed.invitation(alice, dave, MemberRole.MEMBER, KEY)));
        follow();
        assertThat(refusal(invite(bob, overtaken)))
                .isEqualTo(new Rejection.ChainConflict(signed.state().head()));
        valueOf(invite(bob, signed.invitation(bob, carol, MemberRole.MEMBER, KEY)));
    }

    @Test
    void sameChangeByTwoOwnersIsCommittedOnce() {
        RekeyRequest first = signed.rekey(alice, keys(KEY), List.of());
        RekeyRequest second = signed.rekey(bob, keys(OTHER_KEY), List.of());
        valueOf(rekey(alice, first));
        assertThat(refusal(rekey(bob, second))).isEqualTo(new Rejection.EpochConflict(new Epoch(2)));
        follow();
        assertThat(signed.state().head().number()).isEqualTo(3);
    }

    @Test
    void roomWithoutAChainIsAdoptedByARekey() {
        RoomId old = roomWithoutAChain(new RoomId("old"));
        assertThat(reason(control.rekey(as(alice), old, adoption(old, carol)))).isEqualTo("members-differ");
        assertThat(valueOf(control.rekey(as(alice), old, adoption(old))).epoch())
                .isEqualTo(new Epoch(2));
        assertThat(valueOf(control.links(as(alice), old, 1)).links()).hasSize(1);
    }

    @Test
    void roomWithoutAChainOnlyLosesMembersUntilItIsAdopted() {
        RoomId old = roomWithoutAChain(new RoomId("old"));
        storeMember(old, bob.endpoint());

        assertThat(reason(control.createRoom(as(alice), withoutLink(new RoomId("new")))))
                .isEqualTo("link-missing");
        assertThat(reason(control.invite(as(alice), old, withoutLink(carol)))).isEqualTo("link-missing");
        assertThat(reason(control.rekey(as(alice), old, new RekeyRequest(new Epoch(2), keys(KEY), List.of()))))
                .isEqualTo("link-missing");
        valueOf(control.removeMember(as(bob), old, bob.endpoint(), RemoveMemberRequest.WITHOUT_LINK));
        assertThat(valueOf(members(old))).hasSize(1);
        valueOf(control.rekey(as(alice), old, adoption(old)));
    }

    @Test
    void changeWithoutALinkIsRefusedWhenAnAdoptionOvertakesIt() {
        RoomId old = roomWithoutAChain(new RoomId("old"));
        storeMember(old, bob.endpoint());
        RekeyRequest adoption = adoption(old, keys(KEY), bob.endpoint());
        store.beforeEachCommit(() -> {
            store.beforeEachCommit(() -> {});
            valueOf(control.rekey(as(alice), old, adoption));
        });

        assertThat(reason(control.removeMember(as(bob), old, bob.endpoint(), RemoveMemberRequest.WITHOUT_LINK)))
                .isEqualTo("link-missing");
        assertThat(valueOf(members(old))).hasSize(2);
    }

    /** Stores a room of alice without a chain, as version 0.0 does. */
    private RoomId roomWithoutAChain(RoomId id) {
        valueOf(NewRoom.decide(withoutLink(id), id, alice.endpoint(), NOW).flatMap(store::createRoom));
        return id;
    }

    private void storeMember(RoomId of, Endpoint member) {
        RoomChange change = valueOf(store.findRoom(of).orElseThrow().invite(withoutLink(member), NOW));
        assertThat(store.commit(change)).isPresent();
    }

    private CreateRoomRequest withoutLink(RoomId id) {
        return new CreateRoomRequest(
                Optional.of(id), Optional.empty(), RoomPolicy.DEFAULT, Map.of(alice.endpoint(), KEY));
    }

    private static InviteRequest withoutLink(Endpoint invited) {
        return new InviteRequest(invited, MemberRole.MEMBER, Epoch.FIRST, Optional.of(KEY));
    }

    /**
     * Returns a request whose link names alice and the given endpoints as members, but which has a key for alice only.
     */
    private RekeyRequest adoption(RoomId old, Endpoint... others) {
        return adoption(old, Map.of(alice.endpoint(), KEY), others);
    }

    private RekeyRequest adoption(RoomId old, Map<Endpoint, SealedKey> keys, Endpoint... others) {
        Map<Endpoint, SealedKey> signedKeys = new TreeMap<>(keys);
        LinkDraft draft = LinkDraft.adopt(
                        old,
                        alice.endpoint(),
                        CreationNonce.random(random),
                        RoomPolicy.DEFAULT,
                        Subject.defaultFor(old),
                        new Epoch(2),
                        new byte[32])
                .add(alice.endpoint(), MemberRole.OWNER);
        for (Endpoint other : others) {
            draft.add(other, MemberRole.MEMBER);
            signedKeys.put(other, KEY);
        }
        LinkOutcome outcome = draft.keys(signedKeys).sign(NOW, alice::sign);
        EncodedLink link = ((LinkOutcome.Accepted) outcome).state().link().encoded();
        return new RekeyRequest(new Epoch(2), keys, List.of(), Optional.of(link));
    }

    private Outcome<List<Member>> members(RoomId of) {
        return control.members(as(alice), of, PageRequest.first(100));
    }

    private void assertUnchanged() {
        assertThat(valueOf(members(room)))
                .extracting(Member::endpoint)
                .containsExactlyInAnyOrder(alice.endpoint(), bob.endpoint());
        assertThat(valueOf(control.links(as(alice), room, 1)).links()).hasSize(2);
    }

    private Map<Endpoint, SealedKey> keys(SealedKey key) {
        return Map.of(alice.endpoint(), key, bob.endpoint(), key);
    }

    private static CreateRoomRequest withId(CreateRoomRequest creation, RoomId id) {
        return new CreateRoomRequest(
                Optional.of(id), creation.subject(), creation.policy(), creation.keys(), creation.link());
    }

    private static CreateRoomRequest withoutId(CreateRoomRequest creation) {
        return new CreateRoomRequest(
                Optional.empty(), creation.subject(), creation.policy(), creation.keys(), creation.link());
    }

    private static CreateRoomRequest withSubject(CreateRoomRequest creation, Subject subject) {
        return new CreateRoomRequest(
                creation.roomId(), Optional.of(subject), creation.policy(), creation.keys(), creation.link());
    }

    private static CreateRoomRequest withKeyOf(CreateRoomRequest creation, Endpoint endpoint) {
        return withKey(creation, endpoint, KEY);
    }

    private static CreateRoomRequest withKey(CreateRoomRequest creation, Endpoint endpoint, SealedKey key) {
        return new CreateRoomRequest(
                creation.roomId(), creation.subject(), creation.policy(), Map.of(endpoint, key), creation.link());
    }

    private static CreateRoomRequest withLink(CreateRoomRequest creation, EncodedLink link) {
        return new CreateRoomRequest(
                creation.roomId(), creation.subject(), creation.policy(), creation.keys(), Optional.of(link));
    }

    private void follow() {
        signed.follow(store.links(room, signed.state().head().number(), RoomLinks.MOST));
    }

    private Outcome<Member> invite(Identity author, InviteRequest request) {
        return control.invite(as(author), room, request);
    }

    private Outcome<Room> rekey(Identity author, RekeyRequest request) {
        return control.rekey(as(author), room, request);
    }

    private AdmittedCaller as(Identity identity) {
        return as(identity.endpoint());
    }

    private AdmittedCaller as(Endpoint endpoint) {
        return valueOf(control.admit(endpoint, AdmittedCaller.Proof.SIGNATURE, "127.0.0.1"));
    }

    private static String reason(Outcome<?> outcome) {
        assertThat(refusal(outcome)).isInstanceOf(Rejection.LinkDoesNotMatch.class);
        return ((Rejection.LinkDoesNotMatch) refusal(outcome)).reason();
    }

    private static <T> T valueOf(Outcome<T> outcome) {
        assertThat(outcome).isInstanceOf(Outcome.Done.class);
        return ((Outcome.Done<T>) outcome).value();
    }

    private static Rejection refusal(Outcome<?> outcome) {
        assertThat(outcome).isInstanceOf(Outcome.Refused.class);
        return ((Outcome.Refused<?>) outcome).rejection();
    }
}
