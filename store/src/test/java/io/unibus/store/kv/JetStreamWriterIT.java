package io.unibus.store.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.unibus.store.errors.OutcomeUnknownException;
import io.unibus.store.errors.StoreUnavailableException;
import io.unibus.store.records.Bucket;
import io.unibus.testsupport.HangLimit;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes and reads through one real server, with requests that are answered, refused and lost. */
class JetStreamWriterIT {
    private static final Duration OPERATION = Duration.ofSeconds(2);
    private static final Bucket BUCKET = Bucket.USERS;

    @TempDir
    Path directory;

    private final ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(1);
    private Servers servers;
    private Connection connection;
    private JetStreamWriter writer;
    private JetStreamReader reader;

    @BeforeEach
    void start() {
        servers = Servers.single(directory);
        servers.createBuckets(1);
        connection = servers.connect(0);
        writer = new JetStreamWriter(() -> connection, TaskTimer.on(executor), System::nanoTime, OPERATION);
        reader = new JetStreamReader(() -> connection, System::nanoTime, OPERATION, DamagedReplicas.NONE);
    }

    @AfterEach
    void close() {
        executor.shutdownNow();
        servers.close();
    }

    private OptionalLong put(String key, String value, Precondition precondition) {
        return writer.put(BUCKET, key, value.getBytes(StandardCharsets.UTF_8), precondition)
                .join();
    }

    @Test
    void aWriteIsTakenOnlyWhenItsPreconditionHolds() {
        assertThat(put("a", "1", Precondition.ABSENT)).hasValue(1);
        assertThat(put("a", "2", Precondition.ABSENT)).isEmpty();
        assertThat(put("a", "2", new Precondition.KeyAt(1))).hasValue(2);
        assertThat(put("b", "1", new Precondition.BucketAt(1))).isEmpty();
        assertThat(put("b", "1", new Precondition.BucketAt(2))).hasValue(3);
        assertThat(writer.delete(BUCKET, "a", new Precondition.KeyAt(1)).join()).isEmpty();
        assertThat(writer.delete(BUCKET, "a", new Precondition.KeyAt(2)).join()).hasValue(4);
        assertThat(put("a", "3", Precondition.ABSENT)).isEmpty();
        assertThat(put("a", "3", new Precondition.KeyAt(4))).hasValue(5);
    }

    @Test
    void bothKindsOfReadsSeeValuesAndRemovals() {
        put("a=/_-.b", "1", Precondition.ABSENT);
        put("gone", "1", Precondition.ABSENT);
        writer.delete(BUCKET, "gone", Precondition.NOTHING).join();
        for (BucketEntry entry : List.of(
                reader.readReplica(BUCKET, "a=/_-.b").orElseThrow(),
                reader.readLeader(BUCKET, "a=/_-.b").orElseThrow())) {
            assertThat(entry.key()).isEqualTo("a=/_-.b");
            assertThat(entry.value()).asString().isEqualTo("1");
            assertThat(entry.revision()).isEqualTo(1);
            assertThat(entry.deleted()).isFalse();
        }
        assertThat(reader.readReplica(BUCKET, "gone").orElseThrow().deleted()).isTrue();
        assertThat(reader.readLeader(BUCKET, "gone").orElseThrow().deleted()).isTrue();
        assertThat(reader.readReplica(BUCKET, "never")).isEmpty();
        assertThat(reader.readLeader(BUCKET, "never")).isEmpty();
        assertThat(reader.inspect(BUCKET).lastSequence()).isEqualTo(3);
    }

    @Test
    void aPageHoldsTheLastWritesAndSaysWhatRemains() {
        assertThat(reader.readPage(BUCKET, 1, 10)).isEqualTo(new BucketReader.Page(List.of(), 0));
        JetStreamWriter patient = new JetStreamWriter(
                () -> connection, TaskTimer.on(executor), System::nanoTime, OPERATION.multipliedBy(10));
        List<CompletableFuture<OptionalLong>> all = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            all.add(patient.put(BUCKET, "k" + i % 300, new byte[100], Precondition.NOTHING));
        }
        assertThat(all).allMatch(put -> put.join().isPresent());
        BucketReader.Page page = reader.readPage(BUCKET, 1, 100);
        assertThat(page.entries()).hasSize(100);
        assertThat(page.entries().get(0).revision()).isEqualTo(701);
        assertThat(page.remaining()).isEqualTo(200);
        assertThat(reader.readPage(BUCKET, 901, 1_000).entries()).hasSize(100);
        assertThat(reader.readPage(BUCKET, 1_001, 1_000).entries()).isEmpty();
    }

    @Test
    void readOfRevisionsReturnsEachEntryOnceAndSkipsOverwrittenOnes() {
        assertThat(reader.readRevisions(BUCKET, 1, 4)).isEqualTo(new BucketReader.Page(List.of(), 0));
        for (String key : List.of("a", "b", "b", "b", "c", "d", "d")) {
            assertThat(writer.put(BUCKET, key, new byte[] {1}, Precondition.NOTHING)
                            .join())
                    .isPresent();
        }

        BucketReader.Page part = reader.readRevisions(BUCKET, 1, 2);
        BucketReader.Page all = reader.readRevisions(BUCKET, 1, 64);

        assertThat(part.entries()).extracting(BucketEntry::revision).containsExactly(1L, 4L);
        assertThat(part.remaining()).isPositive();
        assertThat(all.entries()).extracting(BucketEntry::revision).containsExactly(1L, 4L, 5L, 7L);
        assertThat(all.remaining()).isZero();
    }

    @Test
    void theFirstEntryAfterATimeIsFound() {
        put("a", "1", Precondition.NOTHING);
        put("b", "1", Precondition.NOTHING);
        put("b", "2", Precondition.NOTHING);
        put("c", "1", Precondition.NOTHING);
        Instant first = reader.readReplica(BUCKET, "a").orElseThrow().time();
        Instant last = reader.readReplica(BUCKET, "c").orElseThrow().time();
        assertThat(reader.firstAfter(BUCKET, first.minusSeconds(60))
                        .orElseThrow()
                        .revision())
                .isEqualTo(1);
        assertThat(reader.firstAfter(BUCKET, first).orElseThrow().revision()).isEqualTo(3);
        assertThat(reader.firstAfter(BUCKET, last)).isEmpty();
        assertThat(reader.firstAfter(BUCKET, last.plusSeconds(60))).isEmpty();
    }

    @Test
    void aWriteThatNobodyTakesIsUnavailableInTime() throws Exception {
        Servers.management(connection).delete(BUCKET.bucketName());
        long start = System.nanoTime();
        assertThatThrownBy(() -> put("a", "1", Precondition.NOTHING))
                .isInstanceOf(CompletionException.class)
                .hasCauseInstanceOf(StoreUnavailableException.class)
                .hasMessageContaining("no responders");
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isBetween(OPERATION, OPERATION.multipliedBy(2));
        CompletableFuture<OptionalLong> put = writer.put(BUCKET, "a", new byte[1], Precondition.NOTHING);
        Servers.createBucket(connection, BUCKET, 1);
        assertThat(put.join()).hasValue(1);
    }

    @Test
    void reportsWhenEachAcknowledgedWriteBegan() {
        AtomicLong clock = new AtomicLong(7);
        List<Long> reported = new CopyOnWriteArrayList<>();
        Connection slow = observed(() -> {
            clock.incrementAndGet();
            return false;
        });
        writer = new JetStreamWriter(() -> slow, TaskTimer.on(executor), clock::get, OPERATION, reported::add);

        assertThat(put("a", "1", Precondition.ABSENT)).isPresent();
        assertThat(put("a", "2", Precondition.ABSENT)).isEmpty();
        assertThat(reported).containsExactly(7L);
    }

    @Test
    void noCopyIsSentWhoseAnswerWouldComeTooLateToTell() throws Exception {
        Servers.management(connection).delete(BUCKET.bucketName());
        AtomicLong clock = new AtomicLong();
        AtomicInteger sent = new AtomicInteger();
        Connection slow = observed(() -> {
            sent.incrementAndGet();
            clock.addAndGet(OPERATION.toNanos() * 96 / 100);
            return false;
        });
        JetStreamWriter through = new JetStreamWriter(() -> slow, TaskTimer.on(executor), clock::get, OPERATION);
        assertThatThrownBy(through.put(BUCKET, "a", new byte[1], Precondition.NOTHING)::join)
                .hasCauseInstanceOf(StoreUnavailableException.class)
                .hasMessageContaining("no responders");
        assertThat(sent).hasValue(1);
    }

    @Test
    void aWriteWithoutAnAnswerHasAnUnknownOutcome() {
        servers.pause(0);
        long start = System.nanoTime();
        assertThatThrownBy(() -> put("a", "1", Precondition.NOTHING)).hasCauseInstanceOf(OutcomeUnknownException.class);
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isBetween(OPERATION, OPERATION.multipliedBy(2));
        servers.resume(0);
        Servers.await("late write", () -> reader.readReplica(BUCKET, "a").isPresent());
    }

    /** Occupies the name of a bucket until it is closed, and then creates the bucket again. */
    private final class Impostor implements AutoCloseable {
        private final Subscription requests = connection.subscribe(BUCKET.subject("a"));

        Impostor() throws Exception {
            Servers.management(connection).delete(BUCKET.bucketName());
        }

        Message next() throws InterruptedException {
            return Objects.requireNonNull(requests.nextMessage(HangLimit.DURATION));
        }

        @Nullable
        Message poll() throws InterruptedException {
            return requests.nextMessage(OPERATION.dividedBy(2));
        }

        void answer(Message request, String json) {
            connection.publish(Objects.requireNonNull(request.getReplyTo()), json.getBytes(StandardCharsets.UTF_8));
        }

        @Override
        public void close() {
            requests.unsubscribe();
            Servers.createBucket(connection, BUCKET, 1);
        }
    }

    private CompletableFuture<OptionalLong> create() {
        return writer.put(BUCKET, "a", new byte[1], Precondition.ABSENT);
    }

    private static final String IN_PROCESS =
            "{\"error\":{\"code\":400,\"err_code\":10164,\"description\":\"wrong last sequence\"}}";

    @Test
    void aWriteWithAnPreconditionThatWasLostIsSentAgainInTime() throws Exception {
        CompletableFuture<OptionalLong> put;
        try (Impostor impostor = new Impostor()) {
            put = create();
            impostor.next();
        }
        assertThat(put.join()).hasValue(1);
        assertThat(reader.inspect(BUCKET).lastSequence()).isEqualTo(1);
    }

    @Test
    void anAnswerThatComesAfterTheWriteWasSentAgainCounts() throws Exception {
        try (Impostor impostor = new Impostor()) {
            CompletableFuture<OptionalLong> put = create();
            Message first = impostor.next();
            impostor.answer(impostor.next(), IN_PROCESS);
            impostor.answer(impostor.next(), IN_PROCESS);
            assertThat(put).isNotDone();
            impostor.answer(first, "{\"stream\":\"" + BUCKET.stream() + "\",\"seq\":7}");
            assertThat(put.join()).hasValue(7);
        }
    }

    @Test
    void aWriteInTheWayOfWhichAnotherIsUnderWayIsSentAgain() throws Exception {
        CompletableFuture<OptionalLong> put;
        try (Impostor impostor = new Impostor()) {
            put = create();
            impostor.answer(impostor.next(), IN_PROCESS);
        }
        assertThat(put.join()).hasValue(1);
    }

    @Test
    void aWriteThatWasSentAgainMayBeRefusedBecauseItWasTaken() throws Exception {
        CompletableFuture<OptionalLong> put;
        Message first;
        try (Impostor impostor = new Impostor()) {
            put = create();
            first = impostor.next();
        }
        connection.jetStream().publish(first.getSubject(), first.getHeaders(), first.getData());
        assertThat(put.join()).as("what stands there tells").isEmpty();
        assertThat(reader.inspect(BUCKET).lastSequence()).isEqualTo(1);
    }

    @Test
    void aWriteThatIsOnlyEverPutOffHasAnUnknownOutcome() throws Exception {
        try (Impostor impostor = new Impostor()) {
            CompletableFuture<OptionalLong> put = create();
            long end = System.nanoTime() + OPERATION.toNanos();
            for (Message next = impostor.poll(); next != null && System.nanoTime() < end; next = impostor.poll()) {
                impostor.answer(next, IN_PROCESS);
            }
            // Another server, which leads now, may have taken the write that this one postponed.
            assertThatThrownBy(put::join).hasCauseInstanceOf(OutcomeUnknownException.class);
        }
    }

    private static BatchPut batchPut(String key, String value, Precondition precondition) {
        return new BatchPut(key, value.getBytes(StandardCharsets.UTF_8), precondition);
    }

    @Test
    void aBatchIsTakenWholeOrNotAtAll() {
        assertThat(writer.putAll(
                                BUCKET,
                                List.of(
                                        batchPut("a", "1", Precondition.ABSENT),
                                        batchPut("b", "1", Precondition.ABSENT)))
                        .join())
                .hasValue(2);
        for (List<BatchPut> batch : List.of(
                List.of(batchPut("a", "2", Precondition.ABSENT), batchPut("c", "2", Precondition.ABSENT)),
                List.of(batchPut("c", "2", Precondition.ABSENT), batchPut("a", "2", Precondition.ABSENT)))) {
            assertThat(writer.putAll(BUCKET, batch).join()).isEmpty();
        }
        assertThat(reader.readReplica(BUCKET, List.of("a", "b", "c")).keySet()).containsExactlyInAnyOrder("a", "b");
        assertThat(writer.putAll(
                                BUCKET,
                                List.of(
                                        batchPut("c", "2", Precondition.ABSENT),
                                        batchPut("a", "2", new Precondition.KeyAt(1))))
                        .join())
                .hasValue(4);
        assertThat(reader.readReplica(BUCKET, "a").orElseThrow().value())
                .asString()
                .isEqualTo("2");
    }

    @Test
    void aBatchOfTheLargestSizeIsTaken() {
        List<BatchPut> puts = IntStream.range(0, BucketWriter.MAX_BATCH_SIZE)
                .mapToObj(i -> batchPut("k" + i, "v", Precondition.NOTHING))
                .toList();
        assertThat(writer.putAll(BUCKET, puts).join()).hasValue(BucketWriter.MAX_BATCH_SIZE);
        List<String> keys = puts.subList(0, BucketReader.MAX_KEYS).stream()
                .map(BatchPut::key)
                .toList();
        assertThat(reader.readReplica(BUCKET, keys)).hasSize(BucketReader.MAX_KEYS);
    }

    /** Returns a connection that loses one message. */
    private Connection losing(int nth) {
        AtomicInteger sent = new AtomicInteger();
        return observed(() -> sent.getAndIncrement() == nth);
    }

    /**
     * Returns a connection that loses the messages for which {@code isLost} returns true; it is called once for each.
     */
    private Connection observed(BooleanSupplier isLost) {
        return (Connection) Proxy.newProxyInstance(
                Connection.class.getClassLoader(), new Class<?>[] {Connection.class}, (proxy, method, arguments) -> {
                    boolean sends = method.getName().equals("publish")
                            || method.getName().equals("requestWithTimeout");
                    if (sends && isLost.getAsBoolean()) {
                        return method.getReturnType() == CompletableFuture.class ? new CompletableFuture<>() : null;
                    }
                    return method.invoke(connection, arguments);
                });
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aBatchOfWhichAMessageIsLostIsSentAgainWhole(int lost) {
        Connection losing = losing(lost);
        JetStreamWriter through =
                new JetStreamWriter(() -> losing, TaskTimer.on(executor), System::nanoTime, OPERATION);
        List<BatchPut> batch = List.of(
                batchPut("a", "1", Precondition.ABSENT),
                batchPut("b", "1", Precondition.ABSENT),
                batchPut("c", "1", Precondition.ABSENT));
        assertThat(through.putAll(BUCKET, batch).join()).hasValue(3);
        assertThat(reader.inspect(BUCKET).lastSequence()).isEqualTo(3);
    }

    @Test
    void readsOfManyKeysSeeRemovalsAndNothingElse() {
        put("a", "1", Precondition.ABSENT);
        put("gone", "1", Precondition.ABSENT);
        writer.delete(BUCKET, "gone", Precondition.NOTHING).join();
        assertThat(reader.readReplica(BUCKET, List.of("never"))).isEmpty();
        Map<String, BucketEntry> found = reader.readReplica(BUCKET, List.of("a", "gone", "never"));
        assertThat(found).containsOnlyKeys("a", "gone");
        assertThat(Objects.requireNonNull(found.get("gone")).deleted()).isTrue();
        assertThat(Objects.requireNonNull(found.get("a")).revision()).isEqualTo(1);
    }

    @Test
    void readsOfEachKeySeeRemovalsAndNothingElse() {
        List<BatchPut> puts = IntStream.range(0, BucketReader.MAX_KEYS - 2)
                .mapToObj(i -> batchPut("k" + i, "v" + i, Precondition.NOTHING))
                .toList();
        assertThat(writer.putAll(BUCKET, puts).join()).isPresent();
        put("gone", "1", Precondition.ABSENT);
        writer.delete(BUCKET, "gone", Precondition.NOTHING).join();
        List<String> keys = new ArrayList<>(puts.stream().map(BatchPut::key).toList());
        keys.add("gone");
        keys.add("never");
        Map<String, BucketEntry> found = reader.readEach(BUCKET, keys);
        assertThat(found).hasSize(BucketReader.MAX_KEYS - 1).doesNotContainKey("never");
        assertThat(Objects.requireNonNull(found.get("gone")).deleted()).isTrue();
        for (BatchPut put : puts) {
            assertThat(Objects.requireNonNull(found.get(put.key())).value()).isEqualTo(put.value());
        }
        assertThat(reader.readEach(BUCKET, List.of())).isEmpty();
    }

    @Test
    void keysThatNoReplicaAnswersForAreReadAtTheLeader() {
        assertThat(put("a", "1", Precondition.ABSENT)).isPresent();
        assertThat(put("b", "1", Precondition.ABSENT)).isPresent();
        Connection losing = losing(1);
        JetStreamReader through = new JetStreamReader(() -> losing, System::nanoTime, OPERATION, DamagedReplicas.NONE);
        assertThat(through.readEach(BUCKET, List.of("a", "b"))).containsOnlyKeys("a", "b");
    }

    @Test
    void whileTheServerIsAwayNothingIsSentAndTheWaitIsBounded() {
        servers.stop(0);
        Servers.await("disconnection", () -> connection.getStatus() != Connection.Status.CONNECTED);
        assertThatThrownBy(() -> put("a", "1", Precondition.NOTHING))
                .hasCauseInstanceOf(StoreUnavailableException.class);
        assertThatThrownBy(() -> reader.readReplica(BUCKET, "a")).isInstanceOf(StoreUnavailableException.class);
        assertThatThrownBy(() -> reader.readEach(BUCKET, List.of("a", "b")))
                .isInstanceOf(StoreUnavailableException.class);
        servers.start(0);
        Servers.await("reconnection", () -> connection.getStatus() == Connection.Status.CONNECTED);
        assertThat(put("a", "1", Precondition.ABSENT)).hasValue(1);
    }
}
