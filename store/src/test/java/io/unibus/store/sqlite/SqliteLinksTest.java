package io.unibus.store.sqlite;

import static io.unibus.store.LinkFixtures.linked;
import static io.unibus.store.StoreFixtures.NOW;
import static io.unibus.store.StoreFixtures.done;
import static io.unibus.store.StoreFixtures.encryptedRoom;
import static io.unibus.store.StoreFixtures.endpoint;
import static io.unibus.store.StoreFixtures.invitation;
import static io.unibus.store.StoreFixtures.rekey;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.chain.RoomLink;
import io.unibus.store.RoomState;
import io.unibus.store.errors.StoreUnusableException;
import io.unibus.store.snapshot.ProgressListener;
import io.unibus.store.snapshot.SnapshotManifest;
import io.unibus.testsupport.HangLimit;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests links in the database itself. The contract suite tests the behaviour that all stores have in common. */
final class SqliteLinksTest {
    private static final RoomId ROOM = new RoomId("room-1");

    @TempDir
    private Path directory;

    private Path file;

    @BeforeEach
    void nameFile() {
        file = directory.resolve("unibus.db");
    }

    @Test
    void linksCannotBeChangedByHand() {
        fill(2);
        assertThatThrownBy(() -> sql("UPDATE links SET link = x'00'")).hasMessageContaining("a link never changes");
        assertThatThrownBy(() -> sql("INSERT INTO links (room_id, number, link) VALUES ('room-1', 2, x'00')"))
                .hasMessageContaining("UNIQUE");
    }

    @Test
    void headHasBothPartsOrNone() {
        fill(2);
        assertThatThrownBy(() -> sql("UPDATE rooms SET head_number = NULL")).hasMessageContaining("CHECK");
        assertThatThrownBy(() -> sql("UPDATE rooms SET head_hash = NULL")).hasMessageContaining("CHECK");
        assertThatThrownBy(() -> sql("UPDATE rooms SET head_hash = x'00'")).hasMessageContaining("CHECK");
        assertThatThrownBy(() -> sql("UPDATE rooms SET head_number = 0")).hasMessageContaining("CHECK");
    }

    @Test
    void linkThatDoesNotFitTheChainIsNotReturned() throws SQLException {
        fill(3);
        sql("UPDATE rooms SET head_hash = zeroblob(32)");
        try (SqliteStore store = SqliteStore.open(file, HangLimit.DURATION)) {
            assertThat(store.links(ROOM, 1, 2)).hasSize(2);
            assertUnusable(store, 3, "link 3 of room room-1, whose chain has 3, cannot be read: its hash does not fit");
        }
        sql("UPDATE rooms SET head_number = 4");
        try (SqliteStore store = SqliteStore.open(file, HangLimit.DURATION)) {
            assertUnusable(store, 3, "link 4 of room room-1, whose chain has 4, cannot be read: it is missing");
        }
        sql("DELETE FROM links WHERE number = 2");
        try (SqliteStore store = SqliteStore.open(file, HangLimit.DURATION)) {
            assertUnusable(
                    store,
                    1,
                    "link 2 of room room-1, whose chain has 4, cannot be read: another link is stored there: ");
        }
        sql("INSERT INTO links (room_id, number, link) VALUES ('room-1', 2, x'00')");
        try (SqliteStore store = SqliteStore.open(file, HangLimit.DURATION)) {
            assertUnusable(store, 2, "cannot be read: malformed room-link");
            assertThat(store.findRoom(ROOM)).isPresent();
        }
    }

    @Test
    void linksBeyondTheHeadAreIgnored() throws SQLException {
        fill(3);
        sql("UPDATE rooms SET head_number = 1, head_hash = zeroblob(32)");
        try (SqliteStore store = SqliteStore.open(file, HangLimit.DURATION)) {
            assertThat(store.links(ROOM, 2, 10)).isEmpty();
        }
    }

    @Test
    void storeOfTheSecondSchemaHasRoomsWithoutChains() throws SQLException {
        RoomState before = fill(1);
        EarlierSchema.takeBackToTheSecond(file);
        try (SqliteStore store = SqliteStore.open(file, HangLimit.DURATION)) {
            RoomState found = store.findRoom(ROOM).orElseThrow();
            assertThat(found)
                    .isEqualTo(RoomState.of(
                            before.room(), before.revision(), before.members().values()));
            assertThat(store.links(ROOM, 1, 10)).isEmpty();
            RoomState after = store.commit(linked(rekey(found, "adoption", List.of(), NOW)))
                    .orElseThrow();
            assertThat(store.links(ROOM, 1, 10))
                    .extracting(RoomLink::place)
                    .containsExactly(after.head().orElseThrow());
        }
    }

    @Test
    void snapshotOfTheSecondSchemaIsThatOfTheUpgradedStore() throws SQLException {
        fill(2);
        EarlierSchema.takeBackToTheSecond(file);
        SnapshotManifest before = manifest();

        SqliteStore.open(file, HangLimit.DURATION).close();

        assertThat(before).isEqualTo(manifest());
    }

    private SnapshotManifest manifest() {
        try (SqliteSnapshotSource source = SqliteSnapshotSource.open(file, HangLimit.DURATION)) {
            return SnapshotManifest.of(source, (step, done, total) -> {}, ProgressListener.Step.CHECK_SOURCE);
        }
    }

    /** Creates a room with the given number of links. */
    private RoomState fill(int links) {
        try (SqliteStore store = SqliteStore.open(file, HangLimit.DURATION)) {
            RoomState state = done(store.createRoom(linked(encryptedRoom(ROOM, endpoint(1)))));
            for (int i = 1; i < links; i++) {
                state = store.commit(linked(invitation(state, endpoint(1 + i), MemberRole.MEMBER, NOW)))
                        .orElseThrow();
            }
            return state;
        }
    }

    private static void assertUnusable(SqliteStore store, long from, String reason) {
        assertThatThrownBy(() -> store.links(ROOM, from, 10))
                .isInstanceOf(StoreUnusableException.class)
                .hasMessageContaining(reason);
    }

    private void sql(String text) throws SQLException {
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file);
                Statement statement = connection.createStatement()) {
            statement.execute(text);
        }
    }
}
