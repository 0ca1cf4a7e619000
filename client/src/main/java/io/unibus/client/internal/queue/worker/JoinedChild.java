package io.unibus.client.internal.queue.worker;

import io.unibus.client.CallException;
import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.ledger.LedgerChild;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.queue.ledger.RecordRef;
import java.util.Optional;

/** A child as its parent's handler sees it: its entry in the ledger, unless a final failure overrules that. */
record JoinedChild(
        String name, BinaryId id, String service, long retries, int attempt, String code, Optional<RecordRef> result) {
    /** Returns the child of a name; empty if it must be spawned. Call it with the ledger's monitor. */
    static Optional<JoinedChild> find(LedgerJob parent, String name, JoinFailures finalFailures) {
        Optional<LedgerChild> entry = parent.flow().child(name);
        long retries = entry.map(LedgerChild::retries).orElse(0L);
        return finalFailures
                .ofChild(name)
                .filter(failure -> entry.isEmpty() || !failure.code().isEmpty())
                .map(failure -> new JoinedChild(
                        name,
                        failure.child(),
                        "",
                        retries,
                        failure.attempt(),
                        failure.code().isEmpty() ? CallException.CANCELLED : failure.code(),
                        Optional.empty()))
                .or(() -> entry.map(child -> new JoinedChild(
                        name, child.id(), child.service(), retries, child.attempt(), child.code(), child.result())));
    }

    /** Returns the words with which errors name a child. */
    static String describe(String name) {
        return "the child '" + name + "'";
    }

    boolean isOpen() {
        return code.isEmpty() && result.isEmpty();
    }
}
