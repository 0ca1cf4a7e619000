package io.unibus.client.internal.queue.worker;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.ledger.LedgerChild;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.run.RunEvent;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The children that a handler has begun to join in any of its runs. Notes store them, since a replay polls neither a join that has
 * lost a race nor one inside a stored step. Thread-safe.
 */
final class JoinedNames {
    private final Set<BinaryId> stored = ConcurrentHashMap.newKeySet();
    private final Set<String> unsaved = ConcurrentHashMap.newKeySet();

    /** The token of the last run of 0.7.0 or earlier with a join. Such a run did not note which children it meant. */
    private final AtomicLong lastOldJoin = new AtomicLong();

    void load(StepNote note) {
        stored.addAll(note.joined());
        if (note.events().values().stream().anyMatch(JoinedNames::isOldJoin)) {
            lastOldJoin.accumulateAndGet(note.run(), Math::max);
        }
    }

    private static boolean isOldJoin(RunEvent event) {
        return event.kind() == RunEvent.Kind.BEGIN
                && event.role() == RunEvent.Role.UNKNOWN
                && RunEvent.nameIn(event.operation()).startsWith(WaitSteps.JOIN);
    }

    void add(List<String> children) {
        unsaved.addAll(children);
    }

    boolean contains(LedgerChild child) {
        return unsaved.contains(child.name())
                || stored.contains(JoinFailures.digestOf(child.name()))
                || child.origin().token() <= lastOldJoin.get();
    }

    /** Returns whether an earlier run may have joined the child with this digest. */
    boolean mayHave(BinaryId digest) {
        return stored.contains(digest) || lastOldJoin.get() > 0;
    }

    boolean mayLackAny() {
        return !unsaved.isEmpty();
    }

    /** Returns the digests for the next note. A child with a result needs none. Call it with the ledger's monitor. */
    List<BinaryId> lackingIn(LedgerJob parent) {
        unsaved.removeIf(
                name -> parent.flow().child(name).flatMap(LedgerChild::result).isPresent()
                        || stored.contains(JoinFailures.digestOf(name)));
        return unsaved.stream().map(JoinFailures::digestOf).toList();
    }

    void markStored(List<BinaryId> digests) {
        stored.addAll(digests);
    }
}
