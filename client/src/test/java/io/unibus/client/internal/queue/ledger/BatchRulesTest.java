package io.unibus.client.internal.queue.ledger;

import static io.unibus.client.internal.queue.ledger.RecordVerdict.Kind.APPLIED;
import static io.unibus.client.internal.queue.ledger.RecordVerdict.Kind.DENIED;
import static io.unibus.client.internal.queue.ledger.RecordVerdict.Kind.DUPLICATE;
import static io.unibus.client.internal.queue.ledger.RecordVerdict.Kind.IGNORED;
import static io.unibus.client.internal.queue.ledger.TestLog.ALICE;
import static io.unibus.client.internal.queue.ledger.TestLog.BOB;
import static io.unibus.client.internal.queue.ledger.TestLog.CAROL;
import static io.unibus.client.internal.queue.ledger.TestLog.MAX_AGE;
import static io.unibus.client.internal.queue.ledger.TestLog.job;
import static io.unibus.client.internal.queue.ledger.TestLog.keyed;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.WriterId;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the rules for keys, control, schedules and sweeps. */
final class BatchRulesTest {
    private final TestLog log = new TestLog();

    @Test
    void keyBelongsToItsSubmitterUntilItsJobIsOld() {
        BinaryId job = log.run(keyed("k"));
        log.now += 2 * MAX_AGE;
        assertThat(log.submit(keyed("k"))).isEqualTo(job);
        assertThat(log.verdict(ALICE, keyed("k"))).isEqualTo(APPLIED);
        log.finish(job);
        log.now += MAX_AGE - 1;
        assertThat(log.verdict(new WriterId(BOB.sender(), 9), keyed("k"))).isEqualTo(DUPLICATE);
        log.now++;
        assertThat(log.verdict(BOB, keyed("k"))).isEqualTo(APPLIED);
    }

    @Test
    void cancelAndForgetFreeTheKey() {
        log.write(BOB, new QueueRecord.Cancel(log.submit(keyed("k"))));
        BinaryId job = log.run(keyed("k"));
        log.fail(job, 0);
        assertThat(log.verdict(BOB, keyed("k"))).isEqualTo(DUPLICATE);
        log.write(BOB, new QueueRecord.Forget(job));
        assertThat(log.verdict(BOB, keyed("k"))).isEqualTo(APPLIED);
    }

    @Test
    void oldestKeyGoesBeyondTheLimit() {
        for (int key = 0; key <= 16_384; key++) {
            log.state()
                    .add(new DoneJob(
                            new BinaryId(0, key),
                            keyed("k" + key).terms().keyOf(BOB.sender()),
                            Optional.empty(),
                            1,
                            log.now));
        }
        assertThat(log.verdict(BOB, keyed("k1"))).isEqualTo(DUPLICATE);
        assertThat(log.verdict(BOB, keyed("k0"))).isEqualTo(APPLIED);
    }

    @Test
    void onlySubmitterAndOwnersControlAJob() {
        BinaryId job = log.run(job(1));
        assertThat(log.verdict(CAROL, new QueueRecord.Cancel(job))).isEqualTo(DENIED);
        assertThat(log.verdict(BOB, new QueueRecord.Forget(job))).isEqualTo(IGNORED);
        assertThat(log.verdict(BOB, new QueueRecord.Retry(job))).isEqualTo(IGNORED);
        log.fail(job, 0);
        assertThat(log.verdict(BOB, new QueueRecord.Cancel(job))).isEqualTo(IGNORED);
        assertThat(log.verdict(CAROL, new QueueRecord.Retry(job))).isEqualTo(DENIED);
        assertThat(log.verdict(CAROL, new QueueRecord.Forget(job))).isEqualTo(DENIED);
        assertThat(log.verdict(ALICE, new QueueRecord.Forget(job))).isEqualTo(APPLIED);
    }

    @Test
    void retriedJobIsLastInItsGroupWithNewAttempts() {
        BinaryId first = log.run(job(1, 0, "", "g", 0));
        BinaryId second = log.submit(job(1, 0, "", "g", 0));
        log.fail(first, 0);
        log.write(BOB, new QueueRecord.Retry(first));

        assertThat(log.take(2)).containsExactly(second);
        assertThat(log.get(first).maxAttempts()).isEqualTo(2);
        assertThat(log.get(first).failures()).hasSize(1);
    }

    private static QueueRecord schedule(String cron, long first) {
        return new QueueRecord.Schedule("daily", cron, "UTC", job(1, 0, "", "", first));
    }

    private QueueRecord.Tick tick(long time, long next) {
        LedgerSchedule schedule = log.state().schedules().values().iterator().next();
        return new QueueRecord.Tick("daily", schedule.source().record().id(), time, next);
    }

    @Test
    void tickCountsOnceAndNotEarly() {
        long due = log.now + 1;
        log.write(BOB, schedule("a", due));
        QueueRecord.Tick tick = tick(due, due + 1);
        assertThat(log.verdict(CAROL, tick)).isEqualTo(IGNORED);
        log.now = due;
        assertThat(log.verdict(CAROL, tick(due, due))).isEqualTo(IGNORED);
        assertThat(log.verdict(CAROL, tick)).isEqualTo(APPLIED);
        assertThat(log.get(tick.job()).source().submitter()).isEqualTo(BOB.sender());
        log.take(1).forEach(log::finish);
        assertThat(log.verdict(ALICE, tick)).isEqualTo(IGNORED);
    }

    @Test
    void replacementKeepsTheTickOnlyOfAnEqualLine() {
        log.write(BOB, schedule("a", 10));
        QueueRecord stale = tick(10, 11);
        log.write(BOB, schedule("a", 20));
        assertThat(log.verdict(CAROL, stale)).isEqualTo(IGNORED);
        assertThat(log.verdict(CAROL, tick(10, 11))).isEqualTo(APPLIED);
        log.write(BOB, schedule("b", 30));
        assertThat(log.verdict(CAROL, tick(30, 31))).isEqualTo(APPLIED);
    }

    @Test
    void jobOfATickOutlivesItsSchedule() {
        log.write(BOB, schedule("a", 10));
        log.write(CAROL, tick(10, 11));

        assertThat(log.verdict(CAROL, schedule("b", 10))).isEqualTo(DENIED);
        assertThat(log.verdict(CAROL, new QueueRecord.Unschedule("daily"))).isEqualTo(DENIED);
        assertThat(log.verdict(ALICE, new QueueRecord.Unschedule("daily"))).isEqualTo(APPLIED);
        assertThat(log.sweep().manifest().pins()).containsExactly(1L);
    }

    @Test
    void sweepDropsOnlyWhatEndedLongAgo() {
        log.fail(log.run(job(1)), 0);
        BinaryId running = log.run(job(1));
        BinaryId waiting = log.submit(job(1));
        log.now += MAX_AGE - 1;
        log.sweep();
        assertThat(log.state().jobs()).hasSize(3);
        log.now++;
        log.sweep();
        assertThat(log.state().jobs()).extracting(LedgerJob::id).containsExactly(running, waiting);
    }

    @Test
    void idleServiceCallsForASweep() {
        log.finish(log.run(job(1)));
        assertThat(log.state().oldestEnd()).hasValue(log.now);
        log.now += MAX_AGE;
        log.sweep();
        assertThat(log.state().oldestEnd()).isEmpty();
        assertThat(log.state().space.weight()).isZero();
    }
}
