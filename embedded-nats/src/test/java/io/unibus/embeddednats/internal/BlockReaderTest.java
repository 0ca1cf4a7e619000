package io.unibus.embeddednats.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.unibus.embeddednats.internal.BlockReader.Kind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Harms the second record of a block, which has the bytes from 100 to 10,000. */
final class BlockReaderTest {
    private final byte[] block = ByteBuffer.allocate(10_100)
            .put(record(1, 100))
            .put(record(2, 9_900))
            .put(record(3, 100))
            .array();

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"8192, 10000", "9996, 10000", "104, 10000", "4096, 8192", "100, 4096"})
    void zerosAreATearOnlyInTheLastRecordOfTheLastBlockThatNoIndexKnows(int from, int to) throws IOException {
        Arrays.fill(block, from, to, (byte) 0);
        byte[] torn = Arrays.copyOf(block, 10_000);

        assertThat(secondOf(torn)).isEqualTo(Kind.TORN);
        assertThat(secondOf(Arrays.copyOf(torn, 20_000))).isEqualTo(Kind.TORN);
        assertDamaged(block);
        assertDamaged(Arrays.copyOf(block, 20_000));

        writeIndex(2);
        assertDamaged(torn);
        writeIndex(1);
        assertThat(secondOf(torn)).isEqualTo(Kind.TORN);

        Files.createFile(directory.resolve("10.blk"));
        assertDamaged(torn);
    }

    @Test
    void flippedBitInTheLastRecordIsDamage() throws IOException {
        for (int at : new int[] {100, 101, 102, 103, 104, 110, 112, 5_000, 9_999}) {
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                byte[] flipped = Arrays.copyOf(block, 10_000);
                flipped[at] ^= (byte) (1 << bit);
                assertDamaged(flipped);
            }
        }
        block[5_000] ^= 1;
        assertDamaged(Arrays.copyOf(Arrays.copyOf(block, 10_000), 20_000));
    }

    private void assertDamaged(byte[] bytes) throws IOException {
        assertThat(secondOf(bytes)).isIn(Kind.BAD, Kind.UNREADABLE);
    }

    private Kind secondOf(byte[] bytes) throws IOException {
        try (BlockReader reader = BlockReader.open(Files.write(directory.resolve("2.blk"), bytes), "S", 2, false)) {
            assertThat(reader.next()).isEqualTo(Kind.MESSAGE);
            return reader.next();
        }
    }

    private void writeIndex(int last) throws IOException {
        byte[] state = {0, 4, 0, 0, 1, 0, (byte) last, 0, 0, 0};
        ByteBuffer index = ByteBuffer.allocate(state.length + Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        index.put(state).putLong(new HighwayHash("S").of(state, 0, state.length));
        Files.write(directory.resolve(StreamIndex.FILE), index.array());
    }

    private static byte[] record(long sequence, int size) {
        byte[] data = new byte[size - 30];
        Arrays.fill(data, (byte) 'x');
        ByteBuffer covered = ByteBuffer.allocate(16 + data.length).order(ByteOrder.LITTLE_ENDIAN);
        covered.putLong(sequence).putLong(7).put(data);
        ByteBuffer record = ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN);
        record.putInt(size).putLong(sequence).putLong(7).putShort((short) 0).put(data);
        return record.putLong(new HighwayHash("S-2").of(covered.array(), 0, covered.capacity()))
                .array();
    }
}
