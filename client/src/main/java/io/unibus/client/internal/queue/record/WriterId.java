package io.unibus.client.internal.queue.record;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.codec.binary.BinaryOutput;
import io.unibus.protocol.Endpoint;
import io.unibus.protocol.digest.Sha256Digest;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;

/** One run of a client in a queue. */
public record WriterId(Endpoint sender, long number) {
    /** Returns the ids of the records of a batch. They stay the same when it is sent again. */
    public List<BinaryId> recordIds(long batch, int count) {
        byte[] prefix = new BinaryOutput()
                .text("unibus queue record v1")
                .endpoint(sender)
                .number(number)
                .number(batch)
                .toBytes();
        List<BinaryId> ids = new ArrayList<>(count);
        MessageDigest sha256 = Sha256Digest.create();
        for (int index = 0; index < count; index++) {
            sha256.update(prefix);
            ids.add(BinaryId.beginningOf(
                    sha256.digest(new BinaryOutput().number(index).toBytes())));
        }
        return ids;
    }
}
