package io.unibus.client.internal.queue.archive;

import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.protocol.MalformedException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.zip.InflaterInputStream;

/** Compressed entries of jobs, in memory or in a stored file. Blocks are compared by identity. Immutable. */
public final class JobBlock {
    private final BlockHead head;
    private final Supplier<byte[]> packed;

    JobBlock(BlockHead head, Supplier<byte[]> packed) {
        this.head = head;
        this.packed = packed;
    }

    BlockHead head() {
        return head;
    }

    /** Returns its bytes, for which it may wait for a node. */
    byte[] packed() {
        return packed.get();
    }

    JobBlock inMemory() {
        byte[] bytes = packed();
        return new JobBlock(head, () -> bytes);
    }

    /** @throws MalformedException when its bytes are no entries */
    List<BlockEntry> unpack() {
        try (InputStream raw = new InflaterInputStream(new ByteArrayInputStream(packed()))) {
            BinaryInput in = new BinaryInput(ByteBuffer.wrap(raw.readNBytes(head.rawBytes())));
            List<BlockEntry> entries = new ArrayList<>();
            while (!in.isAtEnd()) {
                entries.add(BlockEntry.read(in));
            }
            return entries;
        } catch (IOException e) {
            throw BinaryInput.malformed("a block does not inflate: " + e.getMessage());
        }
    }

    public long lastEnd() {
        return head.lastEnd();
    }

    public long firstPosition() {
        return head.firstPosition();
    }

    public long lastPosition() {
        return head.lastPosition();
    }

    /** Returns about the memory that it takes with its bytes. */
    public long weight() {
        return head.weight() + head.packedBytes();
    }
}
