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

    /** For each operation that has begun inside a step, the stored name of that step. */
    private final Map<String, String> outerSteps = new ConcurrentHashMap<>();

    /** The undelayed children of this run's spawns. */
    private final Map<String, Set<String>> spawned = new ConcurrentHashMap<>();

    /** The digests that did not fit into the note of their step, and that no other note has yet. */
    private final Set<BinaryId> surplus = ConcurrentHashMap.newKeySet();

    void load(StepNote note) {
        stored.addAll(note.enclosed());
        note.events().values().forEach(this::note);
    }

    void note(RunEvent event) {
        if (!event.outer().isEmpty()) {
            outerSteps.put(RunEvent.nameIn(event.operation()), RunEvent.nameIn(event.outer()));
        }
    }

    /** Adds a spawn, or a further part of it. */
    void add(String spawn, Map<String, JobRequest> children) {
        spawned.computeIfAbsent(spawn, first -> ConcurrentHashMap.newKeySet())
                .addAll(children.entrySet().stream()
                        .filter(child -> child.getValue().delay().isEmpty()
                                && child.getValue().at().isEmpty())
                        .map(Map.Entry::getKey)
                        .toList());
    }

    /** Returns the digests for the note of a step. Those beyond its places need other notes. */
    List<BinaryId> inside(String step, int places) {
        if (spawned.isEmpty()) {
            return List.of();
        }
        List<BinaryId> all = spawned.entrySet().stream()
                .filter(spawn -> step.equals(outerSteps.get(spawn.getKey())))
                .flatMap(spawn -> spawn.getValue().stream())
                .map(JoinFailures::digestOf)
                .toList();
        int own = Math.min(places, all.size());
        surplus.addAll(all.subList(own, all.size()));
        return all.subList(0, own);
    }

    List<BinaryId> surplus(int places) {
        return surplus.isEmpty() ? List.of() : surplus.stream().limit(places).toList();
    }

    void markStored(List<BinaryId> digests) {
        digests.forEach(surplus::remove);
    }

    /** Returns a stored name, and those of the steps around it. */
    Set<String> lineOf(String operation) {
        Set<String> line = new HashSet<>();
        String next = operation;
        while (next != null && line.add(next)) {
            next = outerSteps.get(next);
        }
        return line;
    }

    boolean hasAny() {
        return !stored.isEmpty();
    }

    /** Returns the digests of those in earlier runs' notes that a job no longer has. Call it with the ledger's monitor. */
    Set<BinaryId> droppedBy(LedgerJob parent) {
        Set<BinaryId> dropped = new HashSet<>(stored);
        if (!dropped.isEmpty()) {
            parent.flow().children().forEach(child -> dropped.remove(JoinFailures.digestOf(child.name())));
        }
        return dropped;
    }
}
