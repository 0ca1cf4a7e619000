package io.unibus.client.internal.queue.ledger;

import static io.unibus.client.internal.queue.ledger.QueueLedger.Admission.COUNTED;
import static io.unibus.client.internal.queue.ledger.QueueLedger.Admission.OTHER_STATE;
import static io.unibus.client.internal.queue.ledger.QueueLedger.Admission.REFUSED;
import static io.unibus.client.internal.queue.ledger.TestLog.ALICE;
import static io.unibus.client.internal.queue.ledger.TestLog.BOB;
import static io.unibus.client.internal.queue.ledger.TestLog.CAROL;
import static io.unibus.client.internal.queue.ledger.TestLog.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.queue.record.QueueCut;
import io.unibus.client.internal.queue.record.QueueRecord;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which batches count, when cuts are made, and that a checkpoint stands for its log. */
final class QueueLedgerTest {
    private final TestLog log = new TestLog();

    @Test
    void repeatedAndOvertakenBatchesDoNotCount() {
        QueueBatch first = log.batch(BOB, QueueCut.FIRST, List.of(job(1)));
        QueueBatch second = log.batch(BOB, QueueCut.FIRST, List.of(job(1)));

        assertThat(Stream.of(second, second, first)
                        .map(batch -> log.apply(batch).admission()))
                .containsExactly(COUNTED, REFUSED, REFUSED);
        assertThat(log.state().position()).isEqualTo(3);
    }

    @Test
    void repeatNeverCountsThoughItsWriterIsDropped() {
        QueueBatch batch = log.batch(BOB, QueueCut.FIRST, List.of(job(1)));
        log.apply(batch);
        log.take(1);
        for (int cut = 0; cut < 20; cut++) {
            log.sweep();
            assertThat(log.apply(batch).admission()).isEqualTo(REFUSED);
        }
        assertThat(log.state().writers()).extracting(LedgerWriter::id).containsExactly(CAROL, ALICE);
    }

    @Test
    void batchMustNameOneOfSixteenCuts() {
        IntStream.range(0, 15).forEach(cut -> log.sweep());
        assertThat(log.apply(log.batch(BOB, QueueCut.FIRST, List.of())).admission())
                .isEqualTo(COUNTED);
        log.sweep();
        assertThat(log.apply(log.batch(BOB, QueueCut.FIRST, List.of())).admission())
                .isEqualTo(REFUSED);
        assertThat(log.apply(log.batch(BOB, new QueueCut(5, BinaryId.ZERO), List.of()))
                        .admission())
                .isEqualTo(OTHER_STATE);
    }

    @Test
    void removedMemberCountsUntilABatchNamesItsRemoval() {
        assertThat(log.write(CAROL, job(1)).admission()).isEqualTo(COUNTED);
        log.link = 2;
        log.write(BOB);
        log.link = 1;
        log.write(BOB);

        assertThat(log.write(CAROL, job(1)).admission()).isEqualTo(REFUSED);
        assertThat(log.state().jobs()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"0, 497", "130816, 8", "130815, 9"})
    void framesThatDoNotCountBringACut(int length, int frames) {
        assertThat(List.of(framesUntilCut(length), framesUntilCut(length))).containsOnly(frames);
    }

    @Test
    void heavyStateIsCutLessOften() {
        for (int batch = 0; batch < 15; batch++) {
            log.apply(log.batch(BOB, QueueCut.FIRST, Collections.nCopies(1_000, job(1))));
        }
        log.sweep();

        assertThat(framesUntilCut(0)).isEqualTo(4 * (15_000 * 96 + 1_024) / (8_192 + 256) + 1);
    }

    private int framesUntilCut(int length) {
        int frames = 1;
        while (log.ledger.apply(new byte[length], Optional.empty()).cut().isEmpty()) {
            frames++;
        }
        return frames;
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20})
    void decodedLedgerBehavesAsItsAuthor(long seed) {
        Random random = new Random(seed);
        RandomBatches batches = new RandomBatches(log, random);
        QueueLedger twin = new TestLog().ledger;
        for (int position = 1; position <= 2_000; position++) {
            log.frame = new byte[random.nextInt(50_000)];
            log.link = position < 1_500 ? 1 : 1 + random.nextInt(2);
            log.link = seed > 4 && position > 300 ? TestLog.FLOWS : log.link;
            if (seed > 12 && position > 500) { // some writers have not heard of the upgrade
                log.link = random.nextInt(10) == 0 ? TestLog.FLOWS : TestLog.SECOND_RULES;
            } else if (seed > 8 && position > 600) { // some writers have not heard of the last resize
                log.link = TestLog.RESIZED + position / 100 - 6 - random.nextInt(2);
            }
            QueueBatch batch = batches.next();
            QueueLedger.FrameEffect effect = log.apply(batch);
            QueueLedger.FrameEffect twinEffect = twin.apply(log.frame, Optional.of(batch));

            assertThat(twinEffect.verdicts()).isEqualTo(effect.verdicts());
            assertThat(twinEffect.cut().map(LedgerSnapshot::manifest))
                    .isEqualTo(effect.cut().map(LedgerSnapshot::manifest));
            assertThat(twin.state().space.weight()).isEqualTo(log.state().space.weight());
            assertThat(twin.state().space.fullness())
                    .isEqualTo(log.state().space.fullness());
            twin = effect.cut().map(cut -> TestLog.decode(cut.state())).orElse(twin);
        }
    }

    @Test
    void limitsChangeWithTheFirstCountedBatchThatNamesTheirLink() {
        log.frame = new byte[400_000];
        log.submit(job(1));
        assertThat(log.verdict(TestLog.BOB, job(1))).isEqualTo(RecordVerdict.Kind.FULL);

        log.link = TestLog.RESIZED;
        log.apply(log.batch(TestLog.BOB, new QueueCut(0, new BinaryId(1, 1)), List.of()));
        assertThat(log.state().sizes().budget()).isEqualTo(TestLog.POLICY.maxBytes());
        assertThat(log.verdict(TestLog.BOB, job(1))).isEqualTo(RecordVerdict.Kind.APPLIED);

        log.link = 1;
        assertThat(log.verdict(CAROL, job(1))).isEqualTo(RecordVerdict.Kind.APPLIED);
    }

    @ParameterizedTest
    @CsvSource({"0, 29, true", "0, 31, false", "1, 119, true", "1, 121, false"})
    void endedJobsExpireByTheAgeOfTheHighestLink(int resizes, int minutes, boolean isKept) {
        BinaryId failed = log.run(job(1));
        log.fail(failed, 0);

        log.link = TestLog.RESIZED + resizes;
        log.now += minutes * 60_000L;
        log.sweep();

        assertThat(log.state().job(failed).isPresent()).isEqualTo(isKept);
    }

    @Test
    void nextStartForetellsEachTake() {
        RandomBatches batches = new RandomBatches(log, new Random(1));
        QueueRecord.Take take = new QueueRecord.Take("work", 1, Set.of(), 3, 1_000);
        log.submit(job(1));
        for (int round = 0; round < 2_000; round++) {
            log.apply(batches.next());
            LedgerService service = log.state().services().get("work");
            boolean isDue =
                    service != null && service.nextStart(take, log.state().writer(CAROL), log.now) <= log.now;

            assertThat(log.jobsOf(CAROL, take)).hasSize(isDue ? 1 : 0);
        }
    }
}
