package io.unibus.client.internal.queue.ledger;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.codec.binary.BinaryOutput;
import io.unibus.client.internal.queue.record.QueueRecord;

/** The spawn that has made a child. */
public record ChildOrigin(BinaryId parent, String name, long token) {
    public static ChildOrigin of(QueueRecord.Spawn record) {
        return new ChildOrigin(record.job(), record.name(), record.token());
    }

    /** Returns the id of the child. It binds a signed result to this parent, name and service, whatever a checkpoint says. */
    public BinaryId idFor(String service) {
        return BinaryId.digestOf(new BinaryOutput()
                .text("unibus queue child v1")
                .id(parent)
                .text(name)
                .number(token)
                .text(service)
                .toBytes());
    }
}
