package io.unibus.client.internal.job.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.Identity;
import io.unibus.client.internal.state.MessagePosition;
import io.unibus.client.job.JobInfo;
import io.unibus.client.job.JobInfo.State;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.frame.MessageType;
import io.unibus.protocol.message.JobRecord;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the rules of {@code docs/internals/job-records.md} with records that no honest client writes. */
final class JobLedgerTest {
    private static final Endpoint ALICE = Identity.generate(new SecureRandom()).endpoint();
    private static final Endpoint BOB = Identity.generate(new SecureRandom()).endpoint();
    /** The link that removes Bob. */
    private static final long REMOVAL = 5;

    private final List<String> ended = new ArrayList<>();
    private final JobLedger ledger =
            new JobLedger((member, link) -> member.equals(ALICE) || link < REMOVAL, job -> ended.add(job.id()));
    private long position;
    private long link = 2;

    private String write(Endpoint sender, JobRecord record) {
        String id = "m" + ++position;
        ledger.apply(
                new RecordOrigin(id, new MessagePosition(position, 0), link, sender, Optional.empty(), Instant.EPOCH),
                record,
                0);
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
        return ledger.find(job).orElseThrow().info();
    }

    @Test
    void theFirstClaimWinsAndOnlyItsHolderEndsTheJobOnce() {
        String job = submit(ALICE);
        claim(BOB, job, 1, job);
        claim(ALICE, job, 2, job);
        finish(ALICE, job, 2, Optional.empty());
        finish(ALICE, job, 1, Optional.empty());
        finish(BOB, job, 2, Optional.empty());
        assertThat(info(job).state()).isEqualTo(State.RUNNING);

        finish(BOB, job, 1, Optional.empty());
        finish(BOB, job, 1, Optional.of("late"));

        assertThat(info(job))
                .extracting(JobInfo::state, JobInfo::attempts, JobInfo::worker)
                .containsExactly(State.DONE, 1, Optional.of(BOB));
        assertThat(ended).containsExactly(job);
        assertThat(ledger.open("s")).isEmpty();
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
                .containsExactly(State.RUNNING, 2, Optional.of(ALICE));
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

        assertThat(info(job).state()).isEqualTo(State.RUNNING);
        assertThat(ledger.find(own)).isEmpty();
    }

    @Test
    void aClaimThatALaterMemberCouldNotReadIsInvalid() {
        String job = submit(ALICE);
        link--;

        claim(BOB, job, 1, job);

        assertThat(info(job).state()).isEqualTo(State.WAITING);
    }

    @Test
    void aKeyNamesTheFirstJobOfItsSubmitterUntilThatExpires() {
        String first = submit(ALICE);
        String bobs = submit(BOB);
        submit(ALICE);
        assertThat(ledger.find(new JobEntry.Key(ALICE, "s", "k")).map(JobEntry::id))
                .contains(first);

        ledger.expireUpTo(1);

        assertThat(ledger.find(new JobEntry.Key(ALICE, "s", "k"))).isEmpty();
        assertThat(ledger.find(new JobEntry.Key(BOB, "s", "k")).map(JobEntry::id))
                .contains(bobs);
        assertThat(ended).containsExactly(first);
    }
}
