package io.unibus.client.internal.queue.ledger;

import static io.unibus.client.internal.queue.ledger.RecordVerdict.Kind.APPLIED;
import static io.unibus.client.internal.queue.ledger.RecordVerdict.Kind.DUPLICATE;
import static io.unibus.client.internal.queue.ledger.RecordVerdict.Kind.FULL;
import static io.unibus.client.internal.queue.ledger.TestLog.BOB;
import static io.unibus.client.internal.queue.ledger.TestLog.CAROL;
import static io.unibus.client.internal.queue.ledger.TestLog.CONTENT;
import static io.unibus.client.internal.queue.ledger.TestLog.MAX_AGE;
import static io.unibus.client.internal.queue.ledger.TestLog.job;
import static io.unibus.client.internal.queue.ledger.TestLog.keyed;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.record.QueueContent;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.protocol.frame.MessageType;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests what fits into a queue of 1 MiB, whose state may weigh 2 MiB. */
final class QueueSpaceTest {
    private final TestLog log = new TestLog();

    @Test
    void jobsLeaveAQuarterOfTheBytesForStepsAndOutcomesAlwaysFit() {
        log.frame = new byte[(256 << 10) - 256];
        BinaryId job = log.run(job(1));
        log.submit(keyed("k"));
        assertThat(log.write(BOB, job(1), job(1)).verdicts())
                .extracting(RecordVerdict::kind)
                .containsOnly(APPLIED);
        assertThat(log.verdict(BOB, job(1))).isEqualTo(FULL);
        assertThat(log.verdict(BOB, keyed("k"))).isEqualTo(DUPLICATE);
        assertThat(log.verdict(CAROL, new QueueRecord.Step(job, 1, "a", CONTENT)))
                .isEqualTo(APPLIED);
        assertThat(log.verdict(CAROL, new QueueRecord.Step(job, 1, "b", CONTENT)))
                .isEqualTo(FULL);
        log.finish(job);
        assertThat(log.verdict(BOB, job(1))).isEqualTo(APPLIED);
    }

    /** Brings the state to a weight, with a schedule whose line has the length that is missing. */
    private void fillTo(int weight) {
        LedgerState state = log.state();
        Optional.ofNullable(state.schedules.get("ballast")).ifPresent(state::drop);
        JobSource source =
                new JobSource(BOB.sender(), job(1).terms(), new RecordRef(BinaryId.ZERO, 1, Optional.empty()));
        int missing = weight - (int) state.space.weight() - new LedgerSchedule("ballast", "", "", 0, source).weight();
        state.add(new LedgerSchedule("ballast", " ".repeat(missing), "", 0, source), 1);
    }

    @Test
    void smallJobDoesNotOvertakeARefusedOne() {
        fillTo((1_536 << 10) - 96);
        assertThat(log.write(BOB, keyed("k"), job(1)).verdicts())
                .extracting(RecordVerdict::kind)
                .containsOnly(FULL);
        assertThat(log.verdict(BOB, job(1))).isEqualTo(APPLIED);
    }

    @Test
    void jobFailsThoughItsErrorDoesNotFit() {
        BinaryId job = log.run(job(1));
        fillTo((1_792 << 10) - 1);
        assertThat(log.verdict(CAROL, new QueueRecord.Progress(job, 1, "ab"))).isEqualTo(FULL);
        assertThat(log.verdict(CAROL, new QueueRecord.Progress(job, 1, "a"))).isEqualTo(APPLIED);
        log.fail(job, 0);
        assertThat(log.get(job).failures()).isEmpty();
        assertThat(log.get(job).code()).isEqualTo("failed");
    }

    @Test
    void fullQueueReplacesAScheduleAndPutsOffItsTick() {
        QueueRecord schedule = new QueueRecord.Schedule("a", "line", "UTC", job(1));
        log.write(BOB, schedule);
        fillTo(1_536 << 10);
        assertThat(log.verdict(BOB, schedule)).isEqualTo(APPLIED);
        assertThat(log.verdict(BOB, new QueueRecord.Schedule("b", "line", "UTC", job(1))))
                .isEqualTo(FULL);
        QueueRecord tick = new QueueRecord.Tick("a", BOB.recordIds(2, 1).get(0), 0, 1);
        assertThat(log.verdict(CAROL, tick)).isEqualTo(FULL);
        fillTo(1_024);
        assertThat(log.verdict(CAROL, tick)).isEqualTo(APPLIED);
    }

    @Test
    void partsWeighWhatIsSpecified() {
        BinaryId job = log.run(job(1, 0, "ä", "g", 0));
        log.write(
                CAROL,
                new QueueRecord.Step(job, 1, "s", CONTENT),
                new QueueRecord.Progress(job, 1, "half"),
                new QueueRecord.Schedule("a", "line", "UTC", job(1)));
        log.fail(job, 0);

        assertThat(log.state().space.weight()).isEqualTo(1_024 + (96 + 7) + (64 + 1) + (256 + 8) + (16 + 9));
    }

    private static QueueContent file(int id) {
        return new QueueContent(MessageType.BYTES, new byte[0], Optional.of(new BinaryId(0, id)));
    }

    @Test
    void manifestListsTheFilesThatAreNeeded() {
        BinaryId job = log.run(new QueueRecord.Submit(job(1).terms(), 0, 0, 1, Map.of(), file(2)));
        log.write(CAROL, new QueueRecord.Step(job, 1, "s", file(1)));
        assertThat(log.sweep().manifest().files()).map(Integer::parseInt).containsExactly(1, 2);
        log.write(CAROL, new QueueRecord.Done(job, 1, file(3)));
        assertThat(log.sweep().manifest().files()).map(Integer::parseInt).containsExactly(3);
        log.now += MAX_AGE;
        assertThat(log.sweep().manifest().files()).isEmpty();
    }
}
