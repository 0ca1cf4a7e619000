package io.unibus.client.internal.queue.archive;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.client.internal.codec.binary.BinaryOutput;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * One job in a block. Its parts are decoded only for those who want them. The arrays are not copied.
 *
 * @param job empty in a file of large records
 */
@SuppressWarnings("ArrayRecordComponent")
record BlockEntry(BinaryId id, byte[] job, byte[] records) {
    static BlockEntry read(BinaryInput in) {
        return new BlockEntry(in.id(), in.bytes(), in.bytes());
    }

    byte[] encode() {
        return new BinaryOutput().id(id).bytes(job).bytes(records).toBytes();
    }

    List<ArchivedRecord> decodeRecords() {
        BinaryInput in = new BinaryInput(ByteBuffer.wrap(records));
        List<ArchivedRecord> all = new ArrayList<>();
        while (!in.isAtEnd()) {
            all.add(ArchivedRecord.read(in));
        }
        return all;
    }
}
