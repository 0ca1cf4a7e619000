package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.internal.chain.ChainReader;
import io.unibus.client.internal.chain.RoomChains;
import io.unibus.client.internal.state.ChainPins;
import io.unibus.client.internal.state.MemoryPins;
import io.unibus.protocol.EncodedLink;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.Member;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.Room;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomLinks;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.chain.RoomLink;
import io.unibus.testsupport.HangLimit;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a client whose node lies about a room of three members: link 1 created it, link 2 added {@code bot}, link 3
 * added {@code other} as a second owner.
 */
final class RoomChainsTest {
    private final SeededRandom random = SeededRandom.fresh();
    private final Identity owner = Identity.generate(random);
    private final Identity bot = Identity.generate(random);
    private final Identity other = Identity.generate(random);
    private final Identity ghost = Identity.generate(random);

    private FakeNode node;
    /** The rooms of a client that has verified all links. */
    private Rooms rooms;

    private RoomId room;
    private FakeRoom fake;

    @TempDir
    private Path directory;

    @BeforeEach
    void makeRoomOfThree() throws IOException {
        node = FakeNode.start();
        rooms = new Rooms(client(owner), owner);
        room = rooms.create(Optional.empty(), RoomPolicy.DEFAULT).roomId();
        rooms.invite(room, bot.endpoint(), MemberRole.MEMBER);
        rooms.invite(room, other.endpoint(), MemberRole.OWNER);
        fake = node.room(room);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void membersAreThoseThatOwnersHaveAdded() {
        VerifiedChain chain = newcomer().verify(room).orElseThrow();

        assertThat(chain.state()).isEqualTo(fake.chain().orElseThrow());
        assertThat(chain.isTrustedOnFirstUse()).isFalse();
        assertThat(rooms.verify(room).orElseThrow().fingerprint().digits())
                .isEqualTo(chain.fingerprint().digits());
    }

    @Test
    void aGhostAmongTheMembersIsForged() {
        fake.showMembers(members -> {
            List<Member> more = new ArrayList<>(members);
            more.add(new Member(ghost.endpoint(), MemberRole.MEMBER, Instant.EPOCH));
            return more;
        });

        assertForged(rooms, ghost.endpoint() + " is a member, although no owner has added it");
        assertForged(newcomer(), ghost.endpoint().nkey());
    }

    @Test
    void aMemberThatIsLeftOutIsForged() {
        fake.showMembers(members -> members.stream()
                .filter(member -> !member.endpoint().equals(bot.endpoint()))
                .toList());

        assertForged(rooms, bot.endpoint() + " is not a member, although nobody has removed it");
    }

    @Test
    void anotherRoleIsForged() {
        fake.showMembers(members -> members.stream()
                .map(member -> new Member(member.endpoint(), MemberRole.OWNER, member.joinedAt()))
                .toList());

        assertForged(rooms, bot.endpoint() + " has the role owner, but was added as member");
    }

    @Test
    void aChangeBetweenLinksAndMembersIsNotForged() {
        node.before("GET /rooms/" + room + "/members", () -> fake.joinBy(other, ghost.endpoint(), MemberRole.MEMBER));

        assertThat(rooms.verify(room).orElseThrow().state())
                .isEqualTo(fake.chain().orElseThrow());
    }

    @Test
    void roomThatChangesBetweenAnyTwoRequestsIsNotForged() {
        fake.showMembers(members -> {
            Endpoint passing = Identity.generate(random).endpoint();
            fake.joinBy(other, passing, MemberRole.MEMBER);
            List<Member> listed = fake.members();
            fake.rekeyBy(other, random, passing);
            fake.joinBy(other, Identity.generate(random).endpoint(), MemberRole.MEMBER);
            return listed;
        });

        assertThat(rooms.verify(room).orElseThrow().state())
                .isEqualTo(fake.chain().orElseThrow());
    }

    @Test
    void ghostIsFoundInARoomThatKeepsChanging() {
        fake.showMembers(members -> {
            fake.joinBy(other, Identity.generate(random).endpoint(), MemberRole.MEMBER);
            List<Member> listed = new ArrayList<>(fake.members());
            listed.add(new Member(ghost.endpoint(), MemberRole.MEMBER, Instant.EPOCH));
            return listed;
        });

        assertForged(rooms, ghost.endpoint() + " is a member, although no owner has added it");
    }

    @Test
    void oneListOfANodeThatIsBehindIsNotForged() {
        fake.showMembers(members -> {
            fake.showMembers(UnaryOperator.identity());
            return members.subList(0, 2);
        });

        assertThat(rooms.verify(room)).isPresent();
    }

    @Test
    void nobodyWaitsForTheRequestOfAnotherThread() throws Exception {
        ChainPins pins = new MemoryPins();
        try (FakeNode second = FakeNode.start()) {
            second.add(fake);
            RoomChains viaSecond =
                    new RoomChains(ControlPlaneClient.of(second.url(), owner).routes(), pins);
            node.before("GET /rooms/" + room + "/links", () -> viaSecond.refresh(room));
            int requestsBefore = node.requests().size();

            new RoomChains(client(owner).routes(), pins).refresh(room);

            assertThat(since(requestsBefore)).hasSize(1);
        }
        assertThat(pins.links(room, 1)).isEqualTo(fake.links());
    }

    @Test
    void aLinkOfAStrangerIsForged() {
        show(fake.links(), adding(ghost.endpoint(), ghost));

        assertForged(rooms, "link 4 breaks a rule (author-not-owner). " + ghost.endpoint());
        assertForged(newcomer(), ghost.endpoint() + " was not an owner before link 4");
    }

    @Test
    void aLinkOfAMereMemberIsForged() {
        show(fake.links(), adding(bot.endpoint(), bot));

        assertForged(rooms, "link 4 breaks a rule (author-not-owner). " + bot.endpoint());
    }

    @Test
    void aLinkInTheNameOfAnOwnerIsForged() {
        show(fake.links(), adding(owner.endpoint(), ghost));

        assertForged(rooms, "link 4 breaks a rule (signature-wrong). The signature is not that of " + owner.endpoint());
    }

    @Test
    void aLinkOfAnOwnerWhoWasRemovedIsForged() {
        rooms.remove(room, other.endpoint());
        show(fake.links(), adding(other.endpoint(), other));

        assertForged(rooms, "link 5 breaks a rule (author-not-owner). " + other.endpoint());
        assertForged(newcomer(), other.endpoint().nkey());
    }

    @Test
    void aLinkThatIsSignedAgainIsForged() {
        RoomLink again = ForgedLinks.signedAgain(fake.link(3), ghost);
        show(fake.links().subList(0, 2), again);

        assertForged(rooms, "link 3 breaks a rule (signature-wrong). The signature is not that of " + owner.endpoint());
        assertForged(newcomer(), "link 3 breaks a rule (signature-wrong)");
    }

    @Test
    void aLinkWithAnotherByteIsRefused() {
        List<EncodedLink> links = fake.encoded();
        Rooms newcomer = newcomer();
        for (int i = 0; i < 40; i++) {
            int index = random.nextInt(fake.link(3).bytes().length);
            byte[] changed = ForgedLinks.changed(fake.link(3), index);
            fake.showLinks(List.of(links.get(0), links.get(1), EncodedLink.of(changed)));

            for (Rooms who : List.of(rooms, newcomer)) {
                assertNothingIsSent(() -> assertThatThrownBy(() -> who.rekey(room))
                        .as("byte " + index)
                        .isInstanceOfAny(RoomForgedException.class, UnexpectedAnswerException.class));
            }
        }
    }

    @Test
    void linksInAnotherOrderAreForged() {
        show(List.of(fake.link(1), fake.link(3)), fake.link(2));

        assertForged(newcomer(), "link 3 breaks a rule (number-does-not-follow). Link 3 does not follow link 1");
    }

    @Test
    void pagesInAnotherOrderAreForged() {
        fake.pageOf(1);
        fake.showPages(from -> fake.page(fake.encoded(), from == 2 ? 3 : from));

        assertForged(newcomer(), "Link 3 does not follow link 1");

        fake.showPages(from -> fake.page(fake.encoded(), 2));
        assertForged(rooms, "link 2 was sent instead of link 3");
    }

    @Test
    void aLinkThatIsLeftOutIsForged() {
        show(List.of(fake.link(1)), fake.link(3));

        assertForged(newcomer(), "Link 3 does not follow link 1");
    }

    @Test
    void aLinkAfterTheOneThatIsKnownDoesNotStandForIt() {
        fake.joinBy(other, ghost.endpoint(), MemberRole.MEMBER);
        fake.showPages(from -> fake.page(fake.encoded(), from + 1));

        assertForged(rooms, "link 4 was sent instead of link 3");
        assertForged(newcomer(), "(number-does-not-follow)");
    }

    @Test
    void aFirstLinkOfAnotherCreatorIsForged() {
        FakeRoom stolen = FakeRoom.madeBy(ghost, random);
        show(List.of(), stolen.link(1));

        assertForged(newcomer(), "a link of room " + stolen.id);
    }

    @Test
    void aLinkOfAnotherRoomIsForged() {
        FakeRoom another = FakeRoom.madeBy(owner, random);
        another.joinBy(owner, bot.endpoint(), MemberRole.MEMBER);
        another.joinBy(owner, other.endpoint(), MemberRole.OWNER);
        another.joinBy(owner, ghost.endpoint(), MemberRole.OWNER);
        String named = "(other-room). The link is for room " + another.id;

        show(fake.links(), another.link(4));
        assertForged(rooms, "link 4 breaks a rule " + named);
        assertForged(newcomer(), "link 4 breaks a rule " + named);

        fake.showLinks(another.encoded());
        assertForged(rooms, "link 3 breaks a rule " + named);
        assertForged(newcomer(), "a link of room " + another.id);
    }

    @Test
    void aLinkOfANewerVersionIsNoForgery() {
        List<EncodedLink> links = new ArrayList<>(fake.encoded());
        fake.joinBy(owner, ghost.endpoint(), MemberRole.MEMBER);
        links.add(EncodedLink.of(ForgedLinks.ofNextVersion(fake.link(4))));
        fake.showLinks(links);

        assertRefused(rooms, UnexpectedAnswerException.class, "made by newer software: use a newer unibus");
    }

    @Test
    void anOlderChainIsRolledBack() {
        fake.rollBack(2);

        assertRolledBack(rooms);
    }

    @Test
    void noChainAtAllIsRolledBack() {
        fake.showLinks(List.of());

        assertRolledBack(rooms);
    }

    @Test
    void anOlderChainIsRolledBackAfterARestart() {
        try (StateDirectory state = StateDirectory.open(directory.resolve("owner.state"), Duration.ZERO)) {
            new Rooms(client(owner), owner, state).verify(room);
        }
        fake.rollBack(2);

        try (StateDirectory state = StateDirectory.open(directory.resolve("owner.state"), Duration.ZERO)) {
            assertRolledBack(new Rooms(client(owner), owner, state));
        }
        assertThat(newcomer().verify(room).orElseThrow().head().number()).isEqualTo(2); // as nothing tells it better
    }

    @Test
    void anIdThatCommitsToAChainHasOne() {
        fake.showLinks(List.of());

        assertForged(newcomer(), "it has no chain of members");
    }

    @Test
    void anotherLinkOfAKnownNumberIsAFork() {
        RoomLink known = fake.link(3);
        fake.rollBack(2);
        fake.joinBy(owner, ghost.endpoint(), MemberRole.OWNER);

        assertRefused(rooms, RoomForkedException.class, "has forked at link 3");
        assertRefused(
                rooms,
                RoomForkedException.class,
                "If the node was restored from a backup, run `unibus room accept-rollback");
        assertThatExceptionOfType(RoomForkedException.class)
                .isThrownBy(() -> rooms.verify(room))
                .satisfies(e -> assertThat(e.known()).isEqualTo(known))
                .satisfies(e -> assertThat(e.other()).isEqualTo(fake.link(3)));
    }

    @Test
    void aLinkThatFollowsAnotherChainIsAFork() {
        List<RoomLink> known = fake.links();
        fake.rollBack(2);
        fake.joinBy(owner, ghost.endpoint(), MemberRole.OWNER);
        fake.joinBy(owner, other.endpoint(), MemberRole.OWNER);
        show(known, fake.link(4));

        assertRefused(rooms, RoomForkedException.class, "has forked at link 4");
        assertRefused(newcomer(), RoomForkedException.class, "by " + owner.endpoint());
    }

    @Test
    void aRoomStaysEncryptedWhateverTheNodeSays() {
        fake.showView(view -> view(view, view.subject(), false));

        newcomer().invite(room, ghost.endpoint(), MemberRole.MEMBER);
        newcomer().remove(room, bot.endpoint());

        assertThat(fake.head().orElseThrow().number()).isEqualTo(5);
        assertThat(fake.epoch()).isEqualTo(new Epoch(2));

        fake.showLinks(List.of());
        assertRolledBack(rooms);
        assertForged(newcomer(), "it has no chain of members");
    }

    @Test
    void aLinkThatEndsEncryptionIsForged() {
        fake.joinBy(other, ghost.endpoint(), MemberRole.MEMBER);
        show(fake.links().subList(0, 3), ForgedLinks.withoutEncryption(fake.link(4), other));

        assertForged(rooms, "link 4 breaks a rule (policy-changed)");
    }

    @Test
    void aNewRoomIsTheOneThatWasAskedFor() {
        Room another = fake.view();
        node.answerWith("POST /rooms", 201, "application/json", json(another));
        assertThatExceptionOfType(RoomForgedException.class)
                .isThrownBy(() -> rooms.create(Optional.empty(), RoomPolicy.DEFAULT))
                .withMessageContaining("it was created as room " + room);

        assertNewRoomIsForged(view -> view(view, view.subject(), false), "without encryption");
        assertNewRoomIsForged(view -> view(view, new Subject("another"), true), "with the subject another");
    }

    private void assertNewRoomIsForged(UnaryOperator<Room> lie, String message) {
        node.loseAnswerTo("POST /rooms");
        node.before("GET /rooms/g", () -> {
            String path = node.requests().get(node.requests().size() - 1).split(" ", 3)[1];
            node.room(new RoomId(path.substring("/rooms/".length()))).showView(lie);
        });

        assertThatExceptionOfType(RoomForgedException.class)
                .isThrownBy(() -> rooms.create(Optional.empty(), RoomPolicy.DEFAULT))
                .withMessageContaining(message);
    }

    private static Room view(Room view, Subject subject, boolean encrypted) {
        return new Room(
                view.roomId(),
                subject,
                view.epoch(),
                new RoomPolicy(encrypted),
                view.owner(),
                view.rekeyRequired(),
                view.createdAt(),
                view.updatedAt());
    }

    private static String json(Room view) {
        return new String(JsonWriter.object(view::writeFields), StandardCharsets.UTF_8);
    }

    @Test
    void aKeyThatDoesNotFitTheCommitmentIsForged() {
        RoomSecret swapped = RoomSecret.generate(random);
        fake.swapKey(
                Epoch.FIRST, owner.endpoint(), swapped.seal(room, Epoch.FIRST, owner.endpoint(), owner.endpoint()));

        assertNothingIsSent(() -> {
            assertThatExceptionOfType(RoomForgedException.class)
                    .isThrownBy(() -> rooms.invite(room, ghost.endpoint(), MemberRole.MEMBER))
                    .withMessageContaining("its key of epoch 1 is not the one that an owner committed to");
            assertThatExceptionOfType(RoomForgedException.class).isThrownBy(() -> rooms.secret(room, Epoch.FIRST));
        });
    }

    @Test
    void aKeyOfAnEpochThatNobodyBeganIsForged() {
        Epoch later = new Epoch(7);
        RoomSecret secret = RoomSecret.generate(random);
        fake.swapKey(later, owner.endpoint(), secret.seal(room, later, owner.endpoint(), owner.endpoint()));

        assertThatExceptionOfType(RoomForgedException.class)
                .isThrownBy(() -> rooms.secret(room, later))
                .withMessageContaining("its key of epoch 7");
    }

    @Test
    void thatMoreLinksFollowIsNotEnough() {
        fake.showPages(from -> new RoomLinks(fake.page(fake.encoded(), from).links(), true));

        assertForged(rooms, "its chain continues, but no further link was sent");
        assertForged(newcomer(), "its chain continues, but no further link was sent");

        fake.showPages(from -> new RoomLinks(List.of(), true));
        assertForged(newcomer(), "its chain continues, but no further link was sent");
    }

    @Test
    void theSamePageWithoutEndIsForgedTheSecondTime() {
        fake.showPages(from -> new RoomLinks(fake.encoded(), true));
        int requestsBefore = node.requests().size();

        assertThatExceptionOfType(RoomForgedException.class)
                .isThrownBy(() -> newcomer().verify(room))
                .withMessageContaining("link 1 was sent a second time");
        assertThat(node.requests()).hasSize(requestsBefore + 2);
    }

    @Test
    void linksWithoutEndThatAnOwnerSignsAreBounded() {
        fake.pageOf(1);
        fake.showPages(from -> {
            fake.rekeyBy(other, random);
            return fake.page(fake.encoded(), from);
        });
        List<RoomLink> kept = new ArrayList<>();
        ChainReader reader = new ChainReader(client(owner).routes(), room, (links, chain) -> kept.addAll(links), 4_000);

        assertThatExceptionOfType(UnexpectedAnswerException.class)
                .isThrownBy(() -> reader.read(Optional.empty()))
                .withMessageContaining("more than 4000 bytes of links of room " + room);
        assertThat(kept).isNotEmpty().hasSizeLessThan(12);
    }

    @Test
    void linksVerifiedBeforeAForgedOneAreKept() {
        fake.rekeyBy(other, random);
        RoomLink forged = adding(ghost.endpoint(), ghost);
        fake.pageOf(2);
        show(fake.links(), forged);
        Rooms newcomer = newcomer();
        assertForged(newcomer, "link 5 breaks a rule");

        fake.rollBack(3);
        fake.showLinks(fake.encoded());

        assertThatExceptionOfType(RoomRolledBackException.class)
                .isThrownBy(() -> newcomer.verify(room))
                .satisfies(e -> assertThat(e.room()).isEqualTo(room))
                .satisfies(e -> assertThat(e.verified()).isEqualTo(4));
    }

    @Test
    void aMissingRoomIsNotChanged() {
        node.answerWith(
                "GET /rooms/" + room + "/links", 404, "application/problem+json", "{\"code\": \"room-not-found\"}");

        assertNothingIsSent(() -> assertThatExceptionOfType(ProblemException.class)
                .isThrownBy(() -> rooms.invite(room, ghost.endpoint(), MemberRole.MEMBER))
                .satisfies(e -> assertThat(e.code()).isEqualTo("room-not-found")));
    }

    @Test
    void aChainIsReadInPages() {
        fake.pageOf(2);
        fake.rekeyBy(other, random);
        fake.leaveBy(bot);
        int requestsBefore = node.requests().size();

        VerifiedChain chain = newcomer().verify(room).orElseThrow();

        assertThat(chain.state()).isEqualTo(fake.chain().orElseThrow());
        assertThat(since(requestsBefore))
                .containsExactly(linksFrom(room, 1), linksFrom(room, 3), linksFrom(room, 5), membersOf(room));
    }

    @Test
    void onlyNewLinksAreFetched() {
        FakeRoom busy = node.add(FakeRoom.madeBy(owner, random));
        while (busy.links().size() < 1_000) {
            busy.rekeyBy(owner, random);
        }
        int requestsBefore = node.requests().size();
        assertThat(rooms.verify(busy.id).orElseThrow().head())
                .isEqualTo(busy.head().orElseThrow());
        assertThat(since(requestsBefore))
                .containsExactly(linksFrom(busy.id, 1), linksFrom(busy.id, 501), membersOf(busy.id));

        busy.rekeyBy(owner, random);
        requestsBefore = node.requests().size();

        assertThat(rooms.verify(busy.id).orElseThrow().head())
                .isEqualTo(busy.head().orElseThrow());
        assertThat(since(requestsBefore)).containsExactly(linksFrom(busy.id, 1_000), membersOf(busy.id));
    }

    private ControlPlaneClient client(Identity identity) {
        return ControlPlaneClient.of(node.url(), identity, HangLimit.DURATION, HangLimit.DURATION);
    }

    /** Returns the owner's rooms in a client that has verified nothing yet. */
    private Rooms newcomer() {
        return new Rooms(client(owner), owner);
    }

    private RoomLink adding(Endpoint author, Identity signer) {
        ChainState before = fake.chain().orElseThrow();
        return ForgedLinks.adding(before, Identity.generate(random).endpoint(), author, signer);
    }

    private void show(List<RoomLink> links, RoomLink last) {
        List<EncodedLink> shown =
                new ArrayList<>(links.stream().map(RoomLink::encoded).toList());
        shown.add(last.encoded());
        fake.showLinks(shown);
    }

    private String membersOf(RoomId of) {
        return "GET /rooms/" + of + "/members as " + owner.endpoint();
    }

    private String linksFrom(RoomId of, int number) {
        return "GET /rooms/" + of + "/links?from=" + number + " as " + owner.endpoint();
    }

    private List<String> since(int requestsBefore) {
        return node.requests().subList(requestsBefore, node.requests().size());
    }

    private void assertForged(Rooms who, String... message) {
        assertRefused(who, RoomForgedException.class, message);
    }

    private void assertRolledBack(Rooms who) {
        assertRefused(who, RoomRolledBackException.class, "has lost link 3 of room " + room);
    }

    /** Asserts that every operation that needs the members fails, repeatedly, and that nothing is sent. */
    private void assertRefused(Rooms who, Class<? extends ClientException> type, String... message) {
        List<ThrowingCallable> uses = List.of(
                () -> who.verify(room),
                () -> who.invite(room, Identity.generate(random).endpoint(), MemberRole.MEMBER),
                () -> who.rekey(room),
                () -> who.remove(room, bot.endpoint()));
        assertNothingIsSent(() -> uses.forEach(
                use -> assertThatThrownBy(use).isInstanceOf(type).hasMessageContainingAll((CharSequence[]) message)));
    }

    private void assertNothingIsSent(Runnable attempt) {
        List<String> before = List.copyOf(node.writes());
        attempt.run();
        assertThat(node.writes()).isEqualTo(before);
    }
}
