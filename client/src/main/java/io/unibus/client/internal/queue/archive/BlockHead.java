package io.unibus.client.internal.queue.archive;

import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.client.internal.codec.binary.BinaryOutput;
import java.nio.ByteBuffer;

/**
 * The entry of one block in a file's head.
 *
 * @param firstPosition of the first frame that has ended one of its jobs
 * @param clues ascending, and not copied
 */
@SuppressWarnings("ArrayRecordComponent")
record BlockHead(
        long firstEnd,
        long lastEnd,
        long firstPosition,
        long lastPosition,
        int rawBytes,
        int packedBytes,
        int[] clues) {
    /** More than the largest job needs with its records. */
    static final int MAX_BYTES = 128 << 20;

    static final int CLUE_BYTES = 3;

    static BlockHead read(BinaryInput in) {
        return new BlockHead(
                in.time(),
                in.time(),
                in.number(),
                in.number(),
                in.count(MAX_BYTES),
                in.count(MAX_BYTES),
                cluesIn(in.bytes()));
    }

    private static int[] cluesIn(byte[] bytes) {
        int[] clues = new int[bytes.length / CLUE_BYTES];
        for (int i = 0; i < clues.length * CLUE_BYTES; i++) {
            clues[i / CLUE_BYTES] = (clues[i / CLUE_BYTES] << Byte.SIZE) | (bytes[i] & 0xff);
        }
        return clues;
    }

    void write(BinaryOutput out) {
        ByteBuffer bytes = ByteBuffer.allocate(clues.length * CLUE_BYTES);
        for (int clue : clues) {
            bytes.put((byte) (clue >>> Short.SIZE)).putShort((short) clue);
        }
        out.number(firstEnd)
                .number(lastEnd)
                .number(firstPosition)
                .number(lastPosition)
                .number(rawBytes)
                .number(packedBytes)
                .bytes(bytes.array());
    }

    /** Returns about the memory that it takes. */
    long weight() {
        return 128 + (long) Integer.BYTES * clues.length;
    }
}
