package io.unibus.client.internal.queue.ledger;

import static io.unibus.client.internal.queue.ledger.TestLog.BOB;
import static io.unibus.client.internal.queue.ledger.TestLog.CAROL;
import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.archive.ArchivedRecord;
import io.unibus.client.internal.queue.archive.BlockFilter;
import io.unibus.client.internal.queue.archive.SegmentBuilder;
import io.unibus.client.internal.queue.archive.SegmentFormat;
import io.unibus.client.internal.queue.archive.SegmentReader;
import io.unibus.client.internal.queue.record.ArchiveFile;
import io.unibus.client.internal.queue.record.BusyRule;
import io.unibus.client.internal.queue.record.JobTerms;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.queue.record.QueueContent;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.TeamTerms;
import io.unibus.protocol.frame.MessageType;
import io.unibus.protocol.internal.file.FileReservation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the files of the archive with jobs that a ledger has ended. */
final class SegmentFormatTest {
    /**
     * A file without its padding, of one job with a key, a tenant, a tag, a step and a result. Released readers must read what this code
     * writes, and the reverse.
     */
    private static final String VECTOR =
            "00000027010180a0f1c2b13480a0f1c2b13402029504a4021217d9c12085ba2b7fb1746dca7e5e5faddac578015b7bebe83a"
                    + "fe2ad78f8b5e3bafdb77916de371c6b75e2f6797543c9da2fa4ed250f96a9761f4430541feed37d55ad6db1ee73d199ccb52"
                    + "9e5f94cdc092989c9bcac89a5f94925ac462626e68c800041b5e31321d68b185f0d7a299ccc8c0d0b0e0e3a18d26309a8981"
                    + "8191899151727d14fb91bfebef3cfff2efe141bd4f730dc5741f6a799707cf5e70658be3ef7f1b99191899531e5c9199b6c7"
                    + "6157f794dfee6ca2854c0c40c380bad99233128bd2533fb42c997b7a3d4bd6fb9bb21d3d91b666408319187631a1eb226451"
                    + "0ac479cc180ee72a49ad28d12fc849cccc63cac8644097271460507319890d38068617ec0c6876a27b9148bfb0a3bb151664"
                    + "128905053999c9892599f979faf9c925a925bac52545a989b9cc8c4ccc0c00edf2e983";

    private final TestLog log = TestLog.withSecondRules();
    private final SegmentBuilder builder = new SegmentBuilder();
    private final Map<ArchiveFile, byte[]> stored = new HashMap<>();
    private final List<Integer> reads = new ArrayList<>();
    private final SegmentReader reader = new SegmentReader((file, number) -> {
        reads.add(number);
        byte[] bytes = Objects.requireNonNull(stored.get(file));
        int from = number * FileReservation.PLAIN_BYTES;
        return Arrays.copyOfRange(bytes, from, Math.min(bytes.length, from + FileReservation.PLAIN_BYTES));
    });

    /** Ends a job whose step has some value, and adds it with its three records. */
    private LedgerJob add(String key, byte[] value) {
        TeamTerms team = new TeamTerms("acme", Map.of("order", key), BusyRule.WAIT, 0, false, false);
        QueueRecord submit = new QueueRecord.Submit(
                new JobTerms("work", 30_000, 2, 0, key, "", team), 0, 0, 1_000, Map.of(), TestLog.CONTENT);
        QueueBatch first = log.batch(BOB, log.state().lastCut(), List.of(submit));
        BinaryId id = log.apply(first).verdicts().get(0).jobs().get(0);
        QueueBatch second = log.batch(
                CAROL,
                log.state().lastCut(),
                List.of(
                        new QueueRecord.Take("work", 1, Set.of(), 0, 0),
                        new QueueRecord.Step(id, 1, "charge", new QueueContent(MessageType.BYTES, value)),
                        new QueueRecord.Done(id, 1, TestLog.CONTENT)));
        LedgerJob job = log.apply(second).left().get(0);
        builder.add(
                job,
                Stream.concat(job.result().stream(), job.records())
                        .map(wanted -> ArchivedRecord.find(first, wanted)
                                .or(() -> ArchivedRecord.find(second, wanted))
                                .orElseThrow())
                        .toList());
        return job;
    }

    private ArchiveFile store(byte[] bytes) {
        ArchiveFile file = new ArchiveFile(new BinaryId(stored.size(), 0), bytes.length, 0, log.now, 0);
        stored.put(file, bytes);
        return file;
    }

    private List<LedgerJob> find(ArchiveFile file, BlockFilter clues) {
        return reader.blocksOf(file).orElseThrow().stream()
                .filter(clues::fit)
                .flatMap(block -> reader.jobsIn(block, clues).orElseThrow().stream())
                .toList();
    }

    /** Compares what is read, since libraries deflate the same bytes differently. */
    @Test
    void pinnedFileHasWhatThisCodeWrites() {
        LedgerJob job = add("4711", new byte[] {1, 2, 3});
        byte[] written = SegmentFormat.encode(builder.jobs());
        BlockFilter clues = BlockFilter.ANY
                .ids(List.of(job.id()))
                .idPrefix(job.id().toString())
                .service("work")
                .states(List.of(LedgerJob.Status.DONE))
                .key("4711")
                .tenant("acme")
                .tag("order", "4711")
                .ended(log.now, log.now);

        assertThat(written).hasSize(64 << 10);
        for (ArchiveFile file :
                List.of(store(written), store(Arrays.copyOf(HexFormat.of().parseHex(VECTOR), 64 << 10)))) {
            assertThat(find(file, clues)).map(LeftJobCodec::encode).containsExactly(LeftJobCodec.encode(job));
            assertThat(find(file, clues.anyError())).isEmpty();
            assertThat(reader.recordsIn(file, job).orElseThrow())
                    .map(copy -> List.of(copy.id(), copy.sender(), copy.link(), copy.time()))
                    .containsExactly(
                            List.of(job.result().orElseThrow().id(), CAROL.sender(), log.link, log.now),
                            List.of(job.id(), BOB.sender(), log.link, log.now),
                            List.of(job.step("charge").orElseThrow().id(), CAROL.sender(), log.link, log.now));
        }
    }

    @Test
    void lookupReadsTheHeadAndOneBlock() {
        Random random = new Random(1);
        for (int i = 0; i < 2_000; i++) {
            byte[] value = new byte[1_000];
            random.nextBytes(value);
            add("key " + i, value);
        }
        ArchiveFile file = store(SegmentFormat.encode(builder.jobs()));
        assertThat(file.size()).isGreaterThan(2_000_000);

        assertThat(find(file, BlockFilter.ANY.key("none"))).isEmpty();
        assertThat(reads).containsExactly(0);
        assertThat(find(file, BlockFilter.ANY.tag("order", "key 1500")))
                .anyMatch(job -> job.terms().key().equals("key 1500"));
        assertThat(reads).hasSizeBetween(2, 3);
    }

    @Test
    void largeRecordGoesIntoTheSecondFile() {
        LedgerJob job = add("4711", new byte[1_025]);

        assertThat(reader.recordsIn(store(SegmentFormat.encode(builder.jobs())), job)
                        .orElseThrow())
                .hasSize(2);
        assertThat(reader.recordsIn(store(SegmentFormat.encode(builder.values())), job)
                        .orElseThrow())
                .map(ArchivedRecord::id)
                .containsExactly(job.step("charge").orElseThrow().id());
    }

    @Test
    void changedByteLosesTheFileAndThrowsNothing() {
        LedgerJob job = add("4711", new byte[0]);
        byte[] whole = SegmentFormat.encode(builder.jobs());
        int lost = 0;
        for (int at = 0; at < 300; at += 29) {
            byte[] changed = whole.clone();
            changed[at] ^= (byte) 0x81;
            lost += reader.recordsIn(store(changed), job).isEmpty() ? 1 : 0;
        }
        assertThat(lost).isPositive();
        assertThat(reader.blocksOf(store(new byte[2]))).isEmpty();
    }
}
