package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.internal.token.InvitationToken;
import io.unibus.client.invitation.InvitationRequest;
import io.unibus.client.invitation.InvitationStrings;
import io.unibus.client.invitation.NewInvitation;
import io.unibus.node.TestNode;
import io.unibus.protocol.EncodedLink;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.Member;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import io.unibus.protocol.UserRole;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.chain.MemberRights;
import io.unibus.protocol.invitation.InvitationProof;
import io.unibus.protocol.invitation.InvitationStatus;
import io.unibus.protocol.invitation.InvitationTerms;
import io.unibus.protocol.invitation.Redemption;
import io.unibus.protocol.invitation.RegisteredInvitation;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that an evil node can neither use, alter nor revive an invitation string, nor lead its joiner astray. */
final class EvilInvitationsIT {
    private static final SecureRandom random = new SecureRandom();
    private static final String INVITATION = "GET /invitations/[^/]+";

    private static TestNode node;

    @TempDir
    private Path directory;

    private final Identity alice = Identity.generate(random);
    private final Identity bob = Identity.generate(random);
    private final Identity mallory = Identity.generate(random);
    private final Subject subject = new Subject("team." + RoomId.generate(Instant.now(), random));
    private final List<StateDirectory> states = new ArrayList<>();
    private EvilNode evil;
    private Rooms inviter;
    private RoomId room;

    @BeforeAll
    static void start(@TempDir Path dataDir) {
        node = TestNode.start(dataDir, Map.of());
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @BeforeEach
    void createRoom() throws IOException {
        evil = EvilNode.before(node);
        inviter = process(alice);
        room = inviter.create(Optional.of(subject), RoomPolicy.DEFAULT).roomId();
    }

    @AfterEach
    void close() throws IOException {
        states.forEach(StateDirectory::close);
        evil.close();
    }

    @Test
    @Threat("use an invitation for an endpoint of its own")
    void aProofIsOfNoUseToAnother() {
        NewInvitation made = invite(InvitationRequest.named("bob"));
        process(bob).invitationStrings().redeem(made.string());
        Redemption genuine = use(made, bob);
        show(
                made,
                new Redemption(mallory.endpoint(), genuine.proof(), Instant.now()),
                new Redemption(
                        mallory.endpoint(),
                        InvitationProof.sign(mallory::sign, Optional.of(room), mallory.endpoint()),
                        Instant.now()),
                genuine);

        assertThat(admit()).containsExactly(bob.endpoint());
        assertThat(members()).containsExactlyInAnyOrder(alice.endpoint(), bob.endpoint());
        assertThat(evil.passed()).doesNotContain(made.string().reveal().substring(14, 30));
    }

    @Test
    @Threat("alter an invitation: more uses, a later expiry, another room or role")
    void usesAreCountedOnceOverAllProcesses() {
        NewInvitation made = invite(InvitationRequest.named("bot").uses(2));
        List<Redemption> uses = Stream.generate(() -> use(made, Identity.generate(random)))
                .limit(6)
                .collect(Collectors.toCollection(ArrayList::new));
        evil.answer(INVITATION, (request, truth) -> {
            Collections.rotate(uses, 2);
            return active(made, uses);
        });

        Stream.generate(() -> process(alice).invitationStrings())
                .limit(3)
                .map(strings -> CompletableFuture.runAsync(strings::admit, task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);

        assertThat(members()).hasSize(3);
        int requests = evil.requests().size();
        assertThat(admit()).isEmpty();
        assertThat(evil.requests()).as("without an open invitation").hasSize(requests);
    }

    @Test
    @Threat("alter an invitation: more uses, a later expiry, another room or role")
    void expiryIsByTheInvitersClock() throws InterruptedException {
        NewInvitation made = invite(InvitationRequest.named("bob").lifetime(Duration.ofSeconds(10)));
        show(made, use(made, bob));
        WatchedPeer.await(() -> Instant.now().isAfter(made.string().expiresAt()), "it does not expire");

        assertThat(admit()).isEmpty();
        assertThat(members()).containsExactly(alice.endpoint());
    }

    @Test
    @Threat("revive a revoked invitation")
    void revocationHoldsEvenWhileAnAdmissionIsHeldUp() {
        NewInvitation made = invite(InvitationRequest.named("bob"));
        show(made, use(made, bob));
        InvitationStrings elsewhere = new Rooms(node.client(alice), alice, state(alice)).invitationStrings();
        evil.answer("GET /rooms/[^/]+/keys/[^/]+", (request, truth) -> {
            elsewhere.revoke(made.info().id());
            return truth;
        });

        assertThat(admit()).isEmpty();
        assertThat(process(alice).invitationStrings().admit()).isEmpty();
        assertThat(members()).containsExactly(alice.endpoint());
    }

    @Test
    @Threat("come back with a string after a removal")
    void aRemovalByAnotherOwnerVoidsTheString() {
        inviter.invite(room, bob.endpoint(), MemberRole.OWNER);
        inviter.invite(room, mallory.endpoint(), MemberRole.MEMBER);
        NewInvitation made = invite(InvitationRequest.named("guest").uses(5));
        process(bob).remove(room, mallory.endpoint());
        show(made, use(made, mallory), use(made, Identity.generate(random)));

        assertThat(admit()).isEmpty();
        assertThat(members()).containsExactlyInAnyOrder(alice.endpoint(), bob.endpoint());
        assertThatThrownBy(() -> process(mallory).invitationStrings().redeem(made.string()))
                .hasMessageContaining("invitation-void");
    }

    @Test
    @Threat("come back with a string after a removal")
    void aRemovalVoidsTheStringOfAPlainRoomToo() {
        room = inviter.create(Optional.empty(), new RoomPolicy(false)).roomId();
        NewInvitation made = invite(InvitationRequest.named("guest").uses(5));
        show(made, use(made, mallory));
        assertThat(admit()).containsExactly(mallory.endpoint());
        inviter.remove(room, mallory.endpoint());
        show(made, use(made, mallory), use(made, bob));

        assertThat(admit()).isEmpty();
    }

    @Test
    @Threat("regain a lost right by joining again")
    void onlyTheLossOfAnOfferedRightVoidsTheString() {
        NewInvitation made = invite(InvitationRequest.named("runner").uses(5).may(MemberRights.parse("call:a*")));
        show(made, use(made, mallory));
        assertThat(admit()).containsExactly(mallory.endpoint());
        inviter.allow(room, mallory.endpoint(), MemberRights.ALL);
        inviter.allow(room, mallory.endpoint(), MemberRights.parse("call"));
        inviter.allowByDefault(room, MemberRights.READ);
        show(made, use(made, bob));
        assertThat(admit()).containsExactly(bob.endpoint());

        inviter.allow(room, mallory.endpoint(), MemberRights.parse("call:ab"));
        show(made, use(made, Identity.generate(random)));

        assertThat(admit()).isEmpty();
    }

    @Test
    void aRekeyThatIsDueComesBeforeTheString() {
        inviter.invite(room, mallory.endpoint(), MemberRole.MEMBER);
        process(mallory).remove(room, mallory.endpoint());
        NewInvitation made = invite(InvitationRequest.named("bob"));
        process(bob).invitationStrings().redeem(made.string());

        assertThat(admit()).containsExactly(bob.endpoint());
        assertThat(process(bob).invitationStrings().awaitAdmission(made.string(), Duration.ZERO))
                .isTrue();
    }

    @Test
    @Threat("lead a joiner into another chain or room")
    void aJoinerRequiresHeadAndInviterAlsoInALaterProcess() {
        inviter.invite(room, mallory.endpoint(), MemberRole.OWNER);
        ChainState withMallory = inviter.verify(room).orElseThrow().state();
        List<EncodedLink> early = node.client(alice).links(room, 1).links();
        List<EncodedLink> fork = new ArrayList<>(early);
        fork.add(ForgedLinks.adding(withMallory, bob.endpoint(), mallory.endpoint(), mallory)
                .encoded());
        process(bob)
                .invitationStrings()
                .redeem(invite(InvitationRequest.named("bob")).string());
        evil.showChain(fork);
        assertThatThrownBy(() -> process(bob).verify(room))
                .isInstanceOf(RoomForgedException.class)
                .hasMessageContaining("has not added you");
        evil.showChain(early.subList(0, 1));
        assertThatThrownBy(() -> process(bob).verify(room)).hasMessageContaining("lacks link 2");

        evil.repent();
        Rooms decoys = process(mallory);
        decoys.invite(
                decoys.create(Optional.empty(), new RoomPolicy(false)).roomId(), bob.endpoint(), MemberRole.MEMBER);
        evil.answer(
                "GET /members/[^/]+/rooms",
                (request, truth) -> new String(truth, StandardCharsets.UTF_8)
                        .replaceAll("\"subject\":\"[^\"]+\"", "\"subject\":\"" + subject + "\"")
                        .getBytes(StandardCharsets.UTF_8));
        assertThatThrownBy(() -> process(bob).find(subject.value())).isInstanceOf(AmbiguousRoomException.class);

        evil.repent();
        assertThat(admit()).containsExactly(bob.endpoint());
        assertThat(process(bob).verify(room)).isPresent();
    }

    @Test
    void aStringThatCameTooLateLeavesAMemberItsRoom() {
        inviter.invite(room, mallory.endpoint(), MemberRole.OWNER);
        NewInvitation open = invite(InvitationRequest.named("bob"));
        NewInvitation revoked = invite(InvitationRequest.named("bob"));
        inviter.invitationStrings().revoke(revoked.info().id());
        process(mallory).invite(room, bob.endpoint(), MemberRole.MEMBER);
        Rooms member = process(bob);

        assertThatThrownBy(() -> member.invitationStrings().redeem(revoked.string()))
                .hasMessageContaining("invitation-revoked");
        assertThat(member.verify(room)).isPresent();
        member.invitationStrings().redeem(open.string());
        assertThat(member.verify(room)).isPresent();
    }

    /** Returns the rooms of a new process of an identity, which reaches only the evil node. */
    private Rooms process(Identity identity) {
        return new Rooms(ControlPlaneClient.of(evil.http(), identity), identity, state(identity));
    }

    private synchronized StateDirectory state(Identity identity) {
        StateDirectory state =
                StateDirectory.open(directory.resolve(identity.endpoint().nkey()), HangLimit.DURATION);
        states.add(state);
        return state;
    }

    private NewInvitation invite(InvitationRequest request) {
        return inviter.invitationStrings().create(request.toRoom(room));
    }

    private List<Endpoint> admit() {
        return inviter.invitationStrings().admit();
    }

    private List<Endpoint> members() {
        return node.client(alice).members(room).stream().map(Member::endpoint).toList();
    }

    /** Returns a use by somebody who has the string. */
    private static Redemption use(NewInvitation made, Identity joiner) {
        InvitationProof proof = InvitationToken.parse(made.string().reveal()).proofFor(joiner.endpoint());
        return new Redemption(joiner.endpoint(), proof, Instant.EPOCH);
    }

    private void show(NewInvitation made, Redemption... uses) {
        evil.answer(INVITATION, (request, truth) -> active(made, List.of(uses)));
    }

    /** Returns an answer that calls an invitation active, with terms of the node's choice. */
    private byte[] active(NewInvitation made, List<Redemption> uses) {
        InvitationTerms wider = new InvitationTerms(
                made.info().id(),
                Optional.of(new RoomId("another")),
                Optional.empty(),
                UserRole.ADMIN,
                InvitationTerms.MOST_USES,
                Instant.now().plusSeconds(3_600));
        return JsonWriter.object(new RegisteredInvitation(
                wider, Optional.of(alice.endpoint()), InvitationStatus.ACTIVE, Instant.EPOCH, uses)::writeFields);
    }
}
