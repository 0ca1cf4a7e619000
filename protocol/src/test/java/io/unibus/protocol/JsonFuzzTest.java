package io.unibus.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/**
 * Tests damaged JSON of each record of the protocol. {@code -Dunibus.fuzz.json=N} for more than the usual 20,000 cases.
 */
final class JsonFuzzTest {
    private static final byte[] SIGNS = "{}[]\",:-+.eE0129ntf \\u\u00e9\u0000".getBytes(UTF_8);

    @Test
    void damagedJsonIsMalformedOrSaysSomethingThatCanBeWritten() throws Exception {
        List<Sample<?>> samples =
                WireRecordsTest.records().<Sample<?>>map(Sample::new).toList();
        AtomicInteger read = new AtomicInteger();

        int cases = FuzzCases.run("unibus.fuzz.json", 20_000, random -> {
            if (samples.get(random.nextInt(samples.size())).survives(random)) {
                read.incrementAndGet();
            }
        });

        System.out.println("of these in the form of a record: " + read);
        assertThat(read.get()).isPositive().isLessThan(cases);
    }

    private static final class Sample<T> {
        private final WireRecordsTest.Wire<T> wire;
        private final byte[] json;

        Sample(WireRecordsTest.Wire<T> wire) {
            this.wire = wire;
            this.json = JsonWriter.object(fields -> wire.write().accept(wire.value(), fields));
        }

        /** Returns whether the damaged JSON is still a valid record. */
        boolean survives(Random random) {
            byte[] damaged = random.nextBoolean() ? DamagedBytes.of(json, random) : withOtherSign(random);
            T value;
            try {
                value = wire.read().apply(JsonObject.parse(damaged));
            } catch (MalformedException e) {
                assertThat(e.getMessage()).hasSizeLessThan(700);
                return false;
            }
            byte[] again = JsonWriter.object(fields -> wire.write().accept(value, fields));
            assertThat(wire.read().apply(JsonObject.parse(again))).isEqualTo(value);
            return true;
        }

        private byte[] withOtherSign(Random random) {
            byte[] changed = json.clone();
            changed[random.nextInt(changed.length)] = SIGNS[random.nextInt(SIGNS.length)];
            return changed;
        }
    }
}
