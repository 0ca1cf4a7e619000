package io.unibus.client.internal.queue.ledger;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The children, the signals and the wait of one job. Only the ledger changes it. Its tables are made at their first use. */
public final class JobFlow {
    private Map<String, LedgerChild> children = Map.of();
    private List<LedgerSignal> signals = List.of();
    private int openChildren;
    private int doneChildren;

    /** The arrivals that end its wait; 0 if it has none. */
    int threshold;

    String label = "";

    /** Adds an entry, or replaces that of the same name in its place. */
    void put(LedgerChild child) {
        children = children.isEmpty() ? new LinkedHashMap<>() : children;
        LedgerChild old = children.put(child.name(), child);
        openChildren += (child.isOpen() ? 1 : 0) - (old != null && old.isOpen() ? 1 : 0);
        doneChildren += (child.result().isPresent() ? 1 : 0)
                - (old != null && old.result().isPresent() ? 1 : 0);
    }

    void remove(LedgerChild child) {
        children.remove(child.name());
        openChildren -= child.isOpen() ? 1 : 0;
    }

    void add(LedgerSignal signal) {
        signals = signals.isEmpty() ? new ArrayList<>() : signals;
        signals.add(signal);
    }

    boolean isEmpty() {
        return children.isEmpty() && signals.isEmpty() && threshold == 0 && label.isEmpty();
    }

    int weight() {
        return isEmpty()
                ? 0
                : QueueSpace.weightOf(label)
                        + children.values().stream()
                                .mapToInt(LedgerChild::weight)
                                .sum()
                        + signals.stream().mapToInt(LedgerSignal::weight).sum();
    }

    /** Returns the results and the signals that it pins. */
    public List<RecordRef> records() {
        List<RecordRef> records = new ArrayList<>();
        children.values().forEach(child -> child.result().ifPresent(records::add));
        signals.forEach(signal -> records.add(signal.record()));
        return records;
    }

    /** Returns the number of its signals and of its ended children. */
    public int arrivals() {
        return signals.size() + children.size() - openChildren;
    }

    public int openChildren() {
        return openChildren;
    }

    public int doneChildren() {
        return doneChildren;
    }

    public Optional<LedgerChild> child(String name) {
        return Optional.ofNullable(children.get(name));
    }

    /** Returns its children, oldest first. */
    public Collection<LedgerChild> children() {
        return Collections.unmodifiableCollection(children.values());
    }

    public List<LedgerSignal> signals() {
        return Collections.unmodifiableList(signals);
    }

    public String label() {
        return label;
    }
}
