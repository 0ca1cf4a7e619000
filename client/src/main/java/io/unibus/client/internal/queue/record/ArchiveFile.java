package io.unibus.client.internal.queue.record;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.client.internal.codec.binary.BinaryOutput;
import io.unibus.protocol.MalformedException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A stored file of the archive, with the earliest and the latest end of its jobs in milliseconds since 1970.
 *
 * @param lastPosition of the last frame that has ended one of its jobs
 */
public record ArchiveFile(BinaryId id, long size, long firstEnd, long lastEnd, long lastPosition) {
    private static final int MAX_BYTES = 1 << 30;
    private static final int CHUNK_BYTES = 256 << 10;

    public static ArchiveFile read(BinaryInput in) {
        return new ArchiveFile(in.id(), in.count(MAX_BYTES), in.time(), in.time(), in.number());
    }

    /** Returns the file of a result, unless it is too large for an archive or states no size. */
    public static Optional<ArchiveFile> ofResult(QueueContent result, long ended, long position) {
        try {
            int size = new BinaryInput(ByteBuffer.wrap(result.bytes())).count(MAX_BYTES);
            return result.file().map(id -> new ArchiveFile(id, size, ended, ended, position));
        } catch (MalformedException e) {
            return Optional.empty();
        }
    }

    public void write(BinaryOutput out) {
        out.id(id).number(size).number(firstEnd).number(lastEnd).number(lastPosition);
    }

    /** Returns what it counts against the archive's budget. As at a node, that is whole chunks, and one for their index. */
    public long charge() {
        return (Math.max(1, (size + CHUNK_BYTES - 1) / CHUNK_BYTES) + 1) * CHUNK_BYTES;
    }
}
