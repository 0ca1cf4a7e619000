package io.unibus.client.internal.queue.ledger;

import static io.unibus.client.internal.queue.ledger.TestLog.ALICE;
import static io.unibus.client.internal.queue.ledger.TestLog.BOB;
import static io.unibus.client.internal.queue.ledger.TestLog.CAROL;
import static io.unibus.client.internal.queue.ledger.TestLog.CONTENT;
import static io.unibus.client.internal.queue.ledger.TestLog.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.ledger.RecordVerdict.Kind;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.chain.MemberRights;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the ledger with limited members. Bob may submit and Carol may work, until link 2 gives both another service. */
final class RecordRightsTest {
    private final TestLog log = new TestLog();

    @BeforeEach
    void limit() {
        log.ledger = QueueLedger.empty(TestLog.POLICY, new MemberRoles() {
            @Override
            public Optional<MemberRole> roleOf(Endpoint endpoint, long link) {
                return Optional.of(endpoint.equals(ALICE.sender()) ? MemberRole.OWNER : MemberRole.MEMBER);
            }

            @Override
            public boolean hasFlows(long link) {
                return true;
            }

            @Override
            public MemberRights rightsOf(Endpoint endpoint, long link) {
                String right = (endpoint.equals(BOB.sender()) ? "call:" : "serve:") + (link == 1 ? "work" : "other");
                return endpoint.equals(ALICE.sender()) ? MemberRights.ALL : MemberRights.parse(right);
            }
        });
    }

    @Test
    void submitterNeitherWorksNorCutsAndWorkerSubmitsNothing() {
        BinaryId job = log.submit(job(1));

        assertThat(log.verdict(BOB, new QueueRecord.Take("work", 1, Set.of(), 0, 0)))
                .isEqualTo(Kind.FORBIDDEN);
        assertThat(log.write(BOB, new QueueRecord.Sweep()).cut()).isEmpty();
        assertThat(log.verdict(CAROL, job(1))).isEqualTo(Kind.FORBIDDEN);
        assertThat(log.verdict(CAROL, new QueueRecord.Schedule("s", "* * * * *", "UTC", job(1))))
                .isEqualTo(Kind.FORBIDDEN);
        assertThat(log.take(2)).containsExactly(job);
    }

    @Test
    void childrenAndSignalsNeedCallAndValuesNeedSend() {
        BinaryId job = log.run(job(1));
        QueueRecord signal = new QueueRecord.Signal(job, "go", CONTENT);

        assertThat(List.of(
                        log.verdict(CAROL, new QueueRecord.Spawn(job, 1, "child", job(1))),
                        log.verdict(CAROL, signal),
                        log.verdict(BOB, new QueueRecord.Value("name", Optional.empty(), Optional.of(CONTENT)))))
                .containsOnly(Kind.FORBIDDEN);
        assertThat(log.verdict(BOB, signal)).isEqualTo(Kind.APPLIED);
    }

    @Test
    void holderWithoutItsRightCanOnlyGiveJobsBack() {
        BinaryId kept = log.run(job(2));
        BinaryId returned = log.run(job(2));
        takeRightsAway();

        assertThat(log.verdict(CAROL, new QueueRecord.Done(kept, 1, CONTENT))).isEqualTo(Kind.FORBIDDEN);
        assertThat(log.verdict(CAROL, new QueueRecord.Release(returned, 1, 0))).isEqualTo(Kind.APPLIED);
        assertThat(log.verdict(BOB, new QueueRecord.Evict(kept, 1, 0))).isEqualTo(Kind.APPLIED);
    }

    @Test
    void scheduleMakesNoJobOnceItsSubmitterHasLostTheRight() {
        log.write(BOB, new QueueRecord.Schedule("s", "* * * * *", "UTC", job(1, 0, "", "", log.now)));
        BinaryId id = log.state()
                .schedules()
                .values()
                .iterator()
                .next()
                .source()
                .record()
                .id();
        takeRightsAway();

        assertThat(log.verdict(ALICE, new QueueRecord.Tick("s", id, log.now, log.now + 1)))
                .isEqualTo(Kind.APPLIED);
        assertThat(log.state().jobs()).isEmpty();
        assertThat(log.verdict(BOB, new QueueRecord.Unschedule("s"))).isEqualTo(Kind.APPLIED);
    }

    /** Has the owner name link 2, while the others go on naming link 1. */
    private void takeRightsAway() {
        log.link = 2;
        log.write(ALICE);
        log.link = 1;
    }
}
