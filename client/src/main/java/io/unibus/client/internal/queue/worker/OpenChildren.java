package io.unibus.client.internal.queue.worker;

import io.unibus.client.internal.queue.ledger.LedgerChild;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.ToIntFunction;

/** Counts how many of some children of a job are still open at least. Guarded by the ledger's monitor. */
final class OpenChildren implements ToIntFunction<LedgerJob> {
    /** The number up to which it looks at all of them after each arrival. */
    private static final int FEW = 1_000;

    private final List<String> open;

    /** The arrivals of the job before which they cannot all have ended. */
    private int threshold;

    OpenChildren(Set<String> names) {
        this.open = new ArrayList<>(names);
    }

    /** Returns 0 only if all have ended. */
    @Override
    public int applyAsInt(LedgerJob parent) {
        int arrivals = parent.flow().arrivals();
        if (open.size() <= FEW || arrivals >= threshold) {
            open.removeIf(name ->
                    parent.flow().child(name).filter(LedgerChild::isOpen).isEmpty());
            threshold = arrivals + open.size();
        }
        return threshold - arrivals;
    }
}
