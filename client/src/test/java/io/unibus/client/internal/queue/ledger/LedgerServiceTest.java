package io.unibus.client.internal.queue.ledger;

import static io.unibus.client.internal.queue.ledger.TestLog.ALICE;
import static io.unibus.client.internal.queue.ledger.TestLog.BOB;
import static io.unibus.client.internal.queue.ledger.TestLog.CAROL;
import static io.unibus.client.internal.queue.ledger.TestLog.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.WriterId;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests which jobs a take gets. */
final class LedgerServiceTest {
    private static final long DAY = 86_400_000;

    private final TestLog log = new TestLog();

    @Test
    void dueJobsGoByPriorityAndThenByAge() {
        BinaryId low = log.submit(job(1, -1, "", "", 0));
        BinaryId older = log.jobsOf(ALICE, job(1)).get(0);
        BinaryId younger = log.submit(job(1));
        BinaryId high = log.submit(job(1, 1, "", "", log.now));
        log.submit(job(1, 9, "", "", log.now + 1));

        assertThat(log.take(3)).containsExactly(high, older, younger);
        assertThat(log.take(3)).containsExactly(low);
    }

    @Test
    void takePassesSubmittersThatItDoesNotAllow() {
        log.submit(job(1));
        List<BinaryId> allowed = log.jobsOf(ALICE, job(1));

        assertThat(log.jobsOf(CAROL, new QueueRecord.Take("work", 2, Set.of(ALICE.sender()), 0, 0)))
                .isEqualTo(allowed);
    }

    @Test
    void groupWaitsForItsOldestJobAlsoDuringABackoff() {
        BinaryId first = log.run(job(2, 0, "", "g", 0));
        BinaryId second = log.submit(job(1, 0, "", "g", 0));
        BinaryId third = log.submit(job(1, 9, "", "g", 0));
        log.write(BOB, new QueueRecord.Cancel(second));
        assertThat(log.take(3)).isEmpty();
        log.fail(first, log.now + 1);
        assertThat(log.take(3)).isEmpty();
        log.now++;
        assertThat(log.take(3)).containsExactly(first);
        log.finish(first);
        assertThat(log.take(3)).containsExactly(third);
    }

    private int startedOfThree(WriterId worker, int starts, long period) {
        log.write(BOB, job(1), job(1), job(1));
        return log.jobsOf(worker, new QueueRecord.Take("work", 3, Set.of(), starts, period))
                .size();
    }

    @Test
    void rateLimitHoldsOverAllWorkers() {
        assertThat(startedOfThree(CAROL, 4, 1_000)).isEqualTo(3);
        log.now += 999;
        assertThat(startedOfThree(ALICE, 4, 1_000)).isEqualTo(1);
        log.now += 17;
        assertThat(startedOfThree(ALICE, 4, 1_000)).isEqualTo(3);
        log.now -= 60_000;
        assertThat(startedOfThree(CAROL, 4, 1_000)).isZero();
    }

    @Test
    void clockThatWasFarAheadDoesNotStopTheService() {
        startedOfThree(CAROL, 3, 50);
        log.now -= 60_050;
        assertThat(startedOfThree(ALICE, 3, 50)).isZero();
        log.now--;
        assertThat(startedOfThree(ALICE, 3, 50)).isEqualTo(3);
    }

    @Test
    void takeThatAnOutageHasDelayedKeepsTheLimit() {
        startedOfThree(CAROL, 3, DAY);
        log.now -= DAY;
        assertThat(startedOfThree(ALICE, 3, DAY)).isZero();
    }

    @Test
    void shorterPeriodDoesNotWaitForTheLongerOne() {
        startedOfThree(CAROL, 3, DAY);
        assertThat(startedOfThree(CAROL, 3, 1_000)).isEqualTo(3);
    }

    @Test
    void growingPeriodsKeepTheEntriesBounded() {
        for (long period = 100; period < DAY; period += period / 20) {
            startedOfThree(CAROL, 1_000_000, period);
        }
        assertThat(TestLog.decode(log.sweep().state()).state().addService("work").rate.entries)
                .hasSize(128);
    }
}
