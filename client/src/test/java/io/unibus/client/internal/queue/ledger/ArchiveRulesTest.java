package io.unibus.client.internal.queue.ledger;

import static io.unibus.client.internal.queue.ledger.TestLog.ALICE;
import static io.unibus.client.internal.queue.ledger.TestLog.BOB;
import static io.unibus.client.internal.queue.ledger.TestLog.CAROL;
import static io.unibus.client.internal.queue.ledger.TestLog.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.codec.binary.BinaryOutput;
import io.unibus.client.internal.queue.record.ArchiveFile;
import io.unibus.client.internal.queue.record.QueueContent;
import io.unibus.client.internal.queue.record.QueueCut;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.protocol.frame.MessageType;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the ledger's list of the archive's files. The budget is 32 MiB. */
final class ArchiveRulesTest {
    private static final int MIB = 1 << 20;

    private final TestLog log = TestLog.withSecondRules();
    private long files;

    private LedgerArchive archive() {
        return log.state().archive();
    }

    private Optional<ArchiveFile> file(long size) {
        return size == 0
                ? Optional.empty()
                : Optional.of(new ArchiveFile(
                        new BinaryId(++files, 0),
                        size,
                        log.now,
                        log.now,
                        log.state().position()));
    }

    /** Lets a job end, makes a cut, and returns a record for that. */
    private QueueRecord.Archive segment(long jobBytes, long valueBytes, BinaryId... absorbed) {
        log.now += 1_000;
        log.finish(log.run(job(1)));
        log.sweep();
        QueueCut cut = log.state().lastCut();
        return new QueueRecord.Archive(
                cut,
                archive().through(),
                cut.position(),
                file(jobBytes),
                file(valueBytes),
                List.of(absorbed),
                0,
                0,
                false);
    }

    @Test
    void cutsWithoutEndedJobsNeedNoRecord() {
        log.run(job(1));
        log.sweep();
        assertThat(archive().through()).isEqualTo(log.state().position());

        QueueRecord.Archive record = segment(1, 0);
        log.sweep();
        assertThat(archive().through()).isEqualTo(record.from());
        log.write(ALICE, record);
        assertThat(archive().through()).isEqualTo(log.state().lastCut().position());
    }

    @Test
    void upgradeLeavesTheEarlierLogToTheFirstSegment() {
        log.link = TestLog.FLOWS;
        log.submit(job(1));
        log.link = TestLog.SECOND_RULES;
        log.restart();
        assertThat(archive().through()).isZero();
    }

    @Test
    void onlyTheFirstRecordOfAWorkerWithAKnownCutCounts() {
        QueueRecord.Archive record = segment(1, 1);
        QueueRecord.Archive ofAnotherPast = new QueueRecord.Archive(
                new QueueCut(record.through(), BinaryId.ZERO),
                record.from(),
                record.through(),
                file(1),
                file(0),
                List.of(),
                0,
                0,
                false);

        assertThat(log.verdict(TestLog.GUEST, record)).isEqualTo(RecordVerdict.Kind.FORBIDDEN);
        assertThat(log.verdict(TestLog.GUEST, new QueueRecord.ShrinkArchive(0)))
                .isEqualTo(RecordVerdict.Kind.FORBIDDEN);
        assertThat(log.verdict(BOB, ofAnotherPast)).isEqualTo(RecordVerdict.Kind.IGNORED);
        assertThat(log.verdict(CAROL, record)).isEqualTo(RecordVerdict.Kind.APPLIED);
        assertThat(log.verdict(BOB, record)).isEqualTo(RecordVerdict.Kind.IGNORED);

        log.restart();
        assertThat(archive().jobs()).map(LedgerArchive.Segment::author).containsExactly(CAROL.sender());
        assertThat(log.sweep().manifest().files()).hasSize(2);
    }

    @Test
    void fileTakesThePlaceOfThoseThatItAbsorbs() {
        QueueRecord.Archive first = segment(1, 0);
        log.write(CAROL, first);
        long since = log.now;
        QueueRecord.Archive second = segment(1, 0, first.jobs().orElseThrow().id());
        log.write(BOB, second);

        assertThat(archive().jobs())
                .containsExactly(new LedgerArchive.Segment(second.jobs().orElseThrow(), BOB.sender(), since));
        assertThat(archive().jobsLostUntil()).isZero();
    }

    @Test
    void budgetDropsTheOldestValuesBeforeAnyJob() {
        log.write(CAROL, segment(10 * MIB, 10 * MIB));
        long first = log.now;
        log.write(CAROL, segment(10 * MIB, MIB));
        assertThat(archive().valuesLostUntil()).isZero();

        log.write(CAROL, segment(10 * MIB, 0));
        assertThat(archive().valuesLostUntil()).isEqualTo(first);
        assertThat(archive().values()).hasSize(1);
        assertThat(archive().jobsLostUntil()).isZero();

        log.write(CAROL, segment(10 * MIB, 0));
        log.restart();
        assertThat(archive().values()).isEmpty();
        assertThat(archive().jobs()).hasSize(3);
        assertThat(archive().jobsLostUntil()).isEqualTo(first);
    }

    private static QueueContent fileOf(long number, long size) {
        return new QueueContent(
                MessageType.BYTES, new BinaryOutput().number(size).toBytes(), Optional.of(new BinaryId(number, 1)));
    }

    @Test
    void resultsOfChildrenStayWithinTheBudgetAndGiveWay() {
        log.write(CAROL, segment(MIB, MIB));
        BinaryId parent = log.run(job(1));
        List<Integer> mebibytes = List.of(12, 12, 12, 40);
        for (int i = 0; i < mebibytes.size(); i++) {
            log.write(CAROL, new QueueRecord.Spawn(parent, 1, "child " + i, job(1)));
            log.write(CAROL, new QueueRecord.Done(log.take(1).get(0), 1, fileOf(i, (long) mebibytes.get(i) * MIB)));
        }
        assertThat(log.state().files()).hasSize(6);
        log.finish(parent);
        log.restart();

        assertThat(archive().files().map(ArchiveFile::id))
                .containsExactly(new BinaryId(1, 1), new BinaryId(2, 1), new BinaryId(2, 0), new BinaryId(1, 0));
        assertThat(archive().valuesLostUntil()).isEqualTo(log.now);
        log.write(CAROL, new QueueRecord.ShrinkArchive(0));
        assertThat(log.state().files()).isEmpty();
    }

    @Test
    void resultThatIsAFileOutlastsItsKey() {
        BinaryId id = log.run(TestLog.keyed("first"));
        log.write(CAROL, new QueueRecord.Done(id, 1, fileOf(1, MIB)));
        for (int key = 1; key < log.state().keyLimit(); key++) {
            BinaryId other = new BinaryId(key, 2);
            log.state().add(new DoneJob(other, Optional.of(other), Optional.empty(), 1, log.now));
        }

        assertThat(log.state().makeSpaceForKey(log.now + TestLog.MAX_AGE)).isTrue();
        log.restart();

        assertThat(log.state().doneJob(id).orElseThrow().key()).isEmpty();
        assertThat(log.state().files()).hasSize(1);
    }

    @Test
    void repeatedShrinkingDropsNoMore() {
        log.write(CAROL, segment(MIB, MIB));
        QueueRecord shrink = new QueueRecord.ShrinkArchive(archive().charge() - 1);

        assertThat(log.verdict(CAROL, shrink)).isEqualTo(RecordVerdict.Kind.APPLIED);
        assertThat(log.verdict(BOB, shrink)).isEqualTo(RecordVerdict.Kind.IGNORED);
        assertThat(archive().files()).hasSize(1);
        assertThat(archive().lacksSpace()).isTrue();
    }

    @Test
    void sweepDropsAFileAtItsAgeWithoutALoss() {
        log.write(CAROL, segment(1, 1));
        log.now += TestLog.MAX_AGE - 1;
        assertThat(log.sweep().manifest().files()).hasSize(2);
        log.now++;
        assertThat(log.sweep().manifest().files()).isEmpty();
        assertThat(archive().jobsLostUntil()).isZero();
    }

    @Test
    void failedChildLeavesWithADoneParentButNotWithAForgottenOne() {
        BinaryId parent = log.run(job(1));
        BinaryId child = failedChildOf(parent);
        assertThat(log.write(CAROL, new QueueRecord.Done(parent, 1, TestLog.CONTENT))
                        .left())
                .map(LedgerJob::id)
                .containsExactly(parent, child);

        BinaryId failed = log.run(job(1));
        failedChildOf(failed);
        log.fail(failed, 0);
        assertThat(log.write(BOB, new QueueRecord.Forget(failed)).left()).isEmpty();
        assertThat(log.state().jobs()).isEmpty();
    }

    private BinaryId failedChildOf(BinaryId parent) {
        log.write(CAROL, new QueueRecord.Spawn(parent, 1, "child", job(1)));
        BinaryId child = log.take(1).get(0);
        log.fail(child, 0);
        return child;
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void eachEndOfARandomLogLeavesOnceAndSurvivesItsEncoding(long seed) {
        RandomBatches batches = new RandomBatches(log, new Random(seed));
        Set<BinaryId> left = new HashSet<>();
        for (int position = 1; position <= 1_500; position++) {
            QueueLedger.FrameEffect effect = log.apply(batches.next());
            assertThat(effect.left())
                    .containsAll(effect.ended().stream()
                            .filter(job -> !job.isOpen() && job.status() != LedgerJob.Status.FAILED)
                            .toList());
            for (LedgerJob job : effect.left()) {
                assertThat(left.add(job.id())).isTrue();
                assertThat(shownOf(LeftJobCodec.decode(job.id(), LeftJobCodec.encode(job))))
                        .isEqualTo(shownOf(job));
            }
        }
        assertThat(left).hasSizeGreaterThan(20);
    }

    private static List<Object> shownOf(LedgerJob job) {
        return List.of(
                job.source(),
                job.schedule(),
                job.submitted(),
                job.origin(),
                job.status(),
                job.ended(),
                job.endPosition(),
                job.laterEnds(),
                job.code(),
                job.attempts(),
                job.maxAttempts(),
                job.worker(),
                job.progress(),
                job.result(),
                job.cancelledBy(),
                job.successor(),
                job.undo().stage(),
                job.undo().cause(),
                job.steps(),
                job.failures(),
                List.copyOf(job.flow().children()),
                job.flow().signals());
    }
}
