package io.unibus.client.internal.queue.record;

import io.unibus.protocol.Endpoint;
import io.unibus.protocol.digest.Sha256Digest;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;

/** One run of a client in a queue. */
public record WriterId(Endpoint sender, long number) {
    /** Returns the ids of the records of a batch. They stay the same when it is sent again. */
    public List<QueueId> recordIds(long batch, int count) {
        byte[] prefix = new QueueOutput()
                .text("unibus queue record v1")
                .endpoint(sender)
                .number(number)
                .number(batch)
                .toBytes();
        List<QueueId> ids = new ArrayList<>(count);
        MessageDigest sha256 = Sha256Digest.create();
        for (int index = 0; index < count; index++) {
            sha256.update(prefix);
            ids.add(QueueId.beginningOf(
                    sha256.digest(new QueueOutput().number(index).toBytes())));
        }
        return ids;
    }
}
