package io.unibus.client.internal.queue.salvage;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.Identity;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.ledger.LedgerValue;
import io.unibus.client.internal.queue.ledger.MemberRoles;
import io.unibus.client.internal.queue.ledger.QueueLedger;
import io.unibus.client.internal.queue.record.BusyRule;
import io.unibus.client.internal.queue.record.JobTerms;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.queue.record.QueueContent;
import io.unibus.client.internal.queue.record.QueueCut;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.TeamTerms;
import io.unibus.client.internal.queue.record.WriterId;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.HistoryPolicy;
import io.unibus.protocol.MemberRole;
import io.unibus.protocol.frame.MessageType;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class SalvageLedgerTest {
    private static final Endpoint ALICE = Identity.generate(new SecureRandom()).endpoint();
    private static final Endpoint BOB = Identity.generate(new SecureRandom()).endpoint();
    private static final Endpoint STRANGER =
            Identity.generate(new SecureRandom()).endpoint();
    private static final Duration MAX_AGE = Duration.ofHours(1);
    private static final long NOW = 1_000;
    private static final QueueContent CONTENT = new QueueContent(MessageType.TEXT, new byte[0]);

    private boolean hasSecondRules;
    private final MemberRoles members = new MemberRoles() {
        @Override
        public Optional<MemberRole> roleOf(Endpoint endpoint, long link) {
            return endpoint.equals(STRANGER) ? Optional.empty() : Optional.of(MemberRole.MEMBER);
        }

        @Override
        public boolean hasFlows(long link) {
            return true;
        }

        @Override
        public boolean hasSecondRules(long link) {
            return hasSecondRules;
        }
    };
    private final SalvageLedger ledger = new SalvageLedger(
            QueueLedger.empty(new HistoryPolicy(MAX_AGE, 8 << 20), members).state(), members, MAX_AGE);
    private long position;

    private static QueueRecord.Submit job(String key) {
        return new QueueRecord.Submit(new JobTerms("work", 30_000, 2, 0, key, ""), 0, 0, 1, Map.of(), CONTENT);
    }

    private QueueBatch write(Endpoint sender, QueueRecord record) {
        WriterId writer = new WriterId(sender, 1);
        position++;
        QueueBatch batch = new QueueBatch(
                writer, position, QueueCut.FIRST, 1, NOW, List.of(record), writer.recordIds(position, 1));
        ledger.apply(batch, position);
        return batch;
    }

    @Test
    void doneJobComesBackNeitherByARepeatNorByItsKey() {
        QueueBatch plain = write(ALICE, job(""));
        for (QueueBatch submitted : List.of(plain, write(ALICE, job("key")))) {
            write(BOB, new QueueRecord.Done(submitted.ids().get(0), 7, CONTENT));
        }

        ledger.apply(plain, ++position);
        write(ALICE, job("key"));

        assertThat(ledger.jobs()).isEmpty();
    }

    @Test
    void strangersSubmitNothingAndMembersCancelOnlyTheirOwn() {
        write(STRANGER, job(""));
        BinaryId id = write(ALICE, job("")).ids().get(0);
        write(BOB, new QueueRecord.Cancel(id));
        write(STRANGER, new QueueRecord.Done(id, 1, CONTENT));

        assertThat(ledger.jobs()).map(job -> job.id).containsExactly(id);
    }

    @Test
    void jobFailsAtItsLastAttemptUntilItIsRetried() {
        BinaryId id = write(ALICE, job("")).ids().get(0);
        SalvageLedger.Job job = ledger.jobs().iterator().next();

        write(BOB, new QueueRecord.Fail(id, 1, "down", "", false, 5_000));
        assertThat(job.error).isEmpty();
        assertThat(job.due).isEqualTo(5_000);
        write(BOB, new QueueRecord.Fail(id, 2, "down", "", false, 9_000));
        assertThat(job.error).isEqualTo("down");
        write(ALICE, new QueueRecord.Retry(id));
        assertThat(job.error).isEmpty();
        assertThat(job.due).isZero();
    }

    @Test
    void jobOutlivesItsDefaultAttemptsUnderAPolicyWhoseTakesAreLost() {
        hasSecondRules = true;
        JobTerms terms = new JobTerms("work", 30_000, JobTerms.DEFAULT_ATTEMPTS, 0, "", "");
        BinaryId id = write(ALICE, new QueueRecord.Submit(terms, 0, 0, 1, Map.of(), CONTENT))
                .ids()
                .get(0);
        SalvageLedger.Job job = ledger.jobs().iterator().next();

        for (int token = 1; token <= 7; token++) {
            position++;
            write(BOB, new QueueRecord.Fail(id, token, "down", "", false, 0));
            assertThat(job.error).isEmpty();
        }
        assertThat(job.maxAttempts).isEqualTo(8);

        write(BOB, new QueueRecord.Fail(id, 8, "down", "", true, 0));
        assertThat(job.error).isEqualTo("down");
        assertThat(job.attempts).isEqualTo(job.maxAttempts);
    }

    @Test
    void jobWhoseKeyALostFrameMayHaveFreedIsListedAndReplacesTheOlderOneOnceItRuns() {
        write(ALICE, job("key"));
        position++;
        BinaryId second = write(ALICE, job("key")).ids().get(0);
        assertThat(ledger.jobs()).map(job -> job.error).containsExactly("", "key-taken");

        write(BOB, new QueueRecord.Progress(second, 1, "half"));

        assertThat(ledger.jobs()).map(job -> job.id + job.error).containsExactly(second.toString());
    }

    @Test
    void retryAndForgetCountAlthoughTheLastFailureIsLost() {
        BinaryId retried = write(ALICE, job("")).ids().get(0);
        BinaryId forgotten = write(ALICE, job("")).ids().get(0);
        write(BOB, new QueueRecord.Fail(retried, 1, "down", "", false, 0));
        position++;

        write(ALICE, new QueueRecord.Retry(retried));
        write(BOB, new QueueRecord.Fail(retried, 3, "down", "", false, 0));
        write(ALICE, new QueueRecord.Forget(forgotten));

        assertThat(ledger.jobs()).map(job -> job.error).containsExactly("", "forgotten");
    }

    private BinaryId submit(BusyRule choice) {
        hasSecondRules = true;
        JobTerms terms =
                new JobTerms("work", 30_000, 2, 0, "", "doc", new TeamTerms("", Map.of(), choice, 0, false, false));
        return write(ALICE, new QueueRecord.Submit(terms, 0, 0, 1, Map.of(), CONTENT))
                .ids()
                .get(0);
    }

    @Test
    void replacedAndSkippedJobsAreNotRevived() {
        submit(BusyRule.REPLACE);
        BinaryId last = submit(BusyRule.REPLACE);
        submit(BusyRule.SKIP);

        assertThat(ledger.jobs()).map(job -> job.id).containsExactly(last);
    }

    @Test
    void jobThatMayNotHaveBeenSkippedIsListedAndOpensOnceItRuns() {
        submit(BusyRule.SKIP);
        position++;
        BinaryId second = submit(BusyRule.SKIP);
        assertThat(ledger.jobs()).map(job -> job.error).containsExactly("", "skipped");

        write(BOB, new QueueRecord.Progress(second, 1, "half"));
        assertThat(ledger.jobs()).map(job -> job.error).containsExactly("", "");
    }

    @Test
    void jobThatHasBegunToUndoIsNeverOpenAgain() {
        BinaryId id = submit(BusyRule.WAIT);
        write(BOB, new QueueRecord.OweUndo(id, 1));
        write(BOB, new QueueRecord.Cancel(id));
        write(BOB, new QueueRecord.Release(id, 2, 0));
        write(ALICE, new QueueRecord.Retry(id));
        assertThat(ledger.jobs()).map(job -> job.error).containsExactly("undo-failed");

        write(BOB, new QueueRecord.Undone(id, 3, true));
        assertThat(ledger.jobs()).map(job -> job.error).containsExactly("undone");
    }

    @Test
    void managersShareTheirKeys() {
        hasSecondRules = true;
        write(ALICE, job("key"));
        write(BOB, job("key"));

        assertThat(ledger.jobs()).hasSize(1);
    }

    @Test
    void evictedWorkerFailsNoJob() {
        BinaryId id = write(ALICE, job("")).ids().get(0);
        write(ALICE, new QueueRecord.Evict(id, 1, 1));
        write(BOB, new QueueRecord.Fail(id, 1, "late", "", true, 0));

        assertThat(ledger.jobs()).map(job -> job.error).containsExactly("");
    }

    @Test
    void scheduleThatWasReplacedInALostFrameIsLost() {
        write(ALICE, new QueueRecord.Schedule("s", "* * * * *", "UTC", job("")));
        BinaryId lost = new WriterId(ALICE, 1).recordIds(++position, 1).get(0);

        write(BOB, new QueueRecord.Tick("s", lost, NOW, NOW + 60_000));

        assertThat(ledger.schedules()).isEmpty();
        assertThat(ledger.lostSchedules()).containsExactly("s");
    }

    @Test
    void lateTickOfAnEarlierScheduleLosesNoneThatTicksOn() {
        BinaryId earlier = new WriterId(ALICE, 1).recordIds(++position, 1).get(0);
        BinaryId present = write(ALICE, new QueueRecord.Schedule("s", "* * * * *", "UTC", job("")))
                .ids()
                .get(0);

        write(BOB, new QueueRecord.Tick("s", earlier, NOW, NOW + 60_000));
        write(BOB, new QueueRecord.Tick("s", present, NOW, NOW + 60_000));

        assertThat(ledger.schedules()).hasSize(1);
        assertThat(ledger.jobs()).hasSize(1);
    }

    @Test
    void tickOfTwoWorkersMakesOneJob() {
        BinaryId schedule = write(ALICE, new QueueRecord.Schedule("s", "* * * * *", "UTC", job("")))
                .ids()
                .get(0);
        QueueRecord.Tick tick = new QueueRecord.Tick("s", schedule, NOW, NOW + 60_000);

        write(BOB, tick);
        assertThat(ledger.jobs()).hasSize(1);
        write(BOB, new QueueRecord.Done(tick.job(), 1, CONTENT));
        write(ALICE, tick);

        assertThat(ledger.jobs()).isEmpty();
    }

    @Test
    void putThatExpectsAPastVersionIsNotCopied() {
        for (String name : List.of("changed", "deleted")) {
            write(ALICE, new QueueRecord.Value(name, Optional.empty(), Optional.of(CONTENT)));
            write(
                    ALICE,
                    new QueueRecord.Value(
                            name, Optional.of(NOW), name.equals("changed") ? Optional.of(CONTENT) : Optional.empty()));
            write(BOB, new QueueRecord.Value(name, Optional.of(NOW), Optional.of(CONTENT)));
        }

        assertThat(ledger.values()).extracting(LedgerValue::writer).containsExactly(ALICE);
    }
}
