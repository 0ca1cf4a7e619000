package io.unibus.client.internal.queue.ledger;

import static io.unibus.client.internal.queue.ledger.RecordVerdict.Kind.APPLIED;
import static io.unibus.client.internal.queue.ledger.RecordVerdict.Kind.DENIED;
import static io.unibus.client.internal.queue.ledger.RecordVerdict.Kind.DUPLICATE;
import static io.unibus.client.internal.queue.ledger.RecordVerdict.Kind.FORBIDDEN;
import static io.unibus.client.internal.queue.ledger.RecordVerdict.Kind.FULL;
import static io.unibus.client.internal.queue.ledger.TestLog.ALICE;
import static io.unibus.client.internal.queue.ledger.TestLog.BOB;
import static io.unibus.client.internal.queue.ledger.TestLog.CAROL;
import static io.unibus.client.internal.queue.ledger.TestLog.CONTENT;
import static io.unibus.client.internal.queue.ledger.TestLog.GUEST;
import static io.unibus.client.internal.queue.ledger.TestLog.job;
import static io.unibus.client.internal.queue.ledger.TestLog.keyed;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.record.BusyRule;
import io.unibus.client.internal.queue.record.JobTerms;
import io.unibus.client.internal.queue.record.QueueContent;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.QueueRecordCodec;
import io.unibus.client.internal.queue.record.RetryTerms;
import io.unibus.client.internal.queue.record.StartLimit;
import io.unibus.client.internal.queue.record.TeamTerms;
import io.unibus.client.internal.queue.record.TenantLimits;
import io.unibus.client.internal.queue.record.WriterId;
import io.unibus.protocol.frame.MessageType;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests replacements, skips and keys under the second rules, and the bytes of those rules. */
final class SubmitRulesTest {
    private final TestLog log = TestLog.withSecondRules();

    private QueueRecord.Submit edit() {
        return job("doc", log.now + 5_000, new TeamTerms("", Map.of(), BusyRule.REPLACE, 20_000, false, false));
    }

    private static QueueRecord.Submit unique(long due) {
        return job("doc", due, new TeamTerms("", Map.of(), BusyRule.SKIP, 0, false, false));
    }

    @Test
    void steadyEditsRunTheLastContentWithinTheBound() {
        long first = log.now;
        BinaryId last = log.submit(edit());
        while (log.now < first + 20_000) {
            assertThat(log.take(1)).isEmpty();
            log.now += 1_000;
            QueueLedger.FrameEffect effect = log.write(ALICE, edit());
            assertThat(effect.ended()).map(LedgerJob::id).containsExactly(last);
            last = effect.verdicts().get(0).jobs().get(0);
            assertThat(effect.ended().get(0).successor()).contains(last);
        }

        assertThat(log.take(2)).containsExactly(last);
    }

    @Test
    void successorKeepsItsPlaceInABacklog() {
        log.submit(edit());
        BinaryId later = log.submit(job(1));
        log.now += 30_000;
        BinaryId successor = log.submit(edit());
        log.restart();

        assertThat(log.take(2)).containsExactly(successor, later);
    }

    @Test
    void editsDuringARunMakeOneMoreRunAfterIt() {
        BinaryId running = log.submit(edit());
        log.now += 5_000;
        log.take(1);
        log.submit(edit());
        BinaryId last = log.submit(edit());
        log.now += 5_000;

        assertThat(log.take(2)).isEmpty();
        log.finish(running);
        assertThat(log.take(2)).containsExactly(last);
    }

    @Test
    void plainJobAndOneWithASignalAreNeverReplaced() {
        log.submit(job(1, 0, "", "doc", 0));
        log.write(BOB, new QueueRecord.Signal(log.submit(edit()), "go", CONTENT));
        log.submit(edit());

        assertThat(log.state().jobs()).hasSize(3);
    }

    @Test
    void guestAndTeamNeitherSkipNorReplaceEachOther() {
        log.submit(edit());
        log.write(GUEST, edit());
        assertThat(log.verdict(BOB, unique(0))).isEqualTo(APPLIED);
        assertThat(log.verdict(GUEST, unique(0))).isEqualTo(APPLIED);

        assertThat(log.state().jobs()).hasSize(4);
    }

    @Test
    void jobIsUniqueWhileOpenAndNotCancelled() {
        BinaryId first = log.run(unique(0));
        assertThat(log.jobsOf(ALICE, unique(0))).containsExactly(first);

        log.write(BOB, new QueueRecord.Cancel(first));
        assertThat(log.verdict(ALICE, unique(0))).isEqualTo(APPLIED);
    }

    @Test
    void scheduleSkipsATickWhileItsLastJobIsOpen() {
        long time = log.now;
        log.write(BOB, new QueueRecord.Schedule("sync", "* * * * *", "UTC", unique(time)));
        BinaryId schedule = Objects.requireNonNull(log.state().schedules().get("sync"))
                .source()
                .record()
                .id();
        log.now += 10;
        log.write(
                CAROL,
                new QueueRecord.Tick("sync", schedule, time, time + 1),
                new QueueRecord.Tick("sync", schedule, time + 1, time + 2));
        assertThat(log.state().jobs()).map(LedgerJob::submitted).containsExactly(time);

        log.finish(log.take(1).get(0));
        log.write(CAROL, new QueueRecord.Tick("sync", schedule, time + 2, time + 3));
        assertThat(log.state().jobs()).map(LedgerJob::submitted).containsExactly(time + 2);
    }

    @Test
    void managersShareKeysWhichNoGuestCanTakeFirst() {
        log.write(GUEST, keyed("order"));
        BinaryId team = log.submit(keyed("order"));
        log.restart();

        assertThat(log.state().jobs()).hasSize(2);
        assertThat(log.jobsOf(ALICE, keyed("order"))).containsExactly(team);
    }

    @Test
    void keyOfTheFirstRulesStillBindsItsSubmitter() {
        log.link = TestLog.FLOWS;
        BinaryId old = log.run(keyed("order"));
        log.finish(old);
        log.link = TestLog.SECOND_RULES;

        assertThat(log.jobsOf(BOB, keyed("order"))).containsExactly(old);
    }

    private void finishKeys(WriterId submitter, long count) {
        for (int first = 0; first < count; first += 512) {
            log.write(
                    submitter,
                    IntStream.range(first, first + 512)
                            .mapToObj(key -> keyed("k" + key))
                            .toArray(QueueRecord[]::new));
            log.write(
                    CAROL,
                    log.take(512).stream()
                            .map(id -> new QueueRecord.Done(id, 1, CONTENT))
                            .toArray(QueueRecord[]::new));
        }
    }

    @Test
    void queueRefusesAKeyRatherThanForgetAYoungOneAndStillTakesOtherJobs() {
        finishKeys(BOB, log.state().keyLimit());

        assertThat(log.write(BOB, keyed("new"), keyed("k0"), job(1), keyed("next"))
                        .verdicts())
                .map(RecordVerdict::kind)
                .containsExactly(FULL, DUPLICATE, APPLIED, FULL);
        log.now += TestLog.MAX_AGE;
        assertThat(log.verdict(BOB, keyed("new"))).isEqualTo(APPLIED);
    }

    @Test
    void guestsLeaveHalfOfTheKeysToTheTeam() {
        finishKeys(GUEST, log.state().keyLimit());
        log.restart();

        assertThat(log.state().keyCount()).isEqualTo(log.state().keyLimit() / 2);
        assertThat(log.verdict(GUEST, keyed("new"))).isEqualTo(FULL);
        assertThat(log.verdict(GUEST, keyed("k0"))).isEqualTo(DUPLICATE);
        assertThat(log.verdict(BOB, keyed("order"))).isEqualTo(APPLIED);
        log.now += TestLog.MAX_AGE;
        assertThat(log.verdict(GUEST, keyed("new"))).isEqualTo(APPLIED);
    }

    @Test
    void doneKeysOfTheFirstRulesKeepNoGuestOut() {
        log.link = TestLog.FLOWS;
        finishKeys(BOB, log.state().guestKeyLimit());
        log.link = TestLog.SECOND_RULES;

        assertThat(log.verdict(GUEST, keyed("new"))).isEqualTo(APPLIED);
    }

    @Test
    void upgradeMakesTheEntriesOfChildrenLighter() {
        log.link = TestLog.FLOWS;
        BinaryId parent = log.run(job(1));
        log.write(CAROL, new QueueRecord.Spawn(parent, 1, "child", job(1)));
        long before = log.state().space.weight();
        log.link = TestLog.SECOND_RULES;
        log.write(BOB);

        assertThat(log.state().space.weight()).isEqualTo(before - 128);
        log.restart();
        assertThat(log.state().space.weight()).isEqualTo(before - 128);
    }

    @Test
    void managerControlsTheJobsOfOthersAndIsNamed() {
        BinaryId id = log.run(job(1));
        assertThat(log.verdict(GUEST, new QueueRecord.Cancel(id))).isEqualTo(DENIED);
        assertThat(log.verdict(CAROL, new QueueRecord.Cancel(id))).isEqualTo(APPLIED);
        log.write(ALICE, new QueueRecord.Cancel(id));
        log.restart();

        assertThat(log.get(id).cancelledBy()).contains(CAROL.sender());
    }

    @Test
    void acceptedPathHoldsUntilALaterRunStoresAStep() {
        BinaryId id = log.run(job(1));
        log.write(CAROL, new QueueRecord.Wait(id, 1, log.now + 60_000, 0, "stuck why"));
        assertThat(log.verdict(GUEST, new QueueRecord.AcceptPath(id))).isEqualTo(FORBIDDEN);
        log.write(ALICE, new QueueRecord.AcceptPath(id));
        log.restart();

        assertThat(log.take(1)).containsExactly(id);
        assertThat(log.get(id).mayDiverge()).isTrue();
        log.write(CAROL, new QueueRecord.Step(id, 2, "new", CONTENT));
        assertThat(log.get(id).mayDiverge()).isFalse();
    }

    private BinaryId stuckAndTriedAgain() {
        BinaryId id = log.run(job(1));
        log.write(CAROL, new QueueRecord.Wait(id, 1, 0, 0, "stuck why"));
        log.take(1);
        log.restart();
        assertThat(log.get(id).isStuck()).isTrue();
        log.write(ALICE, new QueueRecord.AcceptPath(id));
        return id;
    }

    @Test
    void pathThatIsAcceptedDuringARunServesTheNextOneAtOnce() {
        BinaryId id = stuckAndTriedAgain();
        log.write(CAROL, new QueueRecord.Wait(id, 2, log.now + 60_000, 0, "stuck why"));

        assertThat(log.take(1)).containsExactly(id);
        assertThat(log.get(id).mayDiverge()).isTrue();
    }

    @Test
    void runThatGoesOnIsNotStuckAndVoidsTheAcceptance() {
        BinaryId id = stuckAndTriedAgain();
        log.write(CAROL, new QueueRecord.Step(id, 2, "next", CONTENT));
        assertThat(log.get(id).isStuck()).isFalse();
        log.write(CAROL, new QueueRecord.Release(id, 2, 0));
        log.take(1);

        assertThat(log.get(id).mayDiverge()).isFalse();
    }

    @Test
    void newRecordsHaveTheirBytesAndCountOnlyUnderTheirLink() {
        BinaryId id = BinaryId.parse("11".repeat(16));
        TeamTerms team = new TeamTerms("t", Map.of("n", "v"), BusyRule.REPLACE, 5, true, false);
        Map<QueueRecord, String> vectors = Map.of(
                new QueueRecord.Submit(
                        new JobTerms("s", 1_000, 1, 0, "", "g", team),
                        0,
                        0,
                        1,
                        Map.of(),
                        new QueueContent(new MessageType("a/b"), new byte[] {'x'})),
                "01 0173 00 0174 01 016e 0176 02 05 01 00 e807 01 c0843d 00 0167 00 00 01 00 03612f62 0178 00",
                new QueueRecord.Take("s", 1, Set.of(), 0, 0, new TenantLimits(2, new StartLimit(3, 1_000))),
                "14 02 03 e807 0173 01 00 00 00",
                new QueueRecord.Take("s", 1, Set.of(), 0, 0, TenantLimits.NONE, new RetryTerms(4, 1_000)),
                "15 04 e807 00 00 00 0173 01 00 00 00",
                new QueueRecord.RunNow(id),
                "16 JOB",
                new QueueRecord.Pause("s", true),
                "17 0173 01",
                new QueueRecord.AcceptPath(id),
                "18 JOB",
                new QueueRecord.OweUndo(id, 1),
                "19 JOB 01",
                new QueueRecord.Undone(id, 1, true),
                "1a JOB 01 01",
                new QueueRecord.ForceCancel(id),
                "1b JOB");

        vectors.forEach((record, bytes) -> {
            assertThat(HexFormat.of().formatHex(QueueRecordCodec.encode(record)))
                    .isEqualTo(bytes.replace("JOB", id.toString()).replace(" ", ""));
            assertThat(log.batch(BOB, log.state().lastCut(), List.of(record))
                            .records()
                            .get(0))
                    .usingRecursiveComparison()
                    .isEqualTo(record);
            log.link = TestLog.SECOND_RULES;
            assertThat(log.write(BOB, record).admission()).isEqualTo(QueueLedger.Admission.COUNTED);
            log.link = TestLog.FLOWS;
            assertThat(log.write(BOB, record).admission()).isEqualTo(QueueLedger.Admission.REFUSED);
        });
    }
}
