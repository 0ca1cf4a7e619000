package io.unibus.streams.history.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.Identity;
import io.unibus.node.snapshot.HistoryAccount;
import io.unibus.protocol.BusSubjects;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.RoomId;
import io.unibus.protocol.internal.queue.CheckpointUpload;
import io.unibus.protocol.internal.queue.StoredCheckpoint;
import io.unibus.store.Outcome;
import io.unibus.store.kv.Deadline;
import io.unibus.streams.history.ToldDamage;
import io.unibus.streams.history.stream.HistoryReader;
import io.unibus.streams.history.stream.QueueCatalog;
import io.unibus.streams.history.stream.QueueKeys;
import io.unibus.streams.history.stream.QueueStream;
import io.unibus.streams.jetstream.StreamRecord;
import io.unibus.streams.jetstream.StreamUnavailableException;
import io.unibus.testsupport.HangLimit;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests trimming on a server without a node, so that each test decides when a trim runs, pauses or dies. */
final class QueueTrimIT {
    private static final Endpoint ALICE = Identity.generate(new SecureRandom()).endpoint();
    private static final InstantSource NOW = InstantSource.system();
    /** Makes every checkpoint too old. */
    private static final InstantSource LATER = InstantSource.fixed(Instant.parse("2200-01-01T00:00:00Z"));

    private static HistoryAccount account;
    private static int rooms;

    private TestQueue queue = create();
    private long nanos;
    private final CatalogExpiry expiry = new CatalogExpiry(() -> nanos);
    private final ToldDamage damage = new ToldDamage();
    private final LossVerdicts losses = new LossVerdicts(damage, System::nanoTime);

    @BeforeAll
    static void start(@TempDir Path directory) {
        account = HistoryAccount.in(directory);
    }

    @AfterAll
    static void stop() {
        account.close();
    }

    private static TestQueue create() {
        TestQueue created = new TestQueue(account, new RoomId("q" + ++rooms));
        created.streams.createQueue(created.room, 1, HangLimit.DURATION);
        created.streams.createLog(created.room, TestQueue.POLICY, 1, 1, HangLimit.DURATION);
        return created;
    }

    private QueueFrames frames(QueueStream stream) {
        return new QueueFrames(
                queue.room,
                stream,
                queue.streams,
                new HistoryReader(queue.streams, System::nanoTime, HangLimit.DURATION));
    }

    private QueueAccess access(QueueStream stream) {
        return new QueueAccess(
                queue.room,
                QueueAllowance.of(TestQueue.POLICY),
                stream,
                frames(stream),
                losses,
                NOW,
                Deadline.in(HangLimit.DURATION, System::nanoTime),
                () -> {});
    }

    private void trim(QueueStream stream, InstantSource clock) {
        new QueueTrim(queue.room, TestQueue.POLICY, stream, frames(stream), losses, clock).run(expiry);
    }

    private Outcome<?> upload(QueueStream stream, long position, Long... pins) {
        byte[] bytes = queue.manifest(position, List.of(pins)).encode();
        return access(stream)
                .store(
                        ALICE,
                        new CheckpointUpload(UUID.randomUUID().toString().replace("-", ""), bytes.length),
                        0,
                        bytes);
    }

    private void upload(long position, Long... pins) {
        assertThat(upload(queue.stream, position, pins)).isInstanceOf(Outcome.Done.class);
    }

    private void assertWhole(QueueStream stream, Long... pins) {
        assertThat(access(stream).frames(List.of(pins)).frames())
                .allSatisfy(frame -> assertThat(frame.data()).isEqualTo(queue.frame(frame.sequence())))
                .extracting(StreamRecord::sequence)
                .containsExactly(pins);
        List<StoredCheckpoint> listed = access(queue.stream).checkpoints();
        assertThat(listed.get(0).position()).isGreaterThanOrEqualTo(queue.base());
        listed.forEach(name -> assertThat(access(queue.stream).read(name, 0)).isInstanceOf(Outcome.Done.class));
    }

    /** Runs a scenario on new queues, with an event before its first request, then before its second, and so on. */
    private void atEveryRequest(Runnable event, Consumer<QueueStream> scenario, Runnable check) {
        for (int request = 0; ; request++) {
            queue = create();
            queue.append(12, 20);
            upload(3, 1L, 2L);
            trim(queue.stream, LATER);
            upload(6, 1L, 4L, 5L);
            upload(9, 1L, 4L, 5L, 7L);
            AtomicInteger left = new AtomicInteger(request);
            scenario.accept(before(() -> {
                if (left.getAndDecrement() == 0) {
                    event.run();
                }
            }));
            if (left.get() >= 0) {
                assertThat(request).isGreaterThan(1);
                return;
            }
            check.run();
        }
    }

    private QueueStream before(Runnable eachRequest) {
        InvocationHandler handler = (proxy, method, arguments) -> {
            if (method.isDefault()) {
                return InvocationHandler.invokeDefault(proxy, method, arguments);
            }
            eachRequest.run();
            try {
                return method.invoke(queue.stream, arguments);
            } catch (InvocationTargetException e) {
                throw Objects.requireNonNull(e.getCause());
            }
        };
        return (QueueStream)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {QueueStream.class}, handler);
    }

    private void trimOrGiveUp(QueueStream stream) {
        try {
            trim(stream, LATER);
        } catch (StreamUnavailableException e) {
            assertThat(e.getMessage()).containsAnyOf("died", "was dropped");
        }
    }

    @Test
    void trimThatDiesAnywhereIsCompletedByTheNext() {
        atEveryRequest(
                () -> {
                    throw new StreamUnavailableException("died");
                },
                this::trimOrGiveUp,
                () -> {
                    assertWhole(queue.stream, 1L, 4L, 5L, 7L);
                    trim(queue.stream, LATER);
                    assertThat(queue.base()).isEqualTo(9);
                    assertThat(queue.kept()).containsExactly(1L, 4L, 5L, 7L);
                    assertThat(queue.keys(QueueKeys.ALL_PARTS)).hasSize(1);
                });
    }

    @Test
    void trimThatPausesAnywhereHarmsNoLaterOne() {
        atEveryRequest(
                () -> {
                    upload(11, 1L, 5L, 10L);
                    trim(queue.stream, LATER);
                },
                this::trimOrGiveUp,
                () -> {
                    assertWhole(queue.stream, 1L, 5L, 10L, 12L);
                    assertThat(queue.stream.catalog().base()).isEqualTo(11);
                });
    }

    @Test
    void readerMissesNoFrameThatIsMovedMeanwhile() {
        atEveryRequest(() -> trim(queue.stream, LATER), stream -> assertWhole(stream, 1L, 4L, 5L, 7L, 10L), () -> {});
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void uploadThatATrimOvertakesIsNotListed(boolean lapses) {
        atEveryRequest(
                () -> {
                    if (lapses) {
                        expiry.changeFor(queue.stream.catalog());
                        nanos += CatalogExpiry.UPLOAD_LIFETIME.toNanos();
                    }
                    trim(queue.stream, LATER);
                },
                stream -> {
                    upload(stream, 8, 1L, 4L, 5L, 7L);
                },
                () -> assertWhole(queue.stream, 1L, 4L, 5L, 7L));
    }

    @Test
    void logIsTrimmedFromThreeQuartersOnAndKeepsItsNewerHalf() {
        for (int frames = 1; frames <= 13; frames++) {
            assertThat(queue.base()).isZero();
            upload(queue.append(1, 500_000), 1L);
            trim(queue.stream, NOW);
        }
        assertThat(queue.base()).isEqualTo(3);
        assertWhole(queue.stream, 1L, 4L);
    }

    @Test
    void frameThatOneReplicaLacksIsAnOutageAndStopsTheTrim() {
        upload(queue.append(3, 20), 1L, 2L);
        queue.stream.purgeLog(1); // as if a block were gone
        damage.nodes.add("n2");

        assertThatThrownBy(() -> access(queue.stream).frames(List.of(1L)))
                .isInstanceOf(StreamUnavailableException.class);
        assertThatThrownBy(() -> trim(queue.stream, LATER)).hasMessageContaining("awaits its repair");
        assertThat(queue.base()).isOne();
        assertThat(damage.suspected).contains(BusSubjects.historyStream(queue.room));

        damage.nodes.clear();
        trim(queue.stream, LATER);
        assertThat(queue.base()).isEqualTo(3);
        assertWhole(queue.stream, 2L);
    }

    @Test
    void checkpointsOutliveTheirCatalog() {
        upload(queue.append(3, 20), 2L);
        trim(queue.stream, LATER);
        List<StoredCheckpoint> listed = access(queue.stream).checkpoints();
        queue.stream.purge(List.of(QueueKeys.CATALOG), Long.MAX_VALUE - 1);

        trim(queue.stream, LATER);

        assertThatThrownBy(() -> access(queue.stream).checkpoints()).isInstanceOf(QueueDamagedException.class);
        assertThatThrownBy(() -> upload(queue.append(1, 20))).hasMessageContaining("is lost");
        assertThat(access(queue.stream).remainingCheckpoints(ALICE)).isEqualTo(listed);
    }

    @Test
    void knownLossStopsAQueueOnlyAfterItsNewestCheckpoint() {
        queue.append(3, 20);
        upload(2);

        damage.lose(BusSubjects.historyStream(queue.room), 2, 2);
        assertThat(access(queue.stream).checkpoints()).hasSize(1);
        damage.lose(BusSubjects.historyStream(queue.room), 3, 3);
        assertThatThrownBy(() -> access(queue.stream).checkpoints()).isInstanceOf(QueueDamagedException.class);
    }

    @Test
    void checkpointsOfOnePositionPinTogether() {
        queue.append(3, 20);
        upload(3, 2L);
        upload(3, 1L);
        upload(3);

        trim(queue.stream, LATER);

        assertThat(queue.kept()).containsExactly(1L, 2L);
    }

    @Test
    void rangesAreFreedAroundTheFramesThatStayPinned() {
        upload(queue.append(300, 20), LongStream.rangeClosed(1, 300).boxed().toArray(Long[]::new));
        trim(queue.stream, LATER);
        assertThat(queue.kept()).hasSize(300);

        upload(queue.append(1, 20), 63L, 128L, 300L);
        trim(queue.stream, LATER);

        assertThat(queue.kept()).containsExactly(63L, 128L, 300L);
    }

    @Test
    void logIsTrimmedBehindAnExportAndKeptFramesStay() {
        upload(queue.append(1, 20), 1L);
        trim(queue.stream, LATER);
        upload(queue.append(1, 20));
        upload(queue.append(1, 20));

        new TrimHold(queue.stream, LATER).moveTo(2);
        trim(queue.stream, LATER);

        assertThat(queue.base()).isEqualTo(2);
        assertThat(queue.kept()).containsExactly(1L);
    }

    @Test
    void holdsAndIncompleteUploadsLapse() {
        upload(queue.append(1, 20));
        byte[] part = new byte[CheckpointUpload.PART_BYTES];
        access(queue.stream).store(ALICE, new CheckpointUpload("ab".repeat(16), 2 * part.length), 0, part);
        trim(queue.stream, NOW);
        assertThat(queue.keys(QueueKeys.ALL_PARTS)).hasSize(2);

        nanos += CatalogExpiry.UPLOAD_LIFETIME.toNanos();
        new TrimHold(queue.stream, NOW).renew(); // by another clock than the keeper's
        trim(queue.stream, LATER);
        assertThat(queue.keys(QueueKeys.ALL_PARTS)).hasSize(1);
        assertThat(queue.base()).isZero();

        nanos += QueueCatalog.HOLD_LIFETIME.toNanos();
        trim(queue.stream, LATER);
        assertThat(queue.base()).isOne();
    }

    @Test
    void falseCheckpointCannotPinMoreThanTheQueueHolds() {
        upload(queue.append(16, 500_000), LongStream.rangeClosed(1, 16).boxed().toArray(Long[]::new));
        assertThatThrownBy(() -> trim(queue.stream, NOW)).hasMessageContaining("pins more frames");

        upload(queue.append(1, 20), 2L);
        trim(queue.stream, NOW);

        assertThat(queue.kept()).containsExactly(2L);
    }
}
