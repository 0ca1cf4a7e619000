package io.unibus.protocol.frame;

import static io.unibus.protocol.frame.FrameAssertions.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.protocol.Epoch;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.chain.TestPeer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class FrameReceiverTest {
    private static final TestPeer ALICE = new TestPeer("alice");
    private static final TestPeer BOB = new TestPeer("bob");
    private static final TestPeer CAROL = new TestPeer("carol");
    private static final Instant NOW = FrameRoom.BEGIN;
    private static final long REKEYED = Duration.ofHours(1).toNanos();
    private static final long MINUTE = Duration.ofSeconds(60).toNanos();
    private static final Epoch TWO = new Epoch(2);

    /** A room with the owners Alice and Bob, and Carol. */
    private final FrameRoom room = FrameRoom.create(ALICE, "receiver")
            .invite(ALICE, BOB, MemberRole.OWNER)
            .invite(ALICE, CAROL, MemberRole.MEMBER);

    private final KnownChain chain = room.known();
    private final AtomicInteger derivations = new AtomicInteger();
    private final EpochProgress missed = new EpochProgress(Optional.empty());
    private final FrameReceiver receiver = newReceiver(new ReplayGuard());

    @Test
    void framesOfMembersAreAccepted() throws FrameRefusedException {
        try (FrameSealer sealer = room.sealer(CAROL)) {
            for (int number = 1; number <= 3; number++) {
                SealedFrame sealed = sealer.seal(List.of(FrameMessage.ofText("hello " + number)), NOW, room.state());
                ReceivedFrame received = receiver.receive(SealedFrame.parse(sealed.array()), NOW, 0);
                assertThat(received.header()).isEqualTo(sealed.header());
                assertThat(received.messages()).containsExactly(FrameMessage.ofText("hello " + number));
                assertThat(received.place()).isEqualTo(NumberPlace.NEXT);
            }
        }
        assertThat(derivations).hasValue(1);
    }

    @Test
    void missingFramesShowInThePlaceOfTheNext() throws FrameRefusedException {
        assertThat(receive(new ForgedFrame(room, ALICE).number(3)).place()).isEqualTo(NumberPlace.AHEAD);
        assertThat(receive(new ForgedFrame(room, ALICE).number(2)).place()).isEqualTo(NumberPlace.LATE);
    }

    @Test
    void replayIsRefusedAlsoAcrossARestart() throws FrameRefusedException {
        ReplayGuard guard = new ReplayGuard();
        SealedFrame sealed = new ForgedFrame(room, ALICE).sealed();
        try (FrameReceiver before = newReceiver(guard)) {
            before.receive(sealed, NOW, 0);
            assertRefused(FrameRefusal.REPLAYED, () -> before.receive(sealed, NOW, 0));
        }
        ReplayMarks marks = ReplayMarks.decode(guard.marks().encode());
        try (FrameReceiver after = newReceiver(ReplayGuard.restore(marks))) {
            assertRefused(FrameRefusal.REPLAYED, () -> after.receive(sealed, NOW, 0));
        }
    }

    /** A frame without a valid signature must not use up the number of the real one. */
    @Test
    void forgeryUsesNoNumber() throws FrameRefusedException {
        ForgedFrame frame = new ForgedFrame(room, ALICE);
        byte[] changed = frame.bytes();
        changed[changed.length - 1] ^= 1;
        SealedFrame damaged = SealedFrame.parse(changed);
        assertRefused(FrameRefusal.DOES_NOT_OPEN, () -> receiver.receive(damaged, NOW, 0));
        assertRefused(FrameRefusal.SIGNATURE_WRONG, () -> receive(new ForgedFrame(room, ALICE).signedBy(BOB)));
        assertThat(receive(frame).place()).isEqualTo(NumberPlace.NEXT);
    }

    @Test
    void replayCostsNoCryptography() throws FrameRefusedException {
        receive(new ForgedFrame(room, ALICE));
        byte[] changed = new ForgedFrame(room, ALICE).bytes();
        changed[changed.length - 1] ^= 1;
        SealedFrame sealed = SealedFrame.parse(changed);
        assertRefused(FrameRefusal.REPLAYED, () -> receiver.receive(sealed, NOW, 0));
    }

    @Test
    void timeCountsOnlyWithoutHistory() throws FrameRefusedException {
        SealedFrame old = new ForgedFrame(room, ALICE).at(NOW.minusSeconds(301)).sealed();
        SealedFrame ahead =
                new ForgedFrame(room, ALICE).number(2).at(NOW.plusSeconds(301)).sealed();
        assertRefused(FrameRefusal.TOO_OLD, () -> receiver.receive(old, NOW, 0));
        assertRefused(FrameRefusal.CLOCK_AHEAD, () -> receiver.receive(ahead, NOW, 0));
        assertThat(receiver.receiveStored(old, missed).place()).isEqualTo(NumberPlace.NEXT);
        assertThat(receiver.receiveStored(ahead, missed).place()).isEqualTo(NumberPlace.NEXT);
    }

    @Test
    void newerHeadIsUnknownUntilItsLinkIsThere() throws FrameRefusedException {
        room.rekey(ALICE);
        SealedFrame sealed = new ForgedFrame(room, ALICE).sealed();
        assertRefused(FrameRefusal.HEAD_UNKNOWN, () -> receiver.receive(sealed, NOW, 0), "link 4", "fetch links");
        chain.append(room.state(), 0);
        assertThat(receiver.receive(sealed, NOW, 0).header().epoch()).isEqualTo(TWO);
    }

    @Test
    void previousEpochCountsForAMinute() throws FrameRefusedException {
        ForgedFrame late = new ForgedFrame(room, BOB);
        rekey();
        assertThat(receiver.receive(late.sealed(), NOW, REKEYED + MINUTE).place())
                .isEqualTo(NumberPlace.NEXT);
        late.number(2);
        assertRefused(FrameRefusal.EPOCH_OVER, () -> receiver.receive(late.sealed(), NOW, REKEYED + MINUTE + 1));
    }

    @Test
    void storedFrameIsAcceptedHoweverManyRekeysItsReaderKnows() throws FrameRefusedException {
        ForgedFrame early = new ForgedFrame(room, BOB);
        rekey();
        rekey();
        assertThat(receiver.receiveStored(early.sealed(), missed).place()).isEqualTo(NumberPlace.NEXT);
        receiver.receiveStored(new ForgedFrame(room, ALICE).sealed(), missed);
        early.number(2);
        assertRefused(FrameRefusal.EPOCH_OVER, () -> receiver.receiveStored(early.sealed(), missed));
    }

    @Test
    void epochBeforeThePreviousIsOver() {
        ForgedFrame late = new ForgedFrame(room, BOB);
        rekey();
        rekey();
        assertRefused(FrameRefusal.EPOCH_OVER, () -> receiver.receive(late.sealed(), NOW, REKEYED));
    }

    @Test
    void headBelongsToTheEpoch() {
        FrameHead first = FrameHead.of(room.state().head());
        ForgedFrame oldKey = new ForgedFrame(room, BOB);
        rekey();
        assertRefused(
                FrameRefusal.HEAD_OF_OTHER_EPOCH,
                () -> receive(oldKey.naming(FrameHead.of(room.state().head()))));
        assertRefused(FrameRefusal.HEAD_OF_OTHER_EPOCH, () -> receive(new ForgedFrame(room, BOB).naming(first)));
    }

    @Test
    void nonMemberWithTheKeyIsRefused() {
        TestPeer mallory = new TestPeer("mallory");
        assertRefused(FrameRefusal.SENDER_NOT_MEMBER, () -> receive(new ForgedFrame(room, mallory)));
        assertRefused(
                FrameRefusal.SENDER_NOT_MEMBER,
                () -> receive(new ForgedFrame(room, CAROL)
                        .naming(FrameHead.of(room.state(2).head()))));
    }

    /** The frame is within the 60 s and names an earlier link, so only the receiver's newer chain can refuse it. */
    @Test
    void removedMemberIsRefused() throws FrameRefusedException {
        ForgedFrame carols = new ForgedFrame(room, CAROL);
        ForgedFrame bobs = new ForgedFrame(room, BOB);
        room.rekey(ALICE, CAROL);
        chain.append(room.state(), REKEYED);
        assertRefused(FrameRefusal.SENDER_REMOVED, () -> receiver.receive(carols.sealed(), NOW, REKEYED));
        assertRefused(FrameRefusal.SENDER_REMOVED, () -> receiver.receiveStored(carols.sealed(), missed));
        assertThat(receiver.receive(bobs.sealed(), NOW, REKEYED).place()).isEqualTo(NumberPlace.NEXT);
    }

    @Test
    void formerMemberIsRefusedInTheSameEpoch() {
        ForgedFrame carols = new ForgedFrame(room, CAROL);
        room.remove(CAROL, CAROL);
        chain.append(room.state(), REKEYED);
        assertRefused(FrameRefusal.SENDER_REMOVED, () -> receive(carols));
        assertRefused(
                FrameRefusal.SENDER_NOT_MEMBER,
                () -> receive(carols.naming(FrameHead.of(room.state().head()))));
    }

    @Test
    void frameFromAnotherBranchShowsTheFork() {
        FrameRoom there = room.fork().invite(ALICE, new TestPeer("dave"), MemberRole.MEMBER);
        room.invite(BOB, new TestPeer("erin"), MemberRole.MEMBER);
        chain.append(room.state(), 0);
        assertRefused(
                FrameRefusal.FORK,
                () -> receive(new ForgedFrame(there, ALICE)),
                ALICE.endpoint.nkey(),
                there.state().head().hash().hex().substring(0, 32),
                room.state().head().hash().hex().substring(0, 32));
        assertRefused(FrameRefusal.FORK, () -> receive(new ForgedFrame(there, new TestPeer("dave"))));
    }

    @Test
    void unsignedLinkIsNoFork() throws FrameRefusedException {
        FrameHead other = new FrameHead(3, 1, 2);
        assertRefused(
                FrameRefusal.SIGNATURE_WRONG,
                () -> receive(new ForgedFrame(room, ALICE).naming(other).signedBy(BOB)));
        byte[] bytes = new ForgedFrame(room, ALICE).naming(other).bytes();
        bytes[bytes.length - 1] ^= 1;
        SealedFrame damaged = SealedFrame.parse(bytes);
        assertRefused(FrameRefusal.HEAD_DIFFERS, () -> receiver.receive(damaged, NOW, 0), "unibus room verify");
    }

    /** The key is salted with the link that began the epoch, so a frame from a branch that began there never opens. */
    @Test
    void frameFromABranchWithAnotherKeyDiffersInItsHead() {
        FrameRoom there = room.fork().rekey(BOB);
        rekey();
        assertRefused(FrameRefusal.HEAD_DIFFERS, () -> receive(new ForgedFrame(there, BOB)));
        room.rekey(ALICE);
        chain.append(room.state(), REKEYED);
        FrameRoom farther = there.rekey(BOB).rekey(BOB);
        assertRefused(FrameRefusal.HEAD_UNKNOWN, () -> receive(new ForgedFrame(farther, BOB)));
    }

    @Test
    void withoutTheKeyNothingOpens() {
        try (FrameReceiver without = new FrameReceiver(chain, epoch -> Optional.empty(), new ReplayGuard())) {
            SealedFrame sealed = new ForgedFrame(room, ALICE).sealed();
            assertRefused(FrameRefusal.KEY_MISSING, () -> without.receive(sealed, NOW, 0), "epoch 1");
            SealedFrame forked =
                    new ForgedFrame(room, ALICE).naming(new FrameHead(3, 1, 2)).sealed();
            assertRefused(FrameRefusal.HEAD_DIFFERS, () -> without.receive(forked, NOW, 0));
        }
    }

    @Test
    void pastFramesAreAcceptedInOrder() throws FrameRefusedException {
        SealedFrame first = new ForgedFrame(room, CAROL).sealed();
        SealedFrame late = new ForgedFrame(room, CAROL).number(2).sealed();
        SealedFrame tooLate = new ForgedFrame(room, CAROL).number(3).sealed();
        room.rekey(ALICE, CAROL);
        chain.append(room.state(), REKEYED);
        SealedFrame second = new ForgedFrame(room, BOB).at(NOW.plusSeconds(100)).sealed();
        SealedFrame third =
                new ForgedFrame(room, BOB).number(2).at(NOW.plusSeconds(161)).sealed();
        EpochProgress progress = new EpochProgress(Optional.empty());
        for (SealedFrame frame : List.of(first, second, late, third)) {
            receiver.receivePast(frame, progress);
        }
        assertRefused(FrameRefusal.EPOCH_OVER, () -> receiver.receivePast(tooLate, progress));
        assertRefused(FrameRefusal.REPLAYED, () -> receiver.receivePast(third, progress));
        SealedFrame none = new ForgedFrame(room, CAROL).number(3).sealed();
        assertRefused(FrameRefusal.SENDER_NOT_MEMBER, () -> receiver.receivePast(none, progress));
    }

    /** A refused frame does not advance the epoch. */
    @Test
    void forgeryDoesNotEndAnEpochOfThePast() throws FrameRefusedException {
        SealedFrame first = new ForgedFrame(room, BOB).sealed();
        rekey();
        rekey();
        EpochProgress progress = new EpochProgress(Optional.empty());
        SealedFrame forged = new ForgedFrame(room, BOB).signedBy(CAROL).sealed();
        assertRefused(FrameRefusal.SIGNATURE_WRONG, () -> receiver.receivePast(forged, progress));
        assertThat(receiver.receivePast(first, progress).place()).isEqualTo(NumberPlace.NEXT);
    }

    @Test
    void numbersOfEpochsThatAreOverAreForgotten() throws FrameRefusedException {
        ReplayGuard guard = new ReplayGuard();
        try (FrameReceiver own = newReceiver(guard)) {
            own.receive(new ForgedFrame(room, ALICE).sealed(), NOW, 0);
            rekey();
            own.receive(new ForgedFrame(room, ALICE).sealed(), NOW, REKEYED);
            assertThat(guard.marks().sessions()).hasSize(2);
            rekey();
            own.receive(new ForgedFrame(room, ALICE).sealed(), NOW, REKEYED);
            assertThat(guard.marks().sessions())
                    .extracting(mark -> mark.epoch().number())
                    .containsExactlyInAnyOrder(2L, 3L);
            own.forgetBefore(new Epoch(3));
            assertThat(guard.marks().sessions()).hasSize(1);
        }
        ReplayGuard ofPast = new ReplayGuard();
        EpochProgress progress = new EpochProgress(Optional.empty());
        try (FrameReceiver past = newReceiver(ofPast)) {
            for (long epoch = 1; epoch <= 3; epoch++) {
                Epoch each = new Epoch(epoch);
                ForgedFrame frame = new ForgedFrame(room, each, ALICE)
                        .naming(FrameHead.of(room.epochLink(each).place()));
                past.receivePast(frame.sealed(), progress);
            }
            assertThat(ofPast.marks().sessions()).hasSize(2);
        }
    }

    @Test
    void openersAreBoundedAndThoseLastHeardAreKept() throws FrameRefusedException {
        receive(new ForgedFrame(room, ALICE).session("kept"));
        for (int session = 0; session < 1_100; session++) {
            receive(new ForgedFrame(room, ALICE).session("s" + session).at(NOW.plusMillis(session)));
            if (session % 100 == 0) {
                receive(new ForgedFrame(room, ALICE)
                        .session("kept")
                        .number(2 + session / 100)
                        .at(NOW.plusMillis(session)));
            }
        }
        receive(new ForgedFrame(room, ALICE).session("kept").number(20).at(NOW.plusSeconds(2)));
        assertThat(derivations).hasValue(1_101);
        receive(new ForgedFrame(room, ALICE).session("s1099").number(2).at(NOW.plusSeconds(2)));
        assertThat(derivations).hasValue(1_101);
        receive(new ForgedFrame(room, ALICE).session("s0").number(2).at(NOW.plusSeconds(2)));
        assertThat(derivations).hasValue(1_102);
    }

    @Test
    void failedFramesCacheNoOpener() throws FrameRefusedException {
        receive(new ForgedFrame(room, ALICE).session("kept"));
        for (int session = 0; session < 1_100; session++) {
            ForgedFrame forged =
                    new ForgedFrame(room, ALICE).session("s" + session).signedBy(text -> new byte[64]);
            assertRefused(FrameRefusal.SIGNATURE_WRONG, () -> receive(forged));
        }
        int before = derivations.get();
        receive(new ForgedFrame(room, ALICE).session("kept").number(2));
        assertThat(derivations).hasValue(before);
    }

    @Test
    void openingAheadChangesNoDecision() throws FrameRefusedException {
        List<SealedFrame> frames = new ArrayList<>();
        for (int number = 1; number <= 100; number++) {
            ForgedFrame frame = new ForgedFrame(room, ALICE).number(number == 20 ? 19 : number);
            frames.add((number == 40 ? frame.signedBy(BOB) : frame).sealed());
        }
        receiver.openAhead(frames);
        int before = derivations.get();
        for (int number = 1; number <= 100; number++) {
            SealedFrame frame = frames.get(number - 1);
            if (number == 20 || number == 40) {
                assertRefused(
                        number == 20 ? FrameRefusal.REPLAYED : FrameRefusal.SIGNATURE_WRONG,
                        () -> receiver.receivePast(frame, missed));
            } else {
                assertThat(receiver.receivePast(frame, missed).header()).isEqualTo(frame.header());
            }
            if (number < 40) {
                assertThat(derivations)
                        .as("frames that were opened ahead need no key")
                        .hasValue(before);
            }
        }
    }

    private void rekey() {
        room.rekey(ALICE);
        chain.append(room.state(), REKEYED);
    }

    private ReceivedFrame receive(ForgedFrame frame) throws FrameRefusedException {
        return receiver.receive(frame.sealed(), NOW, REKEYED);
    }

    private FrameReceiver newReceiver(ReplayGuard guard) {
        FrameKeySource counted = epoch -> {
            derivations.incrementAndGet();
            return room.keyOf(epoch);
        };
        return new FrameReceiver(chain, counted, guard);
    }
}
