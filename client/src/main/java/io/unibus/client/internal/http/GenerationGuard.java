package io.unibus.client.internal.http;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.unibus.client.UnreachableException;
import io.unibus.protocol.Generation;
import io.unibus.protocol.Headers;
import java.net.URI;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;

/** Remembers the restores that a client has seen, and refuses the hosts with older data. Thread-safe. */
final class GenerationGuard {
    /** The refusals by which a node says something about its data. Others can come from a proxy, or precede the routes. */
    private static final Set<Integer> VERDICTS = Set.of(401, 403, 404, 409);

    private final InstantSource clock;
    private volatile NodeMemory memory = NodeMemory.NONE;
    private volatile Runnable onNewer = () -> {};

    /** By installation. Has none that was never restored. */
    @GuardedBy("this")
    private final Map<String, SeenGeneration> seen = new HashMap<>();

    /** The sightings that the memory does not have yet. */
    private final Queue<SeenGeneration> unsaved = new ConcurrentLinkedQueue<>();

    /** The cause that marks a refusal. */
    private static final class OldHostException extends Exception {
        private static final long serialVersionUID = 1L;

        OldHostException(String message) {
            super(message);
        }
    }

    GenerationGuard(InstantSource clock) {
        this.clock = clock;
    }

    static boolean isRefusal(UnreachableException failure) {
        return failure.getCause() instanceof OldHostException;
    }

    void use(NodeMemory next) {
        memory = next;
        next.generations().forEach(this::add);
    }

    void onNewer(Runnable listener) {
        onNewer = listener;
    }

    /** Returns the number of the newest generation that was seen; 0 if no node has told of a restore. */
    synchronized long newest() {
        return seen.values().stream()
                .mapToLong(known -> known.generation().number())
                .max()
                .orElse(0);
    }

    /** Returns the header with which an old host refuses a request, instead of carrying it out. */
    synchronized Map<String, String> demand() {
        return seen.isEmpty()
                ? Map.of()
                : Map.of(
                        Headers.GENERATION,
                        seen.values().stream()
                                .map(known -> known.generation().toString())
                                .collect(Collectors.joining(",")));
    }

    /**
     * Takes the answer of a node, and returns whether it shows that the node is no old host.
     *
     * @throws UnreachableException when it is one
     */
    boolean admit(URI node, NodeAnswer answer) {
        Optional<Generation> told = answer.generation();
        if (told.isEmpty() && !isOfData(answer)) {
            return false;
        }
        Optional<Generation> newer = newerThan(node, told);
        if (newer.isPresent()) {
            throw refusal(node, told.isPresent(), newer.get());
        }
        told.ifPresent(generation -> note(generation, Set.of(node)));
        return true;
    }

    private static boolean isOfData(NodeAnswer answer) {
        return answer.status() / 100 == 2
                || (VERDICTS.contains(answer.status())
                        && answer.header("Content-Type").orElse("").contains("problem+json"));
    }

    /** Returns the generation that supersedes a node. One that tells none counts as restored at the URL of a restored one. */
    private synchronized Optional<Generation> newerThan(URI node, Optional<Generation> told) {
        if (told.isEmpty()
                && seen.values().stream().anyMatch(known -> known.nodes().contains(node))) {
            return Optional.empty();
        }
        return seen.values().stream()
                .map(SeenGeneration::generation)
                .filter(known -> told.map(known::supersedes).orElse(true))
                .findFirst();
    }

    private UnreachableException refusal(URI node, boolean hasTold, Generation newer) {
        String message = node
                + (hasTold ? " has older data than" : " has an earlier release, and may have older data than")
                + (newer.number() == 1 ? " a restore" : " the restore of " + Instant.ofEpochMilli(newer.number()))
                + ", which this peer has seen: start the restored nodes, or complete their import. To use this node all the same, "
                + memory.placeOfGenerations()
                        .map(file -> "delete " + file + " and ")
                        .orElse("")
                + "restart this program";
        return new UnreachableException(message, new OldHostException(message));
    }

    /**
     * Notes a generation, and URLs of its nodes. One from the future counts only as some restore, so that
     * neither a wrong clock nor a lying node can outdo the next import.
     */
    void note(Generation told, Set<URI> nodes) {
        if (told.number() == 0) {
            return;
        }
        boolean isInFuture = Generation.isInFuture(told.number(), clock.instant());
        long before = newest();
        add(new SeenGeneration(isInFuture ? new Generation(told.installation(), 1) : told, nodes))
                .ifPresent(unsaved::add);
        if (newest() != before) {
            onNewer.run();
        }
        save();
    }

    /** Stores all sightings, or throws. No request may go out before that, since a restart would forget them. */
    void save() {
        for (SeenGeneration sighting = unsaved.peek(); sighting != null; sighting = unsaved.peek()) {
            memory.keep(sighting);
            unsaved.remove(sighting);
        }
    }

    /** Returns what is known of the installation now, if that has changed. */
    private synchronized Optional<SeenGeneration> add(SeenGeneration sighting) {
        String installation = sighting.generation().installation();
        SeenGeneration before = seen.get(installation);
        if (before == null && seen.size() == NodeMemory.MAX_GENERATIONS) {
            return Optional.empty();
        }
        SeenGeneration after = before == null ? sighting : before.and(sighting);
        seen.put(installation, after);
        return after.equals(before) ? Optional.empty() : Optional.of(after);
    }
}
