package io.unibus.node.http.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.node.http.ServerParts;
import io.unibus.store.MemoryStore;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.testsupport.HangLimit;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ReadinessCheckTest {
    private final MemoryStore store = new MemoryStore();
    private final AtomicLong nanos = new AtomicLong();
    private final ReadinessCheck readiness =
            new ReadinessCheck(store, new ServerParts(store, Path.of("unused")).bus, nanos::get, Duration.ofSeconds(2));

    @Test
    void reportIsSharedForHalfASecondAfterItsEndHoweverLongItTook() {
        AtomicInteger writes = new AtomicInteger();
        store.beforeEachCall(() -> {
            writes.incrementAndGet();
            nanos.addAndGet(Duration.ofSeconds(2).toNanos());
        });
        readiness.report();
        readiness.report();
        assertThat(writes).hasValue(1);
        nanos.addAndGet(Duration.ofMillis(501).toNanos());
        readiness.report();
        assertThat(writes).hasValue(2);
    }

    @Test
    void hangingStoreBlocksOneCheckOnly() throws Exception {
        CountDownLatch arrived = new CountDownLatch(1);
        CountDownLatch goOn = new CountDownLatch(1);
        store.beforeEachCall(() -> {
            arrived.countDown();
            await(goOn);
        });
        CompletableFuture<ReadinessCheck.Report> first = CompletableFuture.supplyAsync(readiness::report);
        await(arrived);
        nanos.addAndGet(Duration.ofSeconds(3).toNanos());
        assertThat(readiness.report().checks()).containsEntry("store", "the store has not answered for 3 s");
        assertThat(first).isNotDone();
        goOn.countDown();
        assertThat(first.get(HangLimit.SECONDS, TimeUnit.SECONDS).checks()).containsEntry("store", "ok");
        assertThat(readiness.report().checks()).containsEntry("store", "ok");
    }

    private static void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(HangLimit.SECONDS, TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void nodeIsNotReadyWhenAnyCheckFails() {
        store.beforeEachCall(() -> {
            throw new StoreUnavailableException("the disk is full", null);
        });
        ReadinessCheck.Report report = readiness.report();
        assertThat(report.isReady()).isFalse();
        assertThat(report.checks())
                .containsEntry("store", "the store cannot accept writes now")
                .containsEntry("nats", "nats-server is stopped");
        assertThat(report.details()).containsEntry("store", "the disk is full");
    }
}
