package io.unibus.client.internal.queue.archive;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.client.internal.codec.binary.BinaryOutput;
import io.unibus.client.internal.queue.record.ArchiveFile;
import io.unibus.protocol.MalformedException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The bytes of a file of the archive: the length of its head, the head, the blocks, and zeros. */
public final class SegmentFormat {
    private static final int VERSION = 1;
    private static final int MAX_HEAD_BYTES = 16 << 20;

    /** Files are multiples of this size, so that a node learns little of how well their contents compress. */
    private static final int PADDING = 64 << 10;

    /** Reads a range of a file, which lies within its size. */
    interface ByteRanges {
        byte[] read(long offset, int length);
    }

    private SegmentFormat() {}

    public static byte[] encode(List<JobBlock> blocks) {
        BinaryOutput out = new BinaryOutput().number(VERSION);
        byte[] head = out.list(blocks, block -> block.head().write(out)).toBytes();
        int length = Integer.BYTES
                + head.length
                + blocks.stream().mapToInt(block -> block.head().packedBytes()).sum();
        ByteBuffer file = ByteBuffer.allocate((length + PADDING - 1) / PADDING * PADDING);
        file.putInt(head.length).put(head);
        blocks.forEach(block -> file.put(block.packed()));
        return file.array();
    }

    /** Returns what the ledger lists of a stored file with at least one block. */
    public static ArchiveFile describe(BinaryId id, long size, List<JobBlock> blocks) {
        return new ArchiveFile(
                id,
                size,
                blocks.stream()
                        .mapToLong(block -> block.head().firstEnd())
                        .min()
                        .orElseThrow(),
                blocks.stream().mapToLong(JobBlock::lastEnd).max().orElseThrow(),
                blocks.stream().mapToLong(JobBlock::lastPosition).max().orElseThrow());
    }

    /**
     * Reads the head, and returns blocks that read their bytes when those are needed.
     *
     * @throws MalformedException when the file is none of an archive
     */
    static List<JobBlock> decode(long size, ByteRanges file) {
        int headBytes = size < Integer.BYTES
                ? 0
                : ByteBuffer.wrap(file.read(0, Integer.BYTES)).getInt();
        long end = (long) Integer.BYTES + headBytes;
        if (headBytes <= 0 || headBytes > MAX_HEAD_BYTES || end > size) {
            throw BinaryInput.malformed("its head has an impossible length");
        }
        BinaryInput in = new BinaryInput(ByteBuffer.wrap(file.read(Integer.BYTES, headBytes)));
        if (in.number() != VERSION) {
            throw BinaryInput.malformed("it has an unknown version");
        }
        List<JobBlock> blocks = new ArrayList<>();
        for (BlockHead head : in.list(() -> BlockHead.read(in))) {
            long offset = end;
            end += head.packedBytes();
            blocks.add(new JobBlock(head, () -> file.read(offset, head.packedBytes())));
        }
        in.requireEnd();
        if (end > size) {
            throw BinaryInput.malformed("it ends within a block");
        }
        return blocks;
    }
}
