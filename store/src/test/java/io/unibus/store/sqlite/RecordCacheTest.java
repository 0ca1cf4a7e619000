package io.unibus.store.sqlite;

import static io.unibus.store.StoreFixtures.NOW;
import static io.unibus.store.StoreFixtures.done;
import static io.unibus.store.StoreFixtures.endpoint;
import static io.unibus.store.StoreFixtures.invitation;
import static io.unibus.store.StoreFixtures.member;
import static io.unibus.store.StoreFixtures.openRoom;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.User;
import io.unibus.store.Race;
import io.unibus.store.RoomState;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.testsupport.HangLimit;
import java.nio.file.Path;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.sqlite.JDBC;
import org.sqlite.SQLiteConnection;

/** Tests that cached reads are as current as reads from the file, whoever writes to it. */
final class RecordCacheTest {
    private static final RoomId ROOM = new RoomId("room-1");
    private static final RoomId OTHER_ROOM = new RoomId("room-2");

    @TempDir
    private Path directory;

    private SqliteStore store;
    private SqliteStore other;

    @BeforeEach
    void open() {
        store = SqliteStore.open(directory.resolve("unibus.db"), HangLimit.DURATION);
        other = SqliteStore.open(directory.resolve("unibus.db"), HangLimit.DURATION);
    }

    @AfterEach
    void close() {
        store.close();
        other.close();
    }

    @Test
    void recordIsReadOnceUntilItChanges() {
        RoomState created = done(store.createRoom(openRoom(ROOM, endpoint(1))));
        RoomState read = room(store);
        assertThat(read).isEqualTo(created);
        assertThat(room(store)).isSameAs(read);
        done(store.createRoom(openRoom(OTHER_ROOM, endpoint(1))));
        done(store.addUser(member(endpoint(2))));
        store.confirmWritable();
        assertThat(room(store)).as("after own writes elsewhere").isSameAs(read);
        assertThat(invite(store, 2)).isPresent();
        assertThat(room(store).members()).hasSize(2);
    }

    @Test
    void recordStaysCachedWhileOneWriteFollowsTheOther() {
        done(store.createRoom(openRoom(ROOM, endpoint(1))));
        RoomState read = room(store);
        done(store.createRoom(openRoom(OTHER_ROOM, endpoint(1))));

        assertThat(roomDuringAWrite()).isSameAs(read);
    }

    @Test
    void commitOfAnotherStoreIsSeenDuringAWrite() {
        done(store.createRoom(openRoom(ROOM, endpoint(1))));
        assertThat(room(store).members()).hasSize(1);
        assertThat(invite(other, 2)).isPresent();

        assertThat(roomDuringAWrite().members()).hasSize(2);
    }

    @Test
    void ownCommitIsSeenBeforeTheWriterHasInvalidatedItsRecord() {
        RoomState created = done(store.createRoom(openRoom(ROOM, endpoint(1))));
        assertThat(room(store)).isEqualTo(created);
        List<RoomState> seen = new ArrayList<>();

        Optional<RoomState> committed = store.writer()
                .write(
                        session -> RoomRows.commit(session, invitation(created, endpoint(2), MemberRole.MEMBER, NOW)),
                        () -> seen.add(roomInAnotherThread()));

        assertThat(seen).containsExactly(committed.orElseThrow());
    }

    private RoomState roomDuringAWrite() {
        return store.writer().write(session -> roomInAnotherThread());
    }

    private RoomState roomInAnotherThread() {
        return CompletableFuture.supplyAsync(() -> room(store)).join();
    }

    @Test
    void commitOfAnotherStoreIsSeenByTheNextRead() {
        for (int i = 1; i < 50; i++) {
            assertThat(store.findUser(endpoint(i))).isEmpty();
            done(other.addUser(member(endpoint(i))));
            assertThat(store.findUser(endpoint(i)).map(User::isActive)).contains(true);
            done(store.addUser(member(endpoint(1000 + i))));
            done(other.revokeUser(endpoint(i), NOW));
            if (i % 2 == 0) {
                done(store.addUser(member(endpoint(2000 + i))));
            }
            assertThat(store.findUser(endpoint(i)).map(User::isActive)).contains(false);
        }
    }

    @Test
    void writeOfAnotherProgramIsSeenByTheNextRead() throws SQLException {
        done(store.addUser(member(endpoint(1))));
        assertThat(store.findUser(endpoint(1)).map(User::isActive)).contains(true);
        try (SQLiteConnection hand =
                        JDBC.createConnection(JDBC.PREFIX + directory.resolve("unibus.db"), new Properties());
                Statement statement = hand.createStatement()) {
            statement.execute("UPDATE users SET status = 'revoked'");
            assertThat(store.findUser(endpoint(1)).map(User::isActive)).contains(false);
        }
    }

    /** Two stores change a room alternately and concurrently, and two threads read it through each of them. */
    @Test
    void noReadIsOlderThanACommitThatReturnedBeforeIt() {
        done(store.createRoom(openRoom(ROOM, endpoint(0))));
        AtomicLong committed = new AtomicLong();
        AtomicLong writers = new AtomicLong(2);
        List<Callable<Long>> tasks = new ArrayList<>();
        for (SqliteStore each : List.of(store, other)) {
            tasks.add(() -> {
                for (int i = 0; i < 150; i++) {
                    int number = (each.equals(store) ? 1 : 1000) + i;
                    invite(each, number).ifPresent(after -> committed.accumulateAndGet(after.revision(), Math::max));
                }
                return writers.decrementAndGet();
            });
            Callable<Long> reader = () -> {
                long reads = 0;
                while (writers.get() > 0) {
                    long before = committed.get();
                    assertThat(room(each).revision()).isGreaterThanOrEqualTo(before);
                    reads++;
                }
                return reads;
            };
            tasks.add(reader);
            tasks.add(reader);
        }
        Race.run(tasks);
        assertThat(room(store)).isEqualTo(room(other));
        assertThat(room(store).revision()).isEqualTo(committed.get());
    }

    @Test
    void closedCacheAnswersNothing() {
        done(store.addUser(member(endpoint(1))));
        assertThat(store.findUser(endpoint(1))).isPresent();
        store.close();
        assertThatThrownBy(() -> store.findUser(endpoint(1))).isInstanceOf(StoreUnavailableException.class);
    }

    @Test
    void onlyTheLatestRecordsAreKept() {
        LatestRecords<String, Integer> records = new LatestRecords<>(size -> size, 10);
        records.put("a", Optional.of(3));
        records.put("b", Optional.of(3));
        records.put("none", Optional.empty());
        assertThat(records.get("a")).contains(3);
        records.put("c", Optional.of(1));
        assertThat(records.knows("b")).as("asked for longest ago").isFalse();
        assertThat(records.get("a")).contains(3);
        assertThat(records.knows("none")).isTrue();
        assertThat(records.get("none")).isEmpty();
        records.put("too large", Optional.of(10));
        assertThat(records.knows("too large")).isFalse();
        records.put("a", Optional.of(9));
        assertThat(records.get("a")).contains(9);
    }

    private static RoomState room(SqliteStore from) {
        return from.findRoom(ROOM).orElseThrow();
    }

    private static Optional<RoomState> invite(SqliteStore by, int number) {
        return by.commit(invitation(room(by), endpoint(number), MemberRole.MEMBER, NOW));
    }
}
