package io.unibus.client.internal.queue.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.record.QueueCut;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.QueueRecordCodec;
import io.unibus.protocol.JsonWriter;
import io.unibus.protocol.PrettyJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Pins the formats and the rules of the ledger. A difference means that this code disagrees with released readers. With {@code
 * -Dunibus.vectors.write=true} the vectors are written instead of compared.
 */
final class QueueVectorsTest {
    private static final Path FILE = Path.of("src/test/resources/io/unibus/client/queue-vectors.json");
    private static final HexFormat HEX = HexFormat.of();

    private final QueueSamples samples = new QueueSamples();

    @Test
    void vectorsMatchThisCode() throws IOException {
        String json = PrettyJson.of(JsonWriter.object(this::write));
        if (Boolean.getBoolean("unibus.vectors.write")) {
            Files.writeString(FILE, json);
        }
        assertThat(json).isEqualTo(Files.readString(FILE));
    }

    @Test
    void sampleHasEveryRecordWithAnEffect() {
        assertThat(samples.records.stream().map(Object::getClass).distinct().count())
                .isEqualTo(15);
        assertThat(samples.effect.verdicts()).extracting(RecordVerdict::kind).containsOnly(RecordVerdict.Kind.APPLIED);
    }

    private void write(JsonWriter json) {
        json.field(
                "about",
                "A queue of 1 MiB and 1h whose log is one frame. Bytes are hexadecimal. See docs/internals/queue-ledger.md.");
        json.field("sender", QueueSamples.ALICE.endpoint.nkey());
        json.field("room", samples.chain.room().toString());
        json.field("room_key", HEX.formatHex(QueueSamples.ROOM_KEY));
        json.field("link", HEX.formatHex(samples.chain.link().encoded().bytes()));
        json.field("time", QueueSamples.TIME);
        Iterator<BinaryId> ids =
                QueueSamples.decode(samples.message.bytes()).ids().iterator();
        json.array("records", samples.records, (record, item) -> write(record, ids.next(), item));
        json.field("batch", HEX.formatHex(samples.message.bytes()));
        json.field("frame", HEX.formatHex(samples.frame));
        json.field("state", HEX.formatHex(samples.cut.state()));
        json.field("cut", BinaryId.digestOf(samples.cut.state()).toString());
        json.field("manifest", HEX.formatHex(samples.cut.manifest().encode()));
        json.field("sealed_checkpoint", HEX.formatHex(samples.seal(samples.cut.state(), 2)));
        json.object("long_log", QueueVectorsTest::writeLongLog);
    }

    private static void write(QueueRecord record, BinaryId id, JsonWriter json) {
        json.field("type", record.getClass().getSimpleName().toLowerCase(Locale.ROOT));
        json.field("bytes", HEX.formatHex(QueueRecordCodec.encode(record)));
        json.field("id", id.toString());
        if (record instanceof QueueRecord.Submit job) {
            job.terms().keyOf(QueueSamples.ALICE.endpoint).ifPresent(key -> json.field("key_id", key.toString()));
        } else if (record instanceof QueueRecord.Tick tick) {
            json.field("job_id", tick.job().toString());
        }
    }

    /** Writes every thousandth position's last cut. Each state holds the cuts before it, so that pins them all. */
    private static void writeLongLog(JsonWriter json) {
        TestLog log = new TestLog();
        Random random = new Random(1);
        RandomBatches batches = new RandomBatches(log, random);
        Map<RecordVerdict.Kind, Integer> verdicts = new TreeMap<>();
        List<QueueCut> cuts = new ArrayList<>();
        for (int position = 1; position <= 10_000; position++) {
            log.frame = new byte[random.nextInt(30_000)];
            log.link = position < 9_000 ? 1 : 1 + random.nextInt(2);
            log.apply(batches.next()).verdicts().forEach(verdict -> verdicts.merge(verdict.kind(), 1, Integer::sum));
            if (position % 1_000 == 0) {
                cuts.add(log.state().lastCut());
            }
        }
        json.field("about", "10,000 batches that QueueVectorsTest draws from a fixed seed.");
        verdicts.forEach((kind, count) -> json.field(kind.name().toLowerCase(Locale.ROOT), count));
        json.object(
                "cuts",
                ids -> cuts.forEach(cut ->
                        ids.field(String.valueOf(cut.position()), cut.id().toString())));
    }
}
