package io.unibus.store.sqlite;

import static io.unibus.store.StoreFixtures.endpoint;
import static io.unibus.store.StoreFixtures.member;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.testsupport.HangLimit;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests group commit: writes that wait for another one share a transaction. */
final class GroupCommitTest {
    @TempDir
    private Path directory;

    @Test
    void writesThatWaitTogetherShareOneTransaction() throws Exception {
        try (SqliteStore store = SqliteStore.open(directory.resolve("unibus.db"), HangLimit.DURATION)) {
            assertThat(transactionsOf(store, writes(store, 8))).isEqualTo(1);
            assertThat(store.users()).hasSize(8);
        }
    }

    @Test
    void failingWriteIsReportedAndTheOthersAreWritten() throws Exception {
        try (SqliteStore store = SqliteStore.open(directory.resolve("unibus.db"), HangLimit.DURATION)) {
            FutureTask<Object> failing = new FutureTask<>(() -> store.writer().write(session -> {
                UserRows.add(session, member(endpoint(100)));
                throw new IllegalStateException("on purpose");
            }));
            List<FutureTask<Object>> all = new ArrayList<>(writes(store, 4));
            all.add(failing);
            transactionsOf(store, all);
            assertThatThrownBy(failing::get).hasRootCauseMessage("on purpose");
            assertThat(store.users()).hasSize(4);
        }
    }

    private static List<FutureTask<Object>> writes(SqliteStore store, int count) {
        return IntStream.range(0, count)
                .mapToObj(number -> new FutureTask<Object>(() -> store.addUser(member(endpoint(number)))))
                .toList();
    }

    /**
     * Starts all writes while the writer is blocked, and returns the number of transactions that they took afterwards.
     */
    private static long transactionsOf(SqliteStore store, List<FutureTask<Object>> writes) throws Exception {
        CountDownLatch held = new CountDownLatch(1);
        CountDownLatch release = new CountDownLatch(1);
        FutureTask<Object> holder = new FutureTask<>(() -> store.writer().write(session -> {
            held.countDown();
            awaitUninterrupted(release);
            return true;
        }));
        new Thread(holder, "holder").start();
        held.await();
        long before = store.writer().transactions();
        List<Thread> threads =
                writes.stream().map(write -> new Thread(write, "writer")).toList();
        threads.forEach(Thread::start);
        while (store.writer().waiting() < writes.size()) {
            Thread.onSpinWait();
        }
        release.countDown();
        for (Thread thread : threads) {
            thread.join();
        }
        return store.writer().transactions() - before;
    }

    private static void awaitUninterrupted(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
