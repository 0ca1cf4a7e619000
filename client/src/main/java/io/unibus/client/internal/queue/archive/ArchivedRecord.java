package io.unibus.client.internal.queue.archive;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.codec.binary.BinaryInput;
import io.unibus.client.internal.codec.binary.BinaryOutput;
import io.unibus.client.internal.queue.ledger.RecordRef;
import io.unibus.client.internal.queue.record.QueueBatch;
import io.unibus.client.internal.queue.record.QueueRecord;
import io.unibus.client.internal.queue.record.QueueRecordCodec;
import io.unibus.client.internal.queue.record.RecordContents;
import io.unibus.protocol.Endpoint;
import java.util.Optional;

/** A record of a job, with the sender, the link and the time of its frame. The frame's signature is not kept. */
public record ArchivedRecord(BinaryId id, Endpoint sender, long link, long time, QueueRecord record) {
    /** Finds a record by its id, which comes from signed bytes. */
    public static Optional<ArchivedRecord> find(QueueBatch batch, RecordRef wanted) {
        int index = batch.ids().indexOf(wanted.id());
        return index < 0
                ? Optional.empty()
                : Optional.of(new ArchivedRecord(
                        wanted.id(),
                        batch.writer().sender(),
                        batch.link(),
                        batch.time(),
                        batch.records().get(index)));
    }

    static ArchivedRecord read(BinaryInput in) {
        return new ArchivedRecord(in.id(), in.endpoint(), in.number(), in.time(), QueueRecordCodec.read(in));
    }

    void write(BinaryOutput out) {
        out.id(id).endpoint(sender).number(link).number(time).raw(QueueRecordCodec.encode(record));
    }

    int contentBytes() {
        return RecordContents.of(record).map(content -> content.bytes().length).orElse(0);
    }

    /** Returns about the memory that it takes. */
    public int weight() {
        return 128 + contentBytes();
    }
}
