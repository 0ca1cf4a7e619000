package io.unibus.client.internal.queue.ledger;

import static io.unibus.client.internal.queue.ledger.RecordVerdict.Kind.APPLIED;
import static io.unibus.client.internal.queue.ledger.RecordVerdict.Kind.IGNORED;
import static io.unibus.client.internal.queue.ledger.TestLog.ALICE;
import static io.unibus.client.internal.queue.ledger.TestLog.BOB;
import static io.unibus.client.internal.queue.ledger.TestLog.CAROL;
import static io.unibus.client.internal.queue.ledger.TestLog.CONTENT;
import static io.unibus.client.internal.queue.ledger.TestLog.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.WriterId;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the records about running jobs. */
final class AttemptRulesTest {
    private final TestLog log = new TestLog();

    @Test
    void onlyTheHolderEndsAnAttemptAndOnlyOnce() {
        BinaryId job = log.run(job(2));
        log.crash();
        assertThat(log.verdict(CAROL, new QueueRecord.Done(job, 1, CONTENT))).isEqualTo(IGNORED);
        log.take(1);
        assertThat(log.verdict(CAROL, new QueueRecord.Done(job, 1, CONTENT))).isEqualTo(IGNORED);
        QueueRecord done = new QueueRecord.Done(job, 2, CONTENT);
        assertThat(Stream.of(ALICE, new WriterId(CAROL.sender(), 9), CAROL, CAROL)
                        .map(writer -> log.verdict(writer, done)))
                .containsExactly(IGNORED, IGNORED, APPLIED, IGNORED);
    }

    @Test
    void failureCostsAnAttemptAndReleaseDoesNot() {
        BinaryId job = log.run(job(2));
        log.write(CAROL, new QueueRecord.Release(job, 1, 0));
        log.take(1);
        log.fail(job, 0);
        log.take(1);
        log.fail(job, 0);

        assertThat(log.get(job).status()).isEqualTo(LedgerJob.Status.FAILED);
        assertThat(log.get(job).failures())
                .extracting(LedgerJob.Failure::attempt)
                .containsExactly(1, 2);
    }

    @Test
    void finalFailureLeavesAttemptsUnused() {
        BinaryId job = log.run(job(9));
        assertThat(log.write(CAROL, new QueueRecord.Fail(job, 1, "bad", "", true, 0))
                        .ended())
                .extracting(LedgerJob::code)
                .containsExactly("bad");
    }

    @Test
    void anyBatchRenewsTheLease() {
        BinaryId job = log.run(job(2));
        QueueRecord evict =
                new QueueRecord.Evict(job, 1, log.state().writer(CAROL).lastBatch());
        log.write(CAROL);

        assertThat(log.verdict(ALICE, evict)).isEqualTo(IGNORED);
        assertThat(log.verdict(CAROL, evict)).isEqualTo(APPLIED);
    }

    @Test
    void markedJobIsCancelledUnlessItIsDone() {
        List<BinaryId> jobs = Stream.generate(() -> log.run(job(2))).limit(4).toList();
        jobs.forEach(job ->
                assertThat(log.write(BOB, new QueueRecord.Cancel(job)).ended()).isEmpty());

        assertThat(log.write(
                                CAROL,
                                new QueueRecord.Done(jobs.get(0), 1, CONTENT),
                                new QueueRecord.Fail(jobs.get(1), 1, "bad", "", true, 0),
                                new QueueRecord.Release(jobs.get(2), 1, 0),
                                new QueueRecord.Evict(jobs.get(3), 1, 0))
                        .ended())
                .extracting(LedgerJob::code)
                .containsExactly("", "cancelled", "cancelled", "cancelled");
    }

    @Test
    void firstValueOfAStepAndLastProgressWin() {
        BinaryId job = log.run(job(1));
        log.write(CAROL, new QueueRecord.Step(job, 1, "s", CONTENT), new QueueRecord.Progress(job, 1, "first"));
        log.write(CAROL, new QueueRecord.Step(job, 1, "s", CONTENT), new QueueRecord.Progress(job, 1, "last"));
        assertThat(log.state().space.positions()).containsExactly(1L, 3L);
        assertThat(log.get(job).progress()).isEqualTo("last");

        IntStream.range(0, 1_000).forEach(step -> log.write(CAROL, new QueueRecord.Step(job, 1, "s" + step, CONTENT)));
        assertThat(log.get(job).steps()).hasSize(1_000);
    }

    @Test
    void jobThatRanAloneIsBlamedUnlessItStoredAStep() {
        BinaryId job = log.run(job(1));
        log.write(CAROL, new QueueRecord.Step(job, 1, "s", CONTENT));
        log.crash();
        assertThat(log.take(1)).containsExactly(job);
        log.crash();
        assertThat(log.get(job).code()).isEqualTo("abandoned");
    }

    @ParameterizedTest
    @CsvSource({"1, 200", "2, 200", "16, 200", "64, 200", "2, 3", "4, 5", "16, 7"})
    void onlyTheJobsThatKillTheirWorkerFail(int slots, int distance) {
        List<BinaryId> jobs =
                Stream.generate(() -> log.submit(job(1))).limit(200).toList();
        List<BinaryId> poison =
                jobs.stream().filter(job -> jobs.indexOf(job) % distance == 1).toList();
        Set<LedgerJob> held = Set.of();
        for (int round = 0; round < 2_000; round++) {
            boolean dies = log.take(slots - held.size()).stream().anyMatch(poison::contains);
            held = log.state().writer(CAROL).held();
            if (dies) {
                log.crash();
            }
            held.stream().findFirst().ifPresent(job -> log.finish(job.id()));
        }
        assertThat(log.state().jobs())
                .noneMatch(LedgerJob::isOpen)
                .extracting(LedgerJob::id)
                .isEqualTo(poison);
    }
}
