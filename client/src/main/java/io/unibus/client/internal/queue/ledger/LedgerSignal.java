package io.unibus.client.internal.queue.ledger;

import io.unibus.protocol.Endpoint;

/** A signal in a job, without its content. */
public record LedgerSignal(String name, Endpoint sender, RecordRef record) {
    int weight() {
        return QueueSpace.weightOfEntry(name);
    }
}
