package io.unibus.client.internal.queue.record;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.client.internal.codec.binary.BinaryOutput;

/** A stored file of the archive, with the earliest and the latest end of its jobs in milliseconds since 1970. */
public record ArchiveFile(BinaryId id, long size, long firstEnd, long lastEnd) {
    private static final int MAX_BYTES = 1 << 30;
    private static final int CHUNK_BYTES = 256 << 10;

    public static ArchiveFile read(BinaryInput in) {
        return new ArchiveFile(in.id(), in.count(MAX_BYTES), in.time(), in.time());
    }

    public void write(BinaryOutput out) {
        out.id(id).number(size).number(firstEnd).number(lastEnd);
    }

    /** Returns what it counts against the archive's budget. As at a node, that is whole chunks, and one for their index. */
    public long charge() {
        return (Math.max(1, (size + CHUNK_BYTES - 1) / CHUNK_BYTES) + 1) * CHUNK_BYTES;
    }
}
