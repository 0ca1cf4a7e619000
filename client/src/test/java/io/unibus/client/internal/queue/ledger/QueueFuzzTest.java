package io.unibus.client.internal.queue.ledger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.client.internal.codec.binary.BinaryOutput;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.WriterId;
import io.unibus.protocol.DamagedBytes;
import io.unibus.protocol.FuzzCases;
import io.unibus.protocol.MalformedException;
import io.unibus.protocol.frame.FrameRefusedException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests damaged batches, states and checkpoints. {@code -Dunibus.fuzz.queue=N} for more than the usual 5,000 cases of each. */
final class QueueFuzzTest {
    private static final String PROPERTY = "unibus.fuzz.queue";
    private static final int CASES = 5_000;

    private final QueueSamples samples = new QueueSamples();
    private int accepted;

    @Test
    void damagedBatchIsRefusedOrLeadsToAStateThatDecodes() {
        int cases = FuzzCases.run(
                PROPERTY,
                CASES,
                random -> parse(samples.message.bytes(), random, QueueSamples::decode)
                        .ifPresent(batch -> {
                            TestLog log = new TestLog();
                            log.apply(batch);
                            goOn(log, random);
                        }));
        assertThat(accepted).isBetween(cases / 20, cases / 2);
    }

    @Test
    void madeUpStateIsRefusedOrTheRulesWorkOnIt() {
        int cases = FuzzCases.run(
                PROPERTY,
                CASES,
                random -> parse(samples.cut.state(), random, TestLog::decode).ifPresent(ledger -> {
                    TestLog log = new TestLog();
                    log.ledger = ledger;
                    goOn(log, random);
                }));
        assertThat(accepted).isBetween(cases / 20, cases / 2);
    }

    @ParameterizedTest
    @ValueSource(longs = {TestLog.FLOWS, TestLog.SECOND_RULES})
    void madeUpStateWithFlowsIsRefusedOrTheRulesWorkOnIt(long link) {
        TestLog author = new TestLog();
        author.link = link;
        author.write(TestLog.GUEST, TestLog.keyed("key"));
        author.finish(author.take(1).get(0));
        BinaryId parent = author.run(TestLog.job(1));
        List.of("done", "failed", "running", "waiting")
                .forEach(name -> author.write(TestLog.CAROL, new QueueRecord.Spawn(parent, 1, name, TestLog.job(1))));
        List<BinaryId> children = author.take(3);
        author.finish(children.get(0));
        author.fail(children.get(1), 0);
        author.write(
                TestLog.CAROL,
                new QueueRecord.Signal(parent, "a", TestLog.CONTENT),
                new QueueRecord.Wait(parent, 1, author.now, 4, "label"),
                new QueueRecord.Value("a", Optional.empty(), Optional.of(TestLog.CONTENT)));
        byte[] state = author.sweep().state();

        int cases = FuzzCases.run(
                PROPERTY,
                CASES,
                random -> parse(state, random, TestLog::decode).ifPresent(ledger -> {
                    TestLog log = new TestLog();
                    log.ledger = ledger;
                    log.link = link;
                    log.batches = author.batches;
                    goOn(log, random);
                }));

        assertThat(accepted).isBetween(cases / 20, cases / 2);
    }

    /** Damages bytes and parses them. Half of the cases get one small number, which often leaves them well-formed. */
    private <T> Optional<T> parse(byte[] bytes, Random random, Function<byte[], T> parser) {
        byte[] changed = bytes.clone();
        changed[random.nextInt(bytes.length)] = (byte) random.nextInt(4);
        try {
            T parsed = parser.apply(random.nextBoolean() ? changed : DamagedBytes.of(bytes, random));
            accepted++;
            return Optional.of(parsed);
        } catch (MalformedException e) {
            assertThat(e.getMessage()).hasSizeLessThan(400);
            return Optional.empty();
        }
    }

    private static void goOn(TestLog log, Random random) {
        RandomBatches batches = new RandomBatches(log, random);
        for (int batch = 0; batch < 15; batch++) {
            log.apply(batches.next());
        }
        LedgerSnapshot cut = log.write(new WriterId(TestLog.BOB.sender(), 1L << 50), new QueueRecord.Sweep())
                .cut()
                .orElseThrow();
        assertThat(TestLog.decode(cut.state()).state().space.weight())
                .isEqualTo(log.state().space.weight());
    }

    @Test
    void damagedCheckpointDoesNotOpen() {
        byte[] sealed = samples.seal(samples.cut.state(), 2);
        FuzzCases.run(PROPERTY, CASES, random -> {
            byte[] damaged = DamagedBytes.of(sealed, random);
            if (!Arrays.equals(sealed, damaged)) {
                assertThatThrownBy(() -> samples.open(damaged))
                        .isInstanceOfAny(MalformedException.class, FrameRefusedException.class);
            }
        });
    }

    @Test
    void stateThatIsCutShortDoesNotDecode() {
        byte[] state = samples.cut.state();
        IntStream.range(0, state.length)
                .forEach(length -> assertThatThrownBy(() -> TestLog.decode(Arrays.copyOf(state, length)))
                        .isInstanceOf(MalformedException.class));
    }

    @Test
    void partsOpenOnlyInTheirOrderAndSession() throws FrameRefusedException {
        byte[] state = new byte[300_000];
        List<byte[]> parts = twoPartsOf(samples.seal(state, 2));
        byte[] foreign = twoPartsOf(samples.seal(state, 3)).get(1);

        assertThat(open(parts)).isEqualTo(state);
        assertThat(List.of(
                        List.of(parts.get(1), parts.get(0)),
                        List.of(parts.get(0), parts.get(0)),
                        List.of(parts.get(0), foreign),
                        List.of(samples.frame)))
                .allSatisfy(mixed -> assertThatThrownBy(() -> open(mixed)).isInstanceOf(MalformedException.class));
    }

    private static List<byte[]> twoPartsOf(byte[] sealed) {
        BinaryInput in = new BinaryInput(ByteBuffer.wrap(sealed));
        return List.of(in.bytes(), in.bytes());
    }

    private byte[] open(List<byte[]> parts) throws FrameRefusedException {
        BinaryOutput out = new BinaryOutput();
        parts.forEach(out::bytes);
        return samples.open(out.toBytes());
    }
}
