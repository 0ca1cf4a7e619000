package io.unibus.store.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.nats.client.Connection;
import io.unibus.store.errors.QuorumUnconfirmedException;
import io.unibus.store.records.Bucket;
import io.unibus.testsupport.FullTier;
import io.unibus.testsupport.HangLimit;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests read barriers on real servers: when reads succeed, and how soon they fail without a quorum. */
class ReadBarrierIT {
    private static final Duration OPERATION = Duration.ofSeconds(2);

    @TempDir
    Path directory;

    @RegisterExtension
    final Closers closers = new Closers();

    private final AtomicLong ahead = new AtomicLong();

    private Servers cluster() {
        Servers servers = closers.add(Servers.cluster(directory, 3));
        servers.createBuckets(3);
        return servers;
    }

    private QuorumReadBarriers open(Connection connection, Recorder recorder, Duration staleness) {
        return open(connection, recorder, new QuorumReadBarrier.Limits(HangLimit.DURATION, staleness));
    }

    private QuorumReadBarriers open(Connection connection, Recorder recorder, QuorumReadBarrier.Limits limits) {
        return closers.add(QuorumReadBarriers.open(
                () -> connection,
                List.of(Bucket.ROOMS, Bucket.USERS),
                Map.of(Bucket.ROOMS, recorder),
                () -> System.nanoTime() + ahead.get(),
                limits,
                "n0",
                DamagedReplicas.NONE));
    }

    private BucketWriter writes(QuorumReadBarriers barriers, Connection connection) {
        return new JetStreamWriter(() -> connection, barriers.timer(), System::nanoTime, Servers.OP_TIMEOUT);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void aBarrierSeesWhatWasAcknowledgedBefore() {
        Servers servers = cluster();
        Recorder recorder = new Recorder();
        QuorumReadBarriers barriers = open(servers.connect(1), recorder, Duration.ZERO);
        BucketWriter other = writes(barriers, servers.connect(0));
        for (int i = 0; i < 200; i++) {
            other.put(Bucket.ROOMS, "room." + i % 10, bytes("v" + i), Precondition.NOTHING)
                    .join();
            barriers.of(Bucket.ROOMS).confirm();
            assertThat(recorder.value("room." + i % 10)).isEqualTo("v" + i);
        }
    }

    @Test
    void aThousandReadersShareAFewWrites() throws Exception {
        Servers servers = cluster();
        Recorder recorder = new Recorder();
        QuorumReadBarriers barriers = open(servers.connect(1), recorder, Duration.ZERO);
        barriers.of(Bucket.ROOMS).confirm();
        long before = barriers.figures(Bucket.ROOMS).puts();
        ExecutorService readers = Executors.newFixedThreadPool(1000);
        long start = System.nanoTime();
        try {
            List<CompletableFuture<Void>> reads = new ArrayList<>();
            for (int i = 0; i < 1000; i++) {
                reads.add(CompletableFuture.runAsync(
                        () -> barriers.of(Bucket.ROOMS).confirm(), readers));
            }
            CompletableFuture.allOf(reads.toArray(CompletableFuture[]::new)).get(HangLimit.SECONDS, TimeUnit.SECONDS);
        } finally {
            readers.shutdownNow();
        }
        long millis = Duration.ofNanos(System.nanoTime() - start).toMillis();
        long puts = barriers.figures(Bucket.ROOMS).puts() - before;
        assertThat(puts).as("writes in " + millis + " ms").isLessThan(Math.max(20, millis * 2));
    }

    @Test
    void aSharedBarrierIsUsedUntilItIsOldAndNotByAProcessThatWasPaused() {
        Servers servers = cluster();
        QuorumReadBarriers barriers = open(servers.connect(1), new Recorder(), Duration.ofHours(2));
        ReadBarrier barrier = barriers.of(Bucket.ROOMS);
        ReadBarrier.Confirmation old = barrier.confirm();
        long puts = barriers.figures(Bucket.ROOMS).puts();
        for (int i = 0; i < 100; i++) {
            barrier.confirm();
        }
        assertThat(barriers.figures(Bucket.ROOMS).puts()).isEqualTo(puts);
        assertThat(old.isCurrent()).isTrue();

        ahead.addAndGet(Duration.ofHours(3).toNanos());

        assertThat(old.isCurrent()).isFalse();
        assertThat(barrier.confirm().isCurrent()).isTrue();
    }

    @Test
    void withoutAQuorumNobodyIsToldYes() {
        Servers servers = cluster();
        Connection connection = servers.connect(0);
        QuorumReadBarriers barriers =
                open(connection, new Recorder(), new QuorumReadBarrier.Limits(OPERATION, Duration.ofMillis(500)));
        Servers.await(
                "a first quorum",
                () -> catchThrowable(() -> barriers.of(Bucket.ROOMS).confirmNow()) == null);
        long lostAtFirst = barriers.figures(Bucket.ROOMS).timesLost();
        servers.pause(1);
        servers.pause(2);

        long start = System.nanoTime();
        assertThatThrownBy(() -> barriers.of(Bucket.ROOMS).confirmNow()).isInstanceOf(QuorumUnconfirmedException.class);
        FullTier.requireWithin(
                "the first refusal", Duration.ofNanos(System.nanoTime() - start), OPERATION.multipliedBy(2));

        long later = System.nanoTime();
        for (int i = 0; i < 100; i++) {
            assertThatThrownBy(() -> barriers.of(Bucket.ROOMS).confirm())
                    .isInstanceOf(QuorumUnconfirmedException.class);
        }
        FullTier.requireWithin("a hundred further refusals", Duration.ofNanos(System.nanoTime() - later), OPERATION);
        assertThat(barriers.figures(Bucket.ROOMS).lost()).isTrue();

        servers.resume(1);
        servers.resume(2);
        Servers.await(
                "quorum again",
                () -> catchThrowable(() -> barriers.of(Bucket.ROOMS).confirm()) == null);
        assertThat(barriers.figures(Bucket.ROOMS).timesLost()).isEqualTo(lostAtFirst + 1);
    }

    @Test
    void longOperationTimeoutDoesNotPileUpWritesWithoutAQuorum() throws Exception {
        Servers servers = closers.add(Servers.single(directory));
        servers.createBuckets(1);
        Connection connection = servers.connect(0);
        QuorumReadBarriers barriers = closers.add(QuorumReadBarriers.open(
                () -> connection,
                List.of(Bucket.values()),
                Map.of(),
                System::nanoTime,
                new QuorumReadBarrier.Limits(HangLimit.DURATION, Duration.ofSeconds(2)),
                "n0",
                DamagedReplicas.NONE));
        barriers.of(Bucket.ROOMS).confirmNow();
        servers.pause(0);
        List<CompletableFuture<ReadBarrier.Confirmation>> asked = Arrays.stream(Bucket.values())
                .map(bucket -> barriers.of(bucket).linearizable())
                .toList();
        TimeUnit.SECONDS.sleep(5);
        assertThat(barriers.unanswered()).isLessThanOrEqualTo(10 * Bucket.values().length);
        servers.resume(0);
        CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new)).get(HangLimit.SECONDS, TimeUnit.SECONDS);
    }

    @Test
    void nothingIsWrittenWhileNobodyReads() {
        Servers servers = closers.add(Servers.single(directory));
        servers.createBuckets(1);
        QuorumReadBarriers barriers = open(servers.connect(0), new Recorder(), Duration.ofMillis(100));
        barriers.of(Bucket.ROOMS).confirmNow();
        long puts = barriers.figures(Bucket.ROOMS).puts();
        long repairs = barriers.follower(Bucket.ROOMS).orElseThrow().repairs();

        Servers.await("ten read barriers of a bucket that is read", () -> {
            barriers.of(Bucket.USERS).confirm();
            return barriers.figures(Bucket.USERS).confirmed() >= 10;
        });

        assertThat(barriers.figures(Bucket.ROOMS).puts()).isEqualTo(puts);
        assertThat(barriers.follower(Bucket.ROOMS).orElseThrow().repairs()).isEqualTo(repairs);
    }
}
