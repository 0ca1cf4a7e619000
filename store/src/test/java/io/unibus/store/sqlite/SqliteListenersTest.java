package io.unibus.store.sqlite;

import static io.unibus.store.StoreFixtures.NOW;
import static io.unibus.store.StoreFixtures.admin;
import static io.unibus.store.StoreFixtures.done;
import static io.unibus.store.StoreFixtures.encryptedRoom;
import static io.unibus.store.StoreFixtures.endpoint;
import static io.unibus.store.StoreFixtures.invitation;
import static io.unibus.store.StoreFixtures.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.protocol.MemberRole;
import io.unibus.protocol.RoomId;
import io.unibus.store.AccessRecorder;
import io.unibus.store.RoomState;
import io.unibus.testsupport.HangLimit;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what listeners are told when several stores write to the same file, as several processes do. */
final class SqliteListenersTest {
    private static final Duration MOMENT = Duration.ofMillis(50);
    private static final RoomId ROOM = new RoomId("room-1");

    @TempDir
    private Path directory;

    private final AccessRecorder recorder = new AccessRecorder();
    private Path file;

    @BeforeEach
    void nameFile() {
        file = directory.resolve("unibus.db");
    }

    @Test
    void writesOfAnotherProcessAreHeard() {
        try (SqliteStore store = SqliteStore.open(file, HangLimit.DURATION);
                SqliteStore other = SqliteStore.open(file, HangLimit.DURATION)) {
            store.addListener(recorder);
            recorder.awaitAny(HangLimit.DURATION); // the first poll always reports
            for (int i = 0; i < 5; i++) {
                recorder.forget();
                done(other.addUser(admin(endpoint(i))));
                recorder.awaitAny(HangLimit.DURATION);
                assertThat(store.findUser(endpoint(i))).isPresent();
            }
        }
    }

    @Test
    void ownWritesAreNotTakenForThoseOfAnotherProcess() {
        try (SqliteStore store = SqliteStore.open(file, HangLimit.DURATION)) {
            TransactionWriter writer = store.writer();
            assertThat(writer.mayHaveForeignCommits(HangLimit.DURATION))
                    .as("first question")
                    .isTrue();
            done(store.addUser(admin(endpoint(1))));
            done(store.addUser(member(endpoint(2))));
            assertThat(writer.mayHaveForeignCommits(HangLimit.DURATION)).isFalse();
            store.addUser(member(endpoint(2))); // refused, and rolled back
            assertThat(writer.mayHaveForeignCommits(HangLimit.DURATION)).isFalse();
            assertThatThrownBy(() -> writer.write(session -> {
                UserRows.add(session, member(endpoint(3)));
                throw new IllegalArgumentException("on purpose");
            }));
            assertThat(writer.mayHaveForeignCommits(HangLimit.DURATION))
                    .as("a new connection")
                    .isTrue();
            done(store.revokeUser(endpoint(2), NOW));
            RoomState state = done(store.createRoom(encryptedRoom(ROOM, endpoint(1))));
            assertThat(store.commit(invitation(state, endpoint(4), MemberRole.MEMBER, NOW)))
                    .isPresent();
            store.confirmWritable();
            store.users();
            assertThat(writer.mayHaveForeignCommits(HangLimit.DURATION)).isFalse();
        }
    }

    @Test
    void writesOfAnotherProcessAreSeenAlsoAmongOwnOnes() {
        try (SqliteStore store = SqliteStore.open(file, HangLimit.DURATION);
                SqliteStore other = SqliteStore.open(file, HangLimit.DURATION)) {
            TransactionWriter writer = store.writer();
            writer.mayHaveForeignCommits(HangLimit.DURATION);
            done(store.addUser(admin(endpoint(1))));
            done(other.addUser(member(endpoint(2))));
            done(store.addUser(member(endpoint(3))));
            assertThat(writer.mayHaveForeignCommits(HangLimit.DURATION)).isTrue();
            assertThat(writer.mayHaveForeignCommits(HangLimit.DURATION)).isFalse();
        }
    }

    @Test
    void busyWriterCountsAsAChange() throws InterruptedException {
        try (SqliteStore store = SqliteStore.open(file, HangLimit.DURATION)) {
            store.writer().mayHaveForeignCommits(HangLimit.DURATION);
            CountDownLatch held = new CountDownLatch(1);
            CountDownLatch release = new CountDownLatch(1);
            Thread holder = new Thread(
                    () -> store.writer().write(session -> {
                        held.countDown();
                        await(release);
                        return true;
                    }),
                    "holder");
            holder.start();
            held.await();
            assertThat(store.writer().mayHaveForeignCommits(MOMENT)).isTrue();
            release.countDown();
            holder.join();
            assertThat(store.writer().mayHaveForeignCommits(HangLimit.DURATION)).isFalse();
        }
    }

    @Test
    void pollContinuesAfterAFailureAndReportsChangesMadeMeanwhile() {
        SqliteErrors errors = new SqliteErrors(file);
        DatabaseFile database = new DatabaseFile(file, errors, HangLimit.DURATION);
        SqliteSession broken = database.prepare();
        broken.close();
        TransactionWriter writer = new TransactionWriter(database, errors, HangLimit.DURATION, broken);
        try (SqliteStore other = SqliteStore.open(file, HangLimit.DURATION);
                DataVersionPoller poller =
                        new DataVersionPoller(writer, recorder, new ChangeTail(other.readers()), () -> {})) {
            poller.start();
            recorder.awaitAny(HangLimit.DURATION);
            recorder.forget();
            recorder.awaitAny(HangLimit.DURATION); // by the first poll that works
            recorder.forget();
            done(other.addUser(admin(endpoint(1))));
            recorder.awaitAny(HangLimit.DURATION);
        } finally {
            writer.close();
        }
    }

    @Test
    void threadLivesFromTheFirstListenerUntilTheStoreIsClosed() {
        SqliteStore store = SqliteStore.open(file, HangLimit.DURATION);
        assertThat(pollers()).isEmpty();
        store.addListener(recorder);
        store.addListener(new AccessRecorder());
        assertThat(pollers()).hasSize(1);
        store.close();
        assertThat(pollers()).isEmpty();
        store.addListener(recorder);
        assertThat(pollers()).isEmpty();
    }

    private static List<Thread> pollers() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals("unibus-data-version"))
                .toList();
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
