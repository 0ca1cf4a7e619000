package io.unibus.client.internal.queue.ledger;

import static io.unibus.client.internal.queue.ledger.TestLog.ALICE;
import static io.unibus.client.internal.queue.ledger.TestLog.BOB;
import static io.unibus.client.internal.queue.ledger.TestLog.CAROL;
import static io.unibus.client.internal.queue.ledger.TestLog.CONTENT;
import static io.unibus.client.internal.queue.ledger.TestLog.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.record.JobTerms;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.queue.record.QueueContent;
import io.unibus.client.internal.queue.record.QueueCut;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.QueueRecordCodec;
import io.unibus.protocol.frame.MessageType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class FlowRulesTest {
    private final TestLog log = new TestLog();

    @BeforeEach
    void upgrade() {
        log.link = TestLog.FLOWS;
    }

    private BinaryId spawn(BinaryId parent, String name) {
        return log.jobsOf(CAROL, new QueueRecord.Spawn(parent, log.get(parent).token(), name, job(1)))
                .get(0);
    }

    private void await(BinaryId job, int threshold) {
        log.write(CAROL, new QueueRecord.Wait(job, log.get(job).token(), QueueRecord.Wait.ENDLESS, threshold, "label"));
    }

    @Test
    void batchUnderAnOlderLinkLeavesTheCutOfAMalformedOne() {
        TestLog released = new TestLog();
        log.link = 1;
        released.ledger.apply(log.frame, Optional.empty());
        log.write(BOB, job(1), new QueueRecord.Value("name", Optional.empty(), Optional.of(CONTENT)));
        QueueBatch sweep = log.batch(ALICE, QueueCut.FIRST, List.of(new QueueRecord.Sweep()));

        assertThat(log.apply(sweep).cut().orElseThrow().state())
                .isEqualTo(released.apply(sweep).cut().orElseThrow().state());
    }

    @Test
    void lastArrivalWakesAJobEvenIfItCameBeforeTheWait() {
        BinaryId parent = log.run(job(1));
        spawn(parent, "a");
        spawn(parent, "b");
        List<BinaryId> children = log.take(2);
        await(parent, 2);
        log.finish(children.get(0));
        assertThat(log.take(1)).isEmpty();
        log.fail(children.get(1), 0);
        assertThat(log.take(1)).containsExactly(parent);

        log.write(BOB, new QueueRecord.Signal(parent, "go", CONTENT));
        await(parent, 3);

        assertThat(log.take(1)).containsExactly(parent);
        log.finish(parent);
        assertThat(log.state().jobs()).isEmpty();
        assertThat(log.state().space().positions()).isEmpty();
    }

    @Test
    void noGrandchildEscapesACancel() {
        BinaryId parent = log.run(job(1));
        BinaryId child = spawn(parent, "a");
        log.take(1);
        BinaryId grandchild = spawn(child, "b");

        assertThat(log.write(BOB, new QueueRecord.Cancel(parent)).ended())
                .extracting(LedgerJob::id)
                .containsExactly(grandchild);

        assertThat(log.get(child).isCancelling()).isTrue();
        assertThat(log.verdict(CAROL, new QueueRecord.Spawn(child, 1, "c", job(1))))
                .isEqualTo(RecordVerdict.Kind.IGNORED);
    }

    @Test
    void oneSenderCannotUseUpTheSignalsOfAJob() {
        BinaryId job = log.submit(job(1));
        IntStream.range(0, 300).forEach(i -> log.write(BOB, new QueueRecord.Signal(job, "n" + i, CONTENT)));

        assertThat(log.get(job).flow().signals()).hasSize(250);
        assertThat(log.verdict(ALICE, new QueueRecord.Signal(job, "n0", CONTENT)))
                .isEqualTo(RecordVerdict.Kind.APPLIED);
    }

    @Test
    void recordsHaveTheBytesOfTheSpecification() throws IOException {
        BinaryId id = BinaryId.parse("11".repeat(16));
        QueueContent x = new QueueContent(new MessageType("a/b"), new byte[] {'x'});
        String page = Files.readString(Path.of("../docs/internals/queue-flows.md"))
                .replace("JOB", id.toString())
                .replace(" X`", "03612f62017800`")
                .replace(" ", "");

        for (QueueRecord record : List.<QueueRecord>of(
                new QueueRecord.Spawn(
                        id,
                        1,
                        "n",
                        new QueueRecord.Submit(new JobTerms("s", 1_000, 1, 0, "", ""), 0, 0, 1, Map.of(), x)),
                new QueueRecord.Signal(id, "n", x),
                new QueueRecord.Wait(id, 1, 1_000, 2, "n"),
                new QueueRecord.Value("n", Optional.of(0L), Optional.of(x)))) {
            assertThat(page).contains("`" + HexFormat.of().formatHex(QueueRecordCodec.encode(record)) + "`");
        }
    }

    /** Pins the rules, as {@link QueueVectorsTest} does for a queue without flows. The cut must not change after a release. */
    @Test
    void longLogEndsInTheKnownCut() {
        Random random = new Random(1);
        RandomBatches batches = new RandomBatches(log, random);
        for (int position = 1; position <= 10_000; position++) {
            log.frame = new byte[random.nextInt(30_000)];
            log.apply(batches.next());
        }

        assertThat(log.state().lastCut().id()).hasToString("6ec0953cdb1a1ba81131e3ad5631b0c3");
    }
}
