package io.unibus.client.internal.queue.ledger;

import io.unibus.client.internal.codec.binary.BinaryId;
import java.util.Optional;

/**
 * The entry of a child in its parent. The child is open while it has neither a result nor a code.
 *
 * @param retries the number of times that the parent was retried since the spawn
 * @param attempt the one that has ended it
 */
public record LedgerChild(
        BinaryId id,
        ChildOrigin origin,
        String service,
        long retries,
        int attempt,
        String code,
        Optional<RecordRef> result) {
    /** Its weight without its name, which is that of a step. The first rules add to it. */
    static final int WEIGHT = 64;

    static LedgerChild open(ChildOrigin origin, String service, long retries) {
        return new LedgerChild(origin.idFor(service), origin, service, retries, 0, "", Optional.empty());
    }

    LedgerChild reopened() {
        return open(origin, service, retries + 1);
    }

    LedgerChild ended(int lastAttempt, String lastCode, Optional<RecordRef> done) {
        return new LedgerChild(id, origin, service, retries, lastAttempt, lastCode, done);
    }

    public String name() {
        return origin.name();
    }

    public boolean isOpen() {
        return code.isEmpty() && result.isEmpty();
    }

    int weight() {
        return WEIGHT + QueueSpace.weightOf(name());
    }
}
