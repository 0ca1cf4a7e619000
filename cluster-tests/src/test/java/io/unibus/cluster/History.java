package io.unibus.cluster;

import io.unibus.protocol.Endpoint;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The requests of clients with their answers, and the faults of the nodes meanwhile. Thread-safe. */
public final class History {
    private final Queue<Operation> operations = new ConcurrentLinkedQueue<>();
    private final Queue<Fault> faults = new ConcurrentLinkedQueue<>();
    private final Queue<Cure> cures = new ConcurrentLinkedQueue<>();

    private record Cure(Endpoint caller, long begin, long end) {
        Duration time() {
            return Duration.ofNanos(end - begin);
        }

        boolean includes(Operation operation) {
            return operation.caller().equals(caller) && operation.begin() - begin >= 0 && operation.end() - end <= 0;
        }
    }

    public void add(Operation operation) {
        operations.add(operation);
    }

    public void add(Fault fault) {
        faults.add(fault);
    }

    /**
     * Adds a request that failed at first, and was answered when it was repeated.
     *
     * @param begin the time of the first attempt
     */
    void addCure(Endpoint caller, long begin, long end) {
        cures.add(new Cure(caller, begin, end));
    }

    public Duration longestCure() {
        return longest().map(Cure::time).orElse(Duration.ZERO);
    }

    /** Returns all attempts of the request that took longest until it was answered. */
    public List<Operation> longestCured() {
        return longest()
                .map(cure -> operations.stream().filter(cure::includes).toList())
                .orElse(List.of());
    }

    private Optional<Cure> longest() {
        return cures.stream().max(Comparator.comparing(Cure::time));
    }

    public List<Operation> operations() {
        return List.copyOf(operations);
    }

    List<Fault> faults() {
        return List.copyOf(faults);
    }

    /** Returns how often each kind of request got each answer. */
    public SortedMap<String, Long> answers() {
        SortedMap<String, Long> counts = new TreeMap<>();
        operations.forEach(operation -> counts.merge(operation.name() + ": " + operation.answer(), 1L, Long::sum));
        return counts;
    }
}
