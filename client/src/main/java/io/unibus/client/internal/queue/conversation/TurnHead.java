package io.unibus.client.internal.queue.conversation;

import io.unibus.client.ProblemException;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.client.internal.codec.binary.BinaryOutput;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The content of a turn's first value. Its pieces and then its tail are the bytes of a {@link TurnRecord}. The array is not copied.
 *
 * @param pieces the digests of the contents of further values
 */
@SuppressWarnings("ArrayRecordComponent")
record TurnHead(String group, String service, List<BinaryId> pieces, byte[] tail) {
    /** Takes the place of an open turn whose conversation was deleted, so that no later run stores it again. */
    static final TurnHead TOMBSTONE = new TurnHead("", "", List.of(), new byte[0]);

    private static final int VERSION = 1;

    /** Reads only the group and the service, which each version begins with. */
    static TurnHead namesIn(byte[] bytes) {
        BinaryInput in = new BinaryInput(ByteBuffer.wrap(bytes));
        return new TurnHead(in.text(), in.text(), List.of(), new byte[0]);
    }

    static TurnHead parse(byte[] bytes) {
        BinaryInput in = new BinaryInput(ByteBuffer.wrap(bytes));
        String group = in.text();
        String service = in.text();
        long version = in.number();
        if (version != VERSION) {
            throw new ProblemException(
                    409,
                    "conversation-version",
                    "A turn of this conversation has version " + version
                            + " of the format, and this unibus reads version " + VERSION + ". Upgrade it.");
        }
        return new TurnHead(group, service, in.list(in::id), in.bytes());
    }

    byte[] toBytes() {
        BinaryOutput out = new BinaryOutput();
        return out.text(group)
                .text(service)
                .number(VERSION)
                .list(pieces, out::id)
                .bytes(tail)
                .toBytes();
    }

    boolean isTombstone() {
        return group.isEmpty();
    }
}
