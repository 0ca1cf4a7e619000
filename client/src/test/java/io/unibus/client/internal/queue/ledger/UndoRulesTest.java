package io.unibus.client.internal.queue.ledger;

import static io.unibus.client.internal.queue.ledger.RecordVerdict.Kind.APPLIED;
import static io.unibus.client.internal.queue.ledger.RecordVerdict.Kind.FORBIDDEN;
import static io.unibus.client.internal.queue.ledger.RecordVerdict.Kind.IGNORED;
import static io.unibus.client.internal.queue.ledger.TestLog.ALICE;
import static io.unibus.client.internal.queue.ledger.TestLog.BOB;
import static io.unibus.client.internal.queue.ledger.TestLog.CAROL;
import static io.unibus.client.internal.queue.ledger.TestLog.CONTENT;
import static io.unibus.client.internal.queue.ledger.TestLog.GUEST;
import static io.unibus.client.internal.queue.ledger.TestLog.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.record.QueueRecord;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests that a job with undos ends only after them, and never goes forward once it has undone a step. */
final class UndoRulesTest {
    private final TestLog log = TestLog.withSecondRules();

    private BinaryId owing(BinaryId running) {
        log.write(CAROL, new QueueRecord.OweUndo(running, log.get(running).token()));
        return running;
    }

    private void sleep(BinaryId id) {
        log.write(CAROL, new QueueRecord.Release(id, log.get(id).token(), log.now + 86_400_000));
    }

    private List<LedgerJob> undo(BinaryId id, boolean hasUndone) {
        assertThat(log.take(1)).containsExactly(id);
        assertThat(log.get(id).isUndoing()).isTrue();
        return log.write(CAROL, new QueueRecord.Undone(id, log.get(id).token(), hasUndone))
                .ended();
    }

    private BinaryId runChildOf(BinaryId parent) {
        BinaryId child = log.jobsOf(
                        CAROL, new QueueRecord.Spawn(parent, log.get(parent).token(), "child", job(1)))
                .get(0);
        assertThat(log.take(1)).containsExactly(child);
        return child;
    }

    @Test
    void cancelWakesASleepingJobAndARepetitionChangesNothing() {
        BinaryId id = owing(log.run(job(1)));
        sleep(id);
        log.write(BOB, new QueueRecord.Cancel(id));
        log.write(ALICE, new QueueRecord.Cancel(id));
        log.restart();

        assertThat(undo(id, true)).singleElement().satisfies(ended -> {
            assertThat(ended.status()).isEqualTo(LedgerJob.Status.CANCELLED);
            assertThat(ended.cancelledBy()).contains(BOB.sender());
        });
        assertThat(log.state().jobs()).isEmpty();
    }

    @Test
    void undoThatIsOwedAfterTheCancelStillRuns() {
        BinaryId id = log.run(job(1));
        log.write(BOB, new QueueRecord.Cancel(id));
        sleep(owing(id));

        assertThat(undo(id, true)).map(LedgerJob::code).containsExactly("cancelled");
    }

    @Test
    void undoneJobFailsWithItsOwnErrorAndTakesNoRetry() {
        BinaryId id = owing(log.run(job(1)));
        log.fail(id, 0);
        undo(id, true);
        log.restart();

        assertThat(log.get(id).code()).isEqualTo("failed");
        assertThat(log.get(id).attempts()).isEqualTo(1);
        assertThat(log.verdict(ALICE, new QueueRecord.Retry(id))).isEqualTo(IGNORED);
    }

    @Test
    void jobThatHadNothingToUndoCanGoForward() {
        BinaryId id = owing(log.run(job(1)));
        log.fail(id, 0);
        undo(id, false);

        assertThat(log.verdict(ALICE, new QueueRecord.Retry(id))).isEqualTo(APPLIED);
        assertThat(log.get(id).isUndoing()).isFalse();
    }

    @Test
    void lastEvictionUndoesToo() {
        BinaryId id = owing(log.run(job(1)));
        log.crash();

        assertThat(undo(id, true)).map(LedgerJob::code).containsExactly("abandoned");
    }

    @Test
    void retryAfterAFailedUndoGoesOnUndoing() {
        BinaryId id = owing(log.run(job(1)));
        log.fail(id, 0);
        log.take(1);
        assertThat(log.verdict(CAROL, new QueueRecord.Done(id, 2, CONTENT))).isEqualTo(IGNORED);
        log.fail(id, 0);
        assertThat(log.get(id).code()).isEqualTo(JobUndo.FAILED);

        log.write(ALICE, new QueueRecord.Retry(id));
        assertThat(undo(id, true)).map(LedgerJob::code).containsExactly("failed");
    }

    @Test
    void onlyAManagerSkipsTheUndosOfAJobAndItsChildren() {
        BinaryId parent = log.jobsOf(GUEST, job(1)).get(0);
        log.take(1);
        BinaryId child = owing(runChildOf(owing(parent)));
        sleep(child);
        sleep(parent);
        log.write(GUEST, new QueueRecord.Cancel(parent));
        assertThat(log.state().jobs()).hasSize(2).allMatch(LedgerJob::isUndoing);

        assertThat(log.verdict(GUEST, new QueueRecord.ForceCancel(parent))).isEqualTo(FORBIDDEN);
        log.write(BOB, new QueueRecord.ForceCancel(parent));
        assertThat(log.state().jobs()).isEmpty();
    }

    @Test
    void onlyAManagerForgetsAJobWhoseUndoHasFailed() {
        BinaryId id = log.jobsOf(GUEST, job(1)).get(0);
        log.take(1);
        log.fail(owing(id), 0);
        log.take(1);
        log.fail(id, 0);

        assertThat(log.verdict(GUEST, new QueueRecord.Forget(id))).isEqualTo(RecordVerdict.Kind.DENIED);
        assertThat(log.verdict(BOB, new QueueRecord.Forget(id))).isEqualTo(APPLIED);
    }

    @Test
    void childWhoseUndoFailsOutlastsItsParentAndTakesARetry() {
        BinaryId parent = log.run(job(1));
        BinaryId child = owing(runChildOf(parent));
        log.fail(child, 0);
        log.take(1);
        log.fail(child, 0);
        log.finish(parent);
        log.restart();

        assertThat(log.verdict(ALICE, new QueueRecord.Retry(child))).isEqualTo(APPLIED);
        assertThat(undo(child, true)).map(LedgerJob::code).containsExactly("failed");
    }

    @Test
    void retriedParentSpawnsAnUndoneChildAnew() {
        BinaryId parent = log.run(job(1));
        BinaryId child = owing(runChildOf(parent));
        log.fail(child, 0);
        undo(child, true);
        log.fail(parent, 0);
        log.write(ALICE, new QueueRecord.Retry(parent));

        assertThat(log.take(2)).containsExactly(parent);
        assertThat(runChildOf(parent)).isNotEqualTo(child);
    }

    @Test
    void jobWithoutUndosEndsAtOnceUnlessAnAncestorWaitsForItsOpenChildren() {
        BinaryId root = log.run(job(1));
        BinaryId child = owing(runChildOf(root));
        sleep(root);
        log.write(BOB, new QueueRecord.Cancel(root));
        assertThat(log.state().jobs()).map(LedgerJob::id).containsExactly(child);
        sleep(child);
        undo(child, true);

        BinaryId owes = owing(log.run(job(1)));
        BinaryId middle = runChildOf(owes);
        List.of(runChildOf(middle), middle).forEach(this::sleep);
        log.write(BOB, new QueueRecord.Cancel(middle));
        assertThat(log.state().jobs()).map(LedgerJob::id).containsExactly(owes);
    }

    @Test
    void randomFamiliesUndoFromTheirLeavesUp() {
        Random random = new Random(1);
        for (int round = 0; round < 200; round++) {
            Map<BinaryId, List<BinaryId>> lines = new LinkedHashMap<>();
            BinaryId root = log.run(job(1));
            grow(List.of(root), lines, random);
            List<BinaryId> family = List.copyOf(lines.keySet());
            family.stream().filter(any -> random.nextBoolean()).forEach(this::owing);
            family.stream().filter(any -> random.nextBoolean()).forEach(this::sleep);
            Set<BinaryId> owed =
                    family.stream().filter(id -> log.get(id).hasUndos()).collect(Collectors.toSet());
            BinaryId some = family.get(random.nextInt(family.size()));
            log.fail(some, 0);
            log.write(BOB, new QueueRecord.Cancel(root));

            while (log.state().jobs().stream().anyMatch(LedgerJob::isOpen)) {
                log.take(100);
                List<LedgerJob> held = List.copyOf(log.state().writer(CAROL).held());
                LedgerJob job = held.get(random.nextInt(held.size()));
                boolean undoes = job.isUndoing() && job.flow().openChildren() == 0;
                if (undoes && owed.remove(job.id())) {
                    assertThat(owed).map(lines::get).noneMatch(line -> line.contains(job.id()));
                }
                log.write(
                        CAROL,
                        undoes
                                ? new QueueRecord.Undone(job.id(), job.token(), random.nextBoolean())
                                : new QueueRecord.Release(job.id(), job.token(), 0));
            }
            assertThat(owed).isEmpty();
            log.write(BOB, new QueueRecord.Forget(root));
        }
    }

    /** Spawns and starts the descendants of a job, and notes the line from the root to each. */
    private void grow(List<BinaryId> line, Map<BinaryId, List<BinaryId>> lines, Random random) {
        BinaryId parent = line.get(line.size() - 1);
        lines.put(parent, line);
        for (int left = line.size() < 5 ? random.nextInt(3) : 0; left > 0; left--) {
            log.write(CAROL, new QueueRecord.Spawn(parent, 1, "child " + left, job(1)));
            grow(Stream.concat(line.stream(), log.take(1).stream()).toList(), lines, random);
        }
    }

    @Test
    void randomLogsUndoWhatTheyOweAndPinTheRules() {
        RandomBatches batches = new RandomBatches(log, new Random(1));
        List<LedgerJob> ended = new ArrayList<>();
        for (int round = 0; round < 10_000; round++) {
            ended.addAll(log.apply(batches.next()).ended());
        }

        assertThat(ended).anyMatch(job -> job.successor().isPresent());
        assertThat(ended.stream()
                        .filter(job -> job.status() == LedgerJob.Status.CANCELLED)
                        .map(job -> job.undo().stage()))
                .containsOnly(JobUndo.Stage.NONE, JobUndo.Stage.SKIPPED, JobUndo.Stage.FINISHED);
        log.sweep();
        assertThat(log.state().lastCut().id().toString()).isEqualTo("c0e4d0ad3662c55be0e37212a98c9341");
    }
}
