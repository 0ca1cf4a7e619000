package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.unibus.client.internal.chain.RoomChains;
import io.unibus.client.internal.state.ChainPins;
import io.unibus.client.internal.state.FilePins;
import io.unibus.client.internal.state.MemoryPins;
import io.unibus.client.internal.state.PinnedChain;
import io.unibus.client.internal.state.StateLocks;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.ChainFingerprint;
import io.unibus.protocol.chain.ChainMember;
import io.unibus.protocol.chain.ChainRules;
import io.unibus.protocol.chain.ChainState;
import io.unibus.protocol.chain.LinkDraft;
import io.unibus.protocol.chain.LinkOutcome;
import io.unibus.protocol.chain.MemberName;
import io.unibus.protocol.chain.RoomLink;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests damage and changes of a file with four links. */
final class FilePinsTest {
    private final SeededRandom random = SeededRandom.fresh();
    private final Identity owner = Identity.generate(random);
    private final Identity bot = Identity.generate(random);
    private final FakeRoom room = FakeRoom.madeBy(owner, random);

    @TempDir
    private Path directory;

    private Path file;
    private FilePins pins;
    private StateLocks locks;

    @BeforeEach
    void keepFourLinks() throws IOException {
        room.joinBy(owner, bot.endpoint(), MemberRole.OWNER);
        room.rekeyBy(owner, random);
        room.leaveBy(bot);
        file = directory.resolve(room.id + ".links");
        locks = StateLocks.open(directory, Duration.ZERO);
        pins = reopened();
        pins.append(room.links(), chain(room.links()));
    }

    @AfterEach
    void releaseLocks() {
        locks.close();
    }

    @Test
    void linksOfAnotherProcessAreSeenAndStoredOnce() throws IOException {
        addRandomLinks(6);
        List<RoomLink> links = room.links();
        FilePins other = reopened();
        other.append(links.subList(4, 7), chain(links.subList(0, 7)));
        assertThat(pins.find(room.id).orElseThrow().state())
                .isEqualTo(chain(links.subList(0, 7)).state());

        pins.append(links.subList(4, 10), chain(links));
        other.append(links.subList(7, 8), chain(links.subList(0, 8)));

        assertThat(other.find(room.id).orElseThrow().state())
                .isEqualTo(chain(links).state());
        assertThat(Files.readAllLines(file)).hasSize(10);
        assertThat(reopened().links(room.id, 1)).isEqualTo(links);
    }

    @Test
    void otherLinksThanThoseStoredMeanwhileAreAFork() {
        List<RoomLink> stored = room.links();
        MemoryPins inMemory = new MemoryPins();
        inMemory.append(stored, chain(stored));
        room.rollBack(3);
        room.rekeyBy(owner, random);
        room.rekeyBy(owner, random);

        for (ChainPins store : List.of(pins, inMemory)) {
            for (int from = 0; from < 5; from++) {
                List<RoomLink> other = room.links().subList(from, 5);
                assertThatExceptionOfType(RoomForkedException.class)
                        .isThrownBy(() -> store.append(other, chain(room.links())))
                        .satisfies(e -> assertThat(e.known()).isEqualTo(stored.get(3)));
            }
            assertThat(store.links(room.id, 1)).isEqualTo(stored);
        }
    }

    @Test
    void chainThatAnotherProcessReplacedIsNotUsedOn() {
        room.rollBack(3);
        room.rekeyBy(owner, random);
        room.rekeyBy(owner, random);
        reopened().replace(room.links(), chain(room.links()));

        assertThatExceptionOfType(StateDirectoryException.class)
                .isThrownBy(() -> pins.find(room.id))
                .withMessageContaining("start this program again");
        assertThat(reopened().links(room.id, 1)).isEqualTo(room.links());
    }

    @Test
    void blocksThatNeverReachedTheDiskAreWrittenAgain() throws IOException {
        byte[] whole = Files.readAllBytes(file);
        byte[] torn = whole.clone();
        int third = String.join("\n", Files.readAllLines(file).subList(0, 2)).length() + 1;
        Arrays.fill(torn, third + 10, third + 100, (byte) 0);
        Files.write(file, torn);
        FilePins restarted = reopened();
        assertThat(restarted.links(room.id, 1)).isEqualTo(room.links().subList(0, 2));

        restarted.append(room.links().subList(2, 4), chain(room.links()));

        assertThat(file).hasBinaryContent(whole);
    }

    @Test
    void roomDoesNotWaitForTheFileOfAnother() throws Exception {
        FakeRoom another = FakeRoom.madeBy(owner, random);
        assertThat(locks.acquire(file.getFileName().toString())).isTrue();
        FutureTask<Optional<PinnedChain>> waiting = new FutureTask<>(() -> pins.find(room.id));
        Thread thread = new Thread(waiting);
        thread.start();
        while (thread.isAlive() && thread.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }

        pins.append(another.links(), chain(another.links()));

        assertThat(waiting).isNotDone();
        locks.release(file.getFileName().toString());
        assertThat(waiting.get()).isPresent();
    }

    @Test
    void aRoomThatWasNeverVerifiedHasNothing() {
        FakeRoom another = FakeRoom.madeBy(owner, random);

        assertThat(pins.find(another.id)).isEmpty();
        assertThat(pins.links(another.id, 1)).isEmpty();
    }

    @Test
    void replayEqualsVerification() {
        addRandomLinks(60);
        List<RoomLink> links = room.links();
        pins.append(links.subList(4, 30), chain(links.subList(0, 30)));
        pins.append(links.subList(30, links.size()), chain(links));

        PinnedChain kept = reopened().find(room.id).orElseThrow();
        PinnedChain verified = chain(links);

        assertThat(kept.state()).isEqualTo(verified.state());
        assertThat(kept.state().members()).isEqualTo(verified.state().members()); // names included
        assertThat(kept.head()).isEqualTo(verified.head());
        assertThat(ChainFingerprint.of(kept.state()).digits())
                .isEqualTo(ChainFingerprint.of(verified.state()).digits());
        for (Epoch epoch = Epoch.FIRST; epoch.compareTo(room.epoch().next()) <= 0; epoch = epoch.next()) {
            assertThat(kept.epochStart(epoch)).isEqualTo(verified.epochStart(epoch));
        }
        assertThat(reopened().links(room.id, 3)).isEqualTo(links.subList(2, links.size()));
    }

    @Test
    void linksAreGivenFromAnyNumberOn() {
        addRandomLinks(100);
        List<RoomLink> links = room.links();
        pins.append(links.subList(4, 90), chain(links.subList(0, 90)));
        pins.append(links.subList(90, links.size()), chain(links));

        for (FilePins store : List.of(pins, reopened())) {
            for (int from = 1; from <= links.size() + 1; from++) {
                assertThat(store.links(room.id, from)).isEqualTo(links.subList(from - 1, links.size()));
            }
        }
    }

    @Test
    void anIncompleteLastLineIsFetchedAgain() throws IOException {
        byte[] whole = Files.readAllBytes(file);
        for (int lost : new int[] {1, 2, 100, whole.length - 1}) {
            Files.write(file, Arrays.copyOf(whole, whole.length - lost));
            try (FakeNode node = FakeNode.start()) {
                node.add(room);
                FilePins torn = reopened();
                RoomChains chains =
                        new RoomChains(ControlPlaneClient.of(node.url(), owner).routes(), torn);

                assertThat(torn.find(room.id)
                                .map(chain -> chain.head().number())
                                .orElse(0L))
                        .isLessThan(4);
                assertThat(chains.refresh(room.id).orElseThrow().head())
                        .isEqualTo(room.head().orElseThrow());
                assertThat(file).hasBinaryContent(whole);
            }
        }
    }

    @Test
    void aDamagedLineIsNamed() throws IOException {
        List<String> lines = Files.readAllLines(file);
        String second = lines.get(1);
        assertDamaged(2, List.of(lines.get(0), "!" + second.substring(1), lines.get(2), lines.get(3)));
        assertDamaged(2, List.of(lines.get(0), "", lines.get(2), lines.get(3)));
        assertDamaged(2, List.of(lines.get(0), "\u00e9" + second.substring(1), lines.get(2), lines.get(3)));
        assertDamaged(2, List.of(lines.get(0), second.substring(4), lines.get(2), lines.get(3)));
        assertDamaged(2, List.of(lines.get(0), lines.get(2), second, lines.get(3)));
        assertDamaged(2, List.of(lines.get(0), lines.get(2), lines.get(3)));
        assertDamaged(3, List.of(lines.get(0), second, second, lines.get(3)));
        assertDamaged(1, lines.subList(1, 4));
    }

    @Test
    void aLinkOfAnotherBranchIsDamage() throws IOException {
        List<String> lines = new ArrayList<>(Files.readAllLines(file));
        room.rollBack(2);
        room.rekeyBy(owner, random);
        lines.set(2, room.link(3).encoded().base64url());

        assertDamaged(4, lines);
    }

    @Test
    void aChainWhoseFirstLineIsDamagedIsStillAmongTheRooms() throws IOException {
        Files.writeString(file, "?\n");
        Files.writeString(directory.resolve(room.id + " copy.links"), "");
        Files.writeString(directory.resolve("team-1.links"), "");

        assertThat(reopened().rooms()).containsExactlyInAnyOrder(room.id, new RoomId("team-1"));
        assertThatExceptionOfType(StateDirectoryException.class)
                .isThrownBy(() -> reopened().find(room.id));
    }

    @Test
    void aFileOfAnotherRoomIsDamage() throws IOException {
        FakeRoom another = FakeRoom.madeBy(owner, random);
        Files.copy(file, directory.resolve(another.id + ".links"));

        assertThatExceptionOfType(StateDirectoryException.class)
                .isThrownBy(() -> reopened().find(another.id))
                .withMessageContaining(another.id + ".links is damaged (line 1");
    }

    @Test
    void aFileThatBecameShorterIsNotWrittenOn() throws IOException {
        byte[] whole = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(whole, whole.length / 2));
        room.rekeyBy(owner, random);

        assertThatExceptionOfType(StateDirectoryException.class)
                .isThrownBy(() -> pins.append(room.links().subList(4, 5), chain(room.links())))
                .withMessageContaining("it has become shorter");
        assertThat(file).hasSize(whole.length / 2);
    }

    @Test
    void chainIsReplacedAtomically() throws IOException {
        byte[] whole = Files.readAllBytes(file);
        List<RoomLink> shorter = room.links().subList(0, 2);
        Path beside = Files.createDirectory(directory.resolve(room.id + ".links.new")); // cannot be written

        assertThatExceptionOfType(StateDirectoryException.class)
                .isThrownBy(() -> pins.replace(shorter, chain(shorter)))
                .withMessageContaining("cannot keep the chain of room " + room.id);
        assertThat(file).hasBinaryContent(whole);
        assertThat(pins.find(room.id).orElseThrow().head().number()).isEqualTo(4);

        Files.delete(beside);
        pins.replace(shorter, chain(shorter));

        assertThat(pins.links(room.id, 1)).isEqualTo(shorter);
        assertThat(reopened().find(room.id).orElseThrow().state())
                .isEqualTo(chain(shorter).state());
        assertThat(beside).doesNotExist();
    }

    @Test
    void aReplacedChainCanBeExtended() {
        List<RoomLink> shorter = List.copyOf(room.links().subList(0, 2));
        pins.replace(shorter, chain(shorter));
        room.rollBack(2);
        room.rekeyBy(owner, random);

        pins.append(room.links().subList(2, 3), chain(room.links()));

        assertThat(reopened().links(room.id, 1)).isEqualTo(room.links());
    }

    private FilePins reopened() {
        return new FilePins(directory, locks);
    }

    private void assertDamaged(int line, List<String> lines) throws IOException {
        Files.write(file, (String.join("\n", lines) + "\n").getBytes(StandardCharsets.UTF_8));

        FilePins damaged = reopened();
        assertThatExceptionOfType(StateDirectoryException.class)
                .isThrownBy(() -> damaged.find(room.id))
                .withMessageStartingWith(file + " is damaged (line " + line + ": ")
                .withMessageContaining("restore it from a backup");
        assertThatExceptionOfType(StateDirectoryException.class) // not only once
                .isThrownBy(() -> damaged.append(room.links(), chain(room.links())));
    }

    /** Verifies the links of the room, beginning with the first. */
    private static PinnedChain chain(List<RoomLink> links) {
        ChainState state = accepted(ChainRules.create(links.get(0)));
        PinnedChain chain = PinnedChain.of(links.subList(0, 1), state);
        for (RoomLink link : links.subList(1, links.size())) {
            state = accepted(ChainRules.next(state, link));
            chain = chain.followedBy(List.of(link), state);
        }
        return chain;
    }

    private static ChainState accepted(LinkOutcome outcome) {
        return ((LinkOutcome.Accepted) outcome).state();
    }

    private void addRandomLinks(int howMany) {
        room.rekeyBy(owner, random); // since bot has left
        for (int i = 1; i < howMany; i++) {
            List<ChainMember> others = room.chain().orElseThrow().members().values().stream()
                    .filter(member -> !member.endpoint().equals(owner.endpoint()))
                    .toList();
            int dice = random.nextInt(3);
            if (dice == 0 || others.isEmpty()) {
                addNamed("member " + i);
            } else if (dice == 1) {
                room.rekeyBy(owner, random);
            } else {
                room.rekeyBy(
                        owner, random, others.get(random.nextInt(others.size())).endpoint());
            }
        }
    }

    private void addNamed(String name) {
        Identity newcomer = Identity.generate(random);
        Epoch epoch = room.epoch();
        RoomSecret secret = RoomSecret.open(room.key(epoch, owner.endpoint()).orElseThrow(), room.id, epoch, owner);
        var keys = Map.of(newcomer.endpoint(), secret.seal(room.id, epoch, owner.endpoint(), newcomer.endpoint()));
        LinkDraft draft = LinkDraft.follow(room.chain().orElseThrow(), owner.endpoint())
                .add(newcomer.endpoint(), MemberRole.MEMBER, new MemberName(name))
                .keys(keys);
        room.add(accepted(draft.sign(Instant.EPOCH, owner::sign)), keys);
    }
}
