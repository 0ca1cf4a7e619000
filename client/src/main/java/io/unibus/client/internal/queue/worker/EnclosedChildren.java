package io.unibus.client.internal.queue.worker;

import io.unibus.client.internal.codec.binary.BinaryId;
import io.unibus.client.internal.queue.ledger.LedgerJob;
import io.unibus.client.internal.run.RunEvent;
import io.unibus.client.job.JobRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The children that a handler has spawned inside steps. Notes store them, since no replay spawns those of a stored step anew after a
 * retry has dropped them. Thread-safe.
 */
final class EnclosedChildren {
    private final Set<BinaryId> stored = ConcurrentHashMap.newKeySet();

    /** The stored names of the operations that have begun inside a step. */
    private final Set<String> inner = ConcurrentHashMap.newKeySet();

    /** The undelayed children of this run's spawns, until a note has them. */
    private final Map<String, List<String>> unsaved = new ConcurrentHashMap<>();

    void load(StepNote note) {
        stored.addAll(note.enclosed());
        note.events().values().forEach(this::note);
    }

    void note(RunEvent event) {
        if (!event.outer().isEmpty()) {
            inner.add(RunEvent.nameIn(event.operation()));
        }
    }

    void add(String spawn, Map<String, JobRequest> children) {
        unsaved.put(
                spawn,
                children.entrySet().stream()
                        .filter(child -> child.getValue().delay().isEmpty()
                                && child.getValue().at().isEmpty())
                        .map(Map.Entry::getKey)
                        .toList());
    }

    /** Returns the digests for the next note. */
    List<BinaryId> lacking() {
        return unsaved.entrySet().stream()
                .filter(spawn -> inner.contains(spawn.getKey()))
                .flatMap(spawn -> spawn.getValue().stream())
                .map(JoinFailures::digestOf)
                .filter(digest -> !stored.contains(digest))
                .toList();
    }

    void markStored(List<BinaryId> digests) {
        stored.addAll(digests);
        unsaved.entrySet()
                .removeIf(spawn -> inner.contains(spawn.getKey())
                        && spawn.getValue().stream().map(JoinFailures::digestOf).allMatch(stored::contains));
    }

    boolean hasAny() {
        return !stored.isEmpty();
    }

    /** Returns the digests of those that a job no longer has. Call it with the ledger's monitor. */
    Set<BinaryId> droppedBy(LedgerJob parent) {
        Set<BinaryId> dropped = new HashSet<>(stored);
        if (!dropped.isEmpty()) {
            parent.flow().children().forEach(child -> dropped.remove(JoinFailures.digestOf(child.name())));
        }
        return dropped;
    }
}
