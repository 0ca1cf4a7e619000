package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.unibus.client.internal.state.MessagePosition;
import io.unibus.client.internal.state.PositionStore;
import io.unibus.client.internal.state.RoomMarks;
import io.unibus.client.internal.state.RoomMemory;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.Epoch;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.frame.FrameSession;
import io.unibus.protocol.frame.ReplayMarks;
import io.unibus.protocol.frame.ReplayMarks.SessionMark;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FileRoomMemoryTest {
    private static final RoomId ROOM = new RoomId("build-room");
    private static final RoomId OTHER = new RoomId("other-room");

    @TempDir
    private Path directory;

    private final List<StateDirectory> users = new ArrayList<>();
    private final SeededRandom random = SeededRandom.fresh();
    private final Endpoint sender = Identity.generate(random).endpoint();

    @AfterEach
    void closeUsers() {
        users.forEach(StateDirectory::close);
    }

    /** Returns the memory of one more user of the directory. */
    private RoomMemory memory() {
        users.add(StateDirectory.open(directory, Duration.ZERO));
        return users.get(users.size() - 1).memory();
    }

    @Test
    void joinedRoomsAreRemembered() {
        assertThat(memory().joined()).isEmpty();
        memory().join(ROOM);
        memory().join(OTHER);
        memory().join(ROOM);
        assertThat(memory().joined()).containsExactly(ROOM, OTHER);

        memory().leave(ROOM);

        assertThat(memory().joined()).containsExactly(OTHER);
    }

    @Test
    void marksAreRemembered() {
        RoomMarks marks = new RoomMarks(42, new ReplayMarks(List.of(), List.of()));
        assertThat(memory().marks(ROOM)).isEmpty();

        memory().saveMarks(ROOM, marks);

        assertThat(memory().marks(ROOM)).contains(marks);
        assertThat(memory().marks(OTHER)).isEmpty();
    }

    @Test
    void placesOfReadersAreRememberedByName() {
        try (PositionStore billing = memory().positions(ROOM, "billing");
                PositionStore other = memory().positions(ROOM, "other")) {
            billing.write(new MessagePosition(5, 1));
            assertThat(other.read()).isEmpty();
        }
        try (PositionStore billing = memory().positions(ROOM, "billing")) {
            assertThat(billing.read()).contains(new MessagePosition(5, 1));
        }
    }

    @Test
    void marksAreRememberedForEachReader() {
        RoomMarks marks = new RoomMarks(42, new ReplayMarks(List.of(), List.of()));
        try (PositionStore billing = memory().positions(ROOM, "billing")) {
            assertThat(billing.marks()).isEmpty();
            billing.writeMarks(marks);
        }
        try (PositionStore billing = memory().positions(ROOM, "billing");
                PositionStore other = memory().positions(ROOM, "other")) {
            assertThat(billing.marks()).contains(marks);
            assertThat(other.marks()).isEmpty();
        }
        assertThat(memory().marks(ROOM)).isEmpty();
    }

    @Test
    void damageIsReported() throws IOException {
        Files.writeString(directory.resolve("joined"), "not a room id!\n");
        assertThatExceptionOfType(StateDirectoryException.class)
                .isThrownBy(() -> memory().joined())
                .withMessageContaining("joined is damaged");
    }

    @Test
    void marksThatALossOfPowerDamagedCountAsMissing() throws IOException {
        RoomMemory memory = memory();
        RoomMarks marks = marks(0, mark(1, 5));
        for (byte[] bytes : new byte[][] {{}, {1, 2, 3}, new byte[20], Arrays.copyOf(marks.encode(), 50)}) {
            Files.write(directory.resolve("rooms/build-room.marks"), bytes);
            Files.write(directory.resolve("rooms/build-room.billing.marks"), bytes);
            try (PositionStore billing = memory.positions(ROOM, "billing")) {
                assertThat(billing.marks()).isEmpty();
            }
            assertThat(memory.marks(ROOM)).isEmpty();
            memory.saveMarks(ROOM, marks);
            assertThat(memory().marks(ROOM)).contains(marks);
        }
    }

    @Test
    void joinThatALossOfPowerInterruptedIsIgnored() throws IOException {
        for (String rest : List.of("other-r", "\0\0\0\0", "\0\0\0\0oom\n")) {
            Files.writeString(directory.resolve("joined"), "build-room\n" + rest);
            assertThat(memory().joined()).containsExactly(ROOM);

            memory().join(OTHER);

            assertThat(directory.resolve("joined")).content().isEqualTo("build-room\nother-room\n");
        }
    }

    @Test
    void marksOfTwoUsersAreMergedUntilTheyForgetThem() {
        RoomMemory first = memory();
        RoomMemory second = memory();
        first.saveMarks(ROOM, marks(0, mark(1, 9), mark(2, 1)));
        second.saveMarks(ROOM, marks(0, mark(1, 4), mark(3, 7)));
        second.saveMarks(ROOM, marks(0, mark(1, 5), mark(3, 8)));
        assertThat(storedSessions()).containsExactlyInAnyOrder(mark(1, 9), mark(2, 1), mark(3, 8));

        first.saveMarks(ROOM, marks(0, mark(1, 9)));

        assertThat(storedSessions()).containsExactlyInAnyOrder(mark(1, 9), mark(3, 8));
    }

    @Test
    void marksOfAHistoryAreThoseOfTheLatestPositionUnlessItWentBack() {
        RoomMemory ahead = memory();
        RoomMemory behind = memory();
        ahead.saveMarks(ROOM, marks(20, mark(1, 20)));
        behind.saveMarks(ROOM, marks(10, mark(1, 10)));
        assertThat(memory().marks(ROOM)).contains(marks(20, mark(1, 20)));

        behind.saveMarks(ROOM, marks(3, mark(1, 3)));

        assertThat(memory().marks(ROOM)).contains(marks(3, mark(1, 3)));
    }

    @Test
    void nameOfAReaderBelongsToOneUserUntilItsLastUseEnds() {
        RoomMemory first = memory();
        RoomMemory second = memory();
        PositionStore subscription = first.positions(ROOM, "billing");
        PositionStore history = first.positions(ROOM, "billing");
        history.close();
        history.close();

        assertThatExceptionOfType(StateDirectoryException.class)
                .isThrownBy(() -> second.positions(ROOM, "billing"))
                .withMessageStartingWith("the saved position billing of room build-room is in use")
                .matches(StateDirectoryException::isInUse);
        second.positions(OTHER, "billing").close();

        subscription.close();
        second.positions(ROOM, "billing").close();
    }

    private List<SessionMark> storedSessions() {
        return memory().marks(ROOM).orElseThrow().replays().sessions();
    }

    private static RoomMarks marks(long position, SessionMark... sessions) {
        return new RoomMarks(position, new ReplayMarks(List.of(sessions), List.of()));
    }

    private SessionMark mark(int session, long greatest) {
        byte[] id = new byte[FrameSession.BYTES];
        id[0] = (byte) session;
        return new SessionMark(Epoch.FIRST, sender, FrameSession.of(id), greatest, Instant.ofEpochSecond(greatest));
    }
}
