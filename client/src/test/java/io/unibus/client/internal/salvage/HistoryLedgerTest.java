package io.unibus.client.internal.salvage;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.Identity;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobInfo.State;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.frame.MessageType;
import io.unibus.protocol.message.JobRecord;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the rules of {@code docs/internals/job-records.md} with records that no honest client writes. */
final class HistoryLedgerTest {
    private static final Endpoint ALICE = Identity.generate(new SecureRandom()).endpoint();
    private static final Endpoint BOB = Identity.generate(new SecureRandom()).endpoint();
    /** The link that removes Bob. */
    private static final long REMOVAL = 5;

    /** The link from which on Bob is limited. */
    private long limit = Long.MAX_VALUE;

    private final HistoryLedger ledger = new HistoryLedger(new HistoryLedger.Membership() {
        @Override
        public boolean wasMember(Endpoint member, long number) {
            return member.equals(ALICE) || number < REMOVAL;
        }

        @Override
        public boolean wasLimited(Endpoint member, long number) {
            return member.equals(BOB) && number >= limit && number < REMOVAL;
        }
    });
    private long position;
    private long link = 2;

    private String write(Endpoint sender, JobRecord record) {
        String id = "m" + ++position;
        ledger.apply(new PlacedRecord(
                new PlacedRecord.Origin(id, position, 0, link, sender, Optional.empty(), Instant.EPOCH), record));
        return id;
    }

    private String submit(Endpoint sender) {
        return write(
                sender,
                new JobRecord.Job(1, "s", Duration.ofSeconds(1), 2, Optional.of("k"), MessageType.TEXT, new byte[0]));
    }

    private String claim(Endpoint sender, String job, long ticket, String previous) {
        return write(sender, new JobRecord.Claim(job, ticket, previous));
    }

    private void finish(Endpoint sender, String job, long ticket, Optional<String> error) {
        write(sender, new JobRecord.Done(job, ticket, error, MessageType.TEXT, new byte[0]));
    }

    private JobInfo info(String job) {
        return find(job).orElseThrow();
    }

    private Optional<JobInfo> find(String id) {
        return ledger.finish(REMOVAL).stream()
                .map(HistoryJob::info)
                .filter(job -> job.id().equals(id))
                .findFirst();
    }

    @Test
    void theFirstClaimWinsAndOnlyItsHolderEndsTheJobOnce() {
        String job = submit(ALICE);
        claim(BOB, job, 1, job);
        claim(ALICE, job, 2, job);
        finish(ALICE, job, 2, Optional.empty());
        finish(ALICE, job, 1, Optional.empty());
        finish(BOB, job, 2, Optional.empty());
        assertThat(info(job).state()).isEqualTo(State.WAITING);

        finish(BOB, job, 1, Optional.empty());
        finish(BOB, job, 1, Optional.of("late"));

        assertThat(info(job))
                .extracting(JobInfo::state, JobInfo::attempts, JobInfo::worker)
                .containsExactly(State.DONE, 1, Optional.of(BOB));
    }

    @Test
    void aRenewalDefeatsAClaimThatHasNotSeenIt() {
        String job = submit(ALICE);
        String first = claim(BOB, job, 1, job);
        String renewal = claim(BOB, job, 1, job);
        claim(ALICE, job, 2, first);
        assertThat(info(job).attempts()).isEqualTo(1);

        claim(ALICE, job, 2, renewal);
        claim(BOB, job, 1, job);
        finish(BOB, job, 1, Optional.empty());

        assertThat(info(job))
                .extracting(JobInfo::state, JobInfo::attempts, JobInfo::worker)
                .containsExactly(State.WAITING, 2, Optional.of(ALICE));
    }

    @Test
    void aRemovedMemberCountsNoMoreOnceARecordNamesItsRemoval() {
        String job = submit(ALICE);
        claim(BOB, job, 1, job);
        link = REMOVAL;
        submit(ALICE);

        link = REMOVAL - 1;
        finish(BOB, job, 1, Optional.empty());
        String own = submit(BOB);

        assertThat(info(job).state()).isEqualTo(State.WAITING);
        assertThat(find(own)).isEmpty();
    }

    @Test
    void aClaimThatALaterMemberCouldNotReadIsInvalid() {
        String job = submit(ALICE);
        link--;

        claim(BOB, job, 1, job);

        assertThat(info(job).attempts()).isZero();
    }

    @Test
    void aClaimAfterTheLastAttemptAbandonsTheJob() {
        String job = submit(ALICE);

        claim(BOB, job, 3, claim(BOB, job, 2, claim(BOB, job, 1, job)));

        assertThat(info(job))
                .extracting(JobInfo::state, JobInfo::attempts, JobInfo::error)
                .containsExactly(State.FAILED, 2, Optional.of("abandoned"));
    }

    @Test
    void aLimitedMemberNeitherSubmitsNorEndsAJob() {
        limit = link;
        String job = submit(ALICE);

        String planted = submit(BOB);
        claim(BOB, job, 1, job);
        finish(BOB, job, 1, Optional.empty());

        assertThat(find(planted)).isEmpty();
        assertThat(info(job)).extracting(JobInfo::state, JobInfo::attempts).containsExactly(State.WAITING, 0);
    }

    @Test
    void aJobUnderTheLinkBeforeItsSubmittersLimitIsNotOpenEvenAfterItsRemoval() {
        limit = link + 1;

        String planted = submit(BOB);

        assertThat(info(planted))
                .extracting(JobInfo::state, JobInfo::error)
                .containsExactly(State.FAILED, Optional.of("not-allowed"));
    }

    @Test
    void aJobStaysDoneIfItsWorkerIsLimitedLater() {
        limit = link + 1;
        String job = submit(ALICE);

        claim(BOB, job, 1, job);
        finish(BOB, job, 1, Optional.empty());

        assertThat(info(job).state()).isEqualTo(State.DONE);
    }
}
