package io.unibus.client.internal.queue.ledger;

import static io.unibus.client.internal.queue.ledger.TestLog.BOB;
import static io.unibus.client.internal.queue.ledger.TestLog.CAROL;
import static io.unibus.client.internal.queue.ledger.TestLog.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.record.JobTerms;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.RetryTerms;
import io.unibus.client.internal.queue.record.TenantLimits;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the retry policy that a take gives to its jobs, where workers are lost and clocks are wrong. */
final class RetryRulesTest {
    private static final RetryTerms TIMED = new RetryTerms(0, 600_000);

    private final TestLog log = TestLog.withSecondRules();
    private final BinaryId id = log.submit(job(JobTerms.DEFAULT_ATTEMPTS));

    private void take(RetryTerms retries) {
        String service = log.get(id).terms().service();
        assertThat(log.jobsOf(CAROL, new QueueRecord.Take(service, 1, Set.of(), 0, 0, TenantLimits.NONE, retries)))
                .containsExactly(id);
    }

    private void fail(RetryTerms retries) {
        take(retries);
        log.fail(id, 0);
    }

    private int crashesUntilTheEnd(RetryTerms retries) {
        int crashes = 0;
        for (; log.get(id).isOpen() && crashes < 100; crashes++) {
            take(retries);
            log.write(
                    BOB,
                    new QueueRecord.Evict(
                            id, log.get(id).token(), log.state().writer(CAROL).lastBatch()));
        }
        return crashes;
    }

    @Test
    void lostWorkersUseUpTheAttemptsOfThePolicy() {
        assertThat(crashesUntilTheEnd(new RetryTerms(2, 0))).isEqualTo(2);
    }

    @Test
    void periodAllowsFiveLossesHoweverOftenTheHandlerFails() {
        for (int i = 0; i < 150; i++) {
            fail(TIMED);
        }
        log.restart();

        assertThat(log.get(id).failures()).hasSize(100).first().matches(failure -> failure.attempt() == 1);
        assertThat(crashesUntilTheEnd(TIMED)).isEqualTo(5);
    }

    @Test
    void failureUnderAClockThatIsAheadDoesNotProlongThePeriod() {
        log.now += 1_000_000_000;
        fail(TIMED);
        log.now -= 1_000_000_000;
        fail(TIMED);
        log.now += TIMED.period();
        fail(TIMED);

        assertThat(log.get(id).status()).isEqualTo(LedgerJob.Status.FAILED);
        assertThat(log.get(id).maxAttempts()).isEqualTo(3);
    }

    @Test
    void newestPolicyCountsAndAWorkerWithoutOneKeepsIt() {
        fail(new RetryTerms(2, 0));
        take(TIMED);
        assertThat(log.get(id).isLastAttempt()).isFalse();
        log.fail(id, 0);
        for (int i = 0; i < 10; i++) {
            fail(RetryTerms.NONE);
        }
        take(new RetryTerms(3, 0));

        assertThat(log.get(id).isLastAttempt()).isTrue();
    }
}
