package io.unibus.client.internal.queue.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.client.internal.codec.binary.BinaryOutput;
import io.unibus.protocol.MalformedException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Pins the ranges of values. Calls share some checks, but a queue's readers would disagree if one release accepted more. */
final class QueueRecordCodecTest {
    private static final long TEN_YEARS = 3_650 * 86_400_000L;
    private static final List<Object> SUBMIT =
            List.of(1, "work", 1_000, 1, 0, "", "", 0, 0, 1, 2, "a", "", "b", "", "text/plain", "", 0);
    private static final List<Object> TAKE = List.of(2, "work", 1, 0, 0, 0);
    private static final List<Object> FAIL = List.of(4, BinaryId.ZERO, 1, "code", "", 0, 0);

    static Stream<Arguments> limits() {
        return Stream.of(
                longest(SUBMIT, 1, 64),
                Arguments.of(SUBMIT, 1, "A._-/9", "a:b"),
                Arguments.of(SUBMIT, 1, "9", "-"),
                Arguments.of(SUBMIT, 2, 1_000, 999),
                greatest(SUBMIT, 2, 86_400_000),
                Arguments.of(SUBMIT, 3, 1, 0),
                greatest(SUBMIT, 3, 1_000),
                greatest(SUBMIT, 4, 2_000_000),
                longest(SUBMIT, 5, 256),
                longest(SUBMIT, 6, 256),
                greatest(SUBMIT, 7, 253_402_300_799_999L),
                greatest(SUBMIT, 8, TEN_YEARS),
                greatest(SUBMIT, 9, TEN_YEARS),
                Arguments.of(SUBMIT, 9, 1, 0),
                longest(SUBMIT, 12, 8_190),
                Arguments.of(SUBMIT, 12, "\t", "\n"),
                Arguments.of(SUBMIT, 13, "c", "C"),
                Arguments.of(SUBMIT, 13, "c", "a"),
                longest(SUBMIT, 15, 64),
                longest(SUBMIT, 16, 896 << 10),
                Arguments.of(TAKE, 2, 1, 0),
                greatest(TAKE, 2, 1_024),
                greatest(TAKE, 4, 1_000_000),
                greatest(TAKE, 5, TEN_YEARS),
                greatest(FAIL, 2, (1L << 53) - 1),
                longest(FAIL, 3, 64),
                longest(FAIL, 4, 2_048),
                greatest(FAIL, 5, 1),
                longest(List.of(8, BinaryId.ZERO, 1, ""), 3, 256),
                longest(List.of(13, ""), 1, 256),
                greatest(List.of(15), 0, 15));
    }

    private static Arguments longest(List<Object> record, int field, int length) {
        return Arguments.of(record, field, "x".repeat(length), "x".repeat(length + 1));
    }

    private static Arguments greatest(List<Object> record, int field, long value) {
        return Arguments.of(record, field, value, value + 1);
    }

    @ParameterizedTest(name = "field {1} of {0}")
    @MethodSource("limits")
    void rangeEndsWhereItIsSpecified(List<Object> record, int field, Object accepted, Object refused) {
        byte[] bytes = encode(record, field, accepted);

        assertThat(QueueRecordCodec.encode(read(bytes))).isEqualTo(bytes);
        assertThatThrownBy(() -> read(encode(record, field, refused))).isInstanceOf(MalformedException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "8f00", "0d01ff", "0d02c080", "0d03eda080", "0dffffffff07", "808080808080808001"})
    void badNumbersAndTextsAreRefused(String hex) {
        assertThatThrownBy(() -> read(HexFormat.of().parseHex(hex))).isInstanceOf(MalformedException.class);
    }

    private static QueueRecord read(byte[] bytes) {
        return QueueRecordCodec.read(new BinaryInput(ByteBuffer.wrap(bytes)));
    }

    private static byte[] encode(List<Object> record, int field, Object replacement) {
        BinaryOutput out = new BinaryOutput();
        for (int index = 0; index < record.size(); index++) {
            Object value = index == field ? replacement : record.get(index);
            if (value instanceof Number number) {
                out.number(number.longValue());
            } else if (value instanceof BinaryId id) {
                out.id(id);
            } else {
                out.text(value.toString());
            }
        }
        return out.toBytes();
    }
}
