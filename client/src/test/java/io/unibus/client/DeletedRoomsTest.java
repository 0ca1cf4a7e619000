package io.unibus.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.internal.state.DeletedRooms;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.RoomPolicy;
import io.unibus.protocol.Subject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a state directory keeps of deleted rooms, and what a node can do with them. */
final class DeletedRoomsTest {
    private static final Subject SUBJECT = new Subject("task");
    private static final RoomPolicy OPEN = new RoomPolicy(false);

    private final Identity owner = Identity.generate(SeededRandom.fresh());

    private Path directory;
    private FakeNode node;
    private StateDirectory state;
    private Rooms rooms;
    private RoomId id;
    private FakeRoom backup;

    @BeforeEach
    void start(@TempDir Path parent) throws IOException {
        directory = parent.resolve("state");
        node = FakeNode.start();
        open();
        id = rooms.create(Optional.of(SUBJECT), RoomPolicy.DEFAULT).roomId();
        state.memory().join(id);
        state.memory().positions(id, "reader").close();
        backup = node.room(id);
    }

    @AfterEach
    void stop() {
        state.close();
        node.close();
    }

    private void open() {
        state = StateDirectory.open(directory, Duration.ZERO);
        rooms = new Rooms(ControlPlaneClient.of(node.url(), owner), owner, state);
    }

    private void deleteManyMoreAndRestart() {
        for (int i = 0; i < DeletedRooms.KEPT + DeletedRooms.BATCH; i++) {
            rooms.delete(rooms.create(Optional.empty(), OPEN).roomId());
        }
        state.close();
        open();
    }

    @Test
    void freedRoomIsRefusedUntilItsTombstoneIsRemoved() throws IOException {
        rooms.delete(id);
        deleteManyMoreAndRestart();
        assertThat(directory.resolve("rooms")).isEmptyDirectory();
        assertThat(state.memory().joined()).isEmpty();

        node.add(backup);

        String place = rooms.chains().deleted().placeOf(id);
        assertThatThrownBy(() -> rooms.verify(id)).hasMessageContaining(place);
        assertThatThrownBy(() -> rooms.rekey(id)).hasMessageContaining(place);
        assertThatThrownBy(() -> rooms.chains().preview(id, owner.endpoint(), Optional.empty()))
                .hasMessageContaining(place);
        assertThatThrownBy(() -> rooms.chains().readWhole(id, new ArrayList<>()))
                .hasMessageContaining(place);
        assertThat(rooms.chains().isKnownOrAwaited(id)).isTrue();
        Files.writeString(Path.of(place), "");
        assertThat(rooms.verify(id)).isPresent();
    }

    @Test
    void subjectOfAFreedRoomLeadsOnlyToALaterRoomOfItsCreator() {
        rooms.delete(id);
        deleteManyMoreAndRestart();

        RoomId plain = rooms.create(Optional.of(SUBJECT), OPEN).roomId();
        assertThatExceptionOfType(AmbiguousRoomException.class).isThrownBy(() -> rooms.find("task"));

        rooms.delete(plain);
        RoomId later = rooms.create(Optional.of(SUBJECT), RoomPolicy.DEFAULT).roomId();
        assertThat(rooms.find("task")).isEqualTo(later);
    }

    @Test
    void roomThatOnlyTheNodeCallsDeletedKeepsItsChain() {
        ControlPlaneClient.of(node.url(), owner).deleteRoom(id);
        assertThatExceptionOfType(ProblemException.class).isThrownBy(() -> rooms.verify(id));

        deleteManyMoreAndRestart();

        assertThat(state.pins().find(id)).isPresent();
    }

    @Test
    void programWithoutAListenerIsWarnedOfTheEndOfARoom() {
        Logger log = Logger.getLogger(UnibusClient.class.getName());
        List<Level> levels = new ArrayList<>();
        log.setFilter(record -> record.getMessage().contains("onRoomLeft") && levels.add(record.getLevel()));
        try {
            ClientListener.LOGGING.onRoomLeft(id);
        } finally {
            log.setFilter(null);
        }
        assertThat(levels).contains(Level.WARNING);
    }

    @Test
    void roomThatIsRestoredSoonKeepsItsState() {
        rooms.delete(id);
        node.add(backup);

        deleteManyMoreAndRestart();

        assertThat(state.pins().find(id)).isPresent();
        assertThat(directory.resolve("rooms/" + id + ".reader.position")).exists();
    }
}
