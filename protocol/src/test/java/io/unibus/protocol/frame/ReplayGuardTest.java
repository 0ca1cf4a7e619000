package io.unibus.protocol.frame;

import static io.unibus.protocol.frame.FrameAssertions.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.protocol.Epoch;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.chain.TestPeer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class ReplayGuardTest {
    private static final TestPeer ALICE = new TestPeer("alice");
    private static final TestPeer BOB = new TestPeer("bob");

    private final FrameHead head = new FrameHead(1, 0, 0);
    private ReplayGuard guard = new ReplayGuard();

    @Test
    void numberIsAcceptedOnce() throws FrameRefusedException {
        assertThat(accept("s", 1)).isEqualTo(NumberPlace.NEXT);
        assertThat(accept("s", 2)).isEqualTo(NumberPlace.NEXT);
        assertThat(accept("s", 5)).isEqualTo(NumberPlace.AHEAD);
        assertThat(accept("s", 3)).isEqualTo(NumberPlace.LATE);
        assertThat(accept("s", 4)).isEqualTo(NumberPlace.LATE);
        assertThat(accept("s", 6)).isEqualTo(NumberPlace.NEXT);
        for (int number = 1; number <= 6; number++) {
            FrameHeader again = header(ALICE, "s", number, 0);
            assertRefused(FrameRefusal.REPLAYED, () -> guard.accept(again), "Frame " + number + " ");
            assertRefused(FrameRefusal.REPLAYED, () -> guard.requireNew(again));
        }
    }

    @Test
    void checkingRecordsNothing() throws FrameRefusedException {
        FrameHeader header = header(ALICE, "s", 1, 0);
        guard.requireNew(header);
        guard.requireNew(header);
        assertThat(guard.accept(header)).isEqualTo(NumberPlace.NEXT);
    }

    @Test
    void sessionsSendersAndEpochsAreSeparate() throws FrameRefusedException {
        accept("s", 1);
        accept("t", 1);
        guard.accept(header(BOB, "s", 1, 0));
        guard.accept(header(ALICE, "s", 1, 0, 2));
        assertRefused(FrameRefusal.REPLAYED, () -> guard.accept(header(BOB, "s", 1, 0)));
    }

    @Test
    void windowHasOneThousandAndTwentyFourNumbers() throws FrameRefusedException {
        accept("s", 2_000);
        assertThat(accept("s", 2_000 - 1_023)).isEqualTo(NumberPlace.LATE);
        assertRefused(FrameRefusal.NUMBER_TOO_LOW, () -> accept("s", 2_000 - 1_024), "newest is 2000");
        assertRefused(FrameRefusal.NUMBER_TOO_LOW, () -> accept("s", 1));
    }

    @Test
    void greatestNumberIsAccepted() throws FrameRefusedException {
        accept("s", FrameHeader.MAX_NUMBER);
        assertRefused(FrameRefusal.REPLAYED, () -> accept("s", FrameHeader.MAX_NUMBER));
        accept("s", FrameHeader.MAX_NUMBER - 1);
    }

    @Test
    void windowAgreesWithASetOfAllNumbers() throws FrameRefusedException {
        long seed = Long.getLong("unibus.seed", 1);
        System.out.println("random seed " + seed);
        Random random = new Random(seed);
        Set<Long> taken = new HashSet<>();
        long greatest = 0;
        for (int i = 0; i < 200_000; i++) {
            int spread = random.nextInt(1_000) == 0 ? 5_000 : random.nextInt(20) == 0 ? 1_100 : 8;
            long number = Math.max(1, greatest - spread + random.nextInt(2 * spread));
            boolean isNew = number > greatest - 1_024 && !taken.contains(number);
            if (isNew) {
                NumberPlace expected = number == greatest + 1
                        ? NumberPlace.NEXT
                        : number > greatest ? NumberPlace.AHEAD : NumberPlace.LATE;
                assertThat(accept("s", number)).isEqualTo(expected);
                taken.add(number);
            } else {
                FrameRefusal reason = number > greatest - 1_024 ? FrameRefusal.REPLAYED : FrameRefusal.NUMBER_TOO_LOW;
                assertRefused(reason, () -> accept("s", number));
            }
            greatest = Math.max(greatest, number);
        }
    }

    @Test
    void replaysAreRefusedAfterARestart() throws FrameRefusedException {
        accept("s", 7);
        accept("t", 3_000);
        guard.accept(header(BOB, "b", 1, 5));
        restart();
        for (long number : new long[] {1, 6, 7}) {
            assertRefused(FrameRefusal.REPLAYED, () -> accept("s", number));
        }
        assertRefused(FrameRefusal.REPLAYED, () -> accept("t", 3_000));
        assertRefused(FrameRefusal.NUMBER_TOO_LOW, () -> accept("t", 3_000 - 1_024));
        assertThat(accept("s", 8)).isEqualTo(NumberPlace.NEXT);
        assertThat(accept("t", 3_002)).isEqualTo(NumberPlace.AHEAD);
        assertThat(accept("t", 3_001)).isEqualTo(NumberPlace.LATE);
        assertRefused(FrameRefusal.REPLAYED, () -> guard.accept(header(BOB, "b", 1, 5)));
    }

    @Test
    void framesOfAForgottenSessionAreRefused() throws FrameRefusedException {
        for (int session = 0; session <= ReplayGuard.MAX_SESSIONS; session++) {
            guard.accept(header(ALICE, "s" + session, 1, session));
        }
        assertThat(guard.marks().sessions()).hasSize(ReplayGuard.MAX_SESSIONS);
        assertRefused(
                FrameRefusal.SESSION_FORGOTTEN, () -> guard.accept(header(ALICE, "s0", 1, 0)), ALICE.endpoint.nkey());
        assertRefused(FrameRefusal.SESSION_FORGOTTEN, () -> guard.accept(header(ALICE, "new", 1, 0)));
        assertRefused(FrameRefusal.REPLAYED, () -> guard.accept(header(ALICE, "s1", 1, 1)));
        guard.accept(header(ALICE, "s1", 2, 0));
        guard.accept(header(BOB, "new", 1, 0));
        restart();
        assertRefused(FrameRefusal.SESSION_FORGOTTEN, () -> guard.accept(header(ALICE, "s0", 1, 0)));
        assertThat(guard.accept(header(ALICE, "s0", 2, 1))).isEqualTo(NumberPlace.AHEAD);
        assertRefused(FrameRefusal.SESSION_FORGOTTEN, () -> guard.accept(header(ALICE, "s0", 1, 0)));
    }

    /**
     * The guard forgets the session with the oldest latest frame, whenever it began, and never the one of the current
     * frame.
     */
    @Test
    void activeSessionIsKept() throws FrameRefusedException {
        guard.accept(header(ALICE, "long", 1, 0));
        for (int session = 1; session < 100; session++) {
            guard.accept(header(ALICE, "s" + session, 1, 10L * session));
            guard.accept(header(ALICE, "long", session + 1, 10L * session));
        }
        assertThat(guard.accept(header(ALICE, "long", 101, 2_000))).isEqualTo(NumberPlace.NEXT);
        assertRefused(FrameRefusal.REPLAYED, () -> guard.accept(header(ALICE, "long", 50, 2_000)));
        assertThat(guard.marks().sessions()).hasSize(ReplayGuard.MAX_SESSIONS);
        assertThat(guard.marks().forgotten()).hasSize(1);
    }

    /** The session belongs to a process whose clock is behind those of 32 others. */
    @Test
    void sessionThatBeginsIsKeptThoughItsTimeIsTheEarliest() throws FrameRefusedException {
        for (int session = 0; session < ReplayGuard.MAX_SESSIONS; session++) {
            guard.accept(header(ALICE, "s" + session, 1, 100 + session));
        }
        guard.accept(header(ALICE, "behind", 1, 50));
        assertThat(guard.accept(header(ALICE, "behind", 2, 50))).isEqualTo(NumberPlace.NEXT);
    }

    @Test
    void noFrameIsAcceptedTwiceAfterForgetting() throws FrameRefusedException {
        Random random = new Random(20_261_128);
        Set<FrameHeader> taken = new HashSet<>();
        for (int i = 0; i < 20_000; i++) {
            FrameHeader header = header(ALICE, "s" + random.nextInt(60), 1 + random.nextInt(40), random.nextInt(50));
            try {
                guard.accept(header);
                assertThat(taken.add(header)).isTrue();
            } catch (FrameRefusedException e) {
                assertThat(e.reason())
                        .isIn(FrameRefusal.REPLAYED, FrameRefusal.SESSION_FORGOTTEN, FrameRefusal.NUMBER_TOO_LOW);
            }
            if (random.nextInt(500) == 0) {
                restart();
            }
        }
    }

    @Test
    void epochsThatAreOverAreForgotten() throws FrameRefusedException {
        for (long epoch = 1; epoch <= 3; epoch++) {
            guard.accept(header(ALICE, "s", 1, 0, epoch));
        }
        guard.forgetBefore(new Epoch(3));
        assertThat(guard.marks().sessions()).singleElement().satisfies(mark -> {
            assertThat(mark.epoch()).isEqualTo(new Epoch(3));
            assertThat(mark.sender()).isEqualTo(ALICE.endpoint);
            assertThat(mark.greatest()).isEqualTo(1);
        });
    }

    @Test
    void marksAreReadAsTheyAreWritten() throws FrameRefusedException {
        for (int session = 0; session < 40; session++) {
            guard.accept(header(ALICE, "s" + session, 1 + session, session));
            guard.accept(header(BOB, "s" + session, 1, session, 2));
        }
        ReplayMarks marks = guard.marks();
        assertThat(marks.sessions()).hasSize(64);
        assertThat(marks.forgotten()).hasSize(2);
        assertThat(ReplayMarks.decode(marks.encode())).isEqualTo(marks);
        assertThat(ReplayMarks.decode(new ReplayGuard().marks().encode()).sessions())
                .isEmpty();
    }

    @Test
    void damagedMarksAreMalformed() throws FrameRefusedException {
        accept("s", 1);
        byte[] marks = guard.marks().encode();
        assertThat(marks).hasSize(2 + 22 + 2 + 72);
        for (int length = 0; length < marks.length; length++) {
            if (length != 24) {
                byte[] truncated = Arrays.copyOf(marks, length);
                assertMalformed(truncated, "replay-marks");
            }
        }
        byte[] newer = marks.clone();
        newer[23] = '2';
        assertMalformed(newer, "newer unibus");
        assertMalformed(with(marks, 0, 23), "label");
        assertMalformed(with(marks, 5, 'X'), "label");
        assertMalformed(with(marks, 26, 0xff), "epoch");
        assertMalformed(with(marks, 26 + 56, 0xff), "number");
        assertMalformed(with(marks, 26 + 64, 0xff), "time");
        byte[] between = Arrays.copyOf(marks, marks.length - 1);
        between[25] = 71;
        assertMalformed(between, "71 bytes");
    }

    private static void assertMalformed(byte[] marks, String part) {
        assertThatThrownBy(() -> ReplayMarks.decode(marks))
                .isInstanceOf(MalformedException.class)
                .hasMessageContaining(part);
    }

    private static byte[] with(byte[] bytes, int at, int value) {
        byte[] changed = bytes.clone();
        changed[at] = (byte) value;
        return changed;
    }

    private void restart() {
        guard = ReplayGuard.restore(ReplayMarks.decode(guard.marks().encode()));
    }

    private NumberPlace accept(String session, long number) throws FrameRefusedException {
        return guard.accept(header(ALICE, session, number, 0));
    }

    private FrameHeader header(TestPeer sender, String session, long number, long second) {
        return header(sender, session, number, second, 1);
    }

    private FrameHeader header(TestPeer sender, String session, long number, long second, long epoch) {
        FrameSession id = FrameSession.of(Arrays.copyOf(TestPeer.bytes(session), FrameSession.BYTES));
        return new FrameHeader(
                FrameKind.MESSAGES,
                new Epoch(epoch),
                sender.endpoint,
                id,
                number,
                0,
                FrameRoom.BEGIN.plusSeconds(second),
                head);
    }
}
