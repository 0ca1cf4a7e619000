package io.unibus.store.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.nats.client.Connection;
import io.unibus.store.errors.OutcomeUnknownException;
import io.unibus.store.errors.QuorumUnconfirmedException;
import io.unibus.store.records.Bucket;
import io.unibus.testsupport.FullTier;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Follows a bucket on real servers while messages and servers are lost. */
class BucketFollowerIT {
    private static final Duration OPERATION = Duration.ofSeconds(2);
    private static final Bucket BUCKET = Bucket.ROOMS;
    private static final int KEYS = 7;

    @TempDir
    Path directory;

    @RegisterExtension
    final Closers closers = new Closers();

    private final Recorder recorder = new Recorder();

    private Servers servers(int count) {
        Servers servers = closers.add(Servers.cluster(directory, count));
        servers.createBuckets(count);
        return servers;
    }

    /** A follower with its read barrier, whose republished messages may be dropped. */
    private final class Followed {
        final TaskTimer timer;
        final BucketWriter writes;
        final JetStreamReader reader;
        final BucketFollower follower;
        final QuorumReadBarrier barrier;

        Followed(ConnectionSource connections, Supplier<Boolean> isLost) {
            ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(1);
            closers.add(executor::shutdownNow);
            timer = TaskTimer.on(executor);
            writes = new JetStreamWriter(connections, timer, System::nanoTime, OPERATION);
            reader = new JetStreamReader(connections, System::nanoTime, OPERATION, DamagedReplicas.NONE);
            follower = closers.add(new BucketFollower(
                    BUCKET,
                    new Lossy(new JetStreamRepublishSubscription(connections, BUCKET), isLost),
                    reader,
                    reader,
                    recorder,
                    HeapLimit.watch()));
            barrier = closers.add(new QuorumReadBarrier(
                    BUCKET,
                    follower,
                    writes,
                    timer,
                    System::nanoTime,
                    InstantSource.system(),
                    new QuorumReadBarrier.Limits(OPERATION, Duration.ZERO),
                    "n0"));
            follower.start();
        }

        Map<String, String> truth() {
            Map<String, String> truth = new TreeMap<>();
            long from = 1;
            BucketReader.Page page;
            do {
                page = reader.readPage(BUCKET, from, 100);
                for (BucketEntry entry : page.entries()) {
                    from = entry.revision() + 1;
                    if (!entry.deleted() && !entry.key().startsWith("_")) {
                        truth.put(entry.key(), new String(entry.value(), StandardCharsets.UTF_8));
                    }
                }
            } while (page.remaining() > 0);
            return truth;
        }
    }

    /** Drops the messages that it is told to drop. */
    private record Lossy(RepublishSubscription subscription, Supplier<Boolean> isLost)
            implements RepublishSubscription {
        @Override
        public Session attach(Consumer<BucketEntry> sink) {
            return subscription.attach(entry -> {
                if (!isLost.get()) {
                    sink.accept(entry);
                }
            });
        }

        @Override
        public Session session() {
            return subscription.session();
        }

        @Override
        public boolean hasBacklog() {
            return subscription.hasBacklog();
        }

        @Override
        public void close() {
            subscription.close();
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void aLostMessageIsReadFromAReplica() {
        Servers servers = servers(3);
        Connection connection = servers.connect(0);
        AtomicBoolean losing = new AtomicBoolean();
        Followed followed = new Followed(() -> connection, losing::get);
        followed.barrier.confirm();
        long repairsAtFirst = followed.follower.repairs();
        long slowest = 0;
        for (int i = 0; i < 20; i++) {
            losing.set(true);
            followed.writes
                    .put(BUCKET, "a", bytes("v" + i), Precondition.NOTHING)
                    .join();
            // Every other time the messages of the read barriers are lost too.
            losing.set(i % 2 == 0);
            long start = System.nanoTime();
            CompletableFuture<ReadBarrier.Confirmation> asked = followed.barrier.boundedStale();
            long repairs = followed.follower.repairs();
            Servers.await("repair", () -> asked.isDone() || followed.follower.repairs() > repairs);
            losing.set(false);
            ReadBarrier.await(asked);
            slowest = Math.max(slowest, System.nanoTime() - start);
            assertThat(recorder.value("a")).isEqualTo("v" + i);
        }
        assertThat(followed.follower.repairs()).isGreaterThan(repairsAtFirst);
        FullTier.requireWithin("the slowest repair", Duration.ofNanos(slowest), Duration.ofMillis(500));
    }

    /** Delays the delivery of entries while it is held, as a busy host does, and loses none. */
    private static Supplier<Boolean> delayedBy(Lock held, AtomicInteger delivered) {
        return () -> {
            held.lock();
            try {
                delivered.incrementAndGet();
                return false;
            } finally {
                held.unlock();
            }
        };
    }

    @Test
    void viewThatOnlyWaitsForAProcessorIsNotRepaired() {
        Connection connection = servers(3).connect(0);
        Lock processor = new ReentrantLock();
        Followed followed = new Followed(() -> connection, delayedBy(processor, new AtomicInteger()));
        followed.barrier.confirm();
        long repairs = followed.follower.repairs();
        long puts = followed.barrier.figures().puts();

        CompletableFuture<ReadBarrier.Confirmation> asked;
        processor.lock();
        try {
            asked = followed.barrier.boundedStale();
            Servers.await("overdue barrier", () -> followed.barrier.figures().puts() > puts + 1);
        } finally {
            processor.unlock();
        }

        ReadBarrier.await(asked);
        assertThat(followed.follower.repairs()).isEqualTo(repairs);
    }

    @Test
    void backlogIsBoundedAndWhatItDropsIsReadFromAReplica() {
        Connection connection = servers(3).connect(0);
        Lock processor = new ReentrantLock();
        AtomicInteger delivered = new AtomicInteger();
        Followed followed = new Followed(() -> connection, delayedBy(processor, delivered));
        followed.barrier.confirm();
        int batch = 500;
        int entries = JetStreamRepublishSubscription.MAX_BACKLOG_ENTRIES + 2 * batch;

        processor.lock();
        try {
            for (int first = 0; first < entries; first += batch) {
                List<BatchPut> puts = IntStream.range(first, first + batch)
                        .mapToObj(key -> new BatchPut("k" + key, bytes("v"), Precondition.NOTHING))
                        .toList();
                assertThat(followed.writes.putAll(BUCKET, puts).join()).isPresent();
            }
        } finally {
            processor.unlock();
        }

        Servers.await(
                "all entries",
                () -> followed.barrier
                        .boundedStale()
                        .handle((done, failure) -> failure == null)
                        .join());
        assertThat(recorder.records()).hasSize(entries);
        assertThat(delivered.get()).isLessThan(entries - batch);
    }

    @Test
    void aBarrierNeverShowsLessThanWasAcknowledgedWhileMessagesAreLostAndLeadersDie() throws Exception {
        Servers servers = servers(3);
        long seed = Long.getLong("unibus.seed", 1);
        System.out.println("seed " + seed);
        Random losses = new Random(seed);
        Connection readerConnection = servers.connectToAny();
        Connection writerConnection = servers.connectToAny();
        Followed followed = new Followed(() -> readerConnection, () -> losses.nextInt(20) == 0);
        BucketWriter writes =
                new JetStreamWriter(() -> writerConnection, followed.timer, System::nanoTime, Duration.ofMillis(500));
        Map<String, Long> acknowledged = new ConcurrentHashMap<>();
        AtomicBoolean stop = new AtomicBoolean();
        AtomicInteger unacknowledged = new AtomicInteger();
        CompletableFuture<Integer> writer = CompletableFuture.supplyAsync(() -> {
            int taken = 0;
            for (long value = 1; !stop.get(); value++) {
                String key = "k" + value % KEYS;
                try {
                    OptionalLong revision = writes.put(BUCKET, key, bytes(Long.toString(value)), Precondition.NOTHING)
                            .join();
                    acknowledged.put(key, value);
                    taken += revision.isPresent() ? 1 : 0;
                } catch (RuntimeException e) {
                    unacknowledged.incrementAndGet(); // it may be written or not
                }
            }
            return taken;
        });
        int told = 0;
        int refused = 0;
        long end = System.nanoTime() + Duration.ofSeconds(14).toNanos();
        long kill = System.nanoTime() + Duration.ofSeconds(2).toNanos();
        while (System.nanoTime() < end) {
            Map<String, Long> before = Map.copyOf(acknowledged);
            try {
                ReadBarrier.Confirmation confirmation = followed.barrier.confirm();
                Map<String, String> seen = recorder.records();
                if (confirmation.isCurrent()) {
                    told++;
                    before.forEach((key, value) -> assertThat(Long.parseLong(seen.getOrDefault(key, "0")))
                            .as(key)
                            .isGreaterThanOrEqualTo(value));
                }
            } catch (QuorumUnconfirmedException e) {
                refused++;
            }
            if (kill != 0 && System.nanoTime() > kill) {
                kill = 0;
                servers.kill(servers.leaderOf(writerConnection, BUCKET));
            }
        }
        stop.set(true);
        int written = writer.get();
        Servers.await("quorum", () -> catchThrowable(followed.barrier::confirmNow) == null);
        System.out.println("told " + told + " refused " + refused + " written " + written + " not " + unacknowledged
                + " repairs " + followed.follower.repairs() + " " + followed.barrier.figures());
        assertThat(told).isPositive();
        assertThat(recorder.records()).isEqualTo(followed.truth());
    }

    @Test
    void theViewFollowsOverARestartOfItsServer() {
        Servers servers = servers(3);
        Connection own = servers.connect(0);
        Connection other = servers.connect(1);
        Followed followed = new Followed(() -> own, () -> false);
        BucketWriter writes =
                new JetStreamWriter(() -> other, followed.timer, System::nanoTime, Duration.ofSeconds(10));
        followed.barrier.confirm();
        servers.kill(0);
        Set<String> acknowledged = new HashSet<>();
        for (int i = 0; i < 20; i++) {
            String key = "k" + i;
            try {
                writes.put(BUCKET, key, bytes("x"), Precondition.NOTHING).join();
                acknowledged.add(key);
            } catch (CompletionException e) {
                // Sent to a leader that died before it answered: it may be written or not.
                assertThat(e).hasCauseInstanceOf(OutcomeUnknownException.class);
            }
        }
        Servers.await("quorum again", () -> catchThrowable(followed.barrier::confirmNow) == null);
        assertThat(acknowledged).isNotEmpty();
        assertThat(recorder.records()).containsKeys(acknowledged.toArray(String[]::new));
        // Unanswered writes may still succeed, so the view may have to catch up once more.
        Servers.await(
                "the whole bucket",
                () -> catchThrowable(followed.barrier::confirmNow) == null
                        && recorder.records().equals(followed.truth()));
        assertThat(recorder.clears()).isEqualTo(1);
    }

    @Test
    void nothingIsAnsweredFromABucketThatWasCreatedAnew() throws Exception {
        Servers servers = servers(1);
        Connection connection = servers.connect(0);
        Followed followed = new Followed(() -> connection, () -> false);
        for (int i = 0; i < 20; i++) {
            followed.writes
                    .put(BUCKET, "old" + i, bytes("x"), Precondition.NOTHING)
                    .join();
        }
        followed.barrier.confirm();
        assertThat(recorder.records()).hasSize(20);

        Servers.management(connection).delete(BUCKET.bucketName());
        Servers.createBucket(connection, BUCKET, 1);
        followed.writes.put(BUCKET, "new", bytes("y"), Precondition.NOTHING).join();

        assertThatThrownBy(followed.barrier::confirm)
                .hasMessageContaining("deleted and created again while this node served it");
        assertThat(recorder.records()).hasSize(20);
    }

    @Test
    void aBucketCreatedAnewIsNoticedWhenItHasOvertakenTheOldOne() throws Exception {
        Servers servers = servers(1);
        Connection connection = servers.connect(0);
        Followed followed = new Followed(() -> connection, () -> false);
        followed.writes.put(BUCKET, "old", bytes("x"), Precondition.NOTHING).join();
        followed.barrier.confirm();

        Servers.management(connection).delete(BUCKET.bucketName());
        Servers.createBucket(connection, BUCKET, 1);
        for (int i = 0; i < 50; i++) {
            followed.writes
                    .put(BUCKET, "new" + i, bytes("y"), Precondition.NOTHING)
                    .join();
        }

        assertThatThrownBy(followed.barrier::confirm)
                .hasMessageContaining("deleted and created again while this node served it");
        assertThat(recorder.records()).containsOnlyKeys("old");
    }
}
