package io.unibus.client.internal.queue.ledger;

import static io.unibus.client.internal.queue.ledger.RecordVerdict.Kind.APPLIED;
import static io.unibus.client.internal.queue.ledger.RecordVerdict.Kind.FORBIDDEN;
import static io.unibus.client.internal.queue.ledger.RecordVerdict.Kind.IGNORED;
import static io.unibus.client.internal.queue.ledger.TestLog.ALICE;
import static io.unibus.client.internal.queue.ledger.TestLog.BOB;
import static io.unibus.client.internal.queue.ledger.TestLog.CAROL;
import static io.unibus.client.internal.queue.ledger.TestLog.GUEST;
import static io.unibus.client.internal.queue.ledger.TestLog.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.record.BusyRule;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.StartLimit;
import io.unibus.client.internal.queue.record.TeamTerms;
import io.unibus.client.internal.queue.record.TenantLimits;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the turns and limits of tenants, and the pause of a service. */
final class TenantRulesTest {
    private final TestLog log = TestLog.withSecondRules();

    private BinaryId submit(String tenant) {
        return log.submit(job("", 0, new TeamTerms(tenant, Map.of(), BusyRule.WAIT, 0, false, false)));
    }

    private void submit(String tenant, int jobs) {
        IntStream.range(0, jobs).forEach(index -> submit(tenant));
    }

    private static QueueRecord.Take take(int slots, int places, int starts) {
        return new QueueRecord.Take(
                "work", slots, Set.of(), 0, 0, new TenantLimits(places, new StartLimit(starts, 60_000)));
    }

    private List<String> tenantsOf(List<BinaryId> jobs) {
        return jobs.stream().map(id -> log.get(id).terms().team().tenant()).toList();
    }

    @Test
    void newTenantWaitsOnlyForTheRunningJobOfABacklog() {
        submit("large", 100);
        BinaryId running = log.take(1).get(0);
        submit("small");
        log.finish(running);
        log.restart();

        assertThat(tenantsOf(log.take(2))).containsExactly("small", "large");
    }

    @Test
    void tenantWithSlowJobsHoldsOnlyItsShareOfTheSlots() {
        submit("slow", 10);
        submit("quick", 10);
        List<BinaryId> running = log.take(4);
        assertThat(tenantsOf(running)).containsExactly("slow", "quick", "slow", "quick");

        log.finish(running.get(1));
        log.finish(running.get(3));
        assertThat(tenantsOf(log.take(2))).containsExactly("quick", "quick");
    }

    @Test
    void limitOfPlacesCountsEvictedJobsButNoJobInBackoff() {
        submit("acme", 5);
        List<BinaryId> running = log.jobsOf(CAROL, take(8, 2, 0));
        assertThat(running).hasSize(2);
        assertThat(log.jobsOf(ALICE, take(8, 2, 0))).isEmpty();

        log.fail(running.get(0), log.now + 1_000);
        assertThat(log.jobsOf(CAROL, take(8, 2, 0))).hasSize(1);
        log.crash();
        log.restart();
        assertThat(log.jobsOf(ALICE, take(8, 2, 0))).hasSize(2).contains(running.get(1));
    }

    @Test
    void rateOfOneTenantHoldsUpNoOtherAndOutlastsItsJobs() {
        submit("acme", 2);
        log.jobsOf(CAROL, take(8, 0, 2)).forEach(log::finish);
        log.restart();
        submit("acme");
        submit("other");
        assertThat(tenantsOf(log.jobsOf(CAROL, take(8, 0, 2)))).containsExactly("other");

        long opens = Objects.requireNonNull(log.state().services().get("work"))
                .nextStart(take(8, 0, 2), log.state().writer(CAROL), log.now);
        assertThat(opens - log.now).isBetween(60_000L, 67_501L);
        log.now = opens - 1;
        assertThat(log.jobsOf(CAROL, take(8, 0, 2))).isEmpty();
        log.now = opens;
        assertThat(tenantsOf(log.jobsOf(CAROL, take(8, 0, 2)))).containsExactly("acme");
    }

    @Test
    void clockThatWasAheadStopsNoTenant() {
        submit("acme", 2);
        log.now += 86_400_000;
        assertThat(log.jobsOf(CAROL, take(8, 0, 1))).hasSize(1);
        log.now -= 86_400_000;

        assertThat(log.jobsOf(CAROL, take(8, 0, 1))).hasSize(1);
    }

    @Test
    void pausedServiceGivesNoJobAndOutlastsItsAge() {
        assertThat(log.verdict(GUEST, new QueueRecord.Pause("work", true))).isEqualTo(FORBIDDEN);
        assertThat(log.verdict(BOB, new QueueRecord.Pause("work", true))).isEqualTo(APPLIED);
        ServicePause pause = new ServicePause(BOB.sender(), log.now);
        log.now += 2 * TestLog.MAX_AGE;
        log.restart();
        BinaryId id = submit("");

        assertThat(log.verdict(ALICE, new QueueRecord.Pause("work", true))).isEqualTo(IGNORED);
        assertThat(Objects.requireNonNull(log.state().services().get("work")).pause())
                .contains(pause);
        assertThat(log.take(1)).isEmpty();
        log.write(ALICE, new QueueRecord.Pause("work", false));
        assertThat(log.take(1)).containsExactly(id);
    }

    @Test
    void nextStartMissesNoTake() {
        RandomBatches batches = new RandomBatches(log, new Random(1));
        int taken = 0;
        for (int round = 0; round < 3_000; round++) {
            log.apply(batches.next());
            LedgerService service = log.state().services().get("work");
            boolean isDue = service != null
                    && service.nextStart(take(1, 2, 3), log.state().writer(CAROL), log.now) <= log.now;
            List<BinaryId> jobs = log.jobsOf(CAROL, take(1, 2, 3));
            taken += jobs.size();

            assertThat(isDue || jobs.isEmpty()).isTrue();
            if (service != null && jobs.isEmpty()) { // or a worker would write empty takes without a pause
                assertThat(service.nextStart(take(1, 2, 3), log.state().writer(CAROL), log.now))
                        .isGreaterThan(log.now);
            }
        }
        assertThat(taken).isGreaterThan(100);
    }
}
